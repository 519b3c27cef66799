# Deploys this revision to a real account, verifies it, upgrades its nodes, and destroys it. Setup: docs/verify.md.
name: acceptance
on:
  workflow_dispatch:
    inputs:
      cloud:
        description: Cloud; its environment is acceptance-CLOUD
        type: choice
        options: [aws, gcp, azure]

permissions: {}

concurrency:
  group: acceptance-${{ inputs.cloud }}
  cancel-in-progress: false

jobs:
  acceptance:
    name: deploy, verify and destroy on ${{ inputs.cloud }}
    runs-on: ubuntu-24.04
    timeout-minutes: 355 # more than its steps together, so that the last one always runs
    environment: acceptance-${{ inputs.cloud }}
    permissions:
      contents: read # check out
      id-token: write # assume the role
    env:
      BYOC_STACK: acceptance
      PULUMI_BACKEND_URL: ${{ vars.BYOC_ACCEPTANCE_BACKEND_URL }}
      PULUMI_CONFIG_PASSPHRASE: ${{ secrets.BYOC_ACCEPTANCE_PASSPHRASE }}
    defaults:
      run:
        shell: bash
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: ./.github/actions/setup
      - uses: aws-actions/configure-aws-credentials@e6de054238d6b7531b4efff3b6587d9aade6a06c # v6.2.3
        if: inputs.cloud == 'aws'
        with:
          role-to-assume: ${{ vars.BYOC_ACCEPTANCE_ROLE }}
          aws-region: ${{ vars.BYOC_REGION }}
          role-duration-seconds: 21600
      - uses: google-github-actions/auth@7c6bc770dae815cd3e89ee6cdf493a5fab2cc093 # v3.0.0
        if: inputs.cloud == 'gcp'
        with:
          workload_identity_provider: ${{ vars.BYOC_IDENTITY_PROVIDER }}
          service_account: ${{ vars.BYOC_ACCEPTANCE_ROLE }}
      - name: Sign in to Azure
        if: inputs.cloud == 'azure'
        run: . ci/sign_in acceptance
        env:
          BYOC_ACCEPTANCE_ROLE: ${{ vars.BYOC_ACCEPTANCE_ROLE }}
          BYOC_AZURE_TENANT: ${{ vars.BYOC_AZURE_TENANT }}
      - name: Write the stack file
        timeout-minutes: 5
        run: |
          : "${STACK_FILE:?set BYOC_ACCEPTANCE_STACK_FILE}"
          address=$(curl --fail --silent --show-error --retry 3 https://checkip.amazonaws.com)
          text=${STACK_FILE//RUNNER_ADDRESS/$address}
          text=${text//RUN_NUMBER/$GITHUB_RUN_ID$GITHUB_RUN_ATTEMPT}
          printf '%s\n' "${text//RUN_ID/$GITHUB_RUN_ID-$GITHUB_RUN_ATTEMPT}" > "Pulumi.$BYOC_STACK.yaml"
          .venv/bin/byoc config check "$BYOC_STACK"
        env:
          STACK_FILE: ${{ vars.BYOC_ACCEPTANCE_STACK_FILE }}
      - name: Create the stack
        id: stack # fails if the stack exists, so that a run destroys only what it has created
        timeout-minutes: 2
        run: pulumi stack init "$BYOC_STACK" --non-interactive
      - name: Push the image
        timeout-minutes: 15
        run: |
          : "${REGISTRY:?set BYOC_ACCEPTANCE_REGISTRY}"
          .venv/bin/byoc image build --image "$IMAGE"
          .venv/bin/byoc image push "$REGISTRY" --image "$IMAGE" --stack "$BYOC_STACK" --write
        env:
          IMAGE: ${{ inputs.cloud == 'aws' && 'control' || format('control-{0}', inputs.cloud) }}
          REGISTRY: ${{ vars.BYOC_ACCEPTANCE_REGISTRY }}
      - name: Deploy
        timeout-minutes: 80
        run: |
          .venv/bin/byoc preflight --stack "$BYOC_STACK"
          sed -E 's/"(gcp-|azure-)?trial"/"acceptance"/' clickhouse_byoc/operations/projects/template/policies/config.json > policies/config.json
          .venv/bin/byoc up --yes
      - name: Verify
        timeout-minutes: 50
        run: .venv/bin/byoc verify --yes --report report.json | sed 's/^/    /' | tee -a "$GITHUB_STEP_SUMMARY"
      - uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        if: always()
        with:
          name: report-${{ inputs.cloud }}
          path: report.json
          if-no-files-found: ignore
          retention-days: 30
      - name: Upgrade the nodes with a connected client
        timeout-minutes: 115
        run: .venv/bin/python -m tests.acceptance.node_upgrade "$BYOC_STACK" | sed 's/^/    /' | tee -a "$GITHUB_STEP_SUMMARY"
      - name: Destroy
        if: always() && steps.stack.outcome == 'success'
        timeout-minutes: 70
        run: |
          pulumi cancel --yes --stack "$BYOC_STACK" || true # a step that timed out still holds the lock
          .venv/bin/byoc destroy --yes --delete-data "$BYOC_STACK"
          pulumi stack rm "$BYOC_STACK" --yes
