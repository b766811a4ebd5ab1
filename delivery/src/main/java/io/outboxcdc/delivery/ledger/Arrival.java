package io.outboxcdc.delivery.ledger;

import java.util.Comparator;
import java.util.UUID;

/**
 * The first delivery of an event in one partition, with its position in commit order.
 *
 * @param retained see {@link CommittedEvent}; if false, this may be a duplicate whose original Kafka has deleted
 * @param selected see {@link CommittedEvent}
 */
record Arrival(
        AggregateKey aggregate, Position position, Sequence sequence, UUID id, boolean retained, boolean selected) {

    /** Sorts by aggregate, then by partition and offset. */
    static final Comparator<Arrival> ORDER = (one, other) -> {
        int order = one.aggregate.compareTo(other.aggregate);
        return order != 0 ? order : one.position.compareTo(other.position);
    };
}
