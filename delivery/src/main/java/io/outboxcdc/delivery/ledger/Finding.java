package io.outboxcdc.delivery.ledger;

import org.jspecify.annotations.Nullable;

import java.util.UUID;

/**
 * A finding about one event.
 *
 * @param kind the kind of finding
 * @param id the event id
 * @param at its first delivery, or the late one if it is out of order; null if it was not received
 * @param times the number of rows or records concerned; 1 except for duplicates and ids shared by several rows
 */
public record Finding(Kind kind, UUID id, @Nullable Position at, long times) {

    /** The kinds of findings. */
    public enum Kind {
        /** Committed, overdue and not received. */
        LOST(true),
        /** Received more than once. */
        DUPLICATED(true),
        /** Received after an event of its aggregate that committed later. */
        OUT_OF_ORDER(true),
        /** Received only as a dead letter. */
        DEAD_LETTERED(true),
        /** Not received yet, and possibly in flight. */
        ON_THE_WAY(false),
        /** Missing or late, but old enough that topic retention may have deleted its first record. */
        NOT_RETAINED(false),
        /** Received without a matching row, usually because retention deleted the row. */
        UNKNOWN(false);

        private final boolean fault;

        Kind(boolean fault) {
            this.fault = fault;
        }

        /** Whether this indicates a delivery fault. */
        public boolean isFault() {
            return fault;
        }
    }
}
