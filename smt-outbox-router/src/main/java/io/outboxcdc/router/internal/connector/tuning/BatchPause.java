package io.outboxcdc.router.internal.connector.tuning;

import java.time.Duration;

/** Decides how long a busy task waits before it polls a batch that is not full. */
@FunctionalInterface
interface BatchPause {

    /** The longest wait for a batch. An idle task notices a stop, a pause or a failed stream after this long. */
    Duration MAX_WAIT = Duration.ofMillis(250);

    /** The pause in nanoseconds, after a batch that took this long to send. */
    long after(long sendingNanos);

    /**
     * The time spent sending a batch counts toward the interval, but only up to half of it. Kafka delays a transaction that starts
     * before the previous one is complete.
     */
    static BatchPause ofInterval(Duration interval) {
        long nanos = interval.toNanos();
        return sendingNanos -> Math.max(nanos / 2, nanos - sendingNanos);
    }
}
