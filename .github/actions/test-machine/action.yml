name: Prepare a runner for the tests
description: Python, Go for the add-ons, the cache of programs, and the kernel settings that the local cloud needs
inputs:
  cache:
    description: Name of the cache. Jobs that need different programs have different ones.
    required: true
  python:
    description: Version of Python
    default: "3.14"
runs:
  using: composite
  steps:
    - uses: actions/setup-python@5fda3b95a4ea91299a34e894583c3862153e4b97 # v7.0.0
      with:
        python-version: ${{ inputs.python }}
    - uses: actions/setup-go@b7ad1dad31e06c5925ef5d2fc7ad053ef454303e # v7.0.0
      with:
        go-version: "1.27"
        cache: false
    - uses: actions/cache@cdf6c1fa76f9f475f3d7449005a359c84ca0f306 # v5.0.3
      with:
        # Without the records of suites, which would be as old as this cache. They have their own.
        path: |
          ~/.cache/clickhouse-byoc/*
          !~/.cache/clickhouse-byoc/suite-runs
        key: byoc-${{ inputs.cache }}-${{ runner.arch }}-${{ hashFiles('local/catalog.py', 'local/go_tools.py', 'local/tools/**', 'local/clickhouse/*.lock', 'infra/images/*.lock', 'tests/suites.toml', 'tests/genuine_tools/packages.py') }}
    - name: Allow user namespaces for pods, and port 80 for the local Google Cloud
      run: sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0 net.ipv4.ip_unprivileged_port_start=80
      shell: bash
