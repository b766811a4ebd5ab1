package io.outboxcdc.router.internal.offset;

import org.apache.kafka.connect.source.SourceRecord;

import java.util.Map;
import java.util.Set;

/** Reads the offsets that Debezium's PostgreSQL connector gives its records; the keys are those of its PostgresOffsetContext, and two of {@link LsnTally}. */
public final class SourceOffset {

    /** Of the last message that was read. */
    public static final String LSN = "lsn";

    /** Missing until a message was read. Where it is missing at a start, Debezium reads from {@link #LSN} and does not search. */
    static final String PROCESSED = "lsn_proc";

    /** The end of the last commit, or of a message outside of transactions; what Debezium confirms to the slot. */
    static final String COMMIT = "lsn_commit";

    /** Of a row: how many were read at its LSN; those of a COPY share one. Of anything else it says nothing. */
    static final String ROWS = "lsn_events_processed";

    /** Of a message: how many rows were read at its LSN before it. */
    static final String ROWS_BEFORE = "outbox_rows_before";

    /** Of a row: there where the message of its LSN was read before it. */
    static final String MESSAGE_BEFORE = "outbox_message_before";

    static final String TYPE = "messageType";
    static final String TRANSACTION = "txId";
    static final String COMMIT_TIME = "ts_usec";

    private static final Set<String> ROW_TYPES = Set.of("INSERT", "UPDATE", "DELETE", "TRUNCATE");

    private SourceOffset() {}

    /** When the change was committed, by the database's clock. */
    public static long commitMillis(Map<String, ?> offset) {
        return number(offset, COMMIT_TIME) / 1000;
    }

    static boolean isOfRow(Map<String, ?> offset) {
        return offset.get(TYPE) instanceof String type && ROW_TYPES.contains(type);
    }

    static boolean isOfMessage(Map<String, ?> offset) {
        return "MESSAGE".equals(offset.get(TYPE));
    }

    /** Whether a snapshot of any kind is under way, whose rows have no place in the stream. */
    static boolean isOfSnapshot(Map<String, ?> offset) {
        return offset.keySet().stream().anyMatch(key -> key.contains("snapshot"));
    }

    /** 0 where it is missing; Connect hands stored numbers back in a type of its own choice. */
    static long number(Map<String, ?> offset, String key) {
        return offset.get(key) instanceof Number number ? number.longValue() : 0;
    }

    static SourceRecord replaced(SourceRecord record, Map<String, ?> offset) {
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
