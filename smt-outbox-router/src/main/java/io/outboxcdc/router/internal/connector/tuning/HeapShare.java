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

    /** Debezium's envelope, source block and offset. */
    private static final int RECORD_OVERHEAD_BYTES = 2048;

    private static final Set<HeapShare> OF_WORKER = ConcurrentHashMap.newKeySet();

    private final Set<HeapShare> open;
    private final double limitPerHeapByte;

    HeapShare(Set<HeapShare> open, long heapBytes, long queueLimitBytes) {
        this.open = open;
        limitPerHeapByte = (double) queueLimitBytes * HEAP_DIVISOR / heapBytes;
        open.add(this);
    }

    static long ofAllQueues() {
        return Runtime.getRuntime().maxMemory() / HEAP_DIVISOR;
    }

    static HeapShare open(long queueLimitBytes) {
        return new HeapShare(OF_WORKER, Runtime.getRuntime().maxMemory(), queueLimitBytes);
    }

    /** What a record counts toward the queue's byte limit, so that the queue is full at that limit or at this share, whichever comes first. */
    long weigh(long recordBytes) {
        return Math.max(recordBytes, (long) ((recordBytes + RECORD_OVERHEAD_BYTES) * limitPerHeapByte * open.size()));
    }

    @Override
    public void close() {
        open.remove(this);
    }
}
