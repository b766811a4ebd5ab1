package io.outboxcdc.router.internal.smt.decode;

import io.outboxcdc.router.internal.smt.model.DeadLetterReason;

import java.util.Optional;

/** The router's classification of a record: an event, a change to drop, an unreadable event, or an unrelated record. */
public sealed interface Change permits OutboxEvent, Change.OfOutbox, Change.Refused, Change.NotOurs {

    /**
     * A change to the outbox that is not an event, such as a DELETE.
     *
     * @param rule why the change is dropped
     * @param eventId the id of the updated row, if the record has it; empty for other operations
     */
    record OfOutbox(DropRule rule, Optional<String> eventId) implements Change {}

    /** A change that cannot be read as an event. {@code why} quotes no value. */
    record Refused(OutboxEvent event, DeadLetterReason reason, String why) implements Change {

        /** Omits the error's message, which may quote the row. */
        public static Refused unexpected(OutboxEvent event, Throwable error) {
            StackTraceElement[] trace = error.getStackTrace();
            String location = trace.length == 0 ? "" : " at " + trace[0];
            return new Refused(
                    event,
                    DeadLetterReason.UNEXPECTED_ERROR,
                    "the router failed with " + error.getClass().getName() + location);
        }
    }

    /** A record that passes through unchanged, such as a heartbeat, transaction metadata or a change to another table. */
    record NotOurs() implements Change {}
}
