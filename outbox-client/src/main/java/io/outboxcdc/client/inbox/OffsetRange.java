package io.outboxcdc.client.inbox;

import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * Consecutive offsets of one partition whose records are all claimed: a row of {@code inbox_offset}.
 *
 * @param id random, because the same offsets can recur after an offset reset, in a recreated topic or in another cluster
 * @param next the first offset after the range
 */
record OffsetRange(UUID id, long first, long next) {

    static OffsetRange startingAt(long offset) {
        return new OffsetRange(UUID.randomUUID(), offset, offset);
    }

    /** An empty range needs no row. */
    boolean isEmpty() {
        return first == next;
    }

    OffsetRange endingAt(long offset) {
        return new OffsetRange(id, first, offset);
    }

    OffsetRange extendedBy(List<OffsetRange> stored) {
        return in(stored).filter(row -> row.next > next).orElse(this);
    }

    /** This range as the database has it. */
    Optional<OffsetRange> in(List<OffsetRange> stored) {
        return stored.stream().filter(row -> row.id.equals(id)).findFirst();
    }
}
