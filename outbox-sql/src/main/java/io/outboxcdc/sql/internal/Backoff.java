package io.outboxcdc.sql.internal;

import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;

/** Exponential backoff: the delay doubles with each failure, up to a maximum. */
public record Backoff(long initialMillis, long maxMillis) {

    private static final int JITTER_DIVISOR = 4;

    public Backoff(Duration initial, Duration max) {
        this(initial.toMillis(), max.toMillis());
    }

    /** The delay after this many consecutive failures, counted from 1. */
    public Duration delay(int failures) {
        return Duration.ofMillis(delayMillis(failures));
    }

    /** {@link #delay} in milliseconds. */
    public long delayMillis(int failures) {
        // In floating point, where a large exponent cannot overflow to a negative delay.
        return Math.min(maxMillis, (long) Math.scalb((double) initialMillis, Math.max(failures, 1) - 1));
    }

    /** Adds up to 25%, so that operations that failed together are not retried together. */
    public long jitteredMillis(int failures) {
        long delay = delayMillis(failures);
        return delay + ThreadLocalRandom.current().nextLong(delay / JITTER_DIVISOR + 1);
    }

    /** The upper bound of {@link #jitteredMillis}. */
    public long maxJitteredMillis() {
        return maxMillis + maxMillis / JITTER_DIVISOR;
    }
}
