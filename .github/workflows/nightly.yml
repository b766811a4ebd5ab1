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
  full:
    runs-on: ubuntu-24.04
    container:
      image: debian:12
      options: --init # Tests kill servers, whose children must be reaped.
    timeout-minutes: 120
    strategy:
      fail-fast: false
      matrix:
        part: [modules, 1/8, 2/8, 3/8, 4/8, 5/8, 6/8, 7/8, 8/8]
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends git ca-certificates
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # The compatibility tests read earlier releases from the history.
          persist-credentials: false
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: ./.github/actions/cache
      - run: .ci/install patroni python3-etcd etcd:etcd-server haproxy postgresql-15
      - run: >-
          .ci/full "$PART" -B -ntp -Dproperty.seed="$SEED" -Drepair.seed="$SEED" -Droutine.seed="$SEED"
          -Daudit.seed="$SEED" -Doutbox.faults.seed="$SEED"
        env:
          SEED: ${{ github.run_number }}
          PART: ${{ matrix.part }}
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: test-reports-${{ strategy.job-index }}
          path: '**/target/*-reports/'

  # Debian 12 has neither NATS 2.10 nor the JDK 21 that Debezium Server needs.
  platforms:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # The upgrade tests build a release from the history.
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: |
            21
            17
      - uses: ./.github/actions/cache
      - uses: mamba-org/setup-micromamba@v2
      - run: sudo apt-get update && sudo apt-get install -y --no-install-recommends mariadb-server-core mariadb-client-core nats-server etcd-server
      - name: Install MySQL, RabbitMQ, Kubernetes and Debezium Server
        run: |
          micromamba create -qy -p "$RUNNER_TEMP/mysql" -c conda-forge mysql-server=9.6
          micromamba create -qy -p "$RUNNER_TEMP/rabbitmq" -c conda-forge rabbitmq-server=4.2
          micromamba create -qy -p "$RUNNER_TEMP/kubernetes" -c conda-forge kubernetes-server=1.34 kubernetes-client=1.34
          mvn -N dependency:unpack -Dartifact=io.debezium:debezium-server-dist:3.6.1.Final:tar.gz -DoutputDirectory="$RUNNER_TEMP"
      - run: >-
          PATH=$PATH:$RUNNER_TEMP/rabbitmq/bin:$RUNNER_TEMP/kubernetes/bin .ci/full platforms -Dmysqld="$RUNNER_TEMP/mysql/bin/mysqld"
          -Ddebezium.server.home="$RUNNER_TEMP/debezium-server" -Ddebezium.server.java="$JAVA_HOME_21_X64"
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: platform-test-reports
          path: '**/target/*-reports/'

  containers:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 17
          cache: maven
      - run: mvn verify -Pdocker
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: container-test-reports
          path: '**/target/*-reports/'
