package io.outboxcdc.operations.slot;

import io.outboxcdc.admin.internal.state.Lsn;

import java.time.Instant;
import java.util.Optional;

/** What an operator wants done to a slot. */
public sealed interface SlotOperation {

    /** Moves the slot to a position; what lies before it is never delivered. */
    record Advance(Lsn to) implements SlotOperation {}

    /** Removes the slot. */
    record Drop() implements SlotOperation {}

    /**
     * Removes the slot, if it is there, and makes it anew at the end of the WAL.
     *
     * @param sendAgainSince events that were written since then are sent again; empty for none
     */
    record Recreate(Optional<Instant> sendAgainSince) implements SlotOperation {}

    /** As the command line calls it. */
    default String word() {
        if (this instanceof Advance) {
            return "advance";
        }
        return this instanceof Drop ? "drop" : "recreate";
    }
}
