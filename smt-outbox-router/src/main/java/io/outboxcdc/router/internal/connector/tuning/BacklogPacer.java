package io.outboxcdc.router.internal.connector.tuning;

import io.outboxcdc.router.internal.connector.offset.SourceOffset;
import org.apache.kafka.connect.source.SourceRecord;

import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * Lets the queue fill before a poll while the task drains a backlog. Polling at once would start a Kafka transaction for every few
 * events, which costs more than the events do. It holds no records, so the queue's limits still bound a batch. Not thread-safe.
 */
final class BacklogPacer {

    static final long STEP_MILLIS = 10;

    private static final long BACKLOG_AGE_MILLIS = 1000;
    private static final long MAX_INTERVAL_MILLIS = 200;

    /**
     * The lowest event rate that counts as a backlog. A slower stream is never delayed, even if clock skew makes its events look
     * old.
     */
    private static final int MIN_EVENTS_PER_MILLI = 2;

    /** A full queue would block Debezium's reader. */
    private static final double MAX_FILL = 0.75;

    private final LongSupplier epochMillis;
    private boolean backlog;
    private long polledMillis;
    private int lastQueued;

    BacklogPacer(LongSupplier epochMillis) {
        this.epochMillis = epochMillis;
    }

    void polled(List<SourceRecord> records) {
        polledMillis = epochMillis.getAsLong();
        lastQueued = 0;
        Map<String, ?> offset =
                records.isEmpty() ? null : records.get(records.size() - 1).sourceOffset();
        backlog = offset != null && polledMillis - SourceOffset.commitMillis(offset) > BACKLOG_AGE_MILLIS;
    }

    /** Whether to wait another step. {@code fill} is the used fraction of a batch or of the queue, whichever is larger. */
    boolean shouldWait(int queued, double fill) {
        boolean growing = queued > lastQueued;
        lastQueued = queued;
        long elapsed = Math.abs(epochMillis.getAsLong() - polledMillis);
        return backlog
                && growing
                && elapsed < MAX_INTERVAL_MILLIS
                && queued >= elapsed * MIN_EVENTS_PER_MILLI
                && fill < MAX_FILL;
    }
}
