package io.outboxcdc.operations.slot;

import io.outboxcdc.sql.internal.task.Lsn;

import java.time.Instant;
import java.util.Optional;

/** A manual change to a slot. */
public sealed interface SlotOperation {

    /** Moves the slot to a position; what lies before it is never delivered. */
    record Advance(Lsn to) implements SlotOperation {}

    /** Removes the slot. */
    record Drop() implements SlotOperation {}

    /** Drops the slot if it exists, creates it at the end of the WAL, and optionally replays the events since a time. */
    record Recreate(Optional<Instant> replaySince) implements SlotOperation {}

    /** The subcommand's name. */
    default String command() {
        if (this instanceof Advance) {
            return "advance";
        }
        return this instanceof Drop ? "drop" : "recreate";
    }
}
