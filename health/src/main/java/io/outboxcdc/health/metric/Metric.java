package io.outboxcdc.health.metric;

import java.util.List;
import java.util.Locale;

/** The monitor's metrics. A forecast beyond the horizon is {@code +Inf}; no value is NaN. */
public enum Metric {
    STATE(Of.SLOT_STATE, "1 for the slot's current state, 0 for the others"),
    PRESENT(Of.SLOT, "Whether the slot exists"),
    DISCOVERED(Of.SLOT, "1 if the slot is neither configured nor known to serve an outbox"),
    ACTIVE(Of.SLOT, "Whether a client is reading the slot"),
    RETAINED_BYTES(Of.SLOT, "WAL retained by the slot; 0 if it is lost"),
    RETAINED_RATIO(Of.SLOT, "Retained WAL as a fraction of the WAL volume; 0 if the volume is unknown"),
    RETAINED_AGE_SECONDS(
            Of.SLOT, "Lower bound of the age of the slot's oldest WAL; 0 if it retains less than a segment"),
    RETENTION_LEVEL(
            Of.SLOT,
            "0 if the slot's WAL is recent or shrinks, 1 if it is old, 2 if it also exceeds max_wal_size, 3 if that is critical"),
    UNCONFIRMED_BYTES(Of.SLOT, "WAL not yet confirmed by the client"),
    HELD_BEFORE_CONFIRM_BYTES(Of.SLOT, "WAL that is confirmed but still retained"),
    UNSENT_BYTES(Of.SLOT, "WAL flushed but not yet sent to the client"),
    LAG_SECONDS(Of.SLOT, "Estimated delivery lag; the age of the confirmed position once a confirmation is overdue"),
    GROWTH_BYTES_PER_SECOND(Of.SLOT, "Expected growth rate of retained WAL; 0 while the slot keeps up"),
    SAFE_WAL_BYTES(Of.SLOT, "WAL that can be written before the slot risks invalidation; +Inf without a limit"),
    LOST_ETA_SECONDS(Of.SLOT, "Estimated time until the slot is invalidated"),
    ETA_SECONDS(Of.SLOT, "Estimated time until the slot is invalidated or the disk is full"),
    REPLY_AGE_SECONDS(Of.SLOT, "Time since the client's last reply; 0 without a client"),
    STANDSTILL_SECONDS(Of.SLOT, "Time without progress while WAL awaits confirmation"),
    OFFSET_GAP_BYTES(Of.SLOT, "How far the slot is ahead of the stored Connect offset"),
    OFFSET_AHEAD_BYTES(Of.SLOT, "How far the stored Connect offset is ahead of the server's WAL"),
    SKIPPED_BYTES(
            Of.SLOT,
            "WAL skipped after a failover because the offset was ahead of the new primary; reported for an hour"),
    OWES_EVENTS(Of.SLOT, "1 while a replay is pending"),
    SERVER_CHANGED(Of.SLOT, "1 if the system identifier is not the expected one"),
    PUBLICATION_INTACT(Of.SLOT, "0 if the publication omits outbox rows"),
    CATALOG_XMIN_AGE_TRANSACTIONS(Of.SLOT, "Age of the slot's catalog_xmin; 0 if the slot is lost"),
    OLDEST_XMIN_AGE_TRANSACTIONS(
            Of.SLOT,
            "Age of the slot's xmin or catalog_xmin, whichever is older; above 50 million also for an unmonitored slot"),
    SPILLED_RECENTLY_BYTES(Of.SLOT, "Data spilled to disk by logical decoding in the last ten minutes"),
    SPILL_ON_DISK_BYTES(Of.SLOT, "Current size of spill files; PostgreSQL 15 and later"),
    FAILOVER_READY(Of.SLOT, "0 if failover is required and the slot would not survive it"),
    READER_MISSING(Of.SLOT, "1 if a task is or should be running, but the slot is inactive"),
    RECOVERY_SERVICE_UP(Of.SLOT, "Whether an unattended recovery watches the slot; only once it has been seen"),
    HEARTBEAT_AGE_SECONDS(Of.SLOT, "Age of the latest heartbeat visible to a read_committed consumer"),
    HEARTBEAT_OVERDUE_SECONDS(Of.SLOT, "Age of that heartbeat beyond the heartbeat interval"),
    DEAD_LETTERS(Kind.COUNTER, Of.SLOT, "Dead letters since monitoring began"),
    DEAD_LETTERS_RECENTLY(Of.SLOT, "Dead letters in the last ten minutes"),
    DEAD_LETTERS_UNRESOLVED(Of.SLOT, "Dead letters that were neither redriven nor discarded"),
    DEAD_LETTERS_UNRESOLVED_BY_REASON(Of.SLOT_REASON, "Unresolved dead letters, for each reason that has any"),
    HELD_AGGREGATES(Of.SLOT, "Aggregate ids that wait for a dead letter to be resolved"),
    HELD_EVENTS(Of.SLOT, "Later events of held aggregates"),
    AUDIT_AGE_SECONDS(Of.SLOT, "Age of the point up to which delivery is audited; +Inf if it is not audited"),
    AUDIT_STALLED(Of.SLOT, "1 if the audit has failed or been stopped for five minutes, or is six hours late"),
    AUDIT_MISSING_EVENTS(Of.SLOT, "Events that Kafka lacks, up to 100,000; the first shard reports for all"),
    AUDIT_DUPLICATED_EVENTS(Of.SLOT, "Events found duplicated in the last hour despite exactly-once delivery"),
    AUDIT_UNVERIFIED_EVENTS(Of.SLOT, "Events since the audit began that it could neither find nor prove missing"),
    OUTBOX_ROWS(Of.SLOT, "Estimated rows in the outbox"),
    OUTBOX_BYTES(Of.SLOT, "Size of the outbox with its indexes"),
    OUTBOX_PARTITIONS(Of.SLOT, "Partitions of the outbox"),
    OUTBOX_PARTITIONS_AHEAD_SECONDS(Of.SLOT, "Time until the last partition ends; +Inf without time partitioning"),
    OUTBOX_PARTITIONS_AHEAD_RATIO(
            Of.SLOT, "Remaining partition time as a fraction of make_ahead; at least 1 normally, 0 when inserts fail"),

    DATABASE_UP(Of.DATABASE, "Whether the database is reachable"),
    WAL_BYTES(Of.DATABASE, "Size of the WAL on disk"),
    WAL_HELD_BYTES(Of.DATABASE, "Most WAL retained by any slot, the archiver or a late checkpoint"),
    WAL_HELD_BY_OTHERS_BYTES(
            Of.DATABASE, "Most WAL retained by an unmonitored slot, the archiver or a late checkpoint"),
    WAL_HELD_BY_OTHERS_RATIO(Of.DATABASE, "The WAL retained by others as a fraction of the WAL volume; 0 if unknown"),
    WAL_HELD_BY_OTHERS_LEVEL(
            Of.DATABASE, "Highest retention level of an unmonitored slot, the archiver or a late checkpoint"),
    CHECKPOINT_BLOCKED(Of.DATABASE, "1 while the checkpointer waits for a slot's process to exit"),
    COMMITS_DELAYED(Of.DATABASE, "1 while commits wait for a connector, or for a synchronous standby that is absent"),
    ARCHIVE_READY_SEGMENTS(Of.DATABASE, "WAL segments waiting to be archived"),
    ARCHIVER_FAILING(Of.DATABASE, "Whether the last archive attempt failed"),
    DISK_KNOWN(Of.DATABASE, "Whether the size of the WAL volume is known"),
    DISK_FREE_BYTES(Of.DATABASE, "Free space on the WAL volume; 0 if unknown"),
    DISK_ROOM_RATIO(Of.DATABASE, "Fraction of the WAL volume that is free or recyclable; 1 if unknown"),
    DISK_FULL_ETA_SECONDS(Of.DATABASE, "Estimated time until the WAL volume is full"),
    OLDEST_WRITER_AGE_SECONDS(Of.DATABASE, "Age of the oldest open write transaction"),
    OLDEST_PREPARED_AGE_SECONDS(Of.DATABASE, "Age of the oldest prepared transaction"),
    PREFLIGHT_FINDINGS(Of.DATABASE, "Number of configuration findings"),

    RELAY_BACKLOG_KNOWN(Of.DATABASE, "Whether the relay backlog could be read; only with the polling relay"),
    RELAY_WAITING_EVENTS(Of.DATABASE, "Events waiting for the polling relay; estimated for a large backlog"),
    RELAY_OLDEST_EVENT_SECONDS(Of.DATABASE, "Age of the oldest event waiting for the polling relay; 0 if none"),
    RELAY_LOST_TOPICS(Of.DATABASE, "Deleted topics whose events the polling relay has yet to replay"),
    RELAY_INSTANCES(Of.DATABASE, "Running polling relay instances"),

    INBOX_PARKED_MESSAGES(Of.DATABASE, "Parked messages in all inboxes of the database"),
    INBOX_WAIT_SECONDS(Of.DATABASE, "Age of the oldest inbox message that is waiting or being retried; 0 if none"),
    UPKEEP_ROUNDS(Kind.COUNTER, Of.UPKEEP, "Maintenance runs; only if the monitor runs maintenance"),
    UPKEEP_FAILING(Of.DATABASE, "Whether the last maintenance run failed"),

    CONNECT_UP(Of.CLUSTER, "Whether Kafka Connect is reachable"),
    KAFKA_UP(Of.CLUSTER, "Whether Kafka is reachable; only if Kafka is configured"),
    CONNECTOR_RUNNING(Of.CONNECTOR, "Whether the connector is RUNNING"),
    CONNECTOR_FAILED_TASKS(Of.CONNECTOR, "Tasks in state FAILED"),
    CONNECTOR_RUNNING_TASKS(Of.CONNECTOR, "Tasks in state RUNNING"),
    CONNECTOR_RESTARTS(Kind.COUNTER, Of.CONNECTOR, "Restarts requested by the monitor and accepted by Kafka Connect"),
    CONNECTOR_RESTARTS_RECENTLY(Of.CONNECTOR, "Restarts by the monitor in the last 15 minutes"),

    CONSUMER_LAG_RECORDS(
            Of.GROUP, "Consumer group lag on the topic; includes transaction markers while the group moves"),
    CONSUMER_STALLED_SECONDS(
            Of.GROUP, "Time for which events have waited in a partition without a commit by the group"),

    ACTIONS(Kind.COUNTER, Of.ACTION, "Actions attempted by the monitor"),
    RECEIVER_UP(Of.RECEIVER, "0 while the receiver refuses a notification or is unreachable"),
    SAMPLES(Kind.COUNTER, Of.MONITOR, "Samples taken"),
    LAST_SAMPLE_TIMESTAMP_SECONDS(Of.MONITOR, "Unix time of the last sample"),
    SAMPLE_DURATION_SECONDS(Of.MONITOR, "Duration of the last sample");

    public enum Kind {
        GAUGE,
        COUNTER
    }

    /** A metric's scope, and its labels. */
    @SuppressWarnings("ImmutableEnumChecker") // List.of
    public enum Of {
        SLOT("database", "slot"),
        SLOT_STATE("database", "slot", "state"),
        SLOT_REASON("database", "slot", "reason"),
        DATABASE("database"),
        CLUSTER("cluster"),
        CONNECTOR("cluster", "connector"),
        GROUP("cluster", "group", "topic"),
        ACTION("action", "outcome"),
        UPKEEP("database", "outcome"),
        RECEIVER("receiver"),
        MONITOR();

        private final List<String> labels;

        Of(String... labels) {
            this.labels = List.of(labels);
        }

        public List<String> labels() {
            return labels;
        }
    }

    private final Kind kind;
    private final Of of;
    private final String help;

    Metric(Of of, String help) {
        this(Kind.GAUGE, of, help);
    }

    Metric(Kind kind, Of of, String help) {
        this.kind = kind;
        this.of = of;
        this.help = help;
    }

    public Kind kind() {
        return kind;
    }

    public Of of() {
        return of;
    }

    public String help() {
        return help;
    }

    /** Its name without the suffix that counters have. */
    public String baseName() {
        return "outbox_slot_" + name().toLowerCase(Locale.ROOT);
    }

    /** Its name in a query. */
    public String queryName() {
        return baseName() + (kind == Kind.COUNTER ? "_total" : "");
    }
}
