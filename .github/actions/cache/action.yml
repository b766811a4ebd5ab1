name: Cache
description: Restores Maven's downloads, and the earlier releases that the compatibility tests build.

runs:
  using: composite
  steps:
    # In a container job, Java's home folder differs from $HOME.
    - id: maven
      shell: bash
      run: |
        echo "repository=$(getent passwd "$(id -u)" | cut -d: -f6)/.m2/repository" >>"$GITHUB_OUTPUT"
        echo "OUTBOX_RELEASES=$HOME/.cache/outbox-cdc/releases" >>"$GITHUB_ENV"
    - uses: actions/cache@v4
      with:
        path: ${{ steps.maven.outputs.repository }}
        key: maven-${{ github.job }}-${{ strategy.job-index }}-${{ hashFiles('**/pom.xml') }}
        restore-keys: maven-${{ github.job }}-
    # A release never changes, so only a new one needs a new entry.
    - uses: actions/cache@v4
      with:
        path: ~/.cache/outbox-cdc/releases
        key: releases-${{ github.job }}-${{ strategy.job-index }}-${{ hashFiles('integration-tests/**/ReleasedBuild.java') }}
        restore-keys: releases-${{ github.job }}-
