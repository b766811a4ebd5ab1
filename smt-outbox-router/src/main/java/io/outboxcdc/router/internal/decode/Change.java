package io.outboxcdc.router.internal.decode;

import io.outboxcdc.router.internal.model.DeadLetterReason;

import java.util.Optional;

/** What a record is to the router: a new row of the outbox, another change of it, or none of its business. */
public sealed interface Change permits OutboxEvent, Change.OfOutbox, Change.Refused, Change.NotOurs {

    /**
     * A change of the outbox that is no event.
     *
     * @param rule    what it is
     * @param eventId the id of the row that was updated, if the record tells; empty for the others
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

    /** Heartbeats, transaction metadata, changes of other tables and the like. */
    record NotOurs() implements Change {}
}
