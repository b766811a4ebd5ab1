package io.outboxcdc.health.state;

import io.outboxcdc.pipeline.postgres.slot.ComparisonResult;
import io.outboxcdc.pipeline.postgres.slot.PublicationChange;

import java.util.Optional;
import java.util.stream.Stream;

/**
 * Up to which transaction the publication is known to have omitted no row. Stored in the state file.
 *
 * @param before the rows of earlier transactions need no comparison
 * @param assumed whether that rests only on this monitor's first sample, as with Debezium's connector class on an own table
 * @param changed the last transaction whose rows may have been omitted
 * @param missing how many events the latest comparison has found missing
 * @param obstacle why it was undecided, or empty text
 */
public record ComparedRows(long before, boolean assumed, long changed, long missing, String obstacle) {

    /** For a fault of unknown age. */
    static final ComparedRows NO_ROW = new ComparedRows(0, false, 0, 0, "");

    /** For a publication about whose past nothing is known. */
    static ComparedRows assume(PublicationChange change) {
        return new ComparedRows(Math.max(change.oldestRunning(), change.last() + 1), true, 0, 0, "");
    }

    /**
     * What the database or the offset records. A new offset says nothing about the past, so a registry takes precedence. An id that
     * the server has not reached is from before a restore.
     */
    static Optional<Long> recorded(PublicationFacts facts, Optional<Long> ofOffset) {
        return Stream.of(
                        facts.marks().before(),
                        ofOffset.filter(any -> !facts.marks().registered()))
                .flatMap(Optional::stream)
                .filter(xid -> xid <= facts.change().next())
                .max(Long::compare);
    }

    boolean isPending() {
        return changed >= before;
    }

    /** Takes over what is recorded. */
    ComparedRows atLeast(long recorded) {
        return new ComparedRows(assumed ? recorded : Math.max(before, recorded), false, changed, missing, obstacle);
    }

    /** Adds a sample. While nothing changes, {@code before} follows, so that the comparison after a change has few rows. */
    ComparedRows after(PublicationChange change, boolean excludesRows) {
        long last = Math.max(changed, excludesRows ? Math.max(before, change.next() - 1) : change.last());
        return last >= before
                ? new ComparedRows(before, assumed, last, missing, obstacle)
                : new ComparedRows(Math.max(before, change.oldestRunning()), assumed, last, 0, "");
    }

    ComparedRows with(ComparisonResult result) {
        if (!isPending()) {
            return this;
        }
        if (result instanceof ComparisonResult.Complete complete) {
            return new ComparedRows(Math.max(before, complete.before()), false, changed, 0, "");
        }
        if (result instanceof ComparisonResult.Missing found) {
            return new ComparedRows(before, assumed, changed, found.events(), "");
        }
        return new ComparedRows(before, assumed, changed, missing, ((ComparisonResult.Undecided) result).reason());
    }
}
