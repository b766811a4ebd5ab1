package io.outboxcdc.router.internal.connector.offset;

import org.apache.kafka.connect.source.SourceRecord;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Reads the offsets that Debezium's PostgreSQL connector gives its records; the keys are those of its PostgresOffsetContext, and two of {@link LsnTally}. */
public final class SourceOffset {

    /** The LSN of the last message that was read. */
    public static final String LSN = "lsn";

    /**
     * This key is missing until a message was read. If it is missing at a start, Debezium reads from {@link #LSN} and does not
     * search.
     */
    static final String PROCESSED = "lsn_proc";

    /** The end of the last commit, or of a message outside of transactions; what Debezium confirms to the slot. */
    static final String COMMIT = "lsn_commit";

    /** For a row, the number of rows read at its LSN, which the rows of a COPY share. It is meaningless for other records. */
    static final String ROWS = "lsn_events_processed";

    /** For a logical message, the number of rows that were read before it at its LSN. */
    static final String ROWS_BEFORE = "outbox_rows_before";

    /** For a row, present if a logical message with the same LSN was read before it. */
    static final String MESSAGE_BEFORE = "outbox_message_before";

    static final String TYPE = "messageType";
    static final String TRANSACTION = "txId";
    static final String COMMIT_TIME = "ts_usec";

    private static final String SNAPSHOT = "snapshot";
    private static final List<String> SNAPSHOT_ENDS = List.of("last_snapshot_record", "snapshot_completed");
    private static final Set<String> ROW_TYPES = Set.of("INSERT", "UPDATE", "DELETE", "TRUNCATE");

    private SourceOffset() {}

    /** When the change was committed, by the database's clock. */
    public static long commitMillis(Map<String, ?> offset) {
        return number(offset, COMMIT_TIME) / 1000;
    }

    /** Whether the offset names a message of the stream, and not a start or a snapshot. */
    public static boolean isOfStream(Map<String, ?> offset) {
        return offset.get(PROCESSED) != null && !isOfSnapshotRow(offset);
    }

    public static boolean isOfSnapshotRow(Map<String, ?> offset) {
        return offset.containsKey(SNAPSHOT);
    }

    /** Whether the offset is a stream's start, or follows a commit or a message outside a transaction. */
    static boolean isBetweenTransactions(Map<String, ?> offset) {
        return !isOfSnapshotRow(offset)
                && (offset.get(PROCESSED) == null
                        || number(offset, TRANSACTION) == 0
                        || "COMMIT".equals(offset.get(TYPE)));
    }

    /** Whether an initial snapshot has to be repeated. Debezium does not repeat one that a signal asked for. */
    public static boolean isOfUnfinishedSnapshot(Map<String, ?> offset) {
        return Set.of("INITIAL", "true").contains(String.valueOf(offset.get(SNAPSHOT)))
                && SNAPSHOT_ENDS.stream().noneMatch(key -> Boolean.TRUE.equals(offset.get(key)));
    }

    /** Makes Debezium read from the position without searching. Keeps the state of an incremental snapshot. */
    public static Map<String, ?> startingAt(Map<String, ?> stored, long position, long commitMicros) {
        return startingAt(stored, position, position, commitMicros);
    }

    /** For a position in the {@link QuietRange} that follows {@code lastCommit}. */
    public static Map<String, ?> startingAt(Map<String, ?> stored, long position, long lastCommit, long commitMicros) {
        Map<String, Object> offset = new HashMap<>(stored);
        offset.keySet().removeAll(List.of(PROCESSED, ROWS, TYPE, SNAPSHOT));
        offset.keySet().removeAll(SNAPSHOT_ENDS);
        offset.put(LSN, position);
        offset.put(COMMIT, lastCommit);
        offset.put(COMMIT_TIME, commitMicros);
        return offset;
    }

    static boolean isOfRow(Map<String, ?> offset) {
        return offset.get(TYPE) instanceof String type && ROW_TYPES.contains(type);
    }

    static boolean isOfMessage(Map<String, ?> offset) {
        return "MESSAGE".equals(offset.get(TYPE));
    }

    /** Whether any kind of snapshot is running. Its rows have no WAL position. */
    static boolean isOfSnapshot(Map<String, ?> offset) {
        return offset.keySet().stream().anyMatch(key -> key.contains("snapshot"));
    }

    /** Returns 0 for a missing key. Connect can return a stored number as any numeric type. */
    public static long number(Map<String, ?> offset, String key) {
        return offset.get(key) instanceof Number number ? number.longValue() : 0;
    }

    public static SourceRecord replaced(SourceRecord record, Map<String, ?> offset) {
        return new SourceRecord(
                record.sourcePartition(),
                offset,
                record.topic(),
                record.kafkaPartition(),
                record.keySchema(),
                record.key(),
                record.valueSchema(),
                record.value(),
                record.timestamp(),
                record.headers());
    }
}
