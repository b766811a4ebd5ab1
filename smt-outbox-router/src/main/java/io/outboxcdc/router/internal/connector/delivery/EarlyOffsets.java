package io.outboxcdc.router.internal.connector.delivery;

import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * Stores a task's offsets without waiting for Connect's default interval of a minute. Only a stored offset proves delivery, and a
 * deployment waits for that. Two concurrent commits could store their offsets in the wrong order, so this runs on the task's thread like
 * Connect's last commit, and pauses before each of Connect's own, which comes a minute after the end of the previous one.
 */
final class EarlyOffsets {

    private static final long FIRST_INTERVAL_NANOS = Duration.ofSeconds(2).toNanos();
    private static final long FIRST_PERIOD_NANOS = Duration.ofSeconds(40).toNanos();
    private static final long INTERVAL_NANOS = Duration.ofSeconds(5).toNanos();
    private static final long PERIOD_NANOS = Duration.ofSeconds(54).toNanos();

    /** The time during which Connect does not commit. */
    private record Window(long endNanos, long intervalNanos) {}

    private final Runnable commit;
    private final LongSupplier nanoTime;
    private volatile Window window;
    private volatile boolean storing;
    private volatile long lastNanos;

    EarlyOffsets(Runnable commit, LongSupplier nanoTime) {
        this.commit = commit;
        this.nanoTime = nanoTime;
        lastNanos = nanoTime.getAsLong();
        // Connect began its first minute before it started the task.
        window = new Window(lastNanos + FIRST_PERIOD_NANOS, FIRST_INTERVAL_NANOS);
    }

    void storeIfDue() {
        long now = nanoTime.getAsLong();
        Window current = window;
        if (now - current.endNanos < 0 && now - lastNanos >= current.intervalNanos) {
            storing = true;
            try {
                commit.run();
            } finally {
                storing = false;
            }
            lastNanos = nanoTime.getAsLong();
        }
    }

    /** To be called at the end of every commit, on any thread. */
    void committed() {
        if (!storing) {
            lastNanos = nanoTime.getAsLong();
            window = new Window(lastNanos + PERIOD_NANOS, INTERVAL_NANOS);
        }
    }
}
