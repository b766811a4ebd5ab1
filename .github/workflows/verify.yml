name: Verify

on:
  push:
    branches: [main]
  pull_request:
  workflow_call:

permissions:
  contents: read

jobs:
  verify:
    runs-on: ubuntu-24.04
    container:
      image: debian:12
      options: --init # Tests kill servers, whose children must be reaped.
    timeout-minutes: 90
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends git ca-certificates curl libatomic1
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # The compatibility tests read earlier releases from the history.
          persist-credentials: false
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: ./.github/actions/toolchain
      - uses: ./.github/actions/cache
      - run: .ci/run --without-containers
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: test-reports
          path: '**/target/*-reports/'

  # The rest of the CI tier. Compose's mounts and ports need a job that runs on the Docker host.
  containers:
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: ./.github/actions/toolchain
      - uses: ./.github/actions/cache
      - run: mvn -B -ntp verify -Pdocker '-Dit.groups=docker & ci'
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: container-test-reports
          path: '**/target/*-reports/'
