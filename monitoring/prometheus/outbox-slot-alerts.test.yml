# promtool tests. Each rule has a case that fires it, and a similar healthy case that does not.
rule_files:
  - outbox-slot-alerts.yml
evaluation_interval: 15s
tests:
  - name: OutboxSlotMissing fires
    interval: 1m
    input_series:
      - series: 'outbox_slot_state{database="shop", slot="outbox", state="MISSING"}'
        values: '1x120'
    alert_rule_test:
      - eval_time: 0m
        alertname: OutboxSlotMissing
        exp_alerts:
          - exp_labels:
              severity: page
              database: shop
              slot: outbox
            exp_annotations:
              summary: "The slot does not exist (database shop, slot outbox)"
              runbook_url: docs/how-to/react-to-a-slot-alert.md#outboxslotmissing
  - name: OutboxSlotMissing does not fire on the look-alike
    interval: 1m
    input_series:
      - series: 'outbox_slot_state{database="shop", slot="outbox", state="MISSING"}'
        values: '0x120'
      - series: 'outbox_slot_state{database="shop", slot="outbox", state="INACTIVE"}'
        values: '1x120'
    alert_rule_test:
      - eval_time: 5m
        alertname: OutboxSlotMissing
        exp_alerts: []
  - name: OutboxSlotLost fires
    interval: 1m
    input_series:
      - series: 'outbox_slot_state{database="shop", slot="outbox", state="LOST"}'
        values: '1x120'
    alert_rule_test:
      - eval_time: 0m
        alertname: OutboxSlotLost
        exp_alerts:
          - exp_labels:
              severity: page
              database: shop
              slot: outbox
            exp_annotations:
              summary: "The slot has been invalidated (database shop, slot outbox)"
              runbook_url: docs/how-to/react-to-a-slot-alert.md#outboxslotlost
  - name: OutboxSlotLost does not fire on the look-alike
    interval: 1m
    input_series:
      - series: 'outbox_slot_state{database="shop", slot="outbox", state="LOST"}'
        values: '0x120'
      - series: 'outbox_slot_state{database="shop", slot="outbox", state="UNRESERVED"}'
        values: '1x120'
    alert_rule_test:
      - eval_time: 5m
        alertname: OutboxSlotLost
        exp_alerts: []
  - name: OutboxOffsetGap fires
    interval: 1m
    input_series:
      - series: 'outbox_slot_offset_gap_bytes{database="shop", slot="outbox"}'
        values: '1x120'
    alert_rule_test:
      - eval_time: 0m
        alertname: OutboxOffsetGap
        exp_alerts:
          - exp_labels:
              severity: page
              database: shop
              slot: outbox
            exp_annotations:
              summary: "Events between the stored offset and the slot were skipped (database shop, slot outbox)"
              runbook_url: docs/how-to/react-to-a-slot-alert.md#outboxoffsetgap
  - name: OutboxOffsetGap does not fire on the look-alike
    interval: 1m
    input_series:
      - series: 'outbox_slot_offset_gap_bytes{database="shop", slot="outbox"}'
        values: '0x120'
    alert_rule_test:
      - eval_time: 5m
        alertname: OutboxOffsetGap
        exp_alerts: []
  - name: OutboxOffsetAhead fires
    interval: 1m
    input_series:
      - series: 'outbox_slot_offset_ahead_bytes{database="shop", slot="outbox"}'
        values: '0x120'
      - series: 'outbox_slot_server_changed{database="shop", slot="outbox"}'
        values: '1x120'
    alert_rule_test:
      - eval_time: 0m
        alertname: OutboxOffsetAhead
        exp_alerts:
          - exp_labels:
              severity: page
              database: shop
              slot: outbox
            exp_annotations:
              summary: "The stored offset is ahead of what the connector has read from this server (database shop, slot outbox)"
              runbook_url: docs/how-to/react-to-a-slot-alert.md#outboxoffsetahead
  - name: OutboxOffsetAhead fires after a promotion that lost WAL
    interval: 1m
    input_series:
      - series: 'outbox_slot_offset_ahead_bytes{database="shop", slot="outbox"}'
        values: '0x120'
      - series: 'outbox_slot_skipped_bytes{database="shop", slot="outbox"}'
        values: '4096x120'
      - series: 'outbox_slot_server_changed{database="shop", slot="outbox"}'
        values: '0x120'
    alert_rule_test:
      - eval_time: 0m
        alertname: OutboxOffsetAhead
        exp_alerts:
          - exp_labels:
              severity: page
              database: shop
              slot: outbox
            exp_annotations:
              summary: "The stored offset is ahead of what the connector has read from this server (database shop, slot outbox)"
              runbook_url: docs/how-to/react-to-a-slot-alert.md#outboxoffsetahead
  - name: OutboxOffsetAhead does not fire on the look-alike
    interval: 1m
    input_series:
      - series: 'outbox_slot_skipped_bytes{database="shop", slot="outbox"}'
        values: '0x120'
      - series: 'outbox_slot_offset_ahead_bytes{database="shop", slot="outbox"}'
        values: '0x120'
      - series: 'outbox_slot_server_changed{database="shop", slot="outbox"}'
        values: '0x120'
    alert_rule_test:
      - eval_time: 5m
        alertname: OutboxOffsetAhead
        exp_alerts: []
  - name: OutboxPublicationBroken fires
    interval: 1m
    input_series:
      - series: 'outbox_slot_publication_intact{database="shop", slot="outbox"}'
        values: '0x120'
    alert_rule_test:
      - eval_time: 0m
        alertname: OutboxPublicationBroken
        exp_alerts:
          - exp_labels:
              severity: page
              database: shop
              slot: outbox
            exp_annotations:
              summary: "Outbox rows do not reach the connector (database shop, slot outbox)"
              runbook_url: docs/how-to/react-to-a-slot-alert.md#outboxpublicationbroken
  - name: OutboxPublicationBroken does not fire on the look-alike
    interval: 1m
    input_series:
      - series: 'outbox_slot_publication_intact{database="shop", slot="outbox"}'
        values: '1x120'
    alert_rule_test:
      - eval_time: 5m
        alertname: OutboxPublicationBroken
        exp_alerts: []
  - name: OutboxSlotUnreserved fires
    interval: 1m
    input_series:
      - series: 'outbox_slot_state{database="shop", slot="outbox", state="UNRESERVED"}'
        values: '1x120'
    alert_rule_test:
      - eval_time: 0m
        alertname: OutboxSlotUnreserved
        exp_alerts:
          - exp_labels:
              severity: page
              database: shop
              slot: outbox
            exp_annotations:
              summary: "The next checkpoint may invalidate the slot (database shop, slot outbox)"
              runbook_url: docs/how-to/react-to-a-slot-alert.md#outboxslotunreserved
  - name: OutboxSlotUnreserved does not fire on the look-alike
    interval: 1m
    input_series:
      - series: 'outbox_slot_state{database="shop", slot="outbox", state="UNRESERVED"}'
        values: '0x120'
      - series: 'outbox_slot_state{database="shop", slot="outbox", state="INACTIVE"}'
        values: '1x120'
    alert_rule_test:
      - eval_time: 5m
        alertname: OutboxSlotUnreserved
        exp_alerts: []
  - name: OutboxDiskFullInADay fires
    interval: 1m
    input_series:
      - series: 'outbox_slot_disk_full_eta_seconds{database="shop"}'
        values: '80000x120'
    alert_rule_test:
      - eval_time: 6m
        alertname: OutboxDiskFullInADay
        exp_alerts:
          - exp_labels:
              severity: warning
              database: shop
            exp_annotations:
              summary: "The WAL disk will be full within a day (database shop)"
              runbook_url: docs/how-to/react-to-a-slot-alert.md#outboxdiskfullinaday
  - name: OutboxDiskFullInADay does not fire on the look-alike
    interval: 1m
    input_series:
      - series: 'outbox_slot_disk_full_eta_seconds{database="shop"}'
        values: '+Inf 80000 80000 80000 +Inf +Inf +Inf +Inf +Inf +Inf'
    alert_rule_test:
      - eval_time: 6m
        alertname: OutboxDiskFullInADay
        exp_alerts: []
  - name: OutboxDiskFullInHours fires
    interval: 1m
    input_series:
      - series: 'outbox_slot_disk_full_eta_seconds{database="shop"}'
        values: '14000x120'
    alert_rule_test:
      - eval_time: 2m
        alertname: OutboxDiskFullInHours
        exp_alerts:
          - exp_labels:
              severity: page
              database: shop
            exp_annotations:
              summary: "The WAL disk will be full within four hours (database shop)"
              runbook_url: docs/how-to/react-to-a-slot-alert.md#outboxdiskfullinhours
  - name: OutboxDiskFullInHours does not fire on the look-alike
    interval: 1m
    input_series:
      - series: 'outbox_slot_disk_full_eta_seconds{database="shop"}'
        values: '15000x120'
    alert_rule_test:
      - eval_time: 10m
        alertname: OutboxDiskFullInHours
        exp_alerts: []
  - name: OutboxDiskFullInMinutes fires
    interval: 1m
    input_series:
      - series: 'outbox_slot_disk_full_eta_seconds{database="shop"}'
        values: '2600x120'
    alert_rule_test:
      - eval_time: 1m
        alertname: OutboxDiskFullInMinutes
        exp_alerts:
          - exp_labels:
              severity: page
              database: shop
            exp_annotations:
              summary: "The WAL disk will be full within 45 minutes (database shop)"
              runbook_url: docs/how-to/react-to-a-slot-alert.md#outboxdiskfullinminutes
  - name: OutboxDiskFullInMinutes does not fire on the look-alike
    interval: 1m
    input_series:
      - series: 'outbox_slot_disk_full_eta_seconds{database="shop"}'
        values: '2800x120'
    alert_rule_test:
      - eval_time: 10m
        alertname: OutboxDiskFullInMinutes
        exp_alerts: []
  - name: OutboxDiskFullInMinutes goes on while the database cannot be read, also when the monitor is started anew
    interval: 1m
    input_series:
      - series: 'outbox_slot_disk_full_eta_seconds{database="shop", job="monitor"}'
        values: '600x5 1e99x60'
      - series: 'outbox_slot_database_up{database="shop", job="monitor"}'
        values: '1x4 0x20 1x40'
    alert_rule_test:
      - eval_time: 24m
        alertname: OutboxDiskFullInMinutes
        exp_alerts:
          - exp_labels:
              severity: page
              database: shop
              job: monitor
            exp_annotations:
              summary: "The WAL disk will be full within 45 minutes (database shop)"
              runbook_url: docs/how-to/react-to-a-slot-alert.md#outboxdiskfullinminutes
      - eval_time: 30m
        alertname: OutboxDiskFullInMinutes
        exp_alerts: []
  - name: OutboxDiskNearlyFull fires
    interval: 1m
    input_series:
      - series: 'outbox_slot_disk_room_ratio{database="shop"}'
        values: '0.5 0.04x120'
    alert_rule_test:
      - eval_time: 10m
        alertname: OutboxDiskNearlyFull
        exp_alerts:
          - exp_labels:
              severity: page
              database: shop
            exp_annotations:
              summary: "The WAL disk has less than 5% free space (database shop)"
              runbook_url: docs/how-to/react-to-a-slot-alert.md#outboxdisknearlyfull
  - name: OutboxDiskNearlyFull does not fire on the look-alike
    interval: 1m
    input_series:
      - series: 'outbox_slot_disk_room_ratio{database="shop"}'
        values: '0.06x120'
    alert_rule_test:
      - eval_time: 10m
        alertname: OutboxDiskNearlyFull
        exp_alerts: []
  - name: OutboxSlotLostInHours fires
    interval: 1m
    input_series:
      - series: 'outbox_slot_lost_eta_seconds{database="shop", slot="outbox"}'
        values: '14000x120'
    alert_rule_test:
      - eval_time: 2m
        alertname: OutboxSlotLostInHours
        exp_alerts:
          - exp_labels:
              severity: warning
              database: shop
              slot: outbox
            exp_annotations:
              summary: "The slot will be invalidated within four hours (database shop, slot outbox)"
              runbook_url: docs/how-to/react-to-a-slot-alert.md#outboxslotlostinhours
  - name: OutboxSlotLostInHours does not fire on the look-alike
    interval: 1m
    input_series:
      - series: 'outbox_slot_lost_eta_seconds{database="shop", slot="outbox"}'
        values: '+Inf +Inf +Inf +Inf +Inf +Inf +Inf +Inf +Inf +Inf +Inf +Inf'
    alert_rule_test:
      - eval_time: 10m
        alertname: OutboxSlotLostInHours
        exp_alerts: []
  - name: OutboxSlotLostSoon fires
    interval: 1m
    input_series:
      - series: 'outbox_slot_lost_eta_seconds{database="shop", slot="outbox"}'
        values: '3000x120'
    alert_rule_test:
      - eval_time: 1m
        alertname: OutboxSlotLostSoon
        exp_alerts:
          - exp_labels:
              severity: page
              database: shop
              slot: outbox
            exp_annotations:
              summary: "The slot will be invalidated within an hour (database shop, slot outbox)"
              runbook_url: docs/how-to/react-to-a-slot-alert.md#outboxslotlostsoon
  - name: OutboxSlotLostSoon does not fire on the look-alike
    interval: 1m
    input_series:
      - series: 'outbox_slot_lost_eta_seconds{database="shop", slot="outbox"}'
        values: '4000x120'
    alert_rule_test:
      - eval_time: 10m
        alertname: OutboxSlotLostSoon
        exp_alerts: []
  - name: OutboxRetainedMuch fires
    interval: 1m
    input_series:
      - series: 'outbox_slot_retained_ratio{database="shop", slot="outbox"}'
        values: '0.3x120'
      - series: 'outbox_slot_retained_bytes{database="shop", slot="outbox"}'
        values: '1000x120'
    alert_rule_test:
      - eval_time: 2m
        alertname: OutboxRetainedMuch
        exp_alerts:
          - exp_labels:
              severity: warning
              database: shop
              slot: outbox
            exp_annotations:
              summary: "The slot's WAL retention is high (database shop, slot outbox)"
              runbook_url: docs/how-to/react-to-a-slot-alert.md#outboxretainedmuch
  - name: OutboxRetainedMuch does not fire on the look-alike
    interval: 1m
    input_series:
      - series: 'outbox_slot_retained_ratio{database="shop", slot="outbox"}'
        values: '0.2x120'
      - series: 'outbox_slot_retained_bytes{database="shop", slot="outbox"}'
        values: '9000000000x120'
    alert_rule_test:
      - eval_time: 10m
        alertname: OutboxRetainedMuch
        exp_alerts: []
  - name: OutboxRetainedTooMuch fires
    interval: 1m
    input_series:
      - series: 'outbox_slot_retained_ratio{database="shop", slot="outbox"}'
        values: '0x120'
      - series: 'outbox_slot_retained_bytes{database="shop", slot="outbox"}'
        values: '60000000000x120'
      - series: 'outbox_slot_disk_known{database="shop"}'
        values: '0x120'
    alert_rule_test:
      - eval_time: 2m
        alertname: OutboxRetainedTooMuch
        exp_alerts:
          - exp_labels:
              severity: page
              database: shop
              slot: outbox
            exp_annotations:
              summary: "The slot's WAL retention is critical (database shop, slot outbox)"
              runbook_url: docs/how-to/react-to-a-slot-alert.md#outboxretainedtoomuch
  - name: OutboxRetainedTooMuch does not fire on the look-alike
    interval: 1m
    input_series:
      - series: 'outbox_slot_retained_ratio{database="shop", slot="outbox"}'
        values: '0.01x120'
      - series: 'outbox_slot_retained_bytes{database="shop", slot="outbox"}'
        values: '60000000000x120'
      - series: 'outbox_slot_disk_known{database="shop"}'
        values: '1x120'
    alert_rule_test:
      - eval_time: 10m
        alertname: OutboxRetainedTooMuch
        exp_alerts: []
  - name: OutboxWalHeldMuch fires
    interval: 1m
    input_series:
      - series: 'outbox_slot_wal_held_by_others_bytes{database="shop"}'
        values: '12000000000x120'
      - series: 'outbox_slot_disk_known{database="shop"}'
        values: '0x120'
    alert_rule_test:
      - eval_time: 6m
        alertname: OutboxWalHeldMuch
        exp_alerts:
          - exp_labels:
              severity: warning
              database: shop
            exp_annotations:
              summary: "WAL retention by other slots or the archiver is high (database shop)"
              runbook_url: docs/how-to/react-to-a-slot-alert.md#outboxwalheldmuch
  - name: OutboxWalHeldMuch fires on a known disk
    interval: 1m
    input_series:
      - series: 'outbox_slot_wal_held_by_others_ratio{database="shop"}'
        values: '0.3x120'
      - series: 'outbox_slot_disk_known{database="shop"}'
        values: '1x120'
    alert_rule_test:
      - eval_time: 6m
        alertname: OutboxWalHeldMuch
        exp_alerts:
          - exp_labels:
              severity: warning
              database: shop
            exp_annotations:
              summary: "WAL retention by other slots or the archiver is high (database shop)"
              runbook_url: docs/how-to/react-to-a-slot-alert.md#outboxwalheldmuch
  - name: OutboxWalHeldMuch does not fire on the look-alike
    interval: 1m
    input_series:
      - series: 'outbox_slot_wal_held_by_others_ratio{database="shop"}'
        values: '0.2x120'
      - series: 'outbox_slot_wal_held_by_others_bytes{database="shop"}'
        values: '12000000000x120'
      - series: 'outbox_slot_disk_known{database="shop"}'
        values: '1x120'
      - series: 'outbox_slot_wal_held_by_others_bytes{database="mine"}'
        values: '9000000000x120'
      - series: 'outbox_slot_wal_held_bytes{database="mine"}'
        values: '12000000000x120'
      - series: 'outbox_slot_disk_known{database="mine"}'
        values: '0x120'
    alert_rule_test:
      - eval_time: 10m
        alertname: OutboxWalHeldMuch
        exp_alerts: []
  - name: OutboxWalHeldTooMuch fires
    interval: 1m
    input_series:
      - series: 'outbox_slot_wal_held_by_others_bytes{database="shop"}'
        values: '60000000000x120'
      - series: 'outbox_slot_disk_known{database="shop"}'
        values: '0x120'
    alert_rule_test:
      - eval_time: 2m
        alertname: OutboxWalHeldTooMuch
        exp_alerts:
          - exp_labels:
              severity: page
              database: shop
            exp_annotations:
              summary: "WAL retention by other slots or the archiver is critical (database shop)"
              runbook_url: docs/how-to/react-to-a-slot-alert.md#outboxwalheldtoomuch
  - name: OutboxWalHeldTooMuch fires on a known disk
    interval: 1m
    input_series:
      - series: 'outbox_slot_wal_held_by_others_ratio{database="shop"}'
        values: '0.6x120'
      - series: 'outbox_slot_disk_known{database="shop"}'
        values: '1x120'
    alert_rule_test:
      - eval_time: 2m
        alertname: OutboxWalHeldTooMuch
        exp_alerts:
          - exp_labels:
              severity: page
              database: shop
            exp_annotations:
              summary: "WAL retention by other slots or the archiver is critical (database shop)"
              runbook_url: docs/how-to/react-to-a-slot-alert.md#outboxwalheldtoomuch
  - name: OutboxWalHeldTooMuch does not fire on the look-alike
    interval: 1m
    input_series:
      - series: 'outbox_slot_wal_held_by_others_ratio{database="shop"}'
        values: '0.4x120'
      - series: 'outbox_slot_wal_held_by_others_bytes{database="shop"}'
        values: '60000000000x120'
      - series: 'outbox_slot_disk_known{database="shop"}'
        values: '1x120'
      - series: 'outbox_slot_wal_held_by_others_bytes{database="mine"}'
        values: '40000000000x120'
      - series: 'outbox_slot_wal_held_bytes{database="mine"}'
        values: '60000000000x120'
      - series: 'outbox_slot_disk_known{database="mine"}'
        values: '0x120'
    alert_rule_test:
      - eval_time: 10m
        alertname: OutboxWalHeldTooMuch
        exp_alerts: []
  - name: OutboxSlotInactive fires
    interval: 1m
    input_series:
      - series: 'outbox_slot_state{database="shop", slot="outbox", state="INACTIVE"}'
        values: '1x120'
    alert_rule_test:
      - eval_time: 3m
        alertname: OutboxSlotInactive
        exp_alerts:
          - exp_labels:
              severity: warning
              database: shop
              slot: outbox
            exp_annotations:
              summary: "The slot is inactive (database shop, slot outbox)"
              runbook_url: docs/how-to/react-to-a-slot-alert.md#outboxslotinactive
  - name: OutboxSlotInactive does not fire on the look-alike
    interval: 1m
    input_series:
      - series: 'outbox_slot_state{database="shop", slot="outbox", state="INACTIVE"}'
        values: '0 1 1 0 0 0 0'
    alert_rule_test:
      - eval_time: 3m
        alertname: OutboxSlotInactive
        exp_alerts: []
  - name: OutboxSlotInactive goes on while the database cannot be read, and ends after it
    interval: 1m
    input_series:
      - series: 'outbox_slot_state{database="shop", slot="outbox", state="INACTIVE"}'
        values: '1x5 0x60'
      - series: 'outbox_slot_state{database="shop", slot="outbox", state="UNKNOWN"}'
        values: '0x5 1x20 0x40'
    alert_rule_test:
      - eval_time: 25m
        alertname: OutboxSlotInactive
        exp_alerts:
          - exp_labels:
              severity: warning
              database: shop
              slot: outbox
            exp_annotations:
              summary: "The slot is inactive (database shop, slot outbox)"
              runbook_url: docs/how-to/react-to-a-slot-alert.md#outboxslotinactive
      - eval_time: 30m
        alertname: OutboxSlotInactive
        exp_alerts: []
  - name: OutboxSlotInactiveLong fires
    interval: 1m
    input_series:
      - series: 'outbox_slot_state{database="shop", slot="outbox", state="INACTIVE"}'
        values: '1x120'
    alert_rule_test:
      - eval_time: 11m
        alertname: OutboxSlotInactiveLong
        exp_alerts:
          - exp_labels:
              severity: page
              database: shop
              slot: outbox
            exp_annotations:
              summary: "The slot remains inactive (database shop, slot outbox)"
              runbook_url: docs/how-to/react-to-a-slot-alert.md#outboxslotinactivelong
  - name: OutboxSlotInactiveLong does not fire on the look-alike
    interval: 1m
    input_series:
      - series: 'outbox_slot_state{database="shop", slot="outbox", state="INACTIVE"}'
        values: '1x5 0x60'
    alert_rule_test:
      - eval_time: 11m
        alertname: OutboxSlotInactiveLong
        exp_alerts: []
  - name: OutboxStalledDownstream fires
    interval: 1m
    input_series:
      - series: 'outbox_slot_state{database="shop", slot="outbox", state="STALLED_DOWNSTREAM"}'
        values: '1x120'
    alert_rule_test:
      - eval_time: 2m
        alertname: OutboxStalledDownstream
        exp_alerts:
          - exp_labels:
              severity: warning
              database: shop
              slot: outbox
            exp_annotations:
              summary: "The slot's client is stalled (database shop, slot outbox)"
              runbook_url: docs/how-to/react-to-a-slot-alert.md#outboxstalleddownstream
  - name: OutboxStalledDownstream does not fire on the look-alike
    interval: 1m
    input_series:
      - series: 'outbox_slot_state{database="shop", slot="outbox", state="STALLED_DOWNSTREAM"}'
        values: '0x120'
      - series: 'outbox_slot_state{database="shop", slot="outbox", state="CATCHING_UP"}'
        values: '1x120'
    alert_rule_test:
      - eval_time: 10m
        alertname: OutboxStalledDownstream
        exp_alerts: []
  - name: OutboxStalledDownstreamLong fires
    interval: 1m
    input_series:
      - series: 'outbox_slot_state{database="shop", slot="outbox", state="STALLED_DOWNSTREAM"}'
        values: '1x120'
    alert_rule_test:
      - eval_time: 11m
        alertname: OutboxStalledDownstreamLong
        exp_alerts:
          - exp_labels:
              severity: page
              database: shop
              slot: outbox
            exp_annotations:
              summary: "The connector remains stalled (database shop, slot outbox)"
              runbook_url: docs/how-to/react-to-a-slot-alert.md#outboxstalleddownstreamlong
  - name: OutboxStalledDownstreamLong does not fire on the look-alike
    interval: 1m
    input_series:
      - series: 'outbox_slot_state{database="shop", slot="outbox", state="STALLED_DOWNSTREAM"}'
        values: '1x5 0x60'
    alert_rule_test:
      - eval_time: 11m
        alertname: OutboxStalledDownstreamLong
        exp_alerts: []
  - name: OutboxHungClient fires
    interval: 1m
    input_series:
      - series: 'outbox_slot_state{database="shop", slot="outbox", state="HUNG_CLIENT"}'
        values: '1x120'
    alert_rule_test:
      - eval_time: 0m
        alertname: OutboxHungClient
        exp_alerts:
          - exp_labels:
              severity: warning
              database: shop
              slot: outbox
            exp_annotations:
              summary: "The replication client is connected but unresponsive (database shop, slot outbox)"
              runbook_url: docs/how-to/react-to-a-slot-alert.md#outboxhungclient
  - name: OutboxHungClient does not fire on the look-alike
    interval: 1m
    input_series:
      - series: 'outbox_slot_state{database="shop", slot="outbox", state="HUNG_CLIENT"}'
        values: '0x120'
      - series: 'outbox_slot_state{database="shop", slot="outbox", state="BACKPRESSURE"}'
        values: '1x120'
    alert_rule_test:
      - eval_time: 5m
        alertname: OutboxHungClient
        exp_alerts: []
  - name: OutboxBlockedByStandby fires
    interval: 1m
    input_series:
      - series: 'outbox_slot_state{database="shop", slot="outbox", state="BLOCKED_BY_STANDBY"}'
        values: '1x120'
    alert_rule_test:
      - eval_time: 2m
        alertname: OutboxBlockedByStandby
        exp_alerts:
          - exp_labels:
              severity: page
              database: shop
              slot: outbox
            exp_annotations:
              summary: "The connector is waiting for a standby (database shop, slot outbox)"
              runbook_url: docs/how-to/react-to-a-slot-alert.md#outboxblockedbystandby
  - name: OutboxBlockedByStandby does not fire on the look-alike
    interval: 1m
    input_series:
      - series: 'outbox_slot_state{database="shop", slot="outbox", state="BLOCKED_BY_STANDBY"}'
        values: '0 1 0 0 0 0'
    alert_rule_test:
      - eval_time: 3m
        alertname: OutboxBlockedByStandby
        exp_alerts: []
  - name: OutboxHeldByTransaction fires
    interval: 1m
    input_series:
      - series: 'outbox_slot_state{database="shop", slot="outbox", state="HELD_BY_TRANSACTION"}'
        values: '1x120'
      - series: 'outbox_slot_held_before_confirm_bytes{database="shop", slot="outbox"}'
        values: '2000000000x120'
      - series: 'outbox_slot_retained_ratio{database="shop", slot="outbox"}'
        values: '0x120'
    alert_rule_test:
      - eval_time: 5m
        alertname: OutboxHeldByTransaction
        exp_alerts:
          - exp_labels:
              severity: warning
              database: shop
              slot: outbox
            exp_annotations:
              summary: "An open transaction is retaining WAL (database shop, slot outbox)"
              runbook_url: docs/how-to/react-to-a-slot-alert.md#outboxheldbytransaction
  - name: OutboxHeldByTransaction does not fire on the look-alike
    interval: 1m
    input_series:
      - series: 'outbox_slot_state{database="shop", slot="outbox", state="HELD_BY_TRANSACTION"}'
        values: '0x120'
      - series: 'outbox_slot_held_before_confirm_bytes{database="shop", slot="outbox"}'
        values: '2000000000x120'
      - series: 'outbox_slot_retained_ratio{database="shop", slot="outbox"}'
        values: '0.2x120'
    alert_rule_test:
      - eval_time: 10m
        alertname: OutboxHeldByTransaction
        exp_alerts: []
  - name: OutboxHeartbeatOld fires
    interval: 1m
    input_series:
      - series: 'outbox_slot_heartbeat_overdue_seconds{database="shop", slot="outbox"}'
        values: '61x120'
    alert_rule_test:
      - eval_time: 0m
        alertname: OutboxHeartbeatOld
        exp_alerts:
          - exp_labels:
              severity: warning
              database: shop
              slot: outbox
            exp_annotations:
              summary: "A heartbeat is a minute overdue (database shop, slot outbox)"
              runbook_url: docs/how-to/react-to-a-slot-alert.md#outboxheartbeatold
  - name: OutboxHeartbeatOld does not fire on the look-alike
    interval: 1m
    input_series:
      - series: 'outbox_slot_heartbeat_overdue_seconds{database="shop", slot="outbox"}'
        values: '59x120'
    alert_rule_test:
      - eval_time: 10m
        alertname: OutboxHeartbeatOld
        exp_alerts: []
  - name: OutboxHeartbeatDead fires
    interval: 1m
    input_series:
      - series: 'outbox_slot_heartbeat_overdue_seconds{database="shop", slot="outbox"}'
        values: '301x120'
    alert_rule_test:
      - eval_time: 0m
        alertname: OutboxHeartbeatDead
        exp_alerts:
          - exp_labels:
              severity: page
              database: shop
              slot: outbox
            exp_annotations:
              summary: "A heartbeat is five minutes overdue (database shop, slot outbox)"
              runbook_url: docs/how-to/react-to-a-slot-alert.md#outboxheartbeatdead
  - name: OutboxHeartbeatDead does not fire on the look-alike
    interval: 1m
    input_series:
      - series: 'outbox_slot_heartbeat_overdue_seconds{database="shop", slot="outbox"}'
        values: '200x120'
    alert_rule_test:
      - eval_time: 10m
        alertname: OutboxHeartbeatDead
        exp_alerts: []
  - name: OutboxLagHigh fires
    interval: 1m
    input_series:
      - series: 'outbox_slot_lag_seconds{database="shop", slot="outbox"}'
        values: '70x120'
    alert_rule_test:
      - eval_time: 6m
        alertname: OutboxLagHigh
        exp_alerts:
          - exp_labels:
              severity: warning
              database: shop
              slot: outbox
            exp_annotations:
              summary: "Delivery lag is high (database shop, slot outbox)"
              runbook_url: docs/how-to/react-to-a-slot-alert.md#outboxlaghigh
  - name: OutboxLagHigh does not fire on the look-alike
    interval: 1m
    input_series:
      - series: 'outbox_slot_lag_seconds{database="shop", slot="outbox"}'
        values: '0 70 70 70 0 0 0 0'
    alert_rule_test:
      - eval_time: 6m
        alertname: OutboxLagHigh
        exp_alerts: []
  - name: OutboxLagVeryHigh fires
    interval: 1m
    input_series:
      - series: 'outbox_slot_lag_seconds{database="shop", slot="outbox"}'
        values: '901x120'
    alert_rule_test:
      - eval_time: 0m
        alertname: OutboxLagVeryHigh
        exp_alerts:
          - exp_labels:
              severity: page
              database: shop
              slot: outbox
            exp_annotations:
              summary: "Delivery lag exceeds 15 minutes (database shop, slot outbox)"
              runbook_url: docs/how-to/react-to-a-slot-alert.md#outboxlagveryhigh
  - name: OutboxLagVeryHigh does not fire on the look-alike
    interval: 1m
    input_series:
      - series: 'outbox_slot_lag_seconds{database="shop", slot="outbox"}'
        values: '800x120'
    alert_rule_test:
      - eval_time: 10m
        alertname: OutboxLagVeryHigh
        exp_alerts: []
  - name: OutboxSpillStorm fires
    interval: 1m
    input_series:
      - series: 'outbox_slot_spilled_recently_bytes{database="shop", slot="outbox"}'
        values: '2000000000x120'
      - series: 'outbox_slot_spill_on_disk_bytes{database="shop", slot="outbox"}'
        values: '0x120'
    alert_rule_test:
      - eval_time: 0m
        alertname: OutboxSpillStorm
        exp_alerts:
          - exp_labels:
              severity: warning
              database: shop
              slot: outbox
            exp_annotations:
              summary: "Logical decoding is spilling heavily to disk (database shop, slot outbox)"
              runbook_url: docs/how-to/react-to-a-slot-alert.md#outboxspillstorm
  - name: OutboxSpillStorm does not fire on the look-alike
    interval: 1m
    input_series:
      - series: 'outbox_slot_spilled_recently_bytes{database="shop", slot="outbox"}'
        values: '500000000x120'
      - series: 'outbox_slot_spill_on_disk_bytes{database="shop", slot="outbox"}'
        values: '0x120'
    alert_rule_test:
      - eval_time: 10m
        alertname: OutboxSpillStorm
        exp_alerts: []
  - name: OutboxCatalogXminOld fires
    interval: 1m
    input_series:
      - series: 'outbox_slot_oldest_xmin_age_transactions{database="shop", slot="outbox"}'
        values: '60000000x120'
    alert_rule_test:
      - eval_time: 2m
        alertname: OutboxCatalogXminOld
        exp_alerts:
          - exp_labels:
              severity: warning
              database: shop
              slot: outbox
            exp_annotations:
              summary: "The slot is blocking VACUUM (database shop, slot outbox)"
              runbook_url: docs/how-to/react-to-a-slot-alert.md#outboxcatalogxminold
  - name: OutboxCatalogXminOld does not fire on the look-alike
    interval: 1m
    input_series:
      - series: 'outbox_slot_oldest_xmin_age_transactions{database="shop", slot="outbox"}'
        values: '40000000x120'
    alert_rule_test:
      - eval_time: 10m
        alertname: OutboxCatalogXminOld
        exp_alerts: []
  - name: OutboxCatalogXminVeryOld fires
    interval: 1m
    input_series:
      - series: 'outbox_slot_oldest_xmin_age_transactions{database="shop", slot="outbox"}'
        values: '210000000x120'
    alert_rule_test:
      - eval_time: 2m
        alertname: OutboxCatalogXminVeryOld
        exp_alerts:
          - exp_labels:
              severity: page
              database: shop
              slot: outbox
            exp_annotations:
              summary: "The slot risks transaction ID wraparound (database shop, slot outbox)"
              runbook_url: docs/how-to/react-to-a-slot-alert.md#outboxcatalogxminveryold
  - name: OutboxCatalogXminVeryOld does not fire on the look-alike
    interval: 1m
    input_series:
      - series: 'outbox_slot_oldest_xmin_age_transactions{database="shop", slot="outbox"}'
        values: '190000000x120'
    alert_rule_test:
      - eval_time: 10m
        alertname: OutboxCatalogXminVeryOld
        exp_alerts: []
  - name: OutboxTaskFailed fires
    interval: 1m
    input_series:
      - series: 'outbox_slot_connector_failed_tasks{cluster="main", connector="outbox"}'
        values: '1x120'
    alert_rule_test:
      - eval_time: 0m
        alertname: OutboxTaskFailed
        exp_alerts:
          - exp_labels:
              severity: warning
              cluster: main
              connector: outbox
            exp_annotations:
              summary: "A task has FAILED (cluster main, connector outbox)"
              runbook_url: docs/how-to/react-to-a-slot-alert.md#outboxtaskfailed
  - name: OutboxTaskFailed does not fire on the look-alike
    interval: 1m
    input_series:
      - series: 'outbox_slot_connector_failed_tasks{cluster="main", connector="outbox"}'
        values: '0x120'
      - series: 'outbox_slot_connector_running{cluster="main", connector="outbox"}'
        values: '0x120'
    alert_rule_test:
      - eval_time: 10m
        alertname: OutboxTaskFailed
        exp_alerts: []
  - name: OutboxTaskFailed goes on while Kafka Connect cannot be read, and ends after it
    interval: 1m
    input_series:
      - series: 'outbox_slot_connector_failed_tasks{cluster="main", connector="outbox", job="monitor"}'
        values: '1x5 0x60'
      - series: 'outbox_slot_connect_up{cluster="main", job="monitor"}'
        values: '1x5 0x20 1x40'
    alert_rule_test:
      - eval_time: 25m
        alertname: OutboxTaskFailed
        exp_alerts:
          - exp_labels:
              severity: warning
              cluster: main
              connector: outbox
              job: monitor
            exp_annotations:
              summary: "A task has FAILED (cluster main, connector outbox)"
              runbook_url: docs/how-to/react-to-a-slot-alert.md#outboxtaskfailed
      - eval_time: 30m
        alertname: OutboxTaskFailed
        exp_alerts: []
  - name: OutboxTaskFailsAgain fires
    interval: 1m
    input_series:
      - series: 'outbox_slot_connector_failed_tasks{cluster="main", connector="outbox"}'
        values: '1x120'
      - series: 'outbox_slot_connector_restarts_recently{cluster="main", connector="outbox"}'
        values: '3x120'
    alert_rule_test:
      - eval_time: 0m
        alertname: OutboxTaskFailsAgain
        exp_alerts:
          - exp_labels:
              severity: page
              cluster: main
              connector: outbox
            exp_annotations:
              summary: "A task is failing repeatedly (cluster main, connector outbox)"
              runbook_url: docs/how-to/react-to-a-slot-alert.md#outboxtaskfailsagain
  - name: OutboxTaskFailsAgain does not fire on the look-alike
    interval: 1m
    input_series:
      - series: 'outbox_slot_connector_failed_tasks{cluster="main", connector="outbox"}'
        values: '0x120'
      - series: 'outbox_slot_connector_restarts_recently{cluster="main", connector="outbox"}'
        values: '3x120'
    alert_rule_test:
      - eval_time: 10m
        alertname: OutboxTaskFailsAgain
        exp_alerts: []
  - name: OutboxReaderMissing fires
    interval: 1m
    input_series:
      - series: 'outbox_slot_reader_missing{database="shop", slot="outbox"}'
        values: '1x120'
    alert_rule_test:
      - eval_time: 3m
        alertname: OutboxReaderMissing
        exp_alerts:
          - exp_labels:
              severity: page
              database: shop
              slot: outbox
            exp_annotations:
              summary: "No task reads the slot (database shop, slot outbox)"
              runbook_url: docs/how-to/react-to-a-slot-alert.md#outboxreadermissing
  - name: OutboxReaderMissing does not fire on the look-alike
    interval: 1m
    input_series:
      - series: 'outbox_slot_reader_missing{database="shop", slot="outbox"}'
        values: '0 1 1 0 0 0'
    alert_rule_test:
      - eval_time: 4m
        alertname: OutboxReaderMissing
        exp_alerts: []
  - name: OutboxFailoverNotReady fires
    interval: 1m
    input_series:
      - series: 'outbox_slot_failover_ready{database="shop", slot="outbox"}'
        values: '0x120'
    alert_rule_test:
      - eval_time: 6m
        alertname: OutboxFailoverNotReady
        exp_alerts:
          - exp_labels:
              severity: warning
              database: shop
              slot: outbox
            exp_annotations:
              summary: "The slot would not survive a failover (database shop, slot outbox)"
              runbook_url: docs/how-to/react-to-a-slot-alert.md#outboxfailovernotready
  - name: OutboxFailoverNotReady does not fire on the look-alike
    interval: 1m
    input_series:
      - series: 'outbox_slot_failover_ready{database="shop", slot="outbox"}'
        values: '1 0 0 1 1 1 1 1'
    alert_rule_test:
      - eval_time: 6m
        alertname: OutboxFailoverNotReady
        exp_alerts: []
  - name: OutboxDeadLetters fires
    interval: 1m
    input_series:
      - series: 'outbox_slot_dead_letters_recently{database="shop", slot="outbox"}'
        values: '1x120'
    alert_rule_test:
      - eval_time: 0m
        alertname: OutboxDeadLetters
        exp_alerts:
          - exp_labels:
              severity: warning
              database: shop
              slot: outbox
            exp_annotations:
              summary: "Rows went to the dead-letter topic (database shop, slot outbox)"
              runbook_url: docs/how-to/react-to-a-slot-alert.md#outboxdeadletters
  - name: OutboxDeadLetters does not fire on the look-alike
    interval: 1m
    input_series:
      - series: 'outbox_slot_dead_letters_recently{database="shop", slot="outbox"}'
        values: '0x120'
      - series: 'outbox_slot_dead_letters_total{database="shop", slot="outbox"}'
        values: '7x120'
    alert_rule_test:
      - eval_time: 10m
        alertname: OutboxDeadLetters
        exp_alerts: []
  - name: OutboxDeadLettersMany fires
    interval: 1m
    input_series:
      - series: 'outbox_slot_dead_letters_recently{database="shop", slot="outbox"}'
        values: '101x120'
    alert_rule_test:
      - eval_time: 0m
        alertname: OutboxDeadLettersMany
        exp_alerts:
          - exp_labels:
              severity: page
              database: shop
              slot: outbox
            exp_annotations:
              summary: "The dead-letter rate is high (database shop, slot outbox)"
              runbook_url: docs/how-to/react-to-a-slot-alert.md#outboxdeadlettersmany
  - name: OutboxDeadLettersMany does not fire on the look-alike
    interval: 1m
    input_series:
      - series: 'outbox_slot_dead_letters_recently{database="shop", slot="outbox"}'
        values: '100x120'
      - series: 'outbox_slot_dead_letters_total{database="shop", slot="outbox"}'
        values: '7000x120'
    alert_rule_test:
      - eval_time: 10m
        alertname: OutboxDeadLettersMany
        exp_alerts: []
  - name: OutboxPartitionsShort fires
    interval: 1m
    input_series:
      - series: 'outbox_slot_outbox_partitions_ahead_ratio{database="shop", slot="outbox"}'
        values: '0.65x120'
    alert_rule_test:
      - eval_time: 5m
        alertname: OutboxPartitionsShort
        exp_alerts:
          - exp_labels:
              severity: warning
              database: shop
              slot: outbox
            exp_annotations:
              summary: "Future outbox partitions are not being created (database shop, slot outbox)"
              runbook_url: docs/how-to/react-to-a-slot-alert.md#outboxpartitionsshort
  - name: OutboxPartitionsShort does not fire on the look-alike, an outbox without partitions and one that upkeep keeps
    interval: 1m
    input_series:
      - series: 'outbox_slot_outbox_partitions_ahead_ratio{database="shop", slot="outbox"}'
        values: 'Inf Inf Inf Inf Inf Inf Inf Inf'
      - series: 'outbox_slot_outbox_partitions_ahead_ratio{database="store", slot="outbox"}'
        values: '1.1-0.01x120'
    alert_rule_test:
      - eval_time: 7m
        alertname: OutboxPartitionsShort
        exp_alerts: []
  - name: OutboxPartitionsEndSoon fires
    interval: 1m
    input_series:
      - series: 'outbox_slot_outbox_partitions_ahead_ratio{database="shop", slot="outbox"}'
        values: '0x120'
    alert_rule_test:
      - eval_time: 1m
        alertname: OutboxPartitionsEndSoon
        exp_alerts:
          - exp_labels:
              severity: page
              database: shop
              slot: outbox
            exp_annotations:
              summary: "Inserts will soon fail because the outbox is running out of partitions (database shop, slot outbox)"
              runbook_url: docs/how-to/react-to-a-slot-alert.md#outboxpartitionsendsoon
  - name: OutboxPartitionsEndSoon does not fire on the look-alike, upkeep that was away for some days
    interval: 1m
    input_series:
      - series: 'outbox_slot_outbox_partitions_ahead_ratio{database="shop", slot="outbox"}'
        values: '0.5x120'
    alert_rule_test:
      - eval_time: 60m
        alertname: OutboxPartitionsEndSoon
        exp_alerts: []
  - name: OutboxRelayLate fires
    interval: 1m
    input_series:
      - series: 'outbox_slot_relay_oldest_event_seconds{database="shop"}'
        values: '0+60x120'
      - series: 'outbox_slot_relay_backlog_known{database="shop"}'
        values: '1x120'
    alert_rule_test:
      - eval_time: 10m
        alertname: OutboxRelayLate
        exp_alerts:
          - exp_labels:
              severity: warning
              database: shop
            exp_annotations:
              summary: "The polling relay is lagging (database shop)"
              runbook_url: docs/how-to/react-to-a-slot-alert.md#outboxrelaylate
  - name: OutboxRelayLate does not fire on the look-alike
    interval: 1m
    input_series:
      - series: 'outbox_slot_relay_oldest_event_seconds{database="shop"}'
        values: '30x120'
      - series: 'outbox_slot_relay_backlog_known{database="shop"}'
        values: '1x120'
    alert_rule_test:
      - eval_time: 10m
        alertname: OutboxRelayLate
        exp_alerts: []
  - name: OutboxRelayVeryLate fires
    interval: 1m
    input_series:
      - series: 'outbox_slot_relay_oldest_event_seconds{database="shop"}'
        values: '0+60x120'
      - series: 'outbox_slot_relay_backlog_known{database="shop"}'
        values: '1x120'
    alert_rule_test:
      - eval_time: 10m
        alertname: OutboxRelayVeryLate
        exp_alerts:
          - exp_labels:
              severity: page
              database: shop
            exp_annotations:
              summary: "Events have waited five minutes for the polling relay, or Kafka has lost them (database shop)"
              runbook_url: docs/how-to/react-to-a-slot-alert.md#outboxrelayverylate
  - name: OutboxRelayVeryLate does not fire on the look-alike
    interval: 1m
    input_series:
      - series: 'outbox_slot_relay_oldest_event_seconds{database="shop"}'
        values: '200x120'
      - series: 'outbox_slot_relay_backlog_known{database="shop"}'
        values: '1x120'
    alert_rule_test:
      - eval_time: 10m
        alertname: OutboxRelayVeryLate
        exp_alerts: []
  - name: OutboxEventsMissing fires, but not for events that could not be audited
    interval: 1m
    input_series:
      - series: 'outbox_slot_audit_missing_events{database="shop", slot="outbox"}'
        values: '0 0 0 1 1'
      - series: 'outbox_slot_audit_unverified_events{database="shop", slot="outbox"}'
        values: '9x5'
    alert_rule_test:
      - eval_time: 2m
        alertname: OutboxEventsMissing
        exp_alerts: []
      - eval_time: 3m
        alertname: OutboxEventsMissing
        exp_alerts:
          - exp_labels:
              severity: page
              database: shop
              slot: outbox
            exp_annotations:
              summary: "Committed events are missing from Kafka (database shop, slot outbox)"
              runbook_url: docs/how-to/react-to-a-slot-alert.md#outboxeventsmissing
  - name: OutboxEventsDuplicated fires, but not for events that could not be audited
    interval: 1m
    input_series:
      - series: 'outbox_slot_audit_duplicated_events{database="shop", slot="outbox"}'
        values: '0 0 0 1 1'
      - series: 'outbox_slot_audit_unverified_events{database="shop", slot="outbox"}'
        values: '9x5'
    alert_rule_test:
      - eval_time: 2m
        alertname: OutboxEventsDuplicated
        exp_alerts: []
      - eval_time: 3m
        alertname: OutboxEventsDuplicated
        exp_alerts:
          - exp_labels:
              severity: warning
              database: shop
              slot: outbox
            exp_annotations:
              summary: "Events were duplicated despite exactly-once delivery (database shop, slot outbox)"
              runbook_url: docs/how-to/react-to-a-slot-alert.md#outboxeventsduplicated
  - name: OutboxAuditStalled fires, but not while a backlog is compared
    interval: 1m
    input_series:
      - series: 'outbox_slot_audit_stalled{database="shop", slot="outbox"}'
        values: '1x120'
    alert_rule_test:
      - eval_time: 50m
        alertname: OutboxAuditStalled
        exp_alerts: []
      - eval_time: 60m
        alertname: OutboxAuditStalled
        exp_alerts:
          - exp_labels:
              severity: warning
              database: shop
              slot: outbox
            exp_annotations:
              summary: "The delivery audit has stalled (database shop, slot outbox)"
              runbook_url: docs/how-to/react-to-a-slot-alert.md#outboxauditstalled
  - name: OutboxEventsOwed fires
    interval: 1m
    input_series:
      - series: 'outbox_slot_owes_events{database="shop", slot="outbox"}'
        values: '1x120'
    alert_rule_test:
      - eval_time: 5m
        alertname: OutboxEventsOwed
        exp_alerts:
          - exp_labels:
              severity: warning
              database: shop
              slot: outbox
            exp_annotations:
              summary: "Events may be missing and a replay is pending (database shop, slot outbox)"
              runbook_url: docs/how-to/react-to-a-slot-alert.md#outboxeventsowed
  - name: OutboxEventsOwed does not fire on the look-alike, events that are being sent again
    interval: 1m
    input_series:
      - series: 'outbox_slot_owes_events{database="shop", slot="outbox"}'
        values: '0 0 0 0 1 1 1 0 0 0'
    alert_rule_test:
      - eval_time: 6m
        alertname: OutboxEventsOwed
        exp_alerts: []
  - name: OutboxDeadLettersUnresolved fires
    interval: 1m
    input_series:
      - series: 'outbox_slot_dead_letters_unresolved{database="shop", slot="outbox"}'
        values: '1x120'
    alert_rule_test:
      - eval_time: 30m
        alertname: OutboxDeadLettersUnresolved
        exp_alerts:
          - exp_labels:
              severity: warning
              database: shop
              slot: outbox
            exp_annotations:
              summary: "Dead letters are unresolved (database shop, slot outbox)"
              runbook_url: docs/how-to/react-to-a-slot-alert.md#outboxdeadlettersunresolved
  - name: OutboxDeadLettersUnresolved does not fire on the look-alike, a count that is back at zero
    interval: 1m
    input_series:
      - series: 'outbox_slot_dead_letters_unresolved{database="shop", slot="outbox"}'
        values: '1 1 0x120'
    alert_rule_test:
      - eval_time: 30m
        alertname: OutboxDeadLettersUnresolved
        exp_alerts: []
  - name: OutboxAggregatesHeld fires
    interval: 1m
    input_series:
      - series: 'outbox_slot_held_aggregates{database="shop", slot="outbox"}'
        values: '1x120'
    alert_rule_test:
      - eval_time: 30m
        alertname: OutboxAggregatesHeld
        exp_alerts:
          - exp_labels:
              severity: warning
              database: shop
              slot: outbox
            exp_annotations:
              summary: "Aggregates wait for a dead letter (database shop, slot outbox)"
              runbook_url: docs/how-to/react-to-a-slot-alert.md#outboxaggregatesheld
  - name: OutboxAggregatesHeld does not fire on the look-alike, a count that is back at zero
    interval: 1m
    input_series:
      - series: 'outbox_slot_held_aggregates{database="shop", slot="outbox"}'
        values: '1 1 0x120'
    alert_rule_test:
      - eval_time: 30m
        alertname: OutboxAggregatesHeld
        exp_alerts: []
  - name: OutboxAggregatesHeldLong fires
    interval: 1m
    input_series:
      - series: 'outbox_slot_held_aggregates{database="shop", slot="outbox"}'
        values: '1x120'
    alert_rule_test:
      - eval_time: 70m
        alertname: OutboxAggregatesHeldLong
        exp_alerts:
          - exp_labels:
              severity: page
              database: shop
              slot: outbox
            exp_annotations:
              summary: "Aggregates have been held for an hour (database shop, slot outbox)"
              runbook_url: docs/how-to/react-to-a-slot-alert.md#outboxaggregatesheldlong
  - name: OutboxAggregatesHeldLong does not fire on the look-alike, an aggregate that is released within the hour
    interval: 1m
    input_series:
      - series: 'outbox_slot_held_aggregates{database="shop", slot="outbox"}'
        values: '1x50 0x120'
    alert_rule_test:
      - eval_time: 70m
        alertname: OutboxAggregatesHeldLong
        exp_alerts: []
  - name: OutboxInboxParked fires
    interval: 1m
    input_series:
      - series: 'outbox_slot_inbox_parked_messages{database="shop"}'
        values: '1x120'
    alert_rule_test:
      - eval_time: 30m
        alertname: OutboxInboxParked
        exp_alerts:
          - exp_labels:
              severity: warning
              database: shop
            exp_annotations:
              summary: "A consumer has parked messages (database shop)"
              runbook_url: docs/how-to/react-to-a-slot-alert.md#outboxinboxparked
  - name: OutboxInboxParked does not fire on the look-alike, a count that is back at zero
    interval: 1m
    input_series:
      - series: 'outbox_slot_inbox_parked_messages{database="shop"}'
        values: '1 1 0x120'
    alert_rule_test:
      - eval_time: 30m
        alertname: OutboxInboxParked
        exp_alerts: []
  - name: OutboxInboxOverdue fires
    interval: 1m
    input_series:
      - series: 'outbox_slot_inbox_wait_seconds{database="shop"}'
        values: '0+60x120'
    alert_rule_test:
      - eval_time: 30m
        alertname: OutboxInboxOverdue
        exp_alerts:
          - exp_labels:
              severity: warning
              database: shop
            exp_annotations:
              summary: "An inbox message has waited too long (database shop)"
              runbook_url: docs/how-to/react-to-a-slot-alert.md#outboxinboxoverdue
  - name: OutboxInboxOverdue does not fire on the look-alike, retries that succeed within minutes
    interval: 1m
    input_series:
      - series: 'outbox_slot_inbox_wait_seconds{database="shop"}'
        values: '600x120'
    alert_rule_test:
      - eval_time: 30m
        alertname: OutboxInboxOverdue
        exp_alerts: []
  - name: OutboxUpkeepFailing fires
    interval: 1m
    input_series:
      - series: 'outbox_slot_upkeep_failing{database="shop"}'
        values: '1x120'
    alert_rule_test:
      - eval_time: 5m
        alertname: OutboxUpkeepFailing
        exp_alerts:
          - exp_labels:
              severity: warning
              database: shop
            exp_annotations:
              summary: "Outbox maintenance is failing (database shop)"
              runbook_url: docs/how-to/react-to-a-slot-alert.md#outboxupkeepfailing
  - name: OutboxUpkeepFailing does not fire on the look-alike, a round that fails now and then
    interval: 1m
    input_series:
      - series: 'outbox_slot_upkeep_failing{database="shop"}'
        values: '0 1 1 0 0 1 0 0 0 0 0 0'
    alert_rule_test:
      - eval_time: 6m
        alertname: OutboxUpkeepFailing
        exp_alerts: []
  - name: OutboxArchiverFailing fires
    interval: 1m
    input_series:
      - series: 'outbox_slot_archiver_failing{database="shop"}'
        values: '1x120'
      - series: 'outbox_slot_archive_ready_segments{database="shop"}'
        values: '20x120'
    alert_rule_test:
      - eval_time: 6m
        alertname: OutboxArchiverFailing
        exp_alerts:
          - exp_labels:
              severity: warning
              database: shop
            exp_annotations:
              summary: "WAL archiving is failing and retaining WAL (database shop)"
              runbook_url: docs/how-to/react-to-a-slot-alert.md#outboxarchiverfailing
  - name: OutboxArchiverFailing does not fire on the look-alike
    interval: 1m
    input_series:
      - series: 'outbox_slot_archiver_failing{database="shop"}'
        values: '1x120'
      - series: 'outbox_slot_archive_ready_segments{database="shop"}'
        values: '2x120'
    alert_rule_test:
      - eval_time: 10m
        alertname: OutboxArchiverFailing
        exp_alerts: []
  - name: OutboxPreflight fires
    interval: 1m
    input_series:
      - series: 'outbox_slot_preflight_findings{database="shop"}'
        values: '1x120'
    alert_rule_test:
      - eval_time: 61m
        alertname: OutboxPreflight
        exp_alerts:
          - exp_labels:
              severity: warning
              database: shop
            exp_annotations:
              summary: "The configuration has risky settings (database shop)"
              runbook_url: docs/how-to/react-to-a-slot-alert.md#outboxpreflight
  - name: OutboxPreflight does not fire on the look-alike
    interval: 1m
    input_series:
      - series: 'outbox_slot_preflight_findings{database="shop"}'
        values: '1x30 0x90'
    alert_rule_test:
      - eval_time: 61m
        alertname: OutboxPreflight
        exp_alerts: []
  - name: OutboxDatabaseUnreadable fires
    interval: 1m
    input_series:
      - series: 'outbox_slot_database_up{database="shop"}'
        values: '0x120'
    alert_rule_test:
      - eval_time: 2m
        alertname: OutboxDatabaseUnreadable
        exp_alerts:
          - exp_labels:
              severity: page
              database: shop
            exp_annotations:
              summary: "The database cannot be read (database shop)"
              runbook_url: docs/how-to/react-to-a-slot-alert.md#outboxdatabaseunreadable
  - name: OutboxDatabaseUnreadable does not fire on the look-alike
    interval: 1m
    input_series:
      - series: 'outbox_slot_database_up{database="shop"}'
        values: '1 0 1 1 1'
    alert_rule_test:
      - eval_time: 3m
        alertname: OutboxDatabaseUnreadable
        exp_alerts: []
  - name: OutboxKafkaUnreadable fires
    interval: 1m
    input_series:
      - series: 'outbox_slot_kafka_up{cluster="main"}'
        values: '0x120'
    alert_rule_test:
      - eval_time: 3m
        alertname: OutboxKafkaUnreadable
        exp_alerts:
          - exp_labels:
              severity: page
              cluster: main
            exp_annotations:
              summary: "The monitor cannot reach Kafka (cluster main)"
              runbook_url: docs/how-to/react-to-a-slot-alert.md#outboxkafkaunreadable
  - name: OutboxKafkaUnreadable does not fire on the look-alike
    interval: 1m
    input_series:
      - series: 'outbox_slot_kafka_up{cluster="main"}'
        values: '1 0 0 1 1 1'
    alert_rule_test:
      - eval_time: 4m
        alertname: OutboxKafkaUnreadable
        exp_alerts: []
  - name: OutboxConnectUnreadable fires
    interval: 1m
    input_series:
      - series: 'outbox_slot_connect_up{cluster="main"}'
        values: '0x120'
    alert_rule_test:
      - eval_time: 3m
        alertname: OutboxConnectUnreadable
        exp_alerts:
          - exp_labels:
              severity: warning
              cluster: main
            exp_annotations:
              summary: "Kafka Connect cannot be read (cluster main)"
              runbook_url: docs/how-to/react-to-a-slot-alert.md#outboxconnectunreadable
  - name: OutboxConnectUnreadable does not fire on the look-alike
    interval: 1m
    input_series:
      - series: 'outbox_slot_connect_up{cluster="main"}'
        values: '1 0 0 1 1 1'
    alert_rule_test:
      - eval_time: 4m
        alertname: OutboxConnectUnreadable
        exp_alerts: []
  - name: OutboxMonitorSilent fires without a sample
    interval: 1m
    input_series:
      - series: 'other'
        values: '1x120'
    alert_rule_test:
      - eval_time: 2m
        alertname: OutboxMonitorSilent
        exp_alerts:
          - exp_labels:
              severity: page
            exp_annotations:
              summary: "The slot monitor is not sampling"
              runbook_url: docs/how-to/react-to-a-slot-alert.md#outboxmonitorsilent
  - name: OutboxMonitorSilent does not fire while samples are taken
    interval: 1m
    input_series:
      - series: 'outbox_slot_last_sample_timestamp_seconds'
        values: '0+60x120'
    alert_rule_test:
      - eval_time: 30m
        alertname: OutboxMonitorSilent
        exp_alerts: []
  - name: OutboxConsumerStalled fires
    interval: 1m
    input_series:
      - series: 'outbox_slot_consumer_stalled_seconds{cluster="main", group="billing", topic="orders"}'
        values: '60+60x20'
    alert_rule_test:
      - eval_time: 6m
        alertname: OutboxConsumerStalled
        exp_alerts:
          - exp_labels:
              severity: warning
              cluster: main
              group: billing
              topic: orders
            exp_annotations:
              summary: "Events wait for a consumer group that has stopped (cluster main, group billing, topic orders)"
              runbook_url: docs/how-to/react-to-a-slot-alert.md#outboxconsumerstalled
  - name: OutboxConsumerStalled does not fire for a group that lags but moves
    interval: 1m
    input_series:
      - series: 'outbox_slot_consumer_stalled_seconds{cluster="main", group="billing", topic="orders"}'
        values: '5x20'
      - series: 'outbox_slot_consumer_lag_records{cluster="main", group="billing", topic="orders"}'
        values: '5000x20'
    alert_rule_test:
      - eval_time: 10m
        alertname: OutboxConsumerStalled
        exp_alerts: []
  - name: A discovered slot warns, but does not page for being inactive
    interval: 1m
    input_series:
      - series: 'outbox_slot_state{database="shop", slot="old", state="INACTIVE"}'
        values: '1x20'
      - series: 'outbox_slot_lag_seconds{database="shop", slot="old"}'
        values: '5000x20'
      - series: 'outbox_slot_discovered{database="shop", slot="old"}'
        values: '1x20'
    alert_rule_test:
      - eval_time: 12m
        alertname: OutboxSlotInactive
        exp_alerts:
          - exp_labels:
              severity: warning
              database: shop
              slot: old
            exp_annotations:
              summary: "The slot is inactive (database shop, slot old)"
              runbook_url: docs/how-to/react-to-a-slot-alert.md#outboxslotinactive
      - eval_time: 12m
        alertname: OutboxSlotInactiveLong
        exp_alerts: []
      - eval_time: 12m
        alertname: OutboxLagVeryHigh
        exp_alerts: []
  - name: OutboxRetainedMuch fires once retention_level is 2
    interval: 1m
    input_series:
      - series: 'outbox_slot_retention_level{database="shop", slot="outbox"}'
        values: '1x9 2x9'
    alert_rule_test:
      - eval_time: 9m
        alertname: OutboxRetainedMuch
        exp_alerts: []
      - eval_time: 12m
        alertname: OutboxRetainedMuch
        exp_alerts:
          - exp_labels:
              severity: warning
              database: shop
              slot: outbox
            exp_annotations:
              summary: "The slot's WAL retention is high (database shop, slot outbox)"
              runbook_url: docs/how-to/react-to-a-slot-alert.md#outboxretainedmuch
  - name: OutboxRetainedTooMuch fires once retention_level is 3
    interval: 1m
    input_series:
      - series: 'outbox_slot_retention_level{database="shop", slot="outbox"}'
        values: '2x9 3x9'
    alert_rule_test:
      - eval_time: 9m
        alertname: OutboxRetainedTooMuch
        exp_alerts: []
      - eval_time: 12m
        alertname: OutboxRetainedTooMuch
        exp_alerts:
          - exp_labels:
              severity: page
              database: shop
              slot: outbox
            exp_annotations:
              summary: "The slot's WAL retention is critical (database shop, slot outbox)"
              runbook_url: docs/how-to/react-to-a-slot-alert.md#outboxretainedtoomuch
  - name: OutboxWalHeldMuch fires once wal_held_by_others_level is 2
    interval: 1m
    input_series:
      - series: 'outbox_slot_wal_held_by_others_level{database="shop"}'
        values: '1x9 2x9'
    alert_rule_test:
      - eval_time: 9m
        alertname: OutboxWalHeldMuch
        exp_alerts: []
      - eval_time: 12m
        alertname: OutboxWalHeldMuch
        exp_alerts:
          - exp_labels:
              severity: warning
              database: shop
            exp_annotations:
              summary: "WAL retention by other slots or the archiver is high (database shop)"
              runbook_url: docs/how-to/react-to-a-slot-alert.md#outboxwalheldmuch
  - name: OutboxWalHeldTooMuch fires once wal_held_by_others_level is 3
    interval: 1m
    input_series:
      - series: 'outbox_slot_wal_held_by_others_level{database="shop"}'
        values: '2x9 3x9'
    alert_rule_test:
      - eval_time: 9m
        alertname: OutboxWalHeldTooMuch
        exp_alerts: []
      - eval_time: 12m
        alertname: OutboxWalHeldTooMuch
        exp_alerts:
          - exp_labels:
              severity: page
              database: shop
            exp_annotations:
              summary: "WAL retention by other slots or the archiver is critical (database shop)"
              runbook_url: docs/how-to/react-to-a-slot-alert.md#outboxwalheldtoomuch
  - name: OutboxCheckpointBlocked fires once checkpoint_blocked is 1
    interval: 1m
    input_series:
      - series: 'outbox_slot_checkpoint_blocked{database="shop"}'
        values: '0x9 1x9'
    alert_rule_test:
      - eval_time: 9m
        alertname: OutboxCheckpointBlocked
        exp_alerts: []
      - eval_time: 12m
        alertname: OutboxCheckpointBlocked
        exp_alerts:
          - exp_labels:
              severity: page
              database: shop
            exp_annotations:
              summary: "Checkpoints are blocked, so no WAL is removed (database shop)"
              runbook_url: docs/how-to/react-to-a-slot-alert.md#outboxcheckpointblocked
  - name: OutboxCommitsDelayed fires, but not while a standby restarts
    interval: 30s
    input_series:
      - series: 'outbox_slot_commits_delayed{database="shop"}'
        values: '0 1 0x16 1x9'
    alert_rule_test:
      - eval_time: 1m
        alertname: OutboxCommitsDelayed
        exp_alerts: []
      - eval_time: 12m
        alertname: OutboxCommitsDelayed
        exp_alerts:
          - exp_labels:
              severity: page
              database: shop
            exp_annotations:
              summary: "Commits wait for a replication client (database shop)"
              runbook_url: docs/how-to/react-to-a-slot-alert.md#outboxcommitsdelayed
  - name: OutboxRecoveryServiceGone fires, but not for a restart
    interval: 1m
    input_series:
      - series: 'outbox_slot_recovery_service_up{database="shop", slot="outbox"}'
        values: '1 0 1 0x10'
    alert_rule_test:
      - eval_time: 2m
        alertname: OutboxRecoveryServiceGone
        exp_alerts: []
      - eval_time: 5m
        alertname: OutboxRecoveryServiceGone
        exp_alerts:
          - exp_labels:
              severity: warning
              database: shop
              slot: outbox
            exp_annotations:
              summary: "Unattended recovery is not running (database shop, slot outbox)"
              runbook_url: docs/how-to/react-to-a-slot-alert.md#outboxrecoveryservicegone
