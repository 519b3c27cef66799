# Fails 90 days before the support for a default version ends. No release or pull request waits for it.
name: end-of-support
on:
  schedule:
    - cron: "43 3 * * *"
  workflow_dispatch:

permissions: {}

concurrency:
  group: end-of-support
  cancel-in-progress: false

jobs:
  defaults:
    name: support of the default versions
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    permissions:
      contents: read # check out
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-python@5fda3b95a4ea91299a34e894583c3862153e4b97 # v7.0.0
        with:
          python-version: "3.14"
      - run: make venv
      - run: .venv/bin/python -m clickhouse_byoc.infra.end_of_support.defaults
