name: java
description: Installs the JDKs. Their versions are fixed, so the same commit always gives the same files.
runs:
  using: composite
  steps:
    - uses: actions/setup-java@b6effb05e454b25005698d916606bdc6ffcbf961 # v5.7.0
      with:
        distribution: temurin
        # The last one is the default. Downloads get their runtime from 25, and the tests run on 17, the oldest.
        # setup-java needs the exact "semver" value of the Adoptium API, which ends in ".0.LTS" for Java 25 but not for 17.
        java-version: |
          25.0.5+8.0.LTS
          17.0.19+10
