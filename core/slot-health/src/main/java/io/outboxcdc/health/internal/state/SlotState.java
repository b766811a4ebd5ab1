package io.outboxcdc.health.internal.state;

/** The state of a monitored slot: the first that applies. */
public enum SlotState {
    /** The database could not be read. */
    UNKNOWN,
    /** There is no such slot. */
    MISSING,
    /** The server has dropped WAL that the slot needs. */
    LOST,
    /** The stored offset is past the end of the WAL, so new events would be skipped. */
    OFFSET_AHEAD,
    /** The slot is past the stored offset, and the events between them are not delivered. */
    OFFSET_GAP,
    /** Outbox rows do not reach the connector. */
    PUBLICATION_BROKEN,
    /** The slot needs WAL that the next checkpoint may drop. */
    UNRESERVED,
    /** The walsender is waiting for a standby. */
    BLOCKED_BY_STANDBY,
    /** No client is connected. */
    INACTIVE,
    /** The client is connected but unresponsive. */
    HUNG_CLIENT,
    /** The client responds, but confirms nothing. */
    STALLED_DOWNSTREAM,
    /** The client reads more slowly than the server sends. */
    BACKPRESSURE,
    /** An open transaction retains confirmed WAL. */
    HELD_BY_TRANSACTION,
    CATCHING_UP,
    OK
}
