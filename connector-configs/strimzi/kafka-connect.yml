# Kafka Connect workers with the outbox router, for Strimzi 0.49 or newer: docs/how-to/tls-and-kubernetes.md#run-on-kubernetes
# Check the lines that end in "yours".
apiVersion: kafka.strimzi.io/v1
kind: KafkaConnect
metadata:
  name: outbox
  annotations:
    # Lets the operator manage connectors through KafkaConnector resources.
    strimzi.io/use-connector-resources: "true"
spec:
  replicas: 2
  bootstrapServers: "my-cluster-kafka-bootstrap:9092" # yours
  groupId: outbox-connect
  configStorageTopic: outbox-connect-configs
  offsetStorageTopic: outbox-connect-offsets
  statusStorageTopic: outbox-connect-status
  # The settings of connector-configs/connect-worker.properties; the reasons are in docs/reference/connector-settings.md.
  config:
    exactly.once.source.support: disabled
    isolation.level: read_committed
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
  # Built with connector-configs/strimzi/Dockerfile, because Pod Security "restricted" rejects the pod of spec.build.
  # Strimzi restarts the workers only if this line changes, so give each plugin archive its own tag.
  image: "registry.example.com/outbox-connect:0.13.0" # yours
  resources:
    requests:
      cpu: 500m
      memory: 1536Mi
    limits:
      memory: 1536Mi
  jvmOptions:
    -Xms: 256m
    -Xmx: 768m
  metricsConfig:
    type: jmxPrometheusExporter
    valueFrom:
      configMapKeyRef:
        name: outbox-connect-metrics
        key: connect-worker.yml
  template:
    pod:
      securityContext:
        runAsNonRoot: true
        seccompProfile:
          type: RuntimeDefault
      # The CA certificate of PostgreSQL, under the key ca.crt. A connector without TLS needs none.
      volumes:
        - name: database-ca
          secret:
            secretName: outbox-database-ca
            optional: true
    connectContainer:
      securityContext:
        allowPrivilegeEscalation: false
        capabilities:
          drop: [ALL]
      volumeMounts:
        - name: database-ca
          mountPath: /mnt/database-ca
      # The values of ${env:...} in the connector configuration.
      env:
        - name: OUTBOX_DB_HOST
          value: "postgres" # yours
        - name: OUTBOX_DB_PORT
          value: "5432"
        - name: OUTBOX_DB_NAME
          value: "shop" # yours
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
