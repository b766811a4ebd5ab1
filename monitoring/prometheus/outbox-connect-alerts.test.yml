# promtool tests. Each rule has a case that fires it, and a similar healthy case that does not.
rule_files:
  - outbox-connect-alerts.yml
evaluation_interval: 15s
tests:
  - name: OutboxRecordsRefused fires though the counter is new and does not grow
    interval: 1m
    input_series:
      - series: 'kafka_connect_producer_record_error_total{connector="outbox", task="0"}'
        values: '_x4 1x60'
    alert_rule_test:
      - eval_time: 5m
        alertname: OutboxRecordsRefused
        exp_alerts:
          - exp_labels:
              severity: page
              connector: outbox
              task: "0"
            exp_annotations:
              summary: "Kafka rejected records from the connector (connector outbox)"
              runbook_url: docs/how-to/react-to-a-slot-alert.md#outboxrecordsrefused
  - name: OutboxRecordsRefused does not fire for ever on one old error, nor on a task that began anew
    interval: 1m
    input_series:
      - series: 'kafka_connect_producer_record_error_total{connector="outbox", task="0"}'
        values: '1x60'
      - series: 'kafka_connect_producer_record_error_total{connector="other", task="0"}'
        values: '5x25 0x35'
    alert_rule_test:
      - eval_time: 30m
        alertname: OutboxRecordsRefused
        exp_alerts: []
  - name: OutboxRecordsRefused does not fire on an old error ten minutes after scrapes that failed
    interval: 1m
    input_series:
      - series: 'kafka_connect_producer_record_error_total{connector="outbox", task="0"}'
        values: '1x19 stale _ _ 1x40'
    alert_rule_test:
      - eval_time: 30m
        alertname: OutboxRecordsRefused
        exp_alerts: []
      - eval_time: 32m
        alertname: OutboxRecordsRefused
        exp_alerts: []
  - name: OutboxRecordsSkipped fires
    interval: 1m
    input_series:
      - series: 'kafka_connect_task_skipped_records_total{connector="outbox", task="0"}'
        values: '0x20 3x40'
    alert_rule_test:
      - eval_time: 21m
        alertname: OutboxRecordsSkipped
        exp_alerts:
          - exp_labels:
              severity: page
              connector: outbox
              task: "0"
            exp_annotations:
              summary: "Kafka Connect permanently dropped records (connector outbox)"
              runbook_url: docs/how-to/react-to-a-slot-alert.md#outboxrecordsskipped
  - name: OutboxRecordsSkipped does not fire on rows that the router made dead letters or dropped by rule
    interval: 1m
    input_series:
      - series: 'kafka_connect_task_skipped_records_total{connector="outbox", task="0"}'
        values: '0x60'
      - series: 'outbox_router_dead_letter_total{connector="outbox", task="0", reason="KEY_MISSING"}'
        values: '0+1x60'
      - series: 'outbox_router_dropped_total{connector="outbox", task="0", rule="delete"}'
        values: '0+1x60'
    alert_rule_test:
      - eval_time: 30m
        alertname: OutboxRecordsSkipped
        exp_alerts: []
  - name: OutboxRecordsSkipped does not fire on an old one ten minutes after a scrape that failed
    interval: 1m
    input_series:
      - series: 'kafka_connect_task_skipped_records_total{connector="outbox", task="0"}'
        values: '3x19 stale 3x40'
    alert_rule_test:
      - eval_time: 30m
        alertname: OutboxRecordsSkipped
        exp_alerts: []
  - name: OutboxConnectorNotRunning fires
    interval: 1m
    input_series:
      - series: 'kafka_connect_connector_status{connector="outbox", status="paused"}'
        values: '1x60'
    alert_rule_test:
      - eval_time: 5m
        alertname: OutboxConnectorNotRunning
        exp_alerts:
          - exp_labels:
              severity: warning
              connector: outbox
              status: paused
            exp_annotations:
              summary: "The connector is not running (connector outbox, status paused)"
              runbook_url: docs/how-to/react-to-a-slot-alert.md#outboxconnectornotrunning
  - name: OutboxConnectorNotRunning does not fire while a connector moves to another worker
    interval: 1m
    input_series:
      - series: 'kafka_connect_connector_status{connector="outbox", status="running", instance="one"}'
        values: '1x10 _x50'
      - series: 'kafka_connect_connector_status{connector="outbox", status="unassigned", instance="two"}'
        values: '_x10 1x2 _x50'
      - series: 'kafka_connect_connector_status{connector="outbox", status="running", instance="two"}'
        values: '_x13 1x47'
    alert_rule_test:
      - eval_time: 12m
        alertname: OutboxConnectorNotRunning
        exp_alerts: []
      - eval_time: 30m
        alertname: OutboxConnectorNotRunning
        exp_alerts: []
  - name: OutboxWorkerSilent fires
    interval: 1m
    input_series:
      - series: 'outbox_slot_connect_up{cluster="main"}'
        values: '1x60'
    alert_rule_test:
      - eval_time: 2m
        alertname: OutboxWorkerSilent
        exp_alerts:
          - exp_labels:
              severity: warning
            exp_annotations:
              summary: "No Connect worker serves metrics"
              runbook_url: docs/how-to/react-to-a-slot-alert.md#outboxworkersilent
  - name: OutboxWorkerSilent does not fire while one of two workers is restarted, nor on a worker without tasks
    interval: 1m
    input_series:
      - series: 'kafka_connect_worker_tasks{instance="one"}'
        values: '1x10 _x50'
      - series: 'kafka_connect_worker_tasks{instance="two"}'
        values: '0x60'
    alert_rule_test:
      - eval_time: 30m
        alertname: OutboxWorkerSilent
        exp_alerts: []
