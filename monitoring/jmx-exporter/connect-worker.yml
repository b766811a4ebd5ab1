# Prometheus JMX exporter rules for a Kafka Connect worker. See docs/how-to/monitoring.md#monitor-the-worker
# Each worker exports only its own connectors and tasks, so scrape all workers. JMX quotes names with special characters.
includeObjectNames:
  - debezium.postgres:type=connector-metrics,context=streaming,*
  - kafka.connect:type=connect-worker-metrics
  - kafka.connect:type=connector-metrics,*
  - kafka.connect:type=connector-task-metrics,*
  - kafka.connect:type=plugins,*
  - kafka.connect:type=source-task-metrics,*
  - kafka.connect:type=task-error-metrics,*
  - kafka.producer:type=producer-metrics,*
  - outbox.producer*:type=producer-metrics,*
lowercaseOutputName: true

rules:
  # Router metrics are matched by attribute name, since other transforms can have metrics of this type too.
  - pattern: 'kafka.connect<type=plugins, connector="?(.+?)"?, task=(\d+), transformation=[^,]+, (reason|rule)=(\w+)><>(dead-letter|dropped)-total:'
    name: outbox_router_$5_total
    type: COUNTER
    labels: {connector: $1, task: $2, $3: $4}
    help: Dead letters by reason, and dropped changes by rule
  - pattern: 'kafka.connect<type=plugins, connector="?(.+?)"?, task=(\d+), transformation=[^,]+><>(published|header-collision|invalid-trace|replaced-time)-total:'
    name: outbox_router_$3_total
    type: COUNTER
    labels: {connector: $1, task: $2}
    help: Events by routing outcome

  # Connect metrics. Each connector and task has one status series, with its current state as a label.
  - pattern: 'kafka.connect<type=connector-metrics, connector="?(.+?)"?><>status: (.+)'
    name: kafka_connect_connector_status
    value: 1
    labels: {connector: $1, status: $2}
    help: 1 for the state that the connector is in
  - pattern: 'kafka.connect<type=connector-task-metrics, connector="?(.+?)"?, task=(\d+)><>status: (.+)'
    name: kafka_connect_task_status
    value: 1
    labels: {connector: $1, task: $2, status: $3}
    help: 1 for the state that the task is in
  - pattern: 'kafka.connect<type=connect-worker-metrics><>(connector|task)-count:'
    name: kafka_connect_worker_$1s
    help: Connectors and tasks on the worker
  - pattern: 'kafka.connect<type=source-task-metrics, connector="?(.+?)"?, task=(\d+)><>source-record-(poll|write)-total:'
    name: kafka_connect_source_$3_records_total
    type: COUNTER
    labels: {connector: $1, task: $2}
    help: Records polled and written, heartbeats included
  - pattern: 'kafka.connect<type=source-task-metrics, connector="?(.+?)"?, task=(\d+)><>source-record-active-count:'
    name: kafka_connect_source_active_records
    labels: {connector: $1, task: $2}
    help: Records polled but not yet written
  - pattern: 'kafka.connect<type=task-error-metrics, connector="?(.+?)"?, task=(\d+)><>total-records-skipped:'
    name: kafka_connect_task_skipped_records_total
    type: COUNTER
    labels: {connector: $1, task: $2}
    help: Records that were dropped because of an error; errors.tolerance=all does that
  - pattern: 'kafka.producer<type=producer-metrics, client-id="?connector-producer-(.+)-(\d+)"?><>record-(error|retry)-total:'
    name: kafka_connect_producer_record_$3_total
    type: COUNTER
    labels: {connector: $1, task: $2}
    help: Records that the task's producer failed to send or retried
  # A task with distant brokers has further producers, each in a JMX domain of its own.
  - pattern: 'outbox.producer(\d)<type=producer-metrics, client-id="?connector-producer-(.+)-(\d+)"?><>record-(error|retry)-total:'
    name: kafka_connect_producer_record_$4_total
    type: COUNTER
    labels: {connector: $2, task: $3, producer: $1}
    help: Records that the task's producer failed to send or retried

  # Debezium metrics name a connector by its topic.prefix. A value is negative until it is known.
  - pattern: 'debezium.postgres<type=connector-metrics, context=streaming, server=([\w.-]+).*><>MilliSecondsBehindSource:'
    name: debezium_behind_source_seconds
    valueFactor: 0.001
    labels: {server: $1}
    help: Age of the latest event when the connector read it
  - pattern: 'debezium.postgres<type=connector-metrics, context=streaming, server=([\w.-]+).*><>MilliSecondsSinceLastEvent:'
    name: debezium_since_last_event_seconds
    valueFactor: 0.001
    labels: {server: $1}
    help: Time since the connector read anything, heartbeats included
  - pattern: 'debezium.postgres<type=connector-metrics, context=streaming, server=([\w.-]+).*><>Connected:'
    name: debezium_connected
    labels: {server: $1}
    help: Whether the connector is connected to the database
  - pattern: 'debezium.postgres<type=connector-metrics, context=streaming, server=([\w.-]+).*><>Queue(Total|Remaining)Capacity:'
    name: debezium_queue_$2_capacity
    labels: {server: $1}
    help: Capacity of the queue between Debezium and Connect
