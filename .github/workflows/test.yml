name: test
on:
  pull_request:
  merge_group:
  workflow_call:
    inputs:
      options: { type: string }
permissions: { contents: read }
jobs:
  test:
    runs-on: ubuntu-latest
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v4
        with: { fetch-depth: 0 } # Earlier releases are built from the history.
      - uses: actions/setup-java@v4
        with: { distribution: temurin, java-version: 17 }
      # The tests of isolation, networks and disks need root.
      - run: sudo env "PATH=$PATH" "JAVA_HOME=$JAVA_HOME" .ci/run ${{ inputs.options }}
