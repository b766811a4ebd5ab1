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
 */
record ReadAhead(BlockedAggregates blocked, int batchRows) {

    /** Bounds the memory of small rows. {@code batch.max.bytes} limits a whole read, and so that of large ones. */
    private static final int MAX_BATCHES = 16;

    /** Publishes what it can of a batch, and blocks the aggregates of the other events. */
    interface Sink {
        /** Returns false after a hold, whose followers are not blocked. The next read must queue them. */
        boolean publish(List<EventRow> batch) throws SQLException;
    }

    /** How many events to read next. */
    int rows() {
        return batchRows * Math.clamp(blocked.all().size() / batchRows, 1, MAX_BATCHES);
    }

    /** Publishes the events in order. A remainder that does not fill a batch is left to the next read. */
    void publish(List<EventRow> events, Sink sink) throws SQLException {
        List<EventRow> rest = events;
        do {
            int size = BatchNote.fitting(rest.subList(0, Math.min(batchRows, rest.size())));
            if (!sink.publish(rest.subList(0, size))) {
                return;
            }
            rest = rest.stream()
                    .skip(size)
                    .filter(row -> !blocked.covers(row.aggregate()))
                    .toList();
        } while (rest.size() >= batchRows);
    }
}
