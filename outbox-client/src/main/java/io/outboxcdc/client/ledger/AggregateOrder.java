package io.outboxcdc.client.ledger;

import org.jspecify.annotations.Nullable;

/** The arrivals of one aggregate so far, taken in {@link Arrival#ORDER}. Not thread-safe. */
final class AggregateOrder {

    /** Where an arrival stands against the highest sequence before it in its lane. */
    enum Standing {
        FIRST,
        IN_ORDER,
        TIED,
        LATE
    }

    private final AggregateKey aggregate;
    private int lane;
    private boolean severalLanes;
    private boolean anyAsked;
    private @Nullable Sequence highest;
    private @Nullable Sequence highestAsked;

    /** Before its first arrival, which is still to be taken. */
    AggregateOrder(Arrival first) {
        aggregate = first.aggregate();
        lane = first.position().lane();
    }

    boolean concerns(Arrival arrival) {
        return aggregate.equals(arrival.aggregate());
    }

    /** Takes the next one. How two neighbours stand to each other is nobody's matter. */
    Standing take(Arrival arrival) {
        if (arrival.position().lane() != lane) {
            lane = arrival.position().lane();
            severalLanes = true;
            highest = null;
            highestAsked = null;
        }
        Sequence sequence = arrival.sequence();
        Sequence ahead = arrival.asked() ? highest : highestAsked;
        highest = higher(highest, sequence);
        if (arrival.asked()) {
            anyAsked = true;
            highestAsked = higher(highestAsked, sequence);
        }
        if (ahead == null) {
            return Standing.FIRST;
        }
        if (sequence.equals(ahead)) {
            return Standing.TIED;
        }
        return sequence.compareTo(ahead) < 0 ? Standing.LATE : Standing.IN_ORDER;
    }

    /** Whether it has events in several lanes, and one that was asked for. */
    boolean isSpread() {
        return severalLanes && anyAsked;
    }

    private static Sequence higher(@Nullable Sequence one, Sequence other) {
        return one == null || other.compareTo(one) > 0 ? other : one;
    }
}
