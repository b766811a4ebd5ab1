package io.outboxcdc.relay.shard;

import io.outboxcdc.relay.core.BatchNote;
import io.outboxcdc.relay.core.EventRow;

import java.sql.SQLException;
import java.util.List;

/**
 * Lets one read serve several batches while many aggregates are blocked. Each read passes over all their events, so with a read
 * per batch, the time for a backlog of refused events would grow with its square.
 *
 * @param batchRows the most events in a batch
 * @param maxBatches the most batches per read
 */
record ReadAhead(BlockedAggregates blocked, int batchRows, int maxBatches) {

    /** Bounds the memory of small rows. {@code batch.max.bytes} limits a whole read, and so that of large ones. */
    private static final int MAX_BATCHES = 16;

    /** Publishes what it can of a batch, and blocks the aggregates of the other events. */
    interface Sink {
        void publish(List<EventRow> batch) throws SQLException;
    }

    /** With holds, the events that follow a dead letter are not blocked but left to the next read, which must precede their successors. */
    static ReadAhead of(BlockedAggregates blocked, int batchRows, boolean holding) {
        return new ReadAhead(blocked, batchRows, holding ? 1 : MAX_BATCHES);
    }

    /** How many events to read next. */
    int rows() {
        return batchRows * Math.max(1, Math.min(blocked.all().size() / batchRows, maxBatches));
    }

    /** Publishes the events in order. A remainder that does not fill a batch is left to the next read. */
    void publish(List<EventRow> events, Sink sink) throws SQLException {
        List<EventRow> rest = events;
        do {
            int size = BatchNote.fitting(rest.subList(0, Math.min(batchRows, rest.size())));
            sink.publish(rest.subList(0, size));
            rest = rest.stream()
                    .skip(size)
                    .filter(row -> !blocked.covers(row.aggregate()))
                    .toList();
        } while (rest.size() >= batchRows);
    }
}
