package io.outboxcdc.router.internal.connector.delivery;

import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * Stores a new task's offsets without waiting for Connect's default interval of a minute. Only a stored offset proves delivery, and a
 * deployment waits for that. It ends before Connect's first commit, and runs on the task's thread like Connect's last one, because two
 * concurrent commits could store their offsets in the wrong order.
 */
final class EarlyOffsets {

    private static final long INTERVAL_NANOS = Duration.ofSeconds(2).toNanos();
    private static final long PERIOD_NANOS = Duration.ofSeconds(40).toNanos();

    private final Runnable commit;
    private final LongSupplier nanoTime;
    private final long startNanos;
    private long lastNanos;

    EarlyOffsets(Runnable commit, LongSupplier nanoTime) {
        this.commit = commit;
        this.nanoTime = nanoTime;
        startNanos = nanoTime.getAsLong();
        lastNanos = startNanos;
    }

    void storeIfDue() {
        long now = nanoTime.getAsLong();
        if (now - startNanos < PERIOD_NANOS && now - lastNanos >= INTERVAL_NANOS) {
            commit.run();
            lastNanos = nanoTime.getAsLong();
        }
    }
}
