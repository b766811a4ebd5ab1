package io.outboxcdc.sql.internal.task;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * The keys of a PostgreSQL connector's offset that the task or the tools use. Offsets outlive upgrades and downgrades, so a released
 * key keeps its name, type and format. No key of ours may contain "snapshot", which marks Debezium's snapshots.
 */
public enum OffsetKey {
    LSN(
            "lsn",
            Type.NUMBER,
            "Debezium",
            "The LSN of the last message that was read. Without `lsn_proc`, it is where reading starts."),
    PROCESSED(
            "lsn_proc",
            Type.NUMBER,
            "Debezium",
            "The LSN that Debezium searches for at a start. It is absent before the first message, and at a keepalive."),
    COMMIT(
            "lsn_commit",
            Type.NUMBER,
            "Debezium",
            "The position that is confirmed to the slot. Every transaction that ends at or before it has been processed."),
    ROWS(
            "lsn_events_processed",
            Type.NUMBER,
            "Debezium",
            "For a row, the number of rows read at its LSN, which the rows of a COPY share. Before Debezium 3.7, the task adds it."),
    TYPE("messageType", Type.TEXT, "Debezium", "The type of the last message, such as `INSERT` or `COMMIT`."),
    TRANSACTION("txId", Type.NUMBER, "Debezium", "The id of the last transaction that was read."),
    COMMIT_TIME(
            "ts_usec",
            Type.NUMBER,
            "Debezium",
            "That transaction's commit time in epoch microseconds, or the time of the start if none was read."),
    SNAPSHOT(
            "snapshot",
            Type.TEXT,
            "Debezium",
            "The kind of snapshot that the row belongs to. Older versions of Debezium store `true`."),
    LAST_SNAPSHOT_ROW("last_snapshot_record", Type.BOOLEAN, "Debezium", "Whether the row ends its snapshot."),
    SNAPSHOT_COMPLETED("snapshot_completed", Type.BOOLEAN, "Debezium", "Whether the snapshot has finished."),
    ROWS_BEFORE(
            "outbox_rows_before",
            Type.NUMBER,
            "0.1.0",
            "For a logical message, the number of rows that were read before it at its LSN."),
    MESSAGE_BEFORE(
            "outbox_message_before",
            Type.BOOLEAN,
            "0.1.0",
            "For a row, present if a logical message with the same LSN was read before it."),
    QUIET_SINCE(
            "outbox_quiet_since",
            Type.NUMBER,
            "0.7.0",
            "Present if `lsn_commit` is a keepalive's position. The slot has no message between this LSN and that one."),
    QUIET_AFTER_MESSAGE(
            "outbox_quiet_after_message",
            Type.BOOLEAN,
            "0.7.0",
            "Whether `outbox_quiet_since` is the end of a commit or logical message, as opposed to a stream's start."),
    SLOT_RESTART(
            "outbox_slot_restart",
            Type.NUMBER,
            "0.7.0",
            "A recent `restart_lsn` of the slot. Unlike the confirmed position, it survives a crash."),
    QUIET_POSITIONS(
            "outbox_quiet_positions",
            Type.TEXT,
            "0.7.0",
            "The keepalive positions since then that may have been confirmed, as hexadecimal distances."),
    SYSTEM_ID(
            "outbox_system_id",
            Type.TEXT,
            "0.3.0",
            "The server's system identifier. A stored one can end in `+list`, which is ignored."),
    TIMELINE("outbox_timeline", Type.NUMBER, "0.3.0", "The server's timeline. It is absent on a standby."),
    SLOT(
            "outbox_slot",
            Type.TEXT,
            "0.10.0",
            "The slot that the offset was read from. A task that reads another slot starts at that slot's position, and skips nothing."),
    STREAM(
            "outbox_stream",
            Type.TEXT,
            "0.3.0",
            "Identifies the stream that stored the offset: its start in epoch microseconds, in base 36."),
    BATCHES(
            "outbox_batches",
            Type.NUMBER,
            "0.7.0",
            "The number of batches in that stream, so that each heartbeat changes the offset even if the server writes no WAL."),
    SLOT_MAY_LEAD(
            "outbox_slot_may_lead",
            Type.BOOLEAN,
            "0.3.0",
            "Present if the settings let the slot pass this offset. The next start accepts that even if they have changed."),
    ABANDONED_FROM(
            "outbox_abandoned_from",
            Type.NUMBER,
            "0.3.0",
            "The start of the delivered WAL that a failover or restore has lost. It causes `HISTORY_DIVERGED`."),
    ABANDONED_TO("outbox_abandoned_to", Type.NUMBER, "0.3.0", "The end of that WAL."),
    ABANDONED_AT(
            "outbox_abandoned_at",
            Type.NUMBER,
            "0.3.0",
            "When the task noticed that loss, in epoch milliseconds. The first start after seven days removes all three keys."),
    ACKS(
            "outbox_acks",
            Type.TEXT,
            "0.4.0",
            "The Kafka offsets that were acknowledged since the last receipt, as `topic id partition:end ...`, with commas between topics. A leading `+` and number refer to the entry for [idle partitions](#idle-partitions)."),
    PASSED(
            "outbox_passed",
            Type.TEXT,
            "0.7.0",
            "The range of [passed transactions](delivery-rule.md#passed-transactions). It is void if `lsn_commit` or the routing changes."),
    PASSED_XMAX(
            "outbox_passed_xmax",
            Type.NUMBER,
            "0.8.0",
            "Present while an open transaction holds that range back. Transactions with a lower id may have been delivered too."),
    PUBLISHED_SINCE(
            "outbox_published_since",
            Type.NUMBER,
            "0.12.0",
            "The oldest running transaction when the connector first streamed. A later [change of the publication](recovery.md#excluded-rows) may have omitted rows."),
    HOLD_STEP(
            "outbox_hold_step",
            Type.NUMBER,
            "0.3.0",
            "The sequence number of the last change to the hold tables that the offset covers."),
    HOLD_VERSION(
            "outbox_hold_version",
            Type.NUMBER,
            "0.3.0",
            "The number of writes to the hold tables. A database that counts fewer has lost some."),
    LIST_ID(
            "outbox_list_id",
            Type.TEXT,
            "0.6.0",
            "The id of the [recovery list](recovery.md#recovery-lists) that precedes the stream."),
    LIST_TABLE("outbox_list_table", Type.NUMBER, "0.6.0", "The OID of the table that has the list."),
    LIST_EVENTS("outbox_list_events", Type.NUMBER, "0.6.0", "The number of rows in the list."),
    LIST_PUBLISHED("outbox_list_published", Type.NUMBER, "0.6.0", "How many listed rows the task has passed."),
    LIST_GONE(
            "outbox_list_gone",
            Type.NUMBER,
            "0.7.0",
            "How many of those had been deleted or moved, and gave no record."),
    DELIVERY_GUARD("delivery_guard", Type.BOOLEAN, "0.3.0", "Whether the task has the delivery guard."),
    EXACTLY_ONCE("exactly_once", Type.BOOLEAN, "0.4.0", "Whether the worker runs the task with Kafka transactions."),
    FLUSH_INTERVAL("offset_flush_interval_ms", Type.NUMBER, "0.4.0", "The worker's `offset.flush.interval.ms`."),
    KEEPALIVES(
            "outbox_keepalives",
            Type.BOOLEAN,
            "0.7.0",
            "Whether the task can follow keepalives, and therefore needs no `heartbeat.action.query`."),
    SAFEGUARDS_OFF(
            "outbox_safeguards_off",
            Type.TEXT,
            "0.5.0",
            "The safeguards that are off, separated by commas. It is absent while all are on.");

    /** The JSON type of a value. */
    public enum Type {
        NUMBER,
        TEXT,
        BOOLEAN
    }

    /** The keys that accompany a keepalive's position. */
    public static final List<OffsetKey> OF_KEEPALIVE =
            List.of(QUIET_SINCE, QUIET_AFTER_MESSAGE, SLOT_RESTART, QUIET_POSITIONS);

    public final String key;
    public final Type type;

    /** The first release that stored the key, or "Debezium". */
    public final String origin;

    public final String doc;

    OffsetKey(String key, Type type, String origin, String doc) {
        this.key = key;
        this.type = type;
        this.origin = origin;
        this.doc = doc;
    }

    public boolean isIn(Map<String, ?> offset) {
        return offset.get(key) != null;
    }

    /** Returns 0 for a missing key. Connect can return a stored number as any numeric type. */
    public long number(Map<String, ?> offset) {
        return offset.get(key) instanceof Number number ? number.longValue() : 0;
    }

    public Optional<Long> findNumber(Map<String, ?> offset) {
        return offset.get(key) instanceof Number number ? Optional.of(number.longValue()) : Optional.empty();
    }

    /** Returns empty text for a missing key. */
    public String text(Map<String, ?> offset) {
        return Objects.toString(offset.get(key), "");
    }

    public boolean isTrue(Map<String, ?> offset) {
        return Boolean.TRUE.equals(offset.get(key));
    }

    public Optional<Boolean> findBoolean(Map<String, ?> offset) {
        return offset.get(key) instanceof Boolean value ? Optional.of(value) : Optional.empty();
    }

    public void put(Map<String, Object> offset, long value) {
        offset.put(key, value);
    }

    public void put(Map<String, Object> offset, String value) {
        offset.put(key, value);
    }

    public void put(Map<String, Object> offset, boolean value) {
        offset.put(key, value);
    }

    public void putUnlessEmpty(Map<String, Object> offset, String value) {
        if (!value.isEmpty()) {
            put(offset, value);
        }
    }

    public void removeFrom(Map<String, ?> offset) {
        offset.remove(key);
    }
}
