name: test
on:
  push: { branches: [main] }
  pull_request:
  merge_group:
  schedule: [{ cron: "17 2 * * 1" }] # Runners and tools change, too.
  workflow_call:
permissions: { contents: read }
jobs:
  test:
    runs-on: ubuntu-latest
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v7
        with: { fetch-depth: 0 } # Earlier releases are built from the history.
      - uses: ./.github/actions/as-root
        with: { command: .ci/run }
