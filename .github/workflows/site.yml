# Publishes the documentation site on request. GitHub Pages must serve the branch gh-pages.
name: site
on:
  workflow_dispatch:
permissions:
  contents: read
jobs:
  publish:
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    permissions:
      contents: write
    steps:
      # The push needs the job's credentials.
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
      - run: sudo apt-get update && sudo apt-get install --yes --no-install-recommends mkdocs mkdocs-material
      - run: build/site
      - run: mkdocs gh-deploy --strict --force
