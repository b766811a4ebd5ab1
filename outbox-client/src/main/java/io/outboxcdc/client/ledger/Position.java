package io.outboxcdc.client.ledger;

import java.util.Comparator;

/**
 * The partition and offset of a record.
 *
 * @param lane a number that the caller assigns to each topic partition; order is defined only within one
 * @param offset the offset in that partition
 */
public record Position(int lane, long offset) implements Comparable<Position> {

    private static final Comparator<Position> ORDER =
            Comparator.comparingInt(Position::lane).thenComparingLong(Position::offset);

    @Override
    public int compareTo(Position other) {
        return ORDER.compare(this, other);
    }
}
