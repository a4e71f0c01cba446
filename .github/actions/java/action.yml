name: java
description: Installs the JDK and Maven. The JDK's version is fixed, so the same commit always gives the same files.
runs:
  using: composite
  steps:
    - uses: actions/setup-java@b6effb05e454b25005698d916606bdc6ffcbf961 # v5.7.0
      with:
        distribution: temurin
        # setup-java needs the exact "semver" value of the Adoptium API.
        java-version: 25.0.5+8.0.LTS
    - run: build/maven >>"$GITHUB_PATH"
      shell: bash
