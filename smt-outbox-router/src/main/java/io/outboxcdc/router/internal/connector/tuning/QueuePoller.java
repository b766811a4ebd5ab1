package io.outboxcdc.router.internal.connector.tuning;

import io.debezium.connector.base.ChangeEventQueue;
import io.debezium.pipeline.DataChangeEvent;
import io.outboxcdc.router.internal.upstream.DebeziumField;
import io.outboxcdc.router.internal.upstream.PrivateField;
import org.apache.kafka.connect.source.SourceRecord;

import java.lang.reflect.Field;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;

/**
 * Parks until Debezium's queue has a record. The queue's own poll waits a whole interval for a full batch, and spins through the
 * last millisecond. The queue wakes a waiting thread only for a full batch, so this class sets the queue's batch size to the
 * number of records that it waits for. Not thread-safe.
 */
final class QueuePoller {

    /** An idle task notices a stop, a pause or a failed stream after this long. */
    private static final long MAX_WAIT_NANOS = Duration.ofMillis(250).toNanos();

    private final ChangeEventQueue<DataChangeEvent> queue;
    private final Lock lock;
    private final Condition hasBatch;
    private final Field batchSize;
    private final int maxBatchSize;
    private final long pauseNanos;
    private boolean busy;
    private long polledNanos;

    /** {@code pause} separates batches that are not full. */
    QueuePoller(ChangeEventQueue<DataChangeEvent> queue, Duration pause) throws ReflectiveOperationException {
        this.queue = queue;
        lock = (Lock) DebeziumField.QUEUE_LOCK.of(queue);
        hasBatch = (Condition) DebeziumField.QUEUE_HAS_BATCH.of(queue);
        batchSize = DebeziumField.QUEUE_BATCH_SIZE.in(queue.getClass());
        maxBatchSize = batchSize.getInt(queue);
        // Write the field once, to fail at startup if the JVM forbids that.
        PrivateField.write(batchSize, queue, maxBatchSize);
        pauseNanos = Math.min(pause.toNanos(), MAX_WAIT_NANOS);
    }

    List<SourceRecord> poll() throws InterruptedException {
        List<DataChangeEvent> events;
        long start = System.nanoTime();
        lock.lock();
        try {
            if (busy) {
                await(maxBatchSize, start + remainingPause(pauseNanos, start - polledNanos));
            }
            await(1, start + MAX_WAIT_NANOS);
            // Poll even an empty queue, because that throws the stream's error.
            setBatchSize(Math.min(queued(), maxBatchSize));
            events = queue.poll();
        } finally {
            lock.unlock();
        }
        busy = !events.isEmpty();
        polledNanos = System.nanoTime();
        return events.stream().map(DataChangeEvent::getRecord).toList();
    }

    /**
     * The time spent sending a batch counts toward the pause, but only up to half of it. Kafka delays a transaction that starts
     * before the previous one is complete.
     */
    static long remainingPause(long pauseNanos, long sendingNanos) {
        return Math.max(pauseNanos / 2, pauseNanos - sendingNanos);
    }

    private void await(int records, long deadlineNanos) throws InterruptedException {
        setBatchSize(records);
        long remaining = deadlineNanos - System.nanoTime();
        while (remaining > 0 && queued() < records && !isFull()) {
            remaining = hasBatch.awaitNanos(remaining);
        }
    }

    private int queued() {
        return queue.totalCapacity() - queue.remainingCapacity();
    }

    private boolean isFull() {
        return queue.maxQueueSizeInBytes() > 0 && queue.currentQueueSizeInBytes() >= queue.maxQueueSizeInBytes();
    }

    private void setBatchSize(int records) {
        try {
            batchSize.setInt(queue, records);
        } catch (IllegalAccessException e) {
            throw new IllegalStateException("The batch size of Debezium's queue is no longer writable.", e);
        }
    }
}
