version: 2
updates:
  - package-ecosystem: maven
    directories: [/, /integration-tests/spring-boot3-tests, /examples/spring-boot-orders]
    schedule:
      interval: weekly
    # The plugin uses private fields of Debezium and of Kafka Connect, so each needs its own pull request and qualification.
    groups:
      debezium:
        patterns: ['io.debezium:*']
      kafka:
        patterns: ['org.apache.kafka:*']
      others:
        exclude-patterns: ['io.debezium:*', 'org.apache.kafka:*']
        patterns: ['*']
        update-types: [minor, patch]
    ignore:
      - dependency-name: 'io.outboxcdc:*'
      # pom.xml has the reasons.
      - dependency-name: net.jqwik:jqwik
        versions: ['[1.10,)']
      - dependency-name: io.strimzi:api

  - package-ecosystem: github-actions
    directories: [/, /.github/actions/*]
    schedule:
      interval: monthly
    groups:
      actions:
        patterns: ['*']
