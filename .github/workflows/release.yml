name: release
on:
  push: { tags: ["v*"] }
permissions: { contents: read }
jobs:
  test:
    uses: ./.github/workflows/test.yml
  release:
    needs: test
    runs-on: ubuntu-24.04 # A fixed image, since another version of tar or dpkg may pack other bytes.
    timeout-minutes: 45
    permissions: { contents: write }
    steps:
      - uses: actions/checkout@v7
      - name: The tag names the version
        run: grep -qxF "  <version>${GITHUB_REF_NAME#v}</version>" pom.xml
      - id: runtime
        uses: actions/setup-java@v6
        with: { distribution: temurin, java-version: 25 }
      - uses: ./.github/actions/maven
      - name: Build twice, and compare
        env:
          RUNTIME: ${{ steps.runtime.outputs.path }}
        run: |
          for folder in release again; do
            .ci/release "$RUNNER_TEMP/$folder" -Dsteppe.dist.jdk="$RUNTIME" \
              -Dsteppe.repository="$GITHUB_SERVER_URL/$GITHUB_REPOSITORY"
          done
          diff "$RUNNER_TEMP"/{release,again}/SHA256SUMS
      - name: Publish the files that SHA256SUMS lists
        working-directory: ${{ runner.temp }}/release
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
        run: |
          mapfile -t files < <(cut -d ' ' -f 3- SHA256SUMS)
          guide=$GITHUB_SERVER_URL/$GH_REPO/blob/$GITHUB_REF_NAME/engine/docs/start/install.md
          gh release create "$GITHUB_REF_NAME" --verify-tag --title "Steppe ${GITHUB_REF_NAME#v}" \
            --notes "[Install]($guide) says which of these files you need." "${files[@]}" SHA256SUMS
