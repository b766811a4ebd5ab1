package io.outboxcdc.router.internal.connector.stream;

/** Decides when a blocked reader has stalled. Counts one check per second instead of time, so that a suspended JVM is no stall. */
final class StallTimer {

    static final int SECONDS = 5;

    /** While Kafka acknowledges records, waiting is cheaper than a reconnection, which decodes a large transaction from its start. */
    static final int SECONDS_WITH_PROGRESS = 60;

    private long lastReads = -1;
    private long lastAcknowledged;
    private long blockedFor;
    private long unacknowledgedFor;

    /** Takes the current counts of the reader's reads and of Kafka's acknowledgements. */
    boolean hasStalled(long reads, long acknowledged) {
        blockedFor = reads == lastReads ? blockedFor + 1 : 0;
        unacknowledgedFor = acknowledged == lastAcknowledged ? unacknowledgedFor + 1 : 0;
        lastReads = reads;
        lastAcknowledged = acknowledged;
        return Math.min(blockedFor, unacknowledgedFor) >= SECONDS || blockedFor >= SECONDS_WITH_PROGRESS;
    }
}
