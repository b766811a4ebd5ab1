package io.outboxcdc.client.inbox;

import org.apache.kafka.clients.consumer.OffsetAndMetadata;

/** How far a partition has been read without a gap, and how much of that is committed. Not thread-safe. */
final class ReadPosition {

    private static final long NONE = -1;

    private long next;
    /** The offset after the last record that the application has polled. Only offsets without records lie between it and {@link #next}. */
    private long recordsEnd = NONE;

    private long committed = NONE;
    private boolean undecided;

    ReadPosition(long next) {
        this.next = next;
    }

    long next() {
        return next;
    }

    boolean hasPolledRecords() {
        return recordsEnd != NONE;
    }

    /** Whether the next offset has expired, and only later records can tell if it was a transaction marker. */
    boolean isUndecided() {
        return undecided;
    }

    void awaitRecords() {
        undecided = true;
    }

    void passed(long position) {
        next = position;
        undecided = false;
    }

    void polledTo(long end) {
        recordsEnd = end;
    }

    void sought(long offset) {
        passed(offset);
        recordsEnd = offset;
    }

    /** Whether the application has committed all its records, and the consumer has since passed offsets without records. */
    boolean isAheadOfCommit() {
        return committed >= recordsEnd && next > committed;
    }

    /**
     * The offset to commit in place of the application's. It never passes a gap. It does pass the transaction markers after the
     * last record, which would look like a gap once they have expired.
     */
    OffsetAndMetadata commit(OffsetAndMetadata offset) {
        committed = offset.offset() == recordsEnd ? next : Math.min(offset.offset(), next);
        return committed == offset.offset() ? offset : new OffsetAndMetadata(committed);
    }

    /** Starts at an offset that the group has stored. */
    static ReadPosition stored(long offset) {
        ReadPosition position = new ReadPosition(offset);
        position.committed = offset;
        return position;
    }
}
