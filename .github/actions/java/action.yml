name: java
description: Installs the JDKs. Their versions are fixed, so the same commit always gives the same files.
runs:
  using: composite
  steps:
    - uses: actions/setup-java@c5195efecf7bdfc987ee8bae7a71cb8b11521c00 # v4.7.1
      with:
        distribution: temurin
        # The last one is the default. Downloads get their runtime from 25, and the tests run on 17, the oldest.
        java-version: |
          25.0.5+8
          17.0.19+10
