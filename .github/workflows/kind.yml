# Runs the commands of docs/kind.md, with the official images and Pulumi's own plugins. It needs no secret.
name: kind
on:
  schedule:
    - cron: "43 2 * * *"
  pull_request:
    paths: [docs/kind.md, examples/kind/**, .github/workflows/kind.yml]
  workflow_dispatch:
  workflow_call:

permissions: {}

concurrency:
  group: kind-${{ github.ref }}
  cancel-in-progress: true

jobs:
  guide:
    name: the guide for kind
    runs-on: ubuntu-24.04 # has Docker and kubectl; in a public repository, 4 CPUs and 16 GB
    timeout-minutes: 120
    permissions:
      contents: read # check out
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-python@5fda3b95a4ea91299a34e894583c3862153e4b97 # v7.0.0
        with:
          python-version: "3.14"
      - uses: actions/setup-go@b7ad1dad31e06c5925ef5d2fc7ad053ef454303e # v7.0.0
        with:
          go-version: "1.27"
          cache: false
      - uses: pulumi/actions@8e5e406f4007fca908480587cb9893c07090f58d # v7.0.0
        with:
          pulumi-version: 3.255.0
      - name: Install kind
        run: go install sigs.k8s.io/kind@v0.32.0
      - name: Run the guide
        run: |
          awk '/^```$/ {inside = 0} inside; /^```sh$/ {inside = 1}' docs/kind.md > "$RUNNER_TEMP/guide.sh"
          bash -ex "$RUNNER_TEMP/guide.sh"
      - name: Show the cluster
        if: failure()
        run: |
          cat ../trial/.byoc/verify.json || true # the scratch warehouse is gone by now
          kubectl get pods --all-namespaces
          kubectl get events --all-namespaces --field-selector type=Warning
          kubectl -n byoc-system logs deployment/controller --tail=200
          kubectl -n clickhouse logs -l app.kubernetes.io/part-of=clickhouse-byoc --all-containers --prefix --tail=100
