package io.outboxcdc.router.internal.connector.offset;

import io.outboxcdc.router.internal.connector.DaemonThreads;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Map;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor.DiscardPolicy;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Confirms the slot of one stream on a thread of its own, because both Kafka and the replication connection can block. Thread-safe. */
public final class SlotConfirmer {

    private static final Logger LOG = LoggerFactory.getLogger(SlotConfirmer.class);

    /** Within the five seconds that Connect allows a task for stopping. */
    private static final long FINISH_SECONDS = 2;

    private final Supplier<Map<String, ?>> confirmable;
    private final Consumer<Map<String, ?>> slot;
    private final ExecutorService executor;
    private volatile boolean closed;

    /** {@code confirmable} returns an empty map while nothing may be confirmed. */
    public SlotConfirmer(String name, Supplier<Map<String, ?>> confirmable, Consumer<Map<String, ?>> slot) {
        this.confirmable = confirmable;
        this.slot = slot;
        DaemonThreads threads = new DaemonThreads("outbox-slot-confirmer-" + name);
        // Queue one request and discard further ones, because each confirms the latest offset when it runs.
        executor = new ThreadPoolExecutor(
                1, 1, 0, TimeUnit.SECONDS, new ArrayBlockingQueue<>(1), threads, new DiscardPolicy());
    }

    /** Requests a confirmation of the latest offset. Never blocks. */
    public void request() {
        executor.execute(this::confirm);
    }

    /** Confirms once more, waits briefly for that, and closes. */
    public void finish() {
        request();
        executor.shutdown();
        try {
            if (!executor.awaitTermination(FINISH_SECONDS, TimeUnit.SECONDS)) {
                LOG.info("Stopping without confirming the last offset to the slot. The next start confirms it.");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        close();
    }

    /** Stops confirming. Call it before the stream's continuity check, which supplies the offsets, is discarded. */
    public void close() {
        closed = true;
        executor.shutdown();
    }

    private void confirm() {
        try {
            Map<String, ?> offset = closed ? Map.of() : confirmable.get();
            // Test closed again: after a concurrent close, the offset may have been checked against another stream, or
            // not at all.
            if (!closed && !offset.isEmpty()) {
                slot.accept(offset);
            }
        } catch (RuntimeException e) {
            if (!closed) {
                LOG.warn("Cannot confirm the slot, which retains WAL until a retry succeeds.", e);
            }
        }
    }
}
