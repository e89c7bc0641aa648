name: Maven
description: Puts the Maven that Steppe requires on the path. The runner's own Maven, which may be older, fetches it.
runs:
  using: composite
  steps:
    - shell: bash
      working-directory: ${{ runner.temp }} # Outside of any project, whose rules the older Maven could not meet.
      env:
        VERSION: 3.10.3
      run: |
        mvn -B -ntp -q dependency:unpack "-Dartifact=org.apache.maven:apache-maven:$VERSION:tar.gz:bin" \
          -DoutputDirectory="$PWD/maven" -Dmdep.markersDirectory="$PWD/maven"
        echo "$PWD/maven/apache-maven-$VERSION/bin" >>"$GITHUB_PATH"
