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
      # Later versions need Java 21.
      - dependency-name: io.debezium:debezium-testing-testcontainers
        versions: ['[3.0,)']
      - dependency-name: org.jooq:jooq
        versions: ['[3.20,)']
      - dependency-name: com.google.errorprone:error_prone_core
        versions: ['[2.43,)']

  - package-ecosystem: github-actions
    directories: [/, /.github/actions/*]
    schedule:
      interval: monthly
    groups:
      actions:
        patterns: ['*']
