package io.outboxcdc.operations.slot;

import io.outboxcdc.admin.internal.state.Gap;
import io.outboxcdc.admin.internal.state.Lsn;
import io.outboxcdc.admin.internal.state.StoredOffset;

import java.util.List;
import java.util.Optional;

/**
 * What decides whether and how a slot is recovered.
 *
 * @param replayPending whether events are known to have been skipped, or an earlier recovery is unfinished
 * @param failure the cause of a failed task, or empty text
 */
public record RecoveryFacts(
        SlotStatus slot, OffsetStatus offset, ConnectorStatus connector, boolean replayPending, String failure) {
    /** The task can see gaps that the positions do not show. */
    private static final List<String> GAP_CODES = List.of("OFFSET_GAP", "SLOT_MISSING", "SLOT_LOST");

    enum SlotStatus {
        /** Missing, or invalidated by the server. */
        GONE,
        /** The server fails on a change in it, and no client can read past that. */
        UNDECODABLE,
        IDLE,
        ACTIVE
    }

    public enum OffsetStatus {
        /** The slot holds everything after the offset, or without one, everything since its registration. */
        COVERED,
        GAP,
        /** From before a restore or an asynchronous failover. */
        OTHER_HISTORY,
        /** Stored with another system identifier. */
        OTHER_SYSTEM
    }

    enum ConnectorStatus {
        /** Includes a task that is starting, moving or retrying. */
        RUNNING,
        FAILED,
        /** Stopped or paused by an operator. */
        STOPPED,
        /** Stopped by an unattended recovery that did not finish. */
        INTERRUPTED
    }

    /**
     * Interprets a reading in which the offset was read before the server.
     *
     * @param offsetSystem the system identifier in the offset, which older offsets lack
     */
    static RecoveryFacts of(
            SlotContext found, ConnectorStatus connector, String failure, Optional<String> offsetSystem) {
        SlotStatus slot = found.slot()
                .filter(each -> !each.lost())
                .map(each -> each.reader().isPresent() ? SlotStatus.ACTIVE : SlotStatus.IDLE)
                .orElse(SlotStatus.GONE);
        Optional<StoredOffset> stored = found.reader().flatMap(SlotContext.Reader::offset);
        Optional<Lsn> confirmed = found.slot().flatMap(SlotContext.Slot::confirmed);
        OffsetStatus offset;
        if (slot == SlotStatus.ACTIVE && connector == ConnectorStatus.RUNNING) {
            // Both positions are moving, so only a comparison with Kafka can show a gap.
            offset = isAhead(found) ? OffsetStatus.OTHER_HISTORY : OffsetStatus.COVERED;
        } else if (offsetSystem
                .filter(id -> !id.equals(found.server().identifier()))
                .isPresent()) {
            offset = OffsetStatus.OTHER_SYSTEM;
        } else if (isAhead(found) || failure.contains("OFFSET_OF_ANOTHER_SERVER")) {
            offset = OffsetStatus.OTHER_HISTORY;
        } else {
            boolean covered = stored.isPresent()
                    ? Gap.between(confirmed, stored).isEmpty()
                    : confirmed.equals(found.server().registered());
            offset = covered && slot != SlotStatus.GONE && GAP_CODES.stream().noneMatch(failure::contains)
                    ? OffsetStatus.COVERED
                    : OffsetStatus.GAP;
        }
        return new RecoveryFacts(slot, offset, connector, found.server().owesEvents(), failure);
    }

    RecoveryFacts withSlot(SlotStatus status) {
        return new RecoveryFacts(status, offset, connector, replayPending, failure);
    }

    RecoveryFacts withReplayPending() {
        return new RecoveryFacts(slot, offset, connector, true, failure);
    }

    private static boolean isAhead(SlotContext found) {
        return found.delivered()
                .filter(offset -> offset.isAfter(found.server().end()))
                .isPresent();
    }
}
