name: release
on:
  push: { tags: ["v*"] }
permissions: { contents: read }
jobs:
  test:
    uses: ./.github/workflows/test.yml
  release:
    needs: test
    runs-on: ubuntu-22.04 # The packages run on systems that are no older than this one.
    timeout-minutes: 45
    permissions: { contents: write }
    steps:
      - uses: actions/checkout@v4
      - name: The tag names the version
        run: grep -qxF "  <version>${GITHUB_REF_NAME#v}</version>" pom.xml
      - id: runtime
        uses: actions/setup-java@v4
        with: { distribution: temurin, java-version: 25 }
      - uses: actions/setup-java@v4
        with: { distribution: temurin, java-version: 17 }
      - name: Build twice, and compare
        env:
          RUNTIME: ${{ steps.runtime.outputs.path }}
        run: |
          for folder in "steppe-release-${GITHUB_REF_NAME#v}" again; do
            .ci/release "$RUNNER_TEMP/$folder" -Dsteppe.dist.jdk="$RUNTIME" \
              -Dsteppe.repository="$GITHUB_SERVER_URL/$GITHUB_REPOSITORY"
          done
          diff "$RUNNER_TEMP"/{steppe-release-*,again}/SHA256SUMS
      - name: Publish
        working-directory: ${{ runner.temp }}
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
        run: |
          folder=steppe-release-${GITHUB_REF_NAME#v}
          tar -czf "$folder.tar.gz" "$folder"
          gh release create "$GITHUB_REF_NAME" --verify-tag --title "Steppe ${GITHUB_REF_NAME#v}" \
            --notes "$folder.tar.gz has all of these files, the Maven repository and the examples." \
            "$folder.tar.gz" "$folder"/steppe[-_]* "$folder/SHA256SUMS"
