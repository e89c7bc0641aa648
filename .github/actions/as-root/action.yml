name: Run tests as root
description: Sets up the JDK, Maven, Python and micromamba, and runs a script of .ci, which installs the other tools.
inputs:
  command: { description: The script and its options., required: true }
runs:
  using: composite
  steps:
    - id: newest
      uses: actions/setup-java@v6
      with: { distribution: temurin, java-version: 25 }
    - uses: ./.github/actions/maven
    - uses: actions/setup-python@v6
      with: { python-version-file: .python-version }
    - uses: mamba-org/setup-micromamba@v3
      with: { init-shell: none, generate-run-shell: false }
    - uses: actions/cache@v6
      with:
        path: |
          ~/.m2/repository
          ~/releases
        key: tests-${{ hashFiles('**/pom.xml', '.ci/releases') }}
        restore-keys: tests-
    # The tests of isolation, networks and disks need root.
    - shell: bash
      env:
        COMMAND: ${{ inputs.command }}
        STEPPE_NEWEST_JDK: ${{ steps.newest.outputs.path }}
      run: |
        trap 'sudo chown -R "$USER" ~/.m2 ~/releases .' EXIT
        mkdir -p ~/.m2 ~/releases
        sudo git config --global safe.directory "$PWD"
        sudo --preserve-env=JAVA_HOME,STEPPE_NEWEST_JDK,STEPPE_LONG_PASSES env "PATH=$PATH" STEPPE_RELEASES="$HOME/releases" \
          MAVEN_OPTS="-Dmaven.repo.local=$HOME/.m2/repository" bash -c "$COMMAND"
    # Also of a run that passes or times out: the reports have the time of each test.
    - if: ${{ always() }}
      uses: actions/upload-artifact@v7
      with:
        name: reports-${{ github.run_attempt }}
        retention-days: 30
        path: "**/target/surefire-reports"
