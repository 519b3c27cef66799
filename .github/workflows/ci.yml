# The project's own checks for each change: `make test`, the suite `long`, and the suites that fit into 55 minutes.
name: ci
on:
  push:
    branches: [main]
  pull_request:

permissions: {}

concurrency:
  group: ci-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  test:
    name: test
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    permissions:
      contents: read # check out
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
          fetch-depth: 0 # for the changed paths, and the released version that a suite upgrades
      - uses: ./.github/actions/test-machine
        with:
          cache: ci
      # With the records of earlier runs and of the last night, a failed suite stays failed until it passes.
      - uses: actions/cache/restore@cdf6c1fa76f9f475f3d7449005a359c84ca0f306 # v5.0.3
        with:
          path: ~/.cache/clickhouse-byoc/suite-runs
          key: suite-runs-ci-${{ github.run_id }}-${{ github.run_attempt }}
          restore-keys: suite-runs-ci-
      - uses: actions/cache/restore@cdf6c1fa76f9f475f3d7449005a359c84ca0f306 # v5.0.3
        with:
          path: ~/.cache/clickhouse-byoc/suite-runs
          key: suite-runs-night-${{ github.run_id }}-${{ github.run_attempt }}
          restore-keys: suite-runs-night-
      - run: .ci/run
      - uses: actions/cache/save@cdf6c1fa76f9f475f3d7449005a359c84ca0f306 # v5.0.3
        if: always()
        with:
          path: ~/.cache/clickhouse-byoc/suite-runs
          key: suite-runs-ci-${{ github.run_id }}-${{ github.run_attempt }}

  macos:
    name: check on macOS
    runs-on: macos-15
    timeout-minutes: 20
    permissions:
      contents: read # check out
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-python@5fda3b95a4ea91299a34e894583c3862153e4b97 # v7.0.0
        with:
          python-version: "3.14"
      - run: make check
