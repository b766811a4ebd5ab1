package io.outboxcdc.client.ledger;

import org.jspecify.annotations.Nullable;

import java.util.Comparator;
import java.util.UUID;

/**
 * An event whose transaction committed.
 *
 * @param retained whether its topic still has the record, if there ever was one
 * @param sequence without it the order is not judged
 * @param asked false for a neighbour, which is there only so that the order of the others can be told
 */
record CommittedEvent(
        UUID id,
        AggregateKey aggregate,
        long createdAtMicros,
        boolean retained,
        @Nullable Sequence sequence,
        boolean asked) {

    /** Of the rows with one id, the first is the oldest that was asked for. */
    static final Comparator<CommittedEvent> ORDER = Comparator.comparing(CommittedEvent::id)
            .thenComparing(event -> !event.asked())
            .thenComparingLong(CommittedEvent::createdAtMicros);
}
