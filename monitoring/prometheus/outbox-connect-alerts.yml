# Generated from io.outboxcdc.monitor.alert.WorkerRules. Copy this file to change a threshold.
groups:
  - name: connect-worker
    rules:
      - alert: OutboxRecordsRefused
        expr: 'kafka_connect_producer_record_error_total > 0 unless kafka_connect_producer_record_error_total == last_over_time(kafka_connect_producer_record_error_total[5m] offset 10m)'
        keep_firing_for: 60s
        labels:
          severity: page
        annotations:
          summary: Kafka rejected records from the connector (connector {{ $labels.connector }})
          runbook_url: docs/how-to/react-to-a-slot-alert.md#outboxrecordsrefused
      - alert: OutboxRecordsSkipped
        expr: 'kafka_connect_task_skipped_records_total > 0 unless kafka_connect_task_skipped_records_total == last_over_time(kafka_connect_task_skipped_records_total[5m] offset 10m)'
        keep_firing_for: 60s
        labels:
          severity: page
        annotations:
          summary: Kafka Connect permanently dropped records (connector {{ $labels.connector }})
          runbook_url: docs/how-to/react-to-a-slot-alert.md#outboxrecordsskipped
      - alert: OutboxConnectorNotRunning
        expr: 'kafka_connect_connector_status{status!="running"} == 1'
        for: 300s
        keep_firing_for: 60s
        labels:
          severity: warning
        annotations:
          summary: The connector is not running (connector {{ $labels.connector }}, status {{ $labels.status }})
          runbook_url: docs/how-to/react-to-a-slot-alert.md#outboxconnectornotrunning
      - alert: OutboxWorkerSilent
        expr: 'absent(kafka_connect_worker_tasks)'
        for: 120s
        keep_firing_for: 60s
        labels:
          severity: warning
        annotations:
          summary: No Connect worker serves metrics
          runbook_url: docs/how-to/react-to-a-slot-alert.md#outboxworkersilent
