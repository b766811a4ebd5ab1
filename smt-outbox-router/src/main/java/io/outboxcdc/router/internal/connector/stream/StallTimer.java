package io.outboxcdc.router.internal.connector.stream;

/**
 * Decides when a blocked reader should disconnect. Waiting is cheaper while it harms nothing, because a reconnection decodes a large
 * transaction from its start. Counts one check per second instead of time, so that a suspended JVM is no stall. Thread-safe.
 */
final class StallTimer {

    /** A reader that returns this often empties its socket soon enough for any checkpoint or shutdown. */
    private static final int BLOCKED_SECONDS = 5;

    /** Outlasts a quota's throttling and the election of a partition leader. */
    private static final int UNACKNOWLEDGED_SECONDS = 30;

    /** The longest that the server waits if the task cannot ask it. */
    private static final int UNOBSERVED_SECONDS = 40;

    private long lastReads = -1;
    private long lastAcknowledged;
    private long blockedFor;
    private long unacknowledgedFor;
    private long unobservedFor;
    private boolean serverWaits;

    /** Counts one second, given the totals of reads and of Kafka's acknowledgements. Returns whether the reader has stalled. */
    synchronized boolean tick(long reads, long acknowledged) {
        blockedFor = reads == lastReads ? blockedFor + 1 : 0;
        unacknowledgedFor = acknowledged == lastAcknowledged ? unacknowledgedFor + 1 : 0;
        unobservedFor++;
        lastReads = reads;
        lastAcknowledged = acknowledged;
        serverWaits &= isBlocked();
        return serverWaits
                || Math.min(blockedFor, unacknowledgedFor) >= UNACKNOWLEDGED_SECONDS
                || Math.min(blockedFor, unobservedFor) >= UNOBSERVED_SECONDS;
    }

    synchronized boolean isBlocked() {
        return blockedFor >= BLOCKED_SECONDS;
    }

    /** Takes the server's answer: whether a shutdown or the WAL limit needs the WAL sender to exit. */
    synchronized void setServerWaits(boolean waits) {
        serverWaits = waits;
        unobservedFor = 0;
    }
}
