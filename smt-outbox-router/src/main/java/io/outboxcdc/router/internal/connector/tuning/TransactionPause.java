package io.outboxcdc.router.internal.connector.tuning;

import java.time.Duration;

/**
 * Pauses for as long as a Kafka transaction typically takes. Cheap transactions then follow each other closely. Expensive ones, which
 * touch many partitions or meet busy brokers, become fewer and larger. Not thread-safe.
 */
final class TransactionPause implements BatchPause {

    /** Kafka writes a transaction's markers after it has answered the commit, and delays a transaction that starts meanwhile. */
    static final Duration SHORTEST = Duration.ofMillis(3);

    /** Beyond this, the time is mostly that of the network, which a pause does not save. */
    static final Duration LONGEST = Duration.ofMillis(20);

    /** Moving by equal steps estimates the median, so that one garbage collection does not delay the following events. */
    static final Duration STEP = Duration.ofNanos(500_000);

    private long pauseNanos = SHORTEST.toNanos();

    @Override
    public long after(long sendingNanos) {
        long cost = clamp(sendingNanos, SHORTEST.toNanos(), LONGEST.toNanos());
        pauseNanos = clamp(cost, pauseNanos - STEP.toNanos(), pauseNanos + STEP.toNanos());
        return pauseNanos;
    }

    private static long clamp(long value, long min, long max) {
        return Math.max(min, Math.min(max, value));
    }
}
