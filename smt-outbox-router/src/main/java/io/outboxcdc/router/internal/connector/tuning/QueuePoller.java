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
    static final Duration MAX_WAIT = Duration.ofMillis(250);

    private final ChangeEventQueue<DataChangeEvent> queue;
    private final Lock lock;
    private final Condition hasBatch;
    private final Field batchSize;
    private final int maxBatchSize;
    private final BatchPause pause;
    private boolean busy;
    private long polledNanos;

    QueuePoller(ChangeEventQueue<DataChangeEvent> queue, BatchPause pause) throws ReflectiveOperationException {
        this.queue = queue;
        this.pause = pause;
        lock = (Lock) DebeziumField.QUEUE_LOCK.of(queue);
        hasBatch = (Condition) DebeziumField.QUEUE_HAS_BATCH.of(queue);
        batchSize = DebeziumField.QUEUE_BATCH_SIZE.in(queue.getClass());
        maxBatchSize = batchSize.getInt(queue);
        // Write the field once, to fail at startup if the JVM forbids that.
        PrivateField.write(batchSize, queue, maxBatchSize);
    }

    List<SourceRecord> poll() throws InterruptedException {
        List<DataChangeEvent> events;
        long start = System.nanoTime();
        lock.lock();
        try {
            if (busy) {
                await(maxBatchSize, start + pause.after(start - polledNanos));
            }
            await(1, start + MAX_WAIT.toNanos());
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
