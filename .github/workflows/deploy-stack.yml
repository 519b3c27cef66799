# Plan one stack, wait for the approval that its environment asks for, apply that plan.
name: deploy stack
on:
  workflow_call:
    inputs:
      stack:
        description: Stack, and name of the environment that guards it
        required: true
        type: string

permissions: {}

jobs:
  plan:
    name: plan
    runs-on: ${{ vars.BYOC_PREVIEW_RUNNER || 'ubuntu-24.04' }}
    timeout-minutes: 30
    permissions:
      contents: read # check out
      id-token: write # take the preview role
    outputs:
      digest: ${{ steps.preview.outputs.digest }}
    env:
      BYOC_STACK: ${{ inputs.stack }}
      BYOC_OUT: .byoc/ci
      PULUMI_BACKEND_URL: ${{ vars.BYOC_BACKEND_URL }}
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
      - name: Preview
        id: preview
        run: ci/preview.sh
      - uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        if: always()
        with:
          name: plan-${{ inputs.stack }}
          path: .byoc/ci
          include-hidden-files: true
          if-no-files-found: error
          retention-days: 30

  apply:
    name: apply
    needs: plan
    runs-on: ${{ vars.BYOC_APPLY_RUNNER || 'ubuntu-24.04' }}
    timeout-minutes: 120
    environment: ${{ inputs.stack }} # its reviewers read the plan's summary and approve
    permissions:
      contents: read # check out
      id-token: write # take the apply role
    env:
      BYOC_STACK: ${{ inputs.stack }}
      BYOC_OUT: .byoc/ci
      PULUMI_BACKEND_URL: ${{ vars.BYOC_BACKEND_URL }}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: ./.github/actions/setup
      - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
        with:
          name: plan-${{ inputs.stack }}
          path: .byoc/ci
      - uses: aws-actions/configure-aws-credentials@e6de054238d6b7531b4efff3b6587d9aade6a06c # v6.2.3
        if: ${{ !vars.BYOC_IDENTITY_PROVIDER && !vars.BYOC_AZURE_TENANT && !vars.BYOC_RUNNER_LOGIN }}
        with:
          role-to-assume: ${{ vars.BYOC_APPLY_ROLE }}
          aws-region: ${{ vars.BYOC_REGION }}
      - uses: google-github-actions/auth@7c6bc770dae815cd3e89ee6cdf493a5fab2cc093 # v3.0.0
        if: vars.BYOC_IDENTITY_PROVIDER
        with:
          workload_identity_provider: ${{ vars.BYOC_IDENTITY_PROVIDER }}
          service_account: ${{ vars.BYOC_APPLY_ROLE }}
      - name: Sign in to Azure
        if: vars.BYOC_AZURE_TENANT
        run: . ci/azure_login
        env:
          AZURE_CLIENT_ID: ${{ vars.BYOC_APPLY_ROLE }}
          BYOC_AZURE_TENANT: ${{ vars.BYOC_AZURE_TENANT }}
      - name: Apply
        run: ci/apply.sh
        env:
          BYOC_DIGEST: ${{ needs.plan.outputs.digest }}
      - uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        if: always()
        with:
          name: record-${{ inputs.stack }}
          path: |
            .byoc/ci/record.json
            .byoc/ci/result.md
          include-hidden-files: true
          retention-days: 90
