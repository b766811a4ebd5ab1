package io.outboxcdc.delivery.ledger;

import java.util.Map;

/**
 * The result of a {@link Reconciliation}.
 *
 * @param committed rows that were evaluated
 * @param found the number of rows or records for each kind of finding that occurred
 * @param sentAgain events received both as a dead letter and in their topic, as after a redrive
 * @param withoutSequence events whose order was not checked because their commit order is unknown
 * @param tied events whose sequence equals the highest earlier one of their aggregate and partition
 * @param ordered events with a different sequence, whose order could be checked
 * @param spreadAggregates aggregates with events in several partitions; order is not checked across partitions
 */
public record Tally(
        long committed,
        Map<Finding.Kind, Long> found,
        long sentAgain,
        long withoutSequence,
        long tied,
        long ordered,
        long spreadAggregates) {

    /** Copies the counts. */
    public Tally {
        found = Map.copyOf(found);
    }

    /** Returns the number of rows or records with this kind of finding. */
    public long count(Finding.Kind kind) {
        return found.getOrDefault(kind, 0L);
    }
}
