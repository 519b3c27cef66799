# Every night: did somebody change a deployment behind its back? The run fails where it drifted.
name: drift
on:
  schedule:
    - cron: "17 3 * * *"
  workflow_dispatch:

permissions: {}

concurrency:
  group: drift
  cancel-in-progress: false

jobs:
  drift:
    name: drift of ${{ matrix.stack }}
    if: vars.BYOC_STACKS
    runs-on: ${{ vars.BYOC_PREVIEW_RUNNER || 'ubuntu-24.04' }}
    timeout-minutes: 30
    permissions:
      contents: read # check out
      id-token: write # take the preview role
    strategy:
      fail-fast: false
      matrix:
        stack: ${{ fromJSON(vars.BYOC_STACKS || '[""]') }}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: ./.github/actions/setup
      - uses: aws-actions/configure-aws-credentials@e6de054238d6b7531b4efff3b6587d9aade6a06c # v6.2.3
        if: ${{ !vars.BYOC_IDENTITY_PROVIDER && !vars.BYOC_AZURE_TENANT && !vars.BYOC_RUNNER_LOGIN }}
        with:
          role-to-assume: ${{ vars.BYOC_PREVIEW_ROLE }}
          aws-region: ${{ vars.BYOC_REGION }}
      - uses: google-github-actions/auth@7c6bc770dae815cd3e89ee6cdf493a5fab2cc093 # v3.0.0
        if: vars.BYOC_IDENTITY_PROVIDER
        with:
          workload_identity_provider: ${{ vars.BYOC_IDENTITY_PROVIDER }}
          service_account: ${{ vars.BYOC_PREVIEW_ROLE }}
      - name: Sign in to Azure
        if: vars.BYOC_AZURE_TENANT
        run: . ci/azure_login
        env:
          AZURE_CLIENT_ID: ${{ vars.BYOC_PREVIEW_ROLE }}
          BYOC_AZURE_TENANT: ${{ vars.BYOC_AZURE_TENANT }}
      - name: Look for drift
        run: ci/drift.sh
        env:
          BYOC_STACK: ${{ matrix.stack }}
          BYOC_OUT: .byoc/ci
          PULUMI_BACKEND_URL: ${{ vars.BYOC_BACKEND_URL }}
      - uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        if: always()
        with:
          name: drift-${{ matrix.stack }}
          path: .byoc/ci
          include-hidden-files: true
          if-no-files-found: ignore
          retention-days: 30
