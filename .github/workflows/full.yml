# The gate and every shard, each night and before a release.
name: full
on:
  schedule:
    - cron: "43 1 * * *"
  workflow_dispatch:
  workflow_call:
permissions:
  contents: read
jobs:
  plan:
    runs-on: ubuntu-24.04
    outputs:
      parts: ${{ steps.plan.outputs.parts }}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - id: plan
        shell: bash
        run: |
          parts=$(build/test-plan shards | jq -Rnc '["--gate", "--shard=" + (inputs | split(" ")[0])]')
          echo "parts=$parts" >>"$GITHUB_OUTPUT"
  tests:
    needs: plan
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    strategy:
      fail-fast: false
      matrix:
        part: ${{ fromJSON(needs.plan.outputs.parts) }}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
          # The tests of upgrades build earlier releases from their commits.
          fetch-depth: 0
      - uses: ./.github/actions/ci
        with:
          options: ${{ matrix.part }}
  # With the real images from their registries. The shards use stand-ins.
  compose:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - run: ./sealift compose up --s3-vault && ./sealift compose status && ./sealift compose down --volumes
