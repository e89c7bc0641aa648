name: long
on:
  schedule: [{ cron: "17 0 * * *" }]
  workflow_dispatch:
permissions: { contents: read }
concurrency: long
jobs:
  long:
    runs-on: ubuntu-latest
    timeout-minutes: 350
    env:
      STEPPE_LONG_PASSES: /tmp/long/passes
    steps:
      - uses: actions/checkout@v7
        with: { fetch-depth: 0 } # Earlier releases are built from the history.
      - uses: actions/cache/restore@v6
        with: { path: /tmp/long, key: "long-${{ github.run_id }}", restore-keys: long- }
      - run: mkdir -p /tmp/long
      - uses: ./.github/actions/as-root
        with: { command: .ci/long --minutes 180 }
      - if: ${{ always() }}
        uses: actions/cache/save@v6
        with: { path: /tmp/long, key: "long-${{ github.run_id }}" }
