# All tests, with a job for each suite: every night, and before a release.
name: suites
on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:
  workflow_call:

permissions: {}

concurrency:
  group: suites-${{ github.ref }}
  cancel-in-progress: false

jobs:
  names:
    name: names of the suites
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    permissions:
      contents: read # check out
    outputs:
      suites: ${{ steps.table.outputs.suites }}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - id: table
        run: echo "suites=$(python3 -m tests.suites.table)" >> "$GITHUB_OUTPUT"

  suite:
    name: ${{ matrix.suite }}
    needs: names
    strategy:
      fail-fast: false
      matrix:
        suite: ${{ fromJSON(needs.names.outputs.suites) }}
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    permissions:
      contents: read # check out
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
          fetch-depth: 0 # a suite upgrades a deployment of the released version
      - uses: ./.github/actions/test-machine
        with:
          cache: ${{ matrix.suite }}
      - run: make suite NAME="$SUITE"
        env:
          SUITE: ${{ matrix.suite }}
      - uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        if: always()
        with:
          name: suite-runs-${{ matrix.suite }}
          path: ~/.cache/clickhouse-byoc/suite-runs
          include-hidden-files: true

  records:
    name: pass the results on to the workflow ci
    needs: suite
    if: always() && github.ref_type == 'branch'
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    permissions:
      contents: read # nothing in the repository is written
    steps:
      - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
        with:
          pattern: suite-runs-*
          merge-multiple: true
          path: ~/.cache/clickhouse-byoc/suite-runs
      - uses: actions/cache/save@cdf6c1fa76f9f475f3d7449005a359c84ca0f306 # v5.0.3
        with:
          path: ~/.cache/clickhouse-byoc/suite-runs
          key: suite-runs-night-${{ github.run_id }}-${{ github.run_attempt }}

  official:
    name: ${{ matrix.suite }} with the official ClickHouse
    strategy:
      fail-fast: false
      matrix:
        suite: [clickhouse, clients, storage, replicas, restores]
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    permissions:
      contents: read # check out
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: ./.github/actions/test-machine
        with:
          cache: ${{ matrix.suite }}-genuine
      - run: make suite NAME="$SUITE" CLICKHOUSE=genuine
        env:
          SUITE: ${{ matrix.suite }}

  test:
    name: test with ClickHouse ${{ matrix.clickhouse }} and Python ${{ matrix.python }} on ${{ matrix.runner }}
    strategy:
      fail-fast: false
      matrix:
        include:
          - {runner: ubuntu-24.04, clickhouse: auto, python: "3.14"}
          - {runner: ubuntu-24.04, clickhouse: auto, python: "3.15"}
          - {runner: ubuntu-24.04, clickhouse: genuine, python: "3.14"}
          - {runner: ubuntu-24.04-arm, clickhouse: auto, python: "3.14"} # the embedded engine cannot run there
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 60
    permissions:
      contents: read # check out
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: ./.github/actions/test-machine
        with:
          cache: test-${{ matrix.clickhouse }}-${{ matrix.python }}
          python: ${{ matrix.python }}
      - run: make test && make suite NAME=long
        env:
          BYOC_CLICKHOUSE: ${{ matrix.clickhouse }}
