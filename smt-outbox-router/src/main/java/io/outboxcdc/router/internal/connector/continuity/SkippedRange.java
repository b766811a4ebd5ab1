package io.outboxcdc.router.internal.connector.continuity;

import io.outboxcdc.router.internal.connector.continuity.SlotOutline.Begin;
import io.outboxcdc.router.internal.connector.continuity.SlotOutline.End;
import io.outboxcdc.router.internal.connector.continuity.SlotOutline.Mark;
import io.outboxcdc.router.internal.connector.offset.StoredPosition;

import java.sql.SQLException;
import java.util.Optional;

/** Compares an offset with the part of the slot that resuming would skip. */
final class SkippedRange {

    /** A transaction takes its commit time before it writes the record, so times are only nearly in commit order. */
    private static final long COMMIT_SKEW_MICROS = 2_000_000;

    private final Optional<SlotOutline> contents;
    private final StoredPosition offset;
    private final long from;
    private long reached;
    private boolean endsInCommit;
    private long firstCommit;
    private long lastCommit;
    private long latestCommit;
    private Optional<Mark> following = Optional.empty();

    SkippedRange(Optional<SlotOutline> contents, StoredPosition offset, long from, long to) throws SQLException {
        this.contents = contents;
        this.offset = offset;
        this.from = from;
        reached = from;
        while (reached < to) {
            Mark mark = contents.isPresent() ? contents.get().next(to).orElse(null) : null;
            if (mark instanceof Begin begin && begin.commitStart() < to) {
                endsInCommit = true;
                lastCommit = begin.commitMicros();
                firstCommit = firstCommit == 0 ? lastCommit : firstCommit;
                latestCommit = Math.max(latestCommit, lastCommit);
            } else if (mark instanceof End end && end.position() <= to) {
                endsInCommit = false;
                reached = end.position();
            } else {
                following = Optional.ofNullable(mark);
                break;
            }
        }
    }

    /**
     * Whether the range is what the task read before it stored the offset, by position and commit time. Equal LSNs alone prove
     * nothing, because a restored server under the same load repeats them.
     *
     * @param movedByOthers whether the slot can be at a position that the task did not confirm
     */
    boolean matchesOffset(boolean movedByOthers) {
        if (offset.kind() == StoredPosition.Kind.START || contents.isEmpty()) {
            return !hasLaterCommit();
        }
        return offset.quiet()
                .map(quiet -> (movedByOthers || quiet.explains(from)) && endsQuietly(quiet))
                .orElse(reached == offset.commit() && lastCommit <= offset.commitMicros());
    }

    /** For a keepalive's offset, the range must have nothing after the last message that was read. */
    private boolean endsQuietly(StoredPosition.Quiet quiet) {
        long expected = Math.max(from, quiet.since());
        return !endsInCommit
                && (quiet.afterMessage()
                        ? reached == expected && lastCommit <= offset.commitMicros()
                        : reached <= expected && !hasLaterCommit());
    }

    /** Whether the range has a transaction that is newer than the offset, and so cannot have been delivered. */
    boolean hasLaterCommit() {
        return latestCommit > offset.commitMicros() + COMMIT_SKEW_MICROS;
    }

    /** Whether the slot already existed when the offset was stored. */
    boolean beginsBeforeOffset() {
        return firstCommit != 0 && firstCommit <= offset.commitMicros();
    }

    long latestCommitMicros() {
        return Math.max(latestCommit, offset.commitMicros());
    }

    /** Whether the next transaction is the one that the offset lies in. */
    boolean precedesOffsetTransaction(long walEnd) throws SQLException {
        if (offset.kind() != StoredPosition.Kind.IN_TRANSACTION) {
            return false;
        }
        if (following.isEmpty() && contents.isPresent()) {
            following = contents.get().next(walEnd);
        }
        return following.orElse(null) instanceof Begin begin
                && begin.transaction() == offset.transaction()
                && begin.commitMicros() == offset.commitMicros();
    }
}
