# The project's name is part of the name of each recorded resource: keep it.
name: clickhouse-byoc
description: ClickHouse inside our own cloud account
runtime:
  name: python
  options:
    virtualenv: .venv
