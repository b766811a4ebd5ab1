package io.outboxcdc.router.internal.offset;

import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * Thins out the commits of an idle task. With exactly-once, Connect reports a commit after every empty poll, and Debezium answers
 * each by reading its offset from Kafka. Skipping one can only delay the slot's confirmation. Thread-safe.
 */
public final class IdleCommits {

    private static final long INTERVAL_NANOS = Duration.ofMillis(500).toNanos();

    private final LongSupplier nanoTime;
    private boolean polled = true;
    private long lastNanos;

    public IdleCommits(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    public synchronized void recordsPolled() {
        polled = true;
    }

    /** Also true at intervals while idle, because an offset can be stored after the commit that followed its poll. */
    public synchronized boolean shouldForward() {
        long now = nanoTime.getAsLong();
        if (!polled && now - lastNanos < INTERVAL_NANOS) {
            return false;
        }
        polled = false;
        lastNanos = now;
        return true;
    }
}
