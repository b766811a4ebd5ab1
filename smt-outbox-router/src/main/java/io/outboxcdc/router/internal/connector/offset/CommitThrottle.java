package io.outboxcdc.router.internal.connector.offset;

import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * Limits how often a task confirms its slot. With exactly-once, Connect reports a commit after every poll, even an empty one, and
 * each would send a message to PostgreSQL. Skipping one can only delay the slot's confirmation. Thread-safe.
 */
public final class CommitThrottle {

    private static final long BUSY_NANOS = Duration.ofMillis(250).toNanos();
    private static final long IDLE_NANOS = Duration.ofMillis(500).toNanos();

    private final LongSupplier nanoTime;
    private boolean polled;
    private long lastNanos;

    public CommitThrottle(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        lastNanos = nanoTime.getAsLong() - IDLE_NANOS;
    }

    public synchronized void recordsPolled() {
        polled = true;
    }

    /**
     * Whether to confirm the slot now. This is also true at intervals while idle, because an offset can be stored after the
     * commit that followed its poll.
     */
    public synchronized boolean shouldForward() {
        long now = nanoTime.getAsLong();
        if (now - lastNanos < (polled ? BUSY_NANOS : IDLE_NANOS)) {
            return false;
        }
        polled = false;
        lastNanos = now;
        return true;
    }
}
