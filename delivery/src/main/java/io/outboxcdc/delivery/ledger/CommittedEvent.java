package io.outboxcdc.delivery.ledger;

import org.jspecify.annotations.Nullable;

import java.util.Comparator;
import java.util.UUID;

/**
 * An event whose transaction committed.
 *
 * @param retained whether the event is within its topic's retention
 * @param sequence its position in its aggregate, or null to skip the order check
 * @param selected false for a row outside the selection, which only serves to check the order of selected rows
 * @param label see {@link RowLabels}
 */
record CommittedEvent(
        UUID id,
        AggregateKey aggregate,
        long createdAtMicros,
        boolean retained,
        @Nullable Sequence sequence,
        boolean selected,
        int label) {

    /** Sorts by id. Among rows that share an id, the oldest selected one comes first. */
    static final Comparator<CommittedEvent> ORDER = (one, other) -> {
        int order = one.id.compareTo(other.id);
        order = order != 0 ? order : Boolean.compare(other.selected, one.selected);
        return order != 0 ? order : Long.compare(one.createdAtMicros, other.createdAtMicros);
    };
}
