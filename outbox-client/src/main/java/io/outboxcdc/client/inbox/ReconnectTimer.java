package io.outboxcdc.client.inbox;

import io.outboxcdc.sql.internal.Backoff;

import java.util.concurrent.TimeUnit;

/** Tracks when to retry an unavailable database. Not thread-safe. */
final class ReconnectTimer {

    private static final Backoff BACKOFF = new Backoff(100, 10_000);

    private int failures;
    private long until;

    /** Starts the next backoff period, and returns its length in milliseconds. */
    long begin() {
        long delay = BACKOFF.delayMillis(++failures);
        until = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(delay);
        return delay;
    }

    boolean isWaiting() {
        return failures > 0 && System.nanoTime() - until < 0;
    }

    void reset() {
        failures = 0;
    }
}
