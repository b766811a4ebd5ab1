package io.outboxcdc.client.inbox;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Schedules lanes (per-key queues) round-robin, and sizes each batch by the duration of the previous one. Thread-safe.
 */
final class LaneScheduler {

    private static final int MAX_LANES = 100;
    private static final int MAX_MESSAGES = 500;

    /** The target duration of one batch's handlers. A single handler can exceed it. */
    private static final long TARGET_BATCH_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    /** A query for due lanes counts as slow above this. It can take seconds when very many keys await a retry. */
    private static final long SLOW_QUERY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private static final int SLOW_QUERY_PAUSE_FACTOR = 4;

    private final Lanes lanes;
    private final LongSupplier nanoTime;

    /** Small while handlers are slow, which leaves lanes for the other workers. */
    private volatile int batchSize = 1;

    private volatile int maxMessages = MAX_MESSAGES;

    private volatile UUID lastLane = DueLanes.BEFORE_ALL;

    /** The earliest time of the next query. Pausing after a slow, empty one leaves time for other work. */
    private volatile long nextQuery;

    LaneScheduler(Lanes lanes) {
        this(lanes, System::nanoTime);
    }

    LaneScheduler(Lanes lanes, LongSupplier nanoTime) {
        this.lanes = lanes;
        this.nanoTime = nanoTime;
        this.nextQuery = nanoTime.getAsLong();
    }

    /** Locks lanes that are due. */
    @FunctionalInterface
    interface Lanes {
        List<UUID> lock(Connection connection, UUID after, int limit) throws SQLException;
    }

    /**
     * The bounds of one batch.
     *
     * @param after the lane after which it starts
     * @param limit the maximum number of messages
     */
    record BatchBounds(UUID after, int limit) {}

    void limitTo(int messages) {
        maxMessages = messages;
    }

    BatchBounds next() {
        return new BatchBounds(lastLane, batchSize);
    }

    List<UUID> lock(Connection connection, BatchBounds bounds) throws SQLException {
        long begin = nanoTime.getAsLong();
        if (nextQuery - begin > 0) {
            return List.of();
        }
        List<UUID> locked = lanes.lock(connection, bounds.after(), Math.min(MAX_LANES, bounds.limit()));
        long end = nanoTime.getAsLong();
        if (locked.isEmpty() && end - begin > SLOW_QUERY_NANOS) {
            nextQuery = end + SLOW_QUERY_PAUSE_FACTOR * (end - begin);
        } else if (!locked.isEmpty()) {
            // At once, so that other workers need not pass over these lanes.
            lastLane = locked.get(locked.size() - 1);
        }
        return locked;
    }

    /** Records a finished batch, which determines the size of the next one. */
    void ended(int messages, long nanos) {
        long each = Math.max(1, nanos / messages);
        batchSize = (int) Math.max(1, Math.min(maxMessages, TARGET_BATCH_NANOS / each));
    }
}
