package io.outboxcdc.client.ledger;

import java.util.Comparator;
import java.util.UUID;

/**
 * The first sighting of an event in one lane, with its place in the database's order.
 *
 * @param retained see {@link CommittedEvent}; where not, this may be a repeat whose first record is gone
 * @param asked see {@link CommittedEvent}
 */
record Arrival(AggregateKey aggregate, Position position, Sequence sequence, UUID id, boolean retained, boolean asked) {

    /** All arrivals of an aggregate together, lane by lane, in the order of their offsets. */
    static final Comparator<Arrival> ORDER =
            Comparator.comparing(Arrival::aggregate).thenComparing(Arrival::position);
}
