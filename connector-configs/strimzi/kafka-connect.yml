# Kafka Connect workers with the outbox router, for Strimzi 0.49 or newer: docs/how-to/run-on-kubernetes.md
# Lines that end in "yours" name what is yours.
apiVersion: kafka.strimzi.io/v1
kind: KafkaConnect
metadata:
  name: outbox
  annotations:
    # Connectors are KafkaConnector resources.
    strimzi.io/use-connector-resources: "true"
spec:
  replicas: 2
  bootstrapServers: my-cluster-kafka-bootstrap:9092 # yours
  groupId: outbox-connect
  configStorageTopic: outbox-connect-configs
  offsetStorageTopic: outbox-connect-offsets
  statusStorageTopic: outbox-connect-status
  # Those of connector-configs/connect-worker.properties; the reasons are in docs/reference/connector-settings.md.
  config:
    exactly.once.source.support: enabled
    offset.flush.interval.ms: 1000
    scheduled.rebalance.max.delay.ms: 10000
    rebalance.timeout.ms: 20000
    task.shutdown.graceful.timeout.ms: 10000
    config.storage.replication.factor: -1
    offset.storage.replication.factor: -1
    status.storage.replication.factor: -1
    offset.storage.segment.bytes: 4194304
    offset.storage.min.cleanable.dirty.ratio: "0.1"
    key.converter: org.apache.kafka.connect.json.JsonConverter
    value.converter: org.apache.kafka.connect.json.JsonConverter
    config.providers: env
    config.providers.env.class: org.apache.kafka.common.config.provider.EnvVarConfigProvider
    config.providers.env.param.allowlist.pattern: OUTBOX_.*
  # One archive with Debezium's connector and the router in it: they must share a folder.
  build:
    output:
      type: docker
      image: registry.example.com/outbox-connect:latest # yours
    plugins:
      - name: outbox
        artifacts:
          - type: tgz
            url: https://files.example.com/smt-outbox-router-0.1.0-SNAPSHOT-plugin.tar.gz # yours
  metricsConfig:
    type: jmxPrometheusExporter
    valueFrom:
      configMapKeyRef:
        name: outbox-connect-metrics
        key: connect-worker.yml
  template:
    connectContainer:
      # What the connectors' ${env:...} stand for.
      env:
        - name: OUTBOX_DB_HOST
          value: postgres # yours
        - name: OUTBOX_DB_PORT
          value: "5432"
        - name: OUTBOX_DB_NAME
          value: shop # yours
        - name: OUTBOX_DB_USER
          valueFrom:
            secretKeyRef:
              name: outbox-cdc
              key: username
        - name: OUTBOX_DB_PASSWORD
          valueFrom:
            secretKeyRef:
              name: outbox-cdc
              key: password
        # An OpenTelemetry agent would replace each event's traceparent with the worker's own.
        - name: OTEL_INSTRUMENTATION_KAFKA_PRODUCER_PROPAGATION_ENABLED
          value: "false"
