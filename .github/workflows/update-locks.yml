# Opens a pull request with the newest Python packages that pyproject.toml allows.
name: update-locks
on:
  schedule:
    - cron: "29 4 1 * *"
  workflow_dispatch:

permissions: {}

concurrency:
  group: update-locks
  cancel-in-progress: false

jobs:
  # Resolving can run the build scripts of packages, so this job may write nothing.
  resolve:
    name: resolve the newest versions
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
      - run: make lock UPGRADE=1
      - uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with:
          name: locks
          path: |
            requirements.lock
            infra/images/*.lock

  propose:
    name: open the pull request
    needs: resolve
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    permissions:
      contents: write # push the branch
      pull-requests: write # open the pull request
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
        with:
          name: locks
          path: ${{ runner.temp }}/locks
      - name: Push the locks, if they have changed
        run: |
          for lock in requirements.lock infra/images/*.lock; do cp "$RUNNER_TEMP/locks/$lock" "$lock"; done
          if git diff --quiet; then exit 0; fi
          git -c user.name='github-actions[bot]' -c user.email='41898282+github-actions[bot]@users.noreply.github.com' \
            commit --quiet --all --message='Update the Python locks'
          gh auth setup-git
          git push --force origin HEAD:refs/heads/update-locks
          open=$(gh pr list --head update-locks --json number --jq length)
          if [ "$open" = 0 ]; then
            gh pr create --head update-locks --title 'Update the Python locks' \
              --body 'To start CI, approve the workflows of this pull request, or close and reopen it.'
          fi
        env:
          GH_TOKEN: ${{ github.token }}
        shell: bash
