package io.outboxcdc.router.internal.kafka;

import org.apache.kafka.common.errors.InterruptException;

import java.util.concurrent.Semaphore;
import java.util.function.IntSupplier;

/**
 * Limits the records that Kafka has not acknowledged. Connect keeps each one with its change event, which is many times what
 * {@code buffer.memory} counts, so an outage would otherwise exhaust the heap. Thread-safe.
 */
public final class SendWindow {

    /** The tasks of a worker share this part of the heap. */
    private static final int HEAP_DIVISOR = 6;

    /** Open batches are partly empty, so the records may fill only this part of the buffer if batches are to keep growing. */
    private static final int BUFFER_DIVISOR = 4;

    /** Debezium's envelope and offset, the routed record, and the producer's callbacks. */
    private static final int RECORD_OVERHEAD_BYTES = 3_072;

    /** A record's bytes are in the change event, in the converted record and in the batch. */
    private static final int COPIES = 3;

    private final int capacity;
    private final double capacityPerHeapByte;
    private final IntSupplier tasks;
    private final Semaphore room;

    public SendWindow(long bufferBytes, long heapBytes, IntSupplier tasks) {
        this.tasks = tasks;
        capacity = (int) Math.max(1, Math.min(bufferBytes / BUFFER_DIVISOR, Integer.MAX_VALUE / 2));
        capacityPerHeapByte = (double) capacity * HEAP_DIVISOR / heapBytes;
        room = new Semaphore(capacity);
    }

    /** For a caller that bounds its records itself. */
    public static SendWindow unlimited() {
        return new SendWindow(Long.MAX_VALUE, Long.MAX_VALUE, () -> 1);
    }

    /**
     * Waits for room, as a send waits for the buffer, and returns what to {@link #leave} with. Closing the producer ends the wait,
     * because it completes every record. A record that is larger than the window passes alone.
     */
    int enter(int recordBytes) {
        long onHeap = RECORD_OVERHEAD_BYTES + (long) COPIES * recordBytes;
        double share = onHeap * capacityPerHeapByte * tasks.getAsInt();
        int weight = (int) Math.min(capacity, Math.max(recordBytes, share));
        try {
            room.acquire(weight);
        } catch (InterruptedException e) {
            throw new InterruptException(e);
        }
        return weight;
    }

    void leave(int weight) {
        room.release(weight);
    }

    boolean isEmpty() {
        return room.availablePermits() >= capacity;
    }
}
