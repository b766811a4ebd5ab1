package io.outboxcdc.operations.recovery;

import io.outboxcdc.operations.slot.SlotContext;
import io.outboxcdc.pipeline.connect.ReportedState;
import io.outboxcdc.pipeline.connect.TaskFailure;
import io.outboxcdc.pipeline.connect.offset.OffsetCheck;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.pipeline.postgres.catalog.ReplicationSlot;
import io.outboxcdc.pipeline.postgres.slot.SlotRegistration;
import io.outboxcdc.sql.internal.task.TaskCode;

import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;

/**
 * What decides whether and how a slot is recovered.
 *
 * @param replayPending whether events are known to have been skipped, or an earlier recovery is unfinished
 * @param dropped whether the monitor dropped the slot to save the disk
 * @param failure why the task has failed
 * @param formerDelivery see {@link FormerDelivery}; read only for a replay that nothing else blocks
 */
public record RecoveryFacts(
        SlotStatus slot,
        OffsetStatus offset,
        ConnectorStatus connector,
        boolean replayPending,
        boolean dropped,
        Optional<TaskFailure> failure,
        Optional<String> formerDelivery) {
    /** The task's failure codes that indicate a gap. The task can detect gaps that the positions do not show. */
    private static final Set<TaskCode> GAP_CODES =
            EnumSet.of(TaskCode.OFFSET_GAP, TaskCode.SLOT_MISSING, TaskCode.SLOT_LOST, TaskCode.LIST_UNREADABLE);

    enum SlotStatus {
        /** Missing, or invalidated by the server. */
        GONE,
        /** The server fails on a change in it, and no client can read past that. */
        UNDECODABLE,
        IDLE,
        ACTIVE
    }

    public enum OffsetStatus {
        /** The slot contains everything after the offset or, if there is no offset, everything since its registration. */
        COVERED,
        GAP,
        /** The offset predates a restore or an asynchronous failover. */
        OTHER_HISTORY,
        /** The offset was stored with another system identifier. */
        OTHER_SYSTEM
    }

    enum ConnectorStatus {
        /** Includes a task that is starting, moving or retrying. */
        RUNNING,
        FAILED,
        /** Stopped or paused by an operator. */
        STOPPED,
        /** Stopped by an unattended recovery that did not finish. */
        INTERRUPTED,
        /** Without a worker, and possibly stopped or paused. */
        UNASSIGNED;

        static ConnectorStatus of(ReportedState state) {
            if (state.mayBeStopped()) {
                return state.isHalted() ? STOPPED : UNASSIGNED;
            }
            return state.hasFailed() ? FAILED : RUNNING;
        }
    }

    /** Interprets a reading in which the offset was read before the server. */
    static RecoveryFacts of(
            Pipeline pipeline, SlotContext found, ConnectorStatus connector, Optional<TaskFailure> failure) {
        SlotStatus slot = found.slot()
                .filter(each -> !each.lost())
                .map(each -> each.activePid().isPresent() ? SlotStatus.ACTIVE : SlotStatus.IDLE)
                .orElse(SlotStatus.GONE);
        // Pass no timeline, so that an offset from before a promotion is evaluated here instead of being left to the
        // task.
        OffsetCheck check = found.offsetCheck(pipeline, 0);
        Optional<TaskCode> code = failure.flatMap(TaskFailure::code);
        OffsetStatus offset;
        if (slot == SlotStatus.ACTIVE && connector == ConnectorStatus.RUNNING) {
            // Both positions are moving, so only a comparison with Kafka can show a gap.
            offset = check.ahead().isPresent() ? OffsetStatus.OTHER_HISTORY : OffsetStatus.COVERED;
        } else if (check.result() == OffsetCheck.Result.OTHER_SYSTEM) {
            offset = OffsetStatus.OTHER_SYSTEM;
        } else if (check.ahead().isPresent() || code.equals(Optional.of(TaskCode.OFFSET_OF_ANOTHER_SERVER))) {
            offset = OffsetStatus.OTHER_HISTORY;
        } else {
            // Without an offset, nothing shows that the registry's positions are from this server.
            boolean comparable = check.offset().isPresent()
                    || found.slot()
                            .flatMap(ReplicationSlot::confirmed)
                            .equals(found.server().registered());
            offset = comparable
                            && check.result() == OffsetCheck.Result.COVERED
                            && code.filter(GAP_CODES::contains).isEmpty()
                    ? OffsetStatus.COVERED
                    : OffsetStatus.GAP;
        }
        boolean dropped = found.server()
                .registration()
                .filter(SlotRegistration::wasDropped)
                .isPresent();
        return new RecoveryFacts(
                slot, offset, connector, found.server().replayPending(), dropped, failure, Optional.empty());
    }

    /**
     * Whether a delivered event proves the delivery of all that committed before it. Never on another system, where commit
     * timestamps are those of the restore.
     */
    boolean deliveryWasContiguous(boolean taskStopsAtGaps, boolean mayHavePassedGap) {
        return (offset == OffsetStatus.GAP || offset == OffsetStatus.OTHER_HISTORY)
                && taskStopsAtGaps
                && !mayHavePassedGap;
    }

    /**
     * Whether the offset cannot prove delivery, because events went missing beside a running task, or Kafka may have lost records.
     * For an own table, the task's failure can be the only sign of such a loss.
     */
    boolean contradictsOffset() {
        return slot == SlotStatus.ACTIVE
                || failure.filter(TaskFailure::mayReportKafkaLoss).isPresent();
    }

    /** Whether a recovery can read the slot without getting in the way of a task, which may be starting. */
    boolean isSlotFree() {
        return slot == SlotStatus.IDLE && connector != ConnectorStatus.RUNNING;
    }

    RecoveryFacts withSlot(SlotStatus status) {
        return new RecoveryFacts(status, offset, connector, replayPending, dropped, failure, formerDelivery);
    }

    RecoveryFacts withReplayPending() {
        return new RecoveryFacts(slot, offset, connector, true, dropped, failure, formerDelivery);
    }

    RecoveryFacts withFormerDelivery(Optional<String> description) {
        return new RecoveryFacts(slot, offset, connector, replayPending, dropped, failure, description);
    }
}
