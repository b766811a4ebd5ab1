package io.outboxcdc.health.state;

/** The state of a monitored slot: the first that applies. */
public enum SlotState {
    /** The database could not be read. */
    UNKNOWN(Impact.UNKNOWN),
    /** There is no such slot. */
    MISSING(Impact.SKIPS_EVENTS),
    /** The server has dropped WAL that the slot needs. */
    LOST(Impact.SKIPS_EVENTS),
    /** The stored offset is past the end of the WAL, so new events would be skipped. */
    OFFSET_AHEAD(Impact.SKIPS_EVENTS),
    /** The slot is past the stored offset, and the events between them are not delivered. */
    OFFSET_GAP(Impact.SKIPS_EVENTS),
    /** Outbox rows do not reach the connector. */
    PUBLICATION_BROKEN(Impact.SKIPS_EVENTS),
    /** The slot needs WAL that the next checkpoint may drop. */
    UNRESERVED(Impact.AT_RISK),
    /** The walsender is waiting for a standby. */
    BLOCKED_BY_STANDBY(Impact.AT_RISK),
    /** No client is connected. */
    INACTIVE(Impact.STALLED),
    /** The client is connected but unresponsive. */
    HUNG_CLIENT(Impact.STALLED),
    /** The client responds, but confirms nothing. */
    STALLED_DOWNSTREAM(Impact.STALLED),
    /** The client reads more slowly than the server sends. */
    BACKPRESSURE(Impact.BEHIND),
    /** An open transaction retains confirmed WAL. */
    HELD_BY_TRANSACTION(Impact.BEHIND),
    CATCHING_UP(Impact.BEHIND),
    /** Old WAL costs disk space, and no other state explains it. */
    RETAINING_WAL(Impact.BEHIND),
    OK(Impact.NONE);

    /** What a state means for delivery. The verdict and the restart rules follow from it. */
    public enum Impact {
        NONE,
        UNKNOWN,
        /** Changes still flow. */
        BEHIND,
        STALLED,
        /** The server is about to invalidate the slot, or withholds its WAL. */
        AT_RISK,
        /** A restart of the task would fail, or make a loss permanent. */
        SKIPS_EVENTS
    }

    private final Impact impact;

    SlotState(Impact impact) {
        this.impact = impact;
    }

    public Impact impact() {
        return impact;
    }

    public boolean skipsEvents() {
        return impact == Impact.SKIPS_EVENTS;
    }

    public boolean flows() {
        return impact == Impact.NONE || impact == Impact.BEHIND;
    }
}
