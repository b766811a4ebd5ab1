package io.outboxcdc.router.internal.connector.tuning;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * One task's equal part of the heap that a worker's queues may fill. The configured limits apply per task, so many tasks with backlogs
 * would otherwise exhaust the heap. Thread-safe.
 */
final class HeapShare implements AutoCloseable {

    /**
     * Determines the queues' share of the heap. A batch in flight takes up to twice as much again, and the producers need room
     * too.
     */
    private static final int HEAP_DIVISOR = 8;

    /** The number of tasks that a limit allows for if it cannot change after the start. */
    private static final int ASSUMED_TASKS = 16;

    /** Debezium's envelope, source block and offset. */
    private static final int RECORD_OVERHEAD_BYTES = 2048;

    private static final Set<HeapShare> OF_WORKER = ConcurrentHashMap.newKeySet();

    private final Set<HeapShare> open;
    private final long allQueuesBytes;

    HeapShare(Set<HeapShare> open, long heapBytes) {
        this.open = open;
        allQueuesBytes = heapBytes / HEAP_DIVISOR;
        open.add(this);
    }

    static HeapShare open() {
        return new HeapShare(OF_WORKER, Runtime.getRuntime().maxMemory());
    }

    /** The fraction of this share that the records take. */
    double usedBy(long records, long rowBytes) {
        return (double) (rowBytes + records * RECORD_OVERHEAD_BYTES) * open.size() / allQueuesBytes;
    }

    /** The limit for Debezium's own queue, whose estimate of a record includes the overhead. */
    long fixedBytes() {
        return allQueuesBytes / Math.max(ASSUMED_TASKS, open.size());
    }

    @Override
    public void close() {
        open.remove(this);
    }
}
