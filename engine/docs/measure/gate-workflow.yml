name: gate
on: pull_request
env:
  BUILD: mvn -B -ntp -q package -DskipTests
  JAR: benchmarks/target/benchmarks.jar
  GATE: harness/gate/target/steppe-gate.jar
jobs:
  gate:
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v4
        with: { fetch-depth: 0 }
      - uses: actions/setup-java@v4
        with: { distribution: temurin, java-version: 21, cache: maven }
      - run: $BUILD
      - run: git worktree add ../base ${{ github.event.pull_request.base.sha }} && cd ../base && $BUILD
      # Exit code 4: the runner was too busy to tell. The summary says so, and nobody is blocked.
      - run: java -jar $GATE --base ../base/$JAR --head $JAR --out gate || [ $? = 4 ]
      - if: always()
        run: cat gate/summary.md >> $GITHUB_STEP_SUMMARY
      - if: always()
        uses: actions/upload-artifact@v4
        with: { name: gate, path: gate }
