# Made from connector-configs/outbox-connector-at-least-once.json; a test holds the two equal.
apiVersion: kafka.strimzi.io/v1
kind: KafkaConnector
metadata:
  name: outbox
  labels:
    strimzi.io/cluster: outbox
spec:
  class: io.outboxcdc.router.OutboxConnector
  tasksMax: 1
  config:
    database.hostname: "${env:OUTBOX_DB_HOST}"
    database.port: "${env:OUTBOX_DB_PORT}"
    database.dbname: "${env:OUTBOX_DB_NAME}"
    database.user: "${env:OUTBOX_DB_USER}"
    database.password: "${env:OUTBOX_DB_PASSWORD}"
    topic.prefix: outbox
    plugin.name: pgoutput
    slot.name: outbox
    slot.failover: "true"
    slot.drop.on.stop: "false"
    publication.name: outbox
    publication.autocreate.mode: disabled
    table.include.list: public.outbox
    snapshot.mode: no_data
    lsn.flush.mode: connector
    skipped.operations: "u,d,t"
    tombstones.on.delete: "false"
    provide.transaction.metadata: "false"
    extended.headers.enabled: "false"
    binary.handling.mode: bytes
    decimal.handling.mode: string
    event.processing.failure.handling.mode: fail
    event.converting.failure.handling.mode: fail
    heartbeat.interval.ms: 1000
    heartbeat.action.query: "SELECT pg_logical_emit_message(false, 'heartbeat', '')"
    database.initial.statements: "SELECT pg_logical_emit_message(true, 'heartbeat', '')"
    message.prefix.include.list: (?!)
    poll.interval.ms: 5
    max.batch.size: 8192
    max.queue.size: 32768
    max.queue.size.in.bytes: 4194304
    driver.socketTimeout: 30
    errors.max.retries: -1
    retriable.restart.connector.wait.ms: 2000
    slot.max.retries: 60
    slot.retry.delay.ms: 2000
    errors.tolerance: none
    key.converter: io.outboxcdc.router.OutboxConverter
    value.converter: io.outboxcdc.router.OutboxConverter
    header.converter: org.apache.kafka.connect.storage.StringConverter
    producer.override.compression.type: lz4
    producer.override.linger.ms: 0
    producer.override.batch.size: 262144
    producer.override.max.request.size: 1048576
    topic.creation.default.replication.factor: -1
    topic.creation.default.partitions: -1
    topic.creation.groups: "deadletter,heartbeat"
    topic.creation.deadletter.include: outbox\.dead-letter
    topic.creation.deadletter.replication.factor: -1
    topic.creation.deadletter.partitions: 1
    topic.creation.deadletter.cleanup.policy: delete
    topic.creation.deadletter.retention.ms: -1
    topic.creation.deadletter.retention.bytes: -1
    topic.creation.heartbeat.include: __debezium-heartbeat\..*
    topic.creation.heartbeat.replication.factor: -1
    topic.creation.heartbeat.partitions: 1
    topic.creation.heartbeat.retention.ms: 3600000
    transforms: outbox
    transforms.outbox.type: io.outboxcdc.router.OutboxRouter
    transforms.outbox.table.include.list: public.outbox
    transforms.outbox.table.field.event.headers: headers
    transforms.outbox.event.type.header: eventType
    transforms.outbox.on.invalid.event: dead-letter
    transforms.outbox.dead.letter.topic: outbox.dead-letter
    transforms.outbox.route.topic.max.count: 100
    transforms.outbox.max.record.bytes: 1000000
    transforms.outbox.snapshot.events: drop
