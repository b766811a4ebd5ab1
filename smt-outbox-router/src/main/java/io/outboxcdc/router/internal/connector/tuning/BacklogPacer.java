package io.outboxcdc.router.internal.connector.tuning;

import io.debezium.connector.base.ChangeEventQueueMetrics;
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

    private static final long BACKLOG_AGE_MILLIS = 1000;
    private static final long MAX_INTERVAL_MILLIS = 200;
    private static final long STEP_MILLIS = 10;

    /**
     * The lowest event rate that counts as a backlog. A slower stream is never delayed, even if clock skew makes its events look
     * old.
     */
    private static final int MIN_EVENTS_PER_MILLI = 2;

    /**
     * The fraction of the batch size, or of the queue's byte limit, at which waiting ends. A full queue would block Debezium's
     * reader.
     */
    private static final double MAX_FILL = 0.75;

    private final ChangeEventQueueMetrics queue;
    private final int maxBatchSize;
    private final LongSupplier epochMillis;
    private boolean backlog;
    private long polledMillis;
    private int lastQueued;

    BacklogPacer(ChangeEventQueueMetrics queue, int maxBatchSize, LongSupplier epochMillis) {
        this.queue = queue;
        this.maxBatchSize = maxBatchSize;
        this.epochMillis = epochMillis;
    }

    void beforePoll() throws InterruptedException {
        while (shouldWait()) {
            Thread.sleep(STEP_MILLIS);
        }
    }

    void polled(List<SourceRecord> records) {
        polledMillis = epochMillis.getAsLong();
        lastQueued = 0;
        Map<String, ?> offset =
                records.isEmpty() ? null : records.get(records.size() - 1).sourceOffset();
        backlog = offset != null && polledMillis - SourceOffset.commitMillis(offset) > BACKLOG_AGE_MILLIS;
    }

    boolean shouldWait() {
        int queued = queue.totalCapacity() - queue.remainingCapacity();
        boolean growing = queued > lastQueued;
        lastQueued = queued;
        long elapsed = Math.abs(epochMillis.getAsLong() - polledMillis);
        long maxBytes = queue.maxQueueSizeInBytes();
        return backlog
                && growing
                && elapsed < MAX_INTERVAL_MILLIS
                && queued >= elapsed * MIN_EVENTS_PER_MILLI
                && queued < maxBatchSize * MAX_FILL
                && (maxBytes == 0 || queue.currentQueueSizeInBytes() < maxBytes * MAX_FILL);
    }
}
