name: Nightly

on:
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:

permissions:
  contents: read

env:
  MAVEN_ARGS: --batch-mode --no-transfer-progress

jobs:
  rest:
    runs-on: ubuntu-24.04
    container:
      image: debian:12
      # Tests kill servers, whose children must be reaped. They also mount a small disk and start a Docker engine.
      options: --init --privileged
      volumes:
        - docker:/var/cache/outbox/outbox-cdc/docker # The engine cannot keep its layers on the container's own.
    timeout-minutes: 360
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends git ca-certificates curl libatomic1 bzip2
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # The compatibility tests read earlier releases from the history.
          persist-credentials: false
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: ./.github/actions/toolchain
      - uses: ./.github/actions/cache
      - uses: mamba-org/setup-micromamba@v2
      - run: >-
          .ci/rest 330 -Dproperty.seed="$SEED" -Drepair.seed="$SEED" -Droutine.seed="$SEED"
          -Daudit.seed="$SEED" -Doutbox.faults.seed="$SEED"
        env:
          SEED: ${{ github.run_number }}
          XDG_CACHE_HOME: /var/cache/outbox
      - if: always()
        uses: actions/upload-artifact@v4
        with:
          name: record
          path: .ci/record.tsv
          include-hidden-files: true
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: test-reports
          path: '**/target/*-reports/'

  # The job above uses stand-ins. This one pulls the official images.
  containers:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: ./.github/actions/toolchain
      - uses: ./.github/actions/cache
      - run: mvn verify -Pdocker
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: container-test-reports
          path: '**/target/*-reports/'
