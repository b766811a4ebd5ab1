package io.outboxcdc.router.internal.connector.tuning;

import io.debezium.config.CommonConnectorConfig;
import io.debezium.config.Configuration;
import io.debezium.connector.base.QueueProvider;
import io.debezium.connector.base.QueueProviderService;
import io.debezium.pipeline.DataChangeEvent;
import io.debezium.service.spi.ServiceProvider;
import io.debezium.service.spi.ServiceRegistry;
import org.apache.kafka.connect.source.SourceRecord;
import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.locks.LockSupport;

/**
 * The storage behind Debezium's queue, from Debezium 3.6. It wakes the task at the first record, where Debezium would wait a whole
 * interval for a full batch and spin through the last millisecond. It also limits the queue to the task's {@link HeapShare}.
 *
 * <p>Debezium's queue still blocks the reader and throws the stream's errors. It is given a batch size of one, so it calls
 * {@link #poll()} once and returns without waiting. That call takes the whole batch. Debezium's lock guards the records, and
 * only the task's thread polls.
 */
final class BatchQueue implements QueueProvider<DataChangeEvent>, ServiceProvider<QueueProviderService> {

    /** What Debezium gets in place of the batch. */
    private static final DataChangeEvent TAKEN = new DataChangeEvent(new SourceRecord(null, null, null, null, null));

    private record Sized(SourceRecord record, long bytes) {}

    private final int maxBatchSize;
    private final int maxSize;
    private final long maxBytes;
    private final HeapShare heap;
    private final BatchPause pause;
    private final BacklogPacer pacer = new BacklogPacer(System::currentTimeMillis);
    private final Queue<Sized> records = new ArrayDeque<>();
    private long bytes;
    private volatile int queued;

    /** The used fraction of the tightest limit. */
    private volatile double fill;

    private volatile boolean used;
    private volatile int awaited;
    private volatile @Nullable Thread waiting;
    private volatile @Nullable Thread polling;
    private List<SourceRecord> batch = List.of();
    private boolean busy;
    private long polledNanos;

    BatchQueue(Configuration config, HeapShare heap, BatchPause pause) {
        maxBatchSize = config.getInteger(CommonConnectorConfig.MAX_BATCH_SIZE);
        maxSize = config.getInteger(CommonConnectorConfig.MAX_QUEUE_SIZE);
        maxBytes = config.getLong(CommonConnectorConfig.MAX_QUEUE_SIZE_IN_BYTES);
        this.heap = heap;
        this.pause = pause;
    }

    /**
     * Replaces Debezium's lookup of {@code queue.provider.type}. That needs a service file, which every Debezium connector in the
     * folder reads at each start. They would fail when an upgrade or a rollback adds or removes the file under a running worker.
     */
    void register(ServiceRegistry services) {
        services.registerServiceProvider(this);
    }

    @Override
    public Class<QueueProviderService> getServiceClass() {
        return QueueProviderService.class;
    }

    @Override
    public QueueProviderService createService(Configuration config, ServiceRegistry services) {
        used = true;
        return new QueueProviderService(this);
    }

    /** Whether Debezium has asked for this queue. */
    boolean isUsed() {
        return used;
    }

    /** Waits for the next batch, which is empty after {@link BatchPause#MAX_WAIT}. */
    List<SourceRecord> nextBatch(StreamTuning.Poll debezium) throws InterruptedException {
        while (pacer.shouldWait(queued, Math.max(fill, (double) queued / maxBatchSize))) {
            Thread.sleep(BacklogPacer.STEP_MILLIS);
        }
        long start = System.nanoTime();
        if (busy) {
            await(maxBatchSize, start + pause.after(start - polledNanos));
        }
        await(1, start + BatchPause.MAX_WAIT.toNanos());
        batch = new ArrayList<>(Math.min(queued, maxBatchSize));
        polling = Thread.currentThread();
        try {
            // Poll even an empty queue, because that throws the stream's error.
            debezium.records();
            busy = !batch.isEmpty();
            polledNanos = System.nanoTime();
            pacer.polled(batch);
            return batch;
        } finally {
            polling = null;
            batch = List.of();
        }
    }

    private void await(int count, long deadlineNanos) throws InterruptedException {
        awaited = count;
        waiting = Thread.currentThread();
        try {
            while (queued < count && fill < 1 && deadlineNanos - System.nanoTime() > 0) {
                LockSupport.parkNanos(this, deadlineNanos - System.nanoTime());
                if (Thread.interrupted()) {
                    throw new InterruptedException();
                }
            }
        } finally {
            waiting = null;
        }
    }

    @Override
    public void enqueue(DataChangeEvent event) {
        Sized sized = new Sized(event.getRecord(), RowSize.of(event));
        records.add(sized);
        bytes += sized.bytes();
        publishFill();
        if (queued >= awaited || fill >= 1) {
            LockSupport.unpark(waiting);
        }
    }

    @Override
    public DataChangeEvent poll() {
        while (!records.isEmpty() && batch.size() < maxBatchSize) {
            Sized next = records.remove();
            batch.add(next.record());
            bytes -= next.bytes();
        }
        publishFill();
        return TAKEN;
    }

    private void publishFill() {
        int count = records.size();
        double ofBytes = maxBytes > 0 ? (double) bytes / maxBytes : 0;
        queued = count;
        fill = Math.max(Math.max((double) count / maxSize, ofBytes), heap.usedBy(count, bytes));
    }

    /** Debezium blocks the reader while this is {@code max.queue.size}, and its poll waits while this is 0. */
    @Override
    public int size() {
        if (fill >= 1) {
            return maxSize;
        }
        return Thread.currentThread().equals(polling) ? Math.max(1, queued) : queued;
    }

    @Override
    public String name() {
        return "outbox";
    }

    @Override
    public void configure(Map<String, ?> options) {}
}
