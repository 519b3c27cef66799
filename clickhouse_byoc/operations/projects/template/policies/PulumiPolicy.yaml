name: clickhouse-byoc
description: The rules of a ClickHouse BYOC deployment, with the levels and exemptions of config.json
version: 0.1.0
runtime:
  name: python
  options:
    virtualenv: ../.venv
