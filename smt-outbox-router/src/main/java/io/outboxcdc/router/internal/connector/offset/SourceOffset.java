package io.outboxcdc.router.internal.connector.offset;

import io.outboxcdc.sql.internal.task.OffsetKey;
import org.apache.kafka.connect.source.SourceRecord;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Classifies and moves the offsets that Debezium's PostgreSQL connector gives its records. */
public final class SourceOffset {

    private static final List<OffsetKey> OF_LAST_RECORD = List.of(
            OffsetKey.PROCESSED,
            OffsetKey.ROWS,
            OffsetKey.TYPE,
            OffsetKey.SNAPSHOT,
            OffsetKey.LAST_SNAPSHOT_ROW,
            OffsetKey.SNAPSHOT_COMPLETED);
    private static final Set<String> ROW_TYPES = Set.of("INSERT", "UPDATE", "DELETE", "TRUNCATE");

    private SourceOffset() {}

    /** When the change was committed, by the database's clock. */
    public static long commitMillis(Map<String, ?> offset) {
        return OffsetKey.COMMIT_TIME.number(offset) / 1000;
    }

    /** Whether the offset names a message of the stream, and not a start or a snapshot. */
    public static boolean isOfStream(Map<String, ?> offset) {
        return OffsetKey.PROCESSED.isIn(offset) && !isOfSnapshotRow(offset);
    }

    public static boolean isOfSnapshotRow(Map<String, ?> offset) {
        return OffsetKey.SNAPSHOT.isIn(offset);
    }

    /** Whether the offset is a stream's start, or follows a commit or a message outside a transaction. */
    public static boolean isBetweenTransactions(Map<String, ?> offset) {
        return !isOfSnapshotRow(offset)
                && (!OffsetKey.PROCESSED.isIn(offset)
                        || OffsetKey.TRANSACTION.number(offset) == 0
                        || "COMMIT".equals(OffsetKey.TYPE.text(offset)));
    }

    /** Makes Debezium read from the position without searching. Keeps the state of an incremental snapshot. */
    public static Map<String, ?> startingAt(Map<String, ?> stored, long position, long commitMicros) {
        return startingAt(stored, position, position, commitMicros);
    }

    /** For a position in the {@link QuietRange} that follows {@code lastCommit}. */
    public static Map<String, ?> startingAt(Map<String, ?> stored, long position, long lastCommit, long commitMicros) {
        Map<String, Object> offset = new HashMap<>(stored);
        OF_LAST_RECORD.forEach(key -> key.removeFrom(offset));
        OffsetKey.LSN.put(offset, position);
        OffsetKey.COMMIT.put(offset, lastCommit);
        OffsetKey.COMMIT_TIME.put(offset, commitMicros);
        return offset;
    }

    /** Uses the stream's start for the positions that it has not read yet. */
    public static void fillIn(Map<String, Object> offset, long start) {
        offset.putIfAbsent(OffsetKey.COMMIT.key, start);
        if (!OffsetKey.PROCESSED.isIn(offset)) {
            // Before the first message, Debezium sets this LSN to the end of the WAL. The stock connector would resume
            // there and skip events.
            OffsetKey.LSN.put(offset, OffsetKey.QUIET_SINCE.isIn(offset) ? OffsetKey.COMMIT.number(offset) : start);
        }
    }

    static boolean isOfRow(Map<String, ?> offset) {
        return ROW_TYPES.contains(OffsetKey.TYPE.text(offset));
    }

    static boolean isOfMessage(Map<String, ?> offset) {
        return "MESSAGE".equals(OffsetKey.TYPE.text(offset));
    }

    /** Whether any kind of snapshot is running. Its rows have no WAL position. */
    static boolean isOfSnapshot(Map<String, ?> offset) {
        return offset.keySet().stream().anyMatch(key -> key.contains("snapshot"));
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
