package io.outboxcdc.router.internal.connector.offset;

import io.outboxcdc.router.internal.connector.offset.StoredPosition.Kind;
import io.outboxcdc.router.internal.connector.offset.StoredPosition.Quiet;
import io.outboxcdc.sql.internal.task.OffsetKey;
import org.apache.kafka.connect.source.SourceRecord;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Moves offsets past WAL that has no events, so that heartbeats let an idle slot release that WAL. A {@link QuietRange} is WAL without
 * a commit or logical message for the slot, and ends at a keepalive of the server. An offset inside it can therefore move to its end
 * without skipping anything. Use one instance per stream, on the task's thread.
 */
public final class QuietOffsets {

    /** The position without keepalives: the end of the last commit or message, or else the stream's start. */
    private long unmovedLsn;

    /** Whether a commit or message ends at {@link #unmovedLsn}. If so, the next start expects to find it there. */
    private boolean afterMessage;

    /** The position that offsets report. It equals {@link #unmovedLsn} until a keepalive moves it forward. */
    private long movedLsn;

    /** Where keepalives have moved offsets since {@link #unmovedLsn}. The slot can be confirmed to any of these. */
    private QuietPositions visited = QuietPositions.NONE;

    /** {@code resumed} is the stored offset, if the stream starts exactly there. */
    public QuietOffsets(Optional<StoredPosition> resumed) {
        resumed.ifPresent(stored -> {
            unmovedLsn = stored.lastMessageEnd();
            movedLsn = stored.commit();
            afterMessage = stored.quiet().map(Quiet::afterMessage).orElse(stored.kind() == Kind.BETWEEN_TRANSACTIONS);
            visited = stored.quiet().map(Quiet::positions).orElse(QuietPositions.NONE);
        });
    }

    /** {@code start} is where the stream started, and {@code slotRestart} a recent {@code restart_lsn} of its slot. */
    public List<SourceRecord> advanced(List<SourceRecord> records, long start, QuietRange range, long slotRestart) {
        resetIfNewer(start, /* endsMessage= */ false);
        List<SourceRecord> advanced = new ArrayList<>(records.size());
        for (SourceRecord record : records) {
            advanced.add(record.sourceOffset() == null ? record : advance(record, range, slotRestart));
        }
        return advanced;
    }

    private SourceRecord advance(SourceRecord record, QuietRange range, long slotRestart) {
        Map<String, ?> offset = record.sourceOffset();
        resetIfNewer(OffsetKey.COMMIT.number(offset), /* endsMessage= */ true);
        // The reader can be far ahead of this record. Before the range, queued events may still follow it.
        boolean inRange = range.since() <= movedLsn && movedLsn < range.until();
        if (inRange && SourceOffset.isBetweenTransactions(offset)) {
            visited = visited.notBefore(slotRestart).plusIfRoom(range.until(), movedLsn);
            // If the list was full, stop one byte earlier. A start recognizes that odd LSN without an entry.
            movedLsn = visited.includes(range.until()) ? range.until() : range.until() - 1;
        }
        return movedLsn == unmovedLsn ? record : SourceOffset.replaced(record, moved(offset, slotRestart));
    }

    /** A commit, message or start after the moved position replaces that position, and ends the move. */
    private void resetIfNewer(long lsn, boolean endsMessage) {
        if (lsn > movedLsn) {
            unmovedLsn = lsn;
            afterMessage = endsMessage;
            movedLsn = lsn;
            visited = QuietPositions.NONE;
        }
    }

    private Map<String, Object> moved(Map<String, ?> offset, long slotRestart) {
        Map<String, ?> base = offset;
        if (SourceOffset.isBetweenTransactions(offset)) {
            // This drops the keys of the last message, which a restarted Debezium would search for in vain.
            base = SourceOffset.startingAt(offset, movedLsn, OffsetKey.COMMIT_TIME.number(offset));
        }
        Map<String, Object> moved = new HashMap<>(base);
        // The next transaction's rows also get the moved LSN, or their offsets would be before the confirmed slot.
        OffsetKey.COMMIT.put(moved, movedLsn);
        // With these keys, the next start checks that the range is still empty, and that the slot was not recreated.
        OffsetKey.QUIET_SINCE.put(moved, unmovedLsn);
        OffsetKey.QUIET_AFTER_MESSAGE.put(moved, afterMessage);
        OffsetKey.SLOT_RESTART.put(moved, slotRestart);
        OffsetKey.QUIET_POSITIONS.put(moved, visited.text());
        return moved;
    }
}
