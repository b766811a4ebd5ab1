package io.outboxcdc.delivery.ledger;

/**
 * The partition and offset of a record.
 *
 * @param lane a number that the caller assigns to each topic partition; order is defined only within one
 * @param offset the offset in that partition
 */
public record Position(int lane, long offset) implements Comparable<Position> {

    @Override
    public int compareTo(Position other) {
        return lane != other.lane ? Integer.compare(lane, other.lane) : Long.compare(offset, other.offset);
    }
}
