package io.outboxcdc.client.inbox;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The ranges of claimed offsets that {@code inbox_offset} must contain for one partition. A database loses only its latest
 * commits, so if a range has a row, all earlier ranges are complete.
 *
 * @param previous the range that was current before the last offset reset
 * @param lowest the lowest offset of any range, from which to reread if both ranges are lost
 */
record Checkpoint(OffsetRange current, @Nullable OffsetRange previous, long lowest) {

    /** Starts a range at this offset, after the stored ones, which are listed newest first. */
    static Checkpoint startingAt(long offset, List<OffsetRange> stored) {
        return new Checkpoint(
                OffsetRange.startingAt(offset),
                stored.isEmpty() ? null : stored.get(0),
                stored.stream().mapToLong(OffsetRange::first).reduce(offset, Math::min));
    }

    Checkpoint restartedAt(long offset) {
        return new Checkpoint(
                OffsetRange.startingAt(offset), current.isEmpty() ? previous : current, Math.min(lowest, offset));
    }

    Checkpoint advancedTo(long next) {
        return new Checkpoint(current.endingAt(Math.max(current.next(), next)), previous, lowest);
    }

    /**
     * Returns a copy whose ranges extend to their ends in the database, which can include claims whose offsets were never
     * committed to Kafka.
     */
    Checkpoint caughtUpWith(List<OffsetRange> stored) {
        return new Checkpoint(
                current.extendedBy(stored), previous == null ? null : previous.extendedBy(stored), lowest);
    }

    /** The offset from which to reread, or empty if the database has lost nothing. */
    OptionalLong lostFrom(List<OffsetRange> stored) {
        Optional<OffsetRange> row = current.in(stored);
        if (row.isPresent()) {
            return row.get().next() < current.next() ? OptionalLong.of(row.get().next()) : OptionalLong.empty();
        }
        if (previous != null) {
            long kept = previous.in(stored).map(OffsetRange::next).orElse(lowest);
            if (kept < previous.next()) {
                return OptionalLong.of(Math.min(kept, current.first()));
            }
        }
        return current.isEmpty() ? OptionalLong.empty() : OptionalLong.of(current.first());
    }

    /** The checkpoint for rereading from this offset after a loss. */
    Checkpoint rewoundTo(long offset, List<OffsetRange> stored) {
        return current.in(stored)
                .map(row -> new Checkpoint(row, previous, lowest))
                .orElseGet(() -> startingAt(offset, stored));
    }
}
