package io.outboxcdc.delivery.ledger;

/**
 * The result of a {@link Ledger}, as numbers of events.
 *
 * @param committed events whose transaction committed
 * @param lost committed events that were not received
 * @param duplicated deliveries of a committed event after its first
 * @param outOfOrder events first received after a later event of the same aggregate
 * @param deadLettered committed events received as dead letters
 * @param phantoms events received although their transaction was rolled back
 */
public record Verdict(long committed, long lost, long duplicated, long outOfOrder, long deadLettered, long phantoms) {

    static final Verdict EMPTY = new Verdict(0, 0, 0, 0, 0, 0);

    /** Adds the counts of a verdict about a disjoint set of events. */
    Verdict plus(Verdict other) {
        return new Verdict(
                committed + other.committed,
                lost + other.lost,
                duplicated + other.duplicated,
                outOfOrder + other.outOfOrder,
                deadLettered + other.deadLettered,
                phantoms + other.phantoms);
    }

    /** Whether every committed event arrived once, in order, in its own topic, and nothing else did. */
    public boolean clean() {
        return lost == 0 && duplicated == 0 && outOfOrder == 0 && deadLettered == 0 && phantoms == 0;
    }
}
