# Generated from io.outboxcdc.health.alert.AlertRule. Copy this file to change a threshold.
groups:
  - name: slot-monitor
    rules:
      - alert: OutboxDiskFullInMinutes
        expr: '(outbox_slot_disk_full_eta_seconds < 2700) or (max without (alertname, alertstate, severity) (ALERTS{alertname="OutboxDiskFullInMinutes", alertstate="firing"}) and on (database) outbox_slot_database_up == 0) or (max without (alertname, alertstate, severity) (ALERTS{alertname="OutboxDiskFullInMinutes", alertstate="firing"}) and on (database) (outbox_slot_disk_full_eta_seconds < 86400 and outbox_slot_disk_free_bytes <= 1.25 * min_over_time(outbox_slot_disk_free_bytes[10m])))'
        for: 5s
        keep_firing_for: 60s
        labels:
          severity: page
        annotations:
          summary: The WAL disk will be full within 45 minutes (database {{ $labels.database }})
          runbook_url: docs/how-to/react-to-a-slot-alert.md#outboxdiskfullinminutes
      - alert: OutboxCheckpointBlocked
        expr: '(outbox_slot_checkpoint_blocked == 1) or (max without (alertname, alertstate, severity) (ALERTS{alertname="OutboxCheckpointBlocked", alertstate="firing"}) and on (database) outbox_slot_database_up == 0)'
        for: 60s
        keep_firing_for: 60s
        labels:
          severity: page
        annotations:
          summary: Checkpoints are blocked, so no WAL is removed (database {{ $labels.database }})
          runbook_url: docs/how-to/react-to-a-slot-alert.md#outboxcheckpointblocked
      - alert: OutboxCommitsDelayed
        expr: '(outbox_slot_commits_delayed == 1) or (max without (alertname, alertstate, severity) (ALERTS{alertname="OutboxCommitsDelayed", alertstate="firing"}) and on (database) outbox_slot_database_up == 0)'
        for: 60s
        keep_firing_for: 60s
        labels:
          severity: page
        annotations:
          summary: Commits wait for a replication client (database {{ $labels.database }})
          runbook_url: docs/how-to/react-to-a-slot-alert.md#outboxcommitsdelayed
      - alert: OutboxSlotMissing
        expr: '(max by (database, slot) (outbox_slot_state{state="MISSING"}) == 1) or (max without (alertname, alertstate, severity) (ALERTS{alertname="OutboxSlotMissing", alertstate="firing"}) and on (database, slot) max by (database, slot) (outbox_slot_state{state="UNKNOWN"}) == 1)'
        keep_firing_for: 60s
        labels:
          severity: page
        annotations:
          summary: The slot does not exist (database {{ $labels.database }}, slot {{ $labels.slot }})
          runbook_url: docs/how-to/react-to-a-slot-alert.md#outboxslotmissing
      - alert: OutboxSlotLost
        expr: '(max by (database, slot) (outbox_slot_state{state="LOST"}) == 1) or (max without (alertname, alertstate, severity) (ALERTS{alertname="OutboxSlotLost", alertstate="firing"}) and on (database, slot) max by (database, slot) (outbox_slot_state{state="UNKNOWN"}) == 1)'
        keep_firing_for: 60s
        labels:
          severity: page
        annotations:
          summary: The slot has been invalidated (database {{ $labels.database }}, slot {{ $labels.slot }})
          runbook_url: docs/how-to/react-to-a-slot-alert.md#outboxslotlost
      - alert: OutboxOffsetGap
        expr: '(outbox_slot_offset_gap_bytes > 0) or (max without (alertname, alertstate, severity) (ALERTS{alertname="OutboxOffsetGap", alertstate="firing"}) and on (database, slot) max by (database, slot) (outbox_slot_state{state="UNKNOWN"}) == 1)'
        keep_firing_for: 60s
        labels:
          severity: page
        annotations:
          summary: Events between the stored offset and the slot were skipped (database {{ $labels.database }}, slot {{ $labels.slot }})
          runbook_url: docs/how-to/react-to-a-slot-alert.md#outboxoffsetgap
      - alert: OutboxOffsetAhead
        expr: '((outbox_slot_offset_ahead_bytes > 0 or outbox_slot_skipped_bytes > 0) or outbox_slot_server_changed == 1) or (max without (alertname, alertstate, severity) (ALERTS{alertname="OutboxOffsetAhead", alertstate="firing"}) and on (database, slot) max by (database, slot) (outbox_slot_state{state="UNKNOWN"}) == 1)'
        keep_firing_for: 60s
        labels:
          severity: page
        annotations:
          summary: The stored offset is ahead of what the connector has read from this server (database {{ $labels.database }}, slot {{ $labels.slot }})
          runbook_url: docs/how-to/react-to-a-slot-alert.md#outboxoffsetahead
      - alert: OutboxPublicationBroken
        expr: '(outbox_slot_publication_intact == 0) or (max without (alertname, alertstate, severity) (ALERTS{alertname="OutboxPublicationBroken", alertstate="firing"}) and on (database, slot) max by (database, slot) (outbox_slot_state{state="UNKNOWN"}) == 1)'
        keep_firing_for: 60s
        labels:
          severity: page
        annotations:
          summary: Outbox rows do not reach the connector (database {{ $labels.database }}, slot {{ $labels.slot }})
          runbook_url: docs/how-to/react-to-a-slot-alert.md#outboxpublicationbroken
      - alert: OutboxSlotUnreserved
        expr: '(max by (database, slot) (outbox_slot_state{state="UNRESERVED"}) == 1 or (max by (database, slot) (outbox_slot_state{state="PUBLICATION_BROKEN"}) == 1 and on (database, slot) outbox_slot_safe_wal_bytes < 1)) or (max without (alertname, alertstate, severity) (ALERTS{alertname="OutboxSlotUnreserved", alertstate="firing"}) and on (database, slot) max by (database, slot) (outbox_slot_state{state="UNKNOWN"}) == 1)'
        keep_firing_for: 60s
        labels:
          severity: page
        annotations:
          summary: The next checkpoint may invalidate the slot (database {{ $labels.database }}, slot {{ $labels.slot }})
          runbook_url: docs/how-to/react-to-a-slot-alert.md#outboxslotunreserved
      - alert: OutboxDiskFullInADay
        expr: '(outbox_slot_disk_full_eta_seconds < 86400) or (max without (alertname, alertstate, severity) (ALERTS{alertname="OutboxDiskFullInADay", alertstate="firing"}) and on (database) outbox_slot_database_up == 0) or (max without (alertname, alertstate, severity) (ALERTS{alertname="OutboxDiskFullInADay", alertstate="firing"}) and on (database) (outbox_slot_disk_full_eta_seconds < +Inf and outbox_slot_disk_free_bytes <= 1.25 * min_over_time(outbox_slot_disk_free_bytes[10m])))'
        for: 5s
        keep_firing_for: 60s
        labels:
          severity: warning
        annotations:
          summary: The WAL disk will be full within a day (database {{ $labels.database }})
          runbook_url: docs/how-to/react-to-a-slot-alert.md#outboxdiskfullinaday
      - alert: OutboxDiskFullInHours
        expr: '(outbox_slot_disk_full_eta_seconds < 14400) or (max without (alertname, alertstate, severity) (ALERTS{alertname="OutboxDiskFullInHours", alertstate="firing"}) and on (database) outbox_slot_database_up == 0) or (max without (alertname, alertstate, severity) (ALERTS{alertname="OutboxDiskFullInHours", alertstate="firing"}) and on (database) (outbox_slot_disk_full_eta_seconds < 86400 and outbox_slot_disk_free_bytes <= 1.25 * min_over_time(outbox_slot_disk_free_bytes[10m])))'
        for: 5s
        keep_firing_for: 60s
        labels:
          severity: page
        annotations:
          summary: The WAL disk will be full within four hours (database {{ $labels.database }})
          runbook_url: docs/how-to/react-to-a-slot-alert.md#outboxdiskfullinhours
      - alert: OutboxDiskNearlyFull
        expr: '(outbox_slot_disk_room_ratio < 0.05) or (max without (alertname, alertstate, severity) (ALERTS{alertname="OutboxDiskNearlyFull", alertstate="firing"}) and on (database) outbox_slot_database_up == 0)'
        for: 60s
        keep_firing_for: 60s
        labels:
          severity: page
        annotations:
          summary: The WAL disk has less than 5% free space (database {{ $labels.database }})
          runbook_url: docs/how-to/react-to-a-slot-alert.md#outboxdisknearlyfull
      - alert: OutboxSlotLostInHours
        expr: '(outbox_slot_lost_eta_seconds < 14400) or (max without (alertname, alertstate, severity) (ALERTS{alertname="OutboxSlotLostInHours", alertstate="firing"}) and on (database, slot) max by (database, slot) (outbox_slot_state{state="UNKNOWN"}) == 1) or (max without (alertname, alertstate, severity) (ALERTS{alertname="OutboxSlotLostInHours", alertstate="firing"}) and on (database, slot) (outbox_slot_lost_eta_seconds < +Inf and outbox_slot_safe_wal_bytes <= 1.25 * min_over_time(outbox_slot_safe_wal_bytes[10m])))'
        for: 5s
        keep_firing_for: 60s
        labels:
          severity: warning
        annotations:
          summary: The slot will be invalidated within four hours (database {{ $labels.database }}, slot {{ $labels.slot }})
          runbook_url: docs/how-to/react-to-a-slot-alert.md#outboxslotlostinhours
      - alert: OutboxSlotLostSoon
        expr: '(outbox_slot_lost_eta_seconds < 3600) or (max without (alertname, alertstate, severity) (ALERTS{alertname="OutboxSlotLostSoon", alertstate="firing"}) and on (database, slot) max by (database, slot) (outbox_slot_state{state="UNKNOWN"}) == 1) or (max without (alertname, alertstate, severity) (ALERTS{alertname="OutboxSlotLostSoon", alertstate="firing"}) and on (database, slot) (outbox_slot_lost_eta_seconds < 86400 and outbox_slot_safe_wal_bytes <= 1.25 * min_over_time(outbox_slot_safe_wal_bytes[10m])))'
        for: 5s
        keep_firing_for: 60s
        labels:
          severity: page
        annotations:
          summary: The slot will be invalidated within an hour (database {{ $labels.database }}, slot {{ $labels.slot }})
          runbook_url: docs/how-to/react-to-a-slot-alert.md#outboxslotlostsoon
      - alert: OutboxRetainedMuch
        expr: '((outbox_slot_retained_ratio > 0.25 or outbox_slot_retained_bytes > 10000000000) or outbox_slot_retention_level >= 2) or (max without (alertname, alertstate, severity) (ALERTS{alertname="OutboxRetainedMuch", alertstate="firing"}) and on (database, slot) max by (database, slot) (outbox_slot_state{state="UNKNOWN"}) == 1)'
        for: 30s
        keep_firing_for: 60s
        labels:
          severity: warning
        annotations:
          summary: The slot's WAL retention is high (database {{ $labels.database }}, slot {{ $labels.slot }})
          runbook_url: docs/how-to/react-to-a-slot-alert.md#outboxretainedmuch
      - alert: OutboxRetainedTooMuch
        expr: '((outbox_slot_retained_ratio > 0.5 or (outbox_slot_retained_bytes > 50000000000 and on (database) outbox_slot_disk_known == 0)) or outbox_slot_retention_level >= 3) or (max without (alertname, alertstate, severity) (ALERTS{alertname="OutboxRetainedTooMuch", alertstate="firing"}) and on (database, slot) max by (database, slot) (outbox_slot_state{state="UNKNOWN"}) == 1)'
        for: 60s
        keep_firing_for: 60s
        labels:
          severity: page
        annotations:
          summary: The slot's WAL retention is critical (database {{ $labels.database }}, slot {{ $labels.slot }})
          runbook_url: docs/how-to/react-to-a-slot-alert.md#outboxretainedtoomuch
      - alert: OutboxWalHeldMuch
        expr: '((outbox_slot_wal_held_by_others_ratio > 0.25 or (outbox_slot_wal_held_by_others_bytes > 10000000000 and on (database) outbox_slot_disk_known == 0)) or outbox_slot_wal_held_by_others_level >= 2) or (max without (alertname, alertstate, severity) (ALERTS{alertname="OutboxWalHeldMuch", alertstate="firing"}) and on (database) outbox_slot_database_up == 0)'
        for: 30s
        keep_firing_for: 60s
        labels:
          severity: warning
        annotations:
          summary: WAL retention by other slots or the archiver is high (database {{ $labels.database }})
          runbook_url: docs/how-to/react-to-a-slot-alert.md#outboxwalheldmuch
      - alert: OutboxWalHeldTooMuch
        expr: '((outbox_slot_wal_held_by_others_ratio > 0.5 or (outbox_slot_wal_held_by_others_bytes > 50000000000 and on (database) outbox_slot_disk_known == 0)) or outbox_slot_wal_held_by_others_level >= 3) or (max without (alertname, alertstate, severity) (ALERTS{alertname="OutboxWalHeldTooMuch", alertstate="firing"}) and on (database) outbox_slot_database_up == 0)'
        for: 60s
        keep_firing_for: 60s
        labels:
          severity: page
        annotations:
          summary: WAL retention by other slots or the archiver is critical (database {{ $labels.database }})
          runbook_url: docs/how-to/react-to-a-slot-alert.md#outboxwalheldtoomuch
      - alert: OutboxSlotInactive
        expr: '(max by (database, slot) (outbox_slot_state{state="INACTIVE"}) == 1 or (max by (database, slot) (outbox_slot_state{state="PUBLICATION_BROKEN"}) == 1 and on (database, slot) outbox_slot_active == 0)) or (max without (alertname, alertstate, severity) (ALERTS{alertname="OutboxSlotInactive", alertstate="firing"}) and on (database, slot) max by (database, slot) (outbox_slot_state{state="UNKNOWN"}) == 1)'
        for: 120s
        keep_firing_for: 60s
        labels:
          severity: warning
        annotations:
          summary: The slot is inactive (database {{ $labels.database }}, slot {{ $labels.slot }})
          runbook_url: docs/how-to/react-to-a-slot-alert.md#outboxslotinactive
      - alert: OutboxSlotInactiveLong
        expr: '((max by (database, slot) (outbox_slot_state{state="INACTIVE"}) == 1 or (max by (database, slot) (outbox_slot_state{state="PUBLICATION_BROKEN"}) == 1 and on (database, slot) outbox_slot_active == 0)) unless on (database, slot) outbox_slot_discovered == 1) or (max without (alertname, alertstate, severity) (ALERTS{alertname="OutboxSlotInactiveLong", alertstate="firing"}) and on (database, slot) max by (database, slot) (outbox_slot_state{state="UNKNOWN"}) == 1)'
        for: 600s
        keep_firing_for: 60s
        labels:
          severity: page
        annotations:
          summary: The slot remains inactive (database {{ $labels.database }}, slot {{ $labels.slot }})
          runbook_url: docs/how-to/react-to-a-slot-alert.md#outboxslotinactivelong
      - alert: OutboxStalledDownstream
        expr: '(max by (database, slot) (outbox_slot_state{state="STALLED_DOWNSTREAM"}) == 1) or (max without (alertname, alertstate, severity) (ALERTS{alertname="OutboxStalledDownstream", alertstate="firing"}) and on (database, slot) max by (database, slot) (outbox_slot_state{state="UNKNOWN"}) == 1)'
        for: 60s
        keep_firing_for: 60s
        labels:
          severity: warning
        annotations:
          summary: The slot's client is stalled (database {{ $labels.database }}, slot {{ $labels.slot }})
          runbook_url: docs/how-to/react-to-a-slot-alert.md#outboxstalleddownstream
      - alert: OutboxStalledDownstreamLong
        expr: '(max by (database, slot) (outbox_slot_state{state="STALLED_DOWNSTREAM"}) == 1 unless on (database, slot) outbox_slot_discovered == 1) or (max without (alertname, alertstate, severity) (ALERTS{alertname="OutboxStalledDownstreamLong", alertstate="firing"}) and on (database, slot) max by (database, slot) (outbox_slot_state{state="UNKNOWN"}) == 1)'
        for: 600s
        keep_firing_for: 60s
        labels:
          severity: page
        annotations:
          summary: The connector remains stalled (database {{ $labels.database }}, slot {{ $labels.slot }})
          runbook_url: docs/how-to/react-to-a-slot-alert.md#outboxstalleddownstreamlong
      - alert: OutboxHungClient
        expr: '(max by (database, slot) (outbox_slot_state{state="HUNG_CLIENT"}) == 1) or (max without (alertname, alertstate, severity) (ALERTS{alertname="OutboxHungClient", alertstate="firing"}) and on (database, slot) max by (database, slot) (outbox_slot_state{state="UNKNOWN"}) == 1)'
        keep_firing_for: 60s
        labels:
          severity: warning
        annotations:
          summary: The replication client is connected but unresponsive (database {{ $labels.database }}, slot {{ $labels.slot }})
          runbook_url: docs/how-to/react-to-a-slot-alert.md#outboxhungclient
      - alert: OutboxBlockedByStandby
        expr: '(max by (database, slot) (outbox_slot_state{state="BLOCKED_BY_STANDBY"}) == 1) or (max without (alertname, alertstate, severity) (ALERTS{alertname="OutboxBlockedByStandby", alertstate="firing"}) and on (database, slot) max by (database, slot) (outbox_slot_state{state="UNKNOWN"}) == 1)'
        for: 60s
        keep_firing_for: 60s
        labels:
          severity: page
        annotations:
          summary: The connector is waiting for a standby (database {{ $labels.database }}, slot {{ $labels.slot }})
          runbook_url: docs/how-to/react-to-a-slot-alert.md#outboxblockedbystandby
      - alert: OutboxHeldByTransaction
        expr: '(max by (database, slot) (outbox_slot_state{state="HELD_BY_TRANSACTION"}) == 1 and on (database, slot) (outbox_slot_held_before_confirm_bytes > 1000000000 or outbox_slot_retained_ratio > 0.1)) or (max without (alertname, alertstate, severity) (ALERTS{alertname="OutboxHeldByTransaction", alertstate="firing"}) and on (database, slot) max by (database, slot) (outbox_slot_state{state="UNKNOWN"}) == 1)'
        for: 300s
        keep_firing_for: 60s
        labels:
          severity: warning
        annotations:
          summary: An open transaction is retaining WAL (database {{ $labels.database }}, slot {{ $labels.slot }})
          runbook_url: docs/how-to/react-to-a-slot-alert.md#outboxheldbytransaction
      - alert: OutboxHeartbeatOld
        expr: '(outbox_slot_heartbeat_overdue_seconds > 60) or (max without (alertname, alertstate, severity) (ALERTS{alertname="OutboxHeartbeatOld", alertstate="firing"}) and on (database, slot) max by (database, slot) (outbox_slot_state{state="UNKNOWN"}) == 1)'
        keep_firing_for: 60s
        labels:
          severity: warning
        annotations:
          summary: A heartbeat is a minute overdue (database {{ $labels.database }}, slot {{ $labels.slot }})
          runbook_url: docs/how-to/react-to-a-slot-alert.md#outboxheartbeatold
      - alert: OutboxHeartbeatDead
        expr: '(outbox_slot_heartbeat_overdue_seconds > 300) or (max without (alertname, alertstate, severity) (ALERTS{alertname="OutboxHeartbeatDead", alertstate="firing"}) and on (database, slot) max by (database, slot) (outbox_slot_state{state="UNKNOWN"}) == 1)'
        keep_firing_for: 60s
        labels:
          severity: page
        annotations:
          summary: A heartbeat is five minutes overdue (database {{ $labels.database }}, slot {{ $labels.slot }})
          runbook_url: docs/how-to/react-to-a-slot-alert.md#outboxheartbeatdead
      - alert: OutboxLagHigh
        expr: '(outbox_slot_lag_seconds > 60) or (max without (alertname, alertstate, severity) (ALERTS{alertname="OutboxLagHigh", alertstate="firing"}) and on (database, slot) max by (database, slot) (outbox_slot_state{state="UNKNOWN"}) == 1)'
        for: 300s
        keep_firing_for: 60s
        labels:
          severity: warning
        annotations:
          summary: Delivery lag is high (database {{ $labels.database }}, slot {{ $labels.slot }})
          runbook_url: docs/how-to/react-to-a-slot-alert.md#outboxlaghigh
      - alert: OutboxLagVeryHigh
        expr: '(outbox_slot_lag_seconds > 900 unless on (database, slot) outbox_slot_discovered == 1) or (max without (alertname, alertstate, severity) (ALERTS{alertname="OutboxLagVeryHigh", alertstate="firing"}) and on (database, slot) max by (database, slot) (outbox_slot_state{state="UNKNOWN"}) == 1)'
        keep_firing_for: 60s
        labels:
          severity: page
        annotations:
          summary: Delivery lag exceeds 15 minutes (database {{ $labels.database }}, slot {{ $labels.slot }})
          runbook_url: docs/how-to/react-to-a-slot-alert.md#outboxlagveryhigh
      - alert: OutboxSpillStorm
        expr: '(outbox_slot_spilled_recently_bytes > 1000000000 or outbox_slot_spill_on_disk_bytes > 5000000000) or (max without (alertname, alertstate, severity) (ALERTS{alertname="OutboxSpillStorm", alertstate="firing"}) and on (database, slot) max by (database, slot) (outbox_slot_state{state="UNKNOWN"}) == 1)'
        keep_firing_for: 60s
        labels:
          severity: warning
        annotations:
          summary: Logical decoding is spilling heavily to disk (database {{ $labels.database }}, slot {{ $labels.slot }})
          runbook_url: docs/how-to/react-to-a-slot-alert.md#outboxspillstorm
      - alert: OutboxCatalogXminOld
        expr: '(outbox_slot_oldest_xmin_age_transactions > 50000000) or (max without (alertname, alertstate, severity) (ALERTS{alertname="OutboxCatalogXminOld", alertstate="firing"}) and on (database, slot) max by (database, slot) (outbox_slot_state{state="UNKNOWN"}) == 1)'
        for: 60s
        keep_firing_for: 60s
        labels:
          severity: warning
        annotations:
          summary: The slot is blocking VACUUM (database {{ $labels.database }}, slot {{ $labels.slot }})
          runbook_url: docs/how-to/react-to-a-slot-alert.md#outboxcatalogxminold
      - alert: OutboxCatalogXminVeryOld
        expr: '(outbox_slot_oldest_xmin_age_transactions > 200000000) or (max without (alertname, alertstate, severity) (ALERTS{alertname="OutboxCatalogXminVeryOld", alertstate="firing"}) and on (database, slot) max by (database, slot) (outbox_slot_state{state="UNKNOWN"}) == 1)'
        for: 60s
        keep_firing_for: 60s
        labels:
          severity: page
        annotations:
          summary: The slot risks transaction ID wraparound (database {{ $labels.database }}, slot {{ $labels.slot }})
          runbook_url: docs/how-to/react-to-a-slot-alert.md#outboxcatalogxminveryold
      - alert: OutboxTaskFailed
        expr: '(outbox_slot_connector_failed_tasks > 0) or (max without (alertname, alertstate, severity) (ALERTS{alertname="OutboxTaskFailed", alertstate="firing"}) and on (cluster) outbox_slot_connect_up == 0)'
        keep_firing_for: 60s
        labels:
          severity: warning
        annotations:
          summary: A task has FAILED (cluster {{ $labels.cluster }}, connector {{ $labels.connector }})
          runbook_url: docs/how-to/react-to-a-slot-alert.md#outboxtaskfailed
      - alert: OutboxTaskFailsAgain
        expr: '(outbox_slot_connector_failed_tasks > 0 and on (cluster, connector) outbox_slot_connector_restarts_recently >= 3) or (max without (alertname, alertstate, severity) (ALERTS{alertname="OutboxTaskFailsAgain", alertstate="firing"}) and on (cluster) outbox_slot_connect_up == 0)'
        keep_firing_for: 60s
        labels:
          severity: page
        annotations:
          summary: A task is failing repeatedly (cluster {{ $labels.cluster }}, connector {{ $labels.connector }})
          runbook_url: docs/how-to/react-to-a-slot-alert.md#outboxtaskfailsagain
      - alert: OutboxReaderMissing
        expr: '(outbox_slot_reader_missing == 1) or (max without (alertname, alertstate, severity) (ALERTS{alertname="OutboxReaderMissing", alertstate="firing"}) and on (database, slot) max by (database, slot) (outbox_slot_state{state="UNKNOWN"}) == 1)'
        for: 120s
        keep_firing_for: 60s
        labels:
          severity: page
        annotations:
          summary: No task reads the slot (database {{ $labels.database }}, slot {{ $labels.slot }})
          runbook_url: docs/how-to/react-to-a-slot-alert.md#outboxreadermissing
      - alert: OutboxRecoveryServiceGone
        expr: '(outbox_slot_recovery_service_up == 0) or (max without (alertname, alertstate, severity) (ALERTS{alertname="OutboxRecoveryServiceGone", alertstate="firing"}) and on (database, slot) max by (database, slot) (outbox_slot_state{state="UNKNOWN"}) == 1)'
        for: 120s
        keep_firing_for: 60s
        labels:
          severity: warning
        annotations:
          summary: Unattended recovery is not running (database {{ $labels.database }}, slot {{ $labels.slot }})
          runbook_url: docs/how-to/react-to-a-slot-alert.md#outboxrecoveryservicegone
      - alert: OutboxFailoverNotReady
        expr: '(outbox_slot_failover_ready == 0) or (max without (alertname, alertstate, severity) (ALERTS{alertname="OutboxFailoverNotReady", alertstate="firing"}) and on (database, slot) max by (database, slot) (outbox_slot_state{state="UNKNOWN"}) == 1)'
        for: 300s
        keep_firing_for: 60s
        labels:
          severity: warning
        annotations:
          summary: The slot would not survive a failover (database {{ $labels.database }}, slot {{ $labels.slot }})
          runbook_url: docs/how-to/react-to-a-slot-alert.md#outboxfailovernotready
      - alert: OutboxDeadLetters
        expr: '(outbox_slot_dead_letters_recently > 0) or (max without (alertname, alertstate, severity) (ALERTS{alertname="OutboxDeadLetters", alertstate="firing"}) and on (database, slot) max by (database, slot) (outbox_slot_state{state="UNKNOWN"}) == 1)'
        keep_firing_for: 60s
        labels:
          severity: warning
        annotations:
          summary: Rows went to the dead-letter topic (database {{ $labels.database }}, slot {{ $labels.slot }})
          runbook_url: docs/how-to/react-to-a-slot-alert.md#outboxdeadletters
      - alert: OutboxDeadLettersMany
        expr: '(outbox_slot_dead_letters_recently > 100) or (max without (alertname, alertstate, severity) (ALERTS{alertname="OutboxDeadLettersMany", alertstate="firing"}) and on (database, slot) max by (database, slot) (outbox_slot_state{state="UNKNOWN"}) == 1)'
        keep_firing_for: 60s
        labels:
          severity: page
        annotations:
          summary: The dead-letter rate is high (database {{ $labels.database }}, slot {{ $labels.slot }})
          runbook_url: docs/how-to/react-to-a-slot-alert.md#outboxdeadlettersmany
      - alert: OutboxDeadLettersUnresolved
        expr: '(outbox_slot_dead_letters_unresolved > 0) or (max without (alertname, alertstate, severity) (ALERTS{alertname="OutboxDeadLettersUnresolved", alertstate="firing"}) and on (database, slot) max by (database, slot) (outbox_slot_state{state="UNKNOWN"}) == 1)'
        for: 600s
        keep_firing_for: 60s
        labels:
          severity: warning
        annotations:
          summary: Dead letters are unresolved (database {{ $labels.database }}, slot {{ $labels.slot }})
          runbook_url: docs/how-to/react-to-a-slot-alert.md#outboxdeadlettersunresolved
      - alert: OutboxAggregatesHeld
        expr: '(outbox_slot_held_aggregates > 0) or (max without (alertname, alertstate, severity) (ALERTS{alertname="OutboxAggregatesHeld", alertstate="firing"}) and on (database, slot) max by (database, slot) (outbox_slot_state{state="UNKNOWN"}) == 1)'
        for: 300s
        keep_firing_for: 60s
        labels:
          severity: warning
        annotations:
          summary: Aggregates wait for a dead letter (database {{ $labels.database }}, slot {{ $labels.slot }})
          runbook_url: docs/how-to/react-to-a-slot-alert.md#outboxaggregatesheld
      - alert: OutboxAggregatesHeldLong
        expr: '(outbox_slot_held_aggregates > 0) or (max without (alertname, alertstate, severity) (ALERTS{alertname="OutboxAggregatesHeldLong", alertstate="firing"}) and on (database, slot) max by (database, slot) (outbox_slot_state{state="UNKNOWN"}) == 1)'
        for: 3600s
        keep_firing_for: 60s
        labels:
          severity: page
        annotations:
          summary: Aggregates have been held for an hour (database {{ $labels.database }}, slot {{ $labels.slot }})
          runbook_url: docs/how-to/react-to-a-slot-alert.md#outboxaggregatesheldlong
      - alert: OutboxConsumerStalled
        expr: '(outbox_slot_consumer_stalled_seconds > 30) or (max without (alertname, alertstate, severity) (ALERTS{alertname="OutboxConsumerStalled", alertstate="firing"}) and on (cluster) outbox_slot_kafka_up == 0)'
        for: 300s
        keep_firing_for: 60s
        labels:
          severity: warning
        annotations:
          summary: Events wait for a consumer group that has stopped (cluster {{ $labels.cluster }}, group {{ $labels.group }}, topic {{ $labels.topic }})
          runbook_url: docs/how-to/react-to-a-slot-alert.md#outboxconsumerstalled
      - alert: OutboxInboxParked
        expr: '(outbox_slot_inbox_parked_messages > 0) or (max without (alertname, alertstate, severity) (ALERTS{alertname="OutboxInboxParked", alertstate="firing"}) and on (database) outbox_slot_database_up == 0)'
        keep_firing_for: 60s
        labels:
          severity: warning
        annotations:
          summary: A consumer has parked messages (database {{ $labels.database }})
          runbook_url: docs/how-to/react-to-a-slot-alert.md#outboxinboxparked
      - alert: OutboxInboxOverdue
        expr: '(outbox_slot_inbox_wait_seconds > 900) or (max without (alertname, alertstate, severity) (ALERTS{alertname="OutboxInboxOverdue", alertstate="firing"}) and on (database) outbox_slot_database_up == 0)'
        keep_firing_for: 60s
        labels:
          severity: warning
        annotations:
          summary: An inbox message has waited too long (database {{ $labels.database }})
          runbook_url: docs/how-to/react-to-a-slot-alert.md#outboxinboxoverdue
      - alert: OutboxPartitionsShort
        expr: '(outbox_slot_outbox_partitions_ahead_ratio < 0.7) or (max without (alertname, alertstate, severity) (ALERTS{alertname="OutboxPartitionsShort", alertstate="firing"}) and on (database, slot) max by (database, slot) (outbox_slot_state{state="UNKNOWN"}) == 1)'
        for: 300s
        keep_firing_for: 60s
        labels:
          severity: warning
        annotations:
          summary: Future outbox partitions are not being created (database {{ $labels.database }}, slot {{ $labels.slot }})
          runbook_url: docs/how-to/react-to-a-slot-alert.md#outboxpartitionsshort
      - alert: OutboxPartitionsEndSoon
        expr: '(outbox_slot_outbox_partitions_ahead_ratio < 0.3) or (max without (alertname, alertstate, severity) (ALERTS{alertname="OutboxPartitionsEndSoon", alertstate="firing"}) and on (database, slot) max by (database, slot) (outbox_slot_state{state="UNKNOWN"}) == 1)'
        for: 60s
        keep_firing_for: 60s
        labels:
          severity: page
        annotations:
          summary: Inserts will soon fail because the outbox is running out of partitions (database {{ $labels.database }}, slot {{ $labels.slot }})
          runbook_url: docs/how-to/react-to-a-slot-alert.md#outboxpartitionsendsoon
      - alert: OutboxRelayLate
        expr: '(outbox_slot_relay_oldest_event_seconds > 60 or outbox_slot_relay_backlog_known == 0) or (max without (alertname, alertstate, severity) (ALERTS{alertname="OutboxRelayLate", alertstate="firing"}) and on (database) outbox_slot_database_up == 0)'
        for: 60s
        keep_firing_for: 60s
        labels:
          severity: warning
        annotations:
          summary: The polling relay is lagging (database {{ $labels.database }})
          runbook_url: docs/how-to/react-to-a-slot-alert.md#outboxrelaylate
      - alert: OutboxRelayVeryLate
        expr: '(outbox_slot_relay_oldest_event_seconds > 300 or outbox_slot_relay_lost_topics > 0) or (max without (alertname, alertstate, severity) (ALERTS{alertname="OutboxRelayVeryLate", alertstate="firing"}) and on (database) outbox_slot_database_up == 0)'
        for: 60s
        keep_firing_for: 60s
        labels:
          severity: page
        annotations:
          summary: Events have waited five minutes for the polling relay, or Kafka has lost them (database {{ $labels.database }})
          runbook_url: docs/how-to/react-to-a-slot-alert.md#outboxrelayverylate
      - alert: OutboxEventsMissing
        expr: '(outbox_slot_audit_missing_events > 0) or (max without (alertname, alertstate, severity) (ALERTS{alertname="OutboxEventsMissing", alertstate="firing"}) and on (database, slot) max by (database, slot) (outbox_slot_state{state="UNKNOWN"}) == 1)'
        keep_firing_for: 60s
        labels:
          severity: page
        annotations:
          summary: Committed events are missing from Kafka (database {{ $labels.database }}, slot {{ $labels.slot }})
          runbook_url: docs/how-to/react-to-a-slot-alert.md#outboxeventsmissing
      - alert: OutboxEventsDuplicated
        expr: '(outbox_slot_audit_duplicated_events > 0) or (max without (alertname, alertstate, severity) (ALERTS{alertname="OutboxEventsDuplicated", alertstate="firing"}) and on (database, slot) max by (database, slot) (outbox_slot_state{state="UNKNOWN"}) == 1)'
        keep_firing_for: 60s
        labels:
          severity: warning
        annotations:
          summary: Events were duplicated despite exactly-once delivery (database {{ $labels.database }}, slot {{ $labels.slot }})
          runbook_url: docs/how-to/react-to-a-slot-alert.md#outboxeventsduplicated
      - alert: OutboxAuditStalled
        expr: '(outbox_slot_audit_stalled == 1) or (max without (alertname, alertstate, severity) (ALERTS{alertname="OutboxAuditStalled", alertstate="firing"}) and on (database, slot) max by (database, slot) (outbox_slot_state{state="UNKNOWN"}) == 1)'
        for: 3600s
        keep_firing_for: 60s
        labels:
          severity: warning
        annotations:
          summary: The delivery audit has stalled (database {{ $labels.database }}, slot {{ $labels.slot }})
          runbook_url: docs/how-to/react-to-a-slot-alert.md#outboxauditstalled
      - alert: OutboxEventsOwed
        expr: '(outbox_slot_owes_events == 1) or (max without (alertname, alertstate, severity) (ALERTS{alertname="OutboxEventsOwed", alertstate="firing"}) and on (database, slot) max by (database, slot) (outbox_slot_state{state="UNKNOWN"}) == 1)'
        for: 300s
        keep_firing_for: 60s
        labels:
          severity: warning
        annotations:
          summary: Events may be missing and a replay is pending (database {{ $labels.database }}, slot {{ $labels.slot }})
          runbook_url: docs/how-to/react-to-a-slot-alert.md#outboxeventsowed
      - alert: OutboxUpkeepFailing
        expr: '(outbox_slot_upkeep_failing == 1) or (max without (alertname, alertstate, severity) (ALERTS{alertname="OutboxUpkeepFailing", alertstate="firing"}) and on (database) outbox_slot_database_up == 0)'
        for: 300s
        keep_firing_for: 60s
        labels:
          severity: warning
        annotations:
          summary: Outbox maintenance is failing (database {{ $labels.database }})
          runbook_url: docs/how-to/react-to-a-slot-alert.md#outboxupkeepfailing
      - alert: OutboxArchiverFailing
        expr: '(outbox_slot_archiver_failing == 1 and on (database) outbox_slot_archive_ready_segments > 10) or (max without (alertname, alertstate, severity) (ALERTS{alertname="OutboxArchiverFailing", alertstate="firing"}) and on (database) outbox_slot_database_up == 0)'
        for: 300s
        keep_firing_for: 60s
        labels:
          severity: warning
        annotations:
          summary: WAL archiving is failing and retaining WAL (database {{ $labels.database }})
          runbook_url: docs/how-to/react-to-a-slot-alert.md#outboxarchiverfailing
      - alert: OutboxPreflight
        expr: '(outbox_slot_preflight_findings > 0) or (max without (alertname, alertstate, severity) (ALERTS{alertname="OutboxPreflight", alertstate="firing"}) and on (database) outbox_slot_database_up == 0)'
        for: 3600s
        keep_firing_for: 60s
        labels:
          severity: warning
        annotations:
          summary: The configuration has risky settings (database {{ $labels.database }})
          runbook_url: docs/how-to/react-to-a-slot-alert.md#outboxpreflight
      - alert: OutboxDatabaseUnreadable
        expr: 'outbox_slot_database_up == 0'
        for: 60s
        keep_firing_for: 60s
        labels:
          severity: page
        annotations:
          summary: The database cannot be read (database {{ $labels.database }})
          runbook_url: docs/how-to/react-to-a-slot-alert.md#outboxdatabaseunreadable
      - alert: OutboxKafkaUnreadable
        expr: 'outbox_slot_kafka_up == 0'
        for: 120s
        keep_firing_for: 60s
        labels:
          severity: page
        annotations:
          summary: The monitor cannot reach Kafka (cluster {{ $labels.cluster }})
          runbook_url: docs/how-to/react-to-a-slot-alert.md#outboxkafkaunreadable
      - alert: OutboxConnectUnreadable
        expr: 'outbox_slot_connect_up == 0'
        for: 120s
        keep_firing_for: 60s
        labels:
          severity: warning
        annotations:
          summary: Kafka Connect cannot be read (cluster {{ $labels.cluster }})
          runbook_url: docs/how-to/react-to-a-slot-alert.md#outboxconnectunreadable
      - alert: OutboxMonitorSilent
        expr: 'absent(outbox_slot_last_sample_timestamp_seconds) or time() - outbox_slot_last_sample_timestamp_seconds > 60'
        for: 60s
        keep_firing_for: 60s
        labels:
          severity: page
        annotations:
          summary: The slot monitor is not sampling
          runbook_url: docs/how-to/react-to-a-slot-alert.md#outboxmonitorsilent
