# Looks for known weaknesses in what the downloads contain, each week and on request. SECURITY.md has the times for a fix.
name: dependencies
on:
  schedule:
    - cron: "43 4 * * 1"
  workflow_dispatch:
permissions:
  contents: read
jobs:
  scan:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    strategy:
      fail-fast: false
      matrix:
        # A fix on the branch does not help users until it is released.
        source: [branch, release]
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
          fetch-depth: 0
      - uses: ./.github/actions/java
      - name: Take the newest release, if there is one
        if: matrix.source == 'release'
        run: |
          tag=$(git tag --list 'v*' --sort=version:refname | sed /-/d | tail -1)
          git checkout --detach "${tag:-HEAD}"
      - run: mvn -B -ntp -Pfull -pl app -am -DskipTests package
      - run: build/scan-dependencies
