name: Verify

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

jobs:
  verify:
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # The compatibility tests read earlier releases from the history.
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 17
          cache: maven
      # GitHub sets CI=true, with which a test fails when its program is missing.
      - run: sudo apt-get update && sudo apt-get install -y --no-install-recommends postgresql-client pgbouncer prometheus
      - run: mvn verify
        env:
          MAVEN_ARGS: --batch-mode --no-transfer-progress
