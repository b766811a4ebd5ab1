package io.outboxcdc.delivery.ledger;

import org.jspecify.annotations.Nullable;

/** Checks the order of one aggregate's deliveries, which must be added in {@link Arrival#ORDER}. Not thread-safe. */
final class AggregateOrder {

    /** How a delivery's sequence compares with the highest earlier one in its partition. */
    enum Standing {
        FIRST,
        IN_ORDER,
        TIED,
        LATE
    }

    private final AggregateKey aggregate;
    private int lane;
    private boolean severalPartitions;
    private boolean anySelected;
    private @Nullable Sequence highest;
    private @Nullable Sequence highestSelected;

    /** Starts with no deliveries. The caller must also pass {@code first} to {@link #take}. */
    AggregateOrder(Arrival first) {
        aggregate = first.aggregate();
        lane = first.position().lane();
    }

    boolean concerns(Arrival arrival) {
        return aggregate.equals(arrival.aggregate());
    }

    /** Evaluates the next delivery. Two events outside the selection are not compared with each other. */
    Standing take(Arrival arrival) {
        if (arrival.position().lane() != lane) {
            lane = arrival.position().lane();
            severalPartitions = true;
            highest = null;
            highestSelected = null;
        }
        Sequence sequence = arrival.sequence();
        Sequence ahead = arrival.selected() ? highest : highestSelected;
        highest = higher(highest, sequence);
        if (arrival.selected()) {
            anySelected = true;
            highestSelected = higher(highestSelected, sequence);
        }
        if (ahead == null) {
            return Standing.FIRST;
        }
        if (sequence.equals(ahead)) {
            return Standing.TIED;
        }
        return sequence.compareTo(ahead) < 0 ? Standing.LATE : Standing.IN_ORDER;
    }

    /** Whether the aggregate has events in several partitions, and at least one selected event. */
    boolean isSpread() {
        return severalPartitions && anySelected;
    }

    private static Sequence higher(@Nullable Sequence one, Sequence other) {
        return one == null || other.compareTo(one) > 0 ? other : one;
    }
}
