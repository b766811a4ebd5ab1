package io.outboxcdc.delivery.ledger;

import java.util.Comparator;

/**
 * An event's position in the commit order of its aggregate. Events with equal sequences have no defined order.
 *
 * @param major a counter incremented under the aggregate's row lock, or a commit time in microseconds
 * @param minor the position within the transaction, or 0 if {@code major} is unique
 */
public record Sequence(long major, long minor) implements Comparable<Sequence> {

    private static final Comparator<Sequence> ORDER =
            Comparator.comparingLong(Sequence::major).thenComparingLong(Sequence::minor);

    /** The sequence of a counter. */
    public static Sequence of(long counter) {
        return new Sequence(counter, 0);
    }

    @Override
    public int compareTo(Sequence other) {
        return ORDER.compare(this, other);
    }
}
