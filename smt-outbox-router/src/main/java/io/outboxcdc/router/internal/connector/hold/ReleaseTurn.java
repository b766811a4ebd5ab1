package io.outboxcdc.router.internal.connector.hold;

/** Alternates between reading the replication stream and releasing held events, so that neither starves the other. */
final class ReleaseTurn {
    private long owed; // how many events to release before the stream is read again
    private boolean streamIdle;

    boolean mayRelease() {
        return owed > 0 || streamIdle;
    }

    /** At least one page of releases follows each read. After a read without changes, they continue until {@link #endIdle}. */
    void read(boolean hasChanges) {
        owed = 1;
        streamIdle = !hasChanges;
    }

    /** An event has joined a queue that is being released. Releasing two for it outpaces the aggregate's writers. */
    void queueGrew() {
        owed += 2;
    }

    void released(int events) {
        owed -= Math.max(1, events);
    }

    void endIdle() {
        streamIdle = false;
    }
}
