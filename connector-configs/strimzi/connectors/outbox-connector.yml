# Generated from connector-configs/outbox-connector.json.
apiVersion: kafka.strimzi.io/v1
kind: KafkaConnector
metadata:
  name: outbox
  labels:
    strimzi.io/cluster: outbox
spec:
  class: io.outboxcdc.router.OutboxConnector
  config:
    database.dbname: "${env:OUTBOX_DB_NAME}"
    database.hostname: "${env:OUTBOX_DB_HOST}"
    database.password: "${env:OUTBOX_DB_PASSWORD}"
    database.port: "${env:OUTBOX_DB_PORT}"
    database.sslmode: verify-full
    key.converter: io.outboxcdc.router.OutboxConverter
    outbox.name: outbox
    transforms: outbox
    transforms.outbox.event.type.header: eventType
    transforms.outbox.table.field.event.headers: headers
    transforms.outbox.type: io.outboxcdc.router.OutboxRouter
    value.converter: io.outboxcdc.router.OutboxConverter
    database.sslrootcert: /mnt/database-ca/ca.crt
    producer.override.interceptor.classes: ""
