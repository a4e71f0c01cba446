name: java
description: Installs the JDK. Its version is fixed, so the same commit always gives the same files.
runs:
  using: composite
  steps:
    - uses: actions/setup-java@c5195efecf7bdfc987ee8bae7a71cb8b11521c00 # v4.7.1
      with:
        distribution: temurin
        java-version: 17.0.19+10
