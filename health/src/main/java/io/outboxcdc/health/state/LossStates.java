package io.outboxcdc.health.state;

import io.outboxcdc.pipeline.Words;
import io.outboxcdc.pipeline.binding.Misdirection;
import io.outboxcdc.pipeline.check.finding.DestructiveStep;
import io.outboxcdc.pipeline.check.finding.Evidence;
import io.outboxcdc.pipeline.connect.TaskFailure;
import io.outboxcdc.pipeline.connect.offset.Gap;
import io.outboxcdc.pipeline.postgres.slot.SlotRegistration;

import java.util.Optional;

/** Detects the states in which events are skipped: the slot is missing or lost, or disagrees with the offset. */
final class LossStates {

    private LossStates() {}

    static StateFinding missing(Observation sample, ServerFacts server) {
        String missing = "there is no logical slot " + sample.expected().slot() + " in this database";
        if (sample.registration().filter(SlotRegistration::wasDropped).isPresent() && !server.inRecovery()) {
            return new StateFinding(
                    SlotState.MISSING,
                    "the monitor has dropped slot " + sample.expected().slot() + " before its WAL filled the disk",
                    "Remove what stalled the connector, and delete no outbox row. "
                            + RecoveryAdvice.or(
                                    "A monitor with the recovery's login then replays the events.", sample));
        }
        if (sample.otherSlot().isPresent()) {
            return new StateFinding(
                    SlotState.MISSING,
                    missing + ", and " + ConnectorCauses.readsAnother(sample),
                    ConnectorCauses.slotNameAdvice(sample));
        }
        Optional<Misdirection> wrong = sample.wrongDatabase();
        if (wrong.isPresent()) {
            return new StateFinding(
                    SlotState.MISSING,
                    missing + ", and " + wrong.get().problem(),
                    wrong.get().fix());
        }
        if (sample.serverChange().isPresent()) {
            return new StateFinding(
                    SlotState.MISSING,
                    missing + ", and " + sample.serverChange().get(),
                    "First check which servers the monitor and the connector connect to.");
        }
        // With a mistyped slot.name, a recovery would leave behind the slot that holds the events, retaining WAL.
        Optional<String> refusal = sample.failure()
                .filter(failure -> failure.origin() == TaskFailure.Origin.SETTINGS)
                .map(TaskFailure::cause);
        if (refusal.isPresent()) {
            return new StateFinding(
                    SlotState.MISSING, missing, "Correct the connector, whose task reports: " + refusal.get());
        }
        return new StateFinding(
                SlotState.MISSING,
                missing + (server.inRecovery() ? ", which is a standby" : ""),
                RecoveryAdvice.or("Recreate the slot and replay the events: " + replayAdvice(sample), sample));
    }

    static Optional<StateFinding> isLost(Observation sample, ServerFacts server, SlotFacts slot) {
        if (!slot.isLost() && !isReadDespiteInvalidation(server, slot)) {
            return Optional.empty();
        }
        String why = slot.invalidationReason()
                .map(reason -> "the server has invalidated it: " + reason)
                .orElse(
                        // PostgreSQL 16 marks every lost slot as conflicting, even on a primary.
                        slot.conflicting() && server.inRecovery()
                                ? "it conflicts with recovery"
                                : "the server has removed WAL that it needs (max_slot_wal_keep_size)");
        return StateFinding.of(
                SlotState.LOST,
                "the slot can never be read again: " + why,
                RecoveryAdvice.or("Recreate the slot and replay the events: " + replayAdvice(sample), sample));
    }

    /** A standby can return to its invalidated slot. PostgreSQL 16 then calls it unreserved, although it is far from the limit. */
    private static boolean isReadDespiteInvalidation(ServerFacts server, SlotFacts slot) {
        long limit = server.settings().maxSlotWalKeepBytes().orElse(Long.MAX_VALUE);
        return !slot.slot().logical()
                && slot.walStatus().equals("unreserved")
                && slot.retainedBytes(server.head()) < limit / 2;
    }

    static Optional<StateFinding> isOffsetAhead(Observation sample) {
        String next =
                "Do not restart the connector: Debezium's own class would skip everything up to that position. Find out whether this"
                        + " is the right server, restored or failed over.";
        if (sample.serverChange().isPresent()) {
            return StateFinding.of(
                    SlotState.OFFSET_AHEAD,
                    sample.serverChange().get(),
                    next
                            + " If it is, follow the restore procedure: the alert resolves when a slot is registered on it.");
        }
        return sample.mismatch()
                .ahead()
                .flatMap(ahead -> StateFinding.of(
                        SlotState.OFFSET_AHEAD,
                        "connector " + ConnectorCauses.name(sample) + " has stored position " + ahead.offset()
                                + ", and the server's WAL ends at " + ahead.head() + asLastSeen(sample),
                        next))
                .or(() -> willSkip(sample));
    }

    /**
     * Detects a stopped connector that would skip events. This precedes INACTIVE, whose advice to start the connector would lose
     * them.
     */
    private static Optional<StateFinding> willSkip(Observation sample) {
        return sample.mismatch()
                .skipped()
                .filter(found -> sample.isConnectorStopped())
                .flatMap(found -> StateFinding.of(
                        SlotState.OFFSET_AHEAD,
                        found.describe(),
                        new DestructiveStep(Evidence.offsetSkipsEvents())
                                .deleteOffset(
                                        sample.connectorFacts().orElseThrow().name())));
    }

    static Optional<StateFinding> hasOffsetGap(Observation sample) {
        boolean deleted = sample.isOffsetKnown() && sample.storedOffset().isEmpty();
        return Mismatch.unattendedGap(sample)
                .map(gap -> gap.madeAnew()
                        ? recreatedSlot(sample, gap)
                        : deleted ? gapWithoutOffset(sample, gap) : gap(sample, gap));
    }

    private static StateFinding recreatedSlot(Observation sample, Gap gap) {
        return new StateFinding(
                SlotState.OFFSET_GAP,
                "the slot was dropped and recreated at " + gap.slot()
                        + ", but the connector had only reached " + gap.offset() + ": events in "
                        + Words.bytes(gap.bytes())
                        + " of WAL are not delivered, unless they were replayed",
                RecoveryAdvice.or(
                        "If outboxctl slot recreate is replaying them, or just did, this resolves by itself. Otherwise"
                                + " replay the events: " + replayAdvice(sample),
                        sample));
    }

    private static StateFinding gapWithoutOffset(Observation sample, Gap gap) {
        return new StateFinding(
                SlotState.OFFSET_GAP,
                "the slot was moved to " + gap.slot() + ", the connector had only reached " + gap.offset()
                        + ", and its stored offset was deleted: unless they were replayed, events in "
                        + Words.bytes(gap.bytes()) + " of WAL are lost",
                RecoveryAdvice.or(
                        "If the events were replayed, start the connector. Otherwise replay them first: "
                                + replayAdvice(sample),
                        sample));
    }

    private static StateFinding gap(Observation sample, Gap gap) {
        return new StateFinding(
                SlotState.OFFSET_GAP,
                "the slot is at " + gap.slot() + ", beyond position " + gap.offset()
                        + " that connector "
                        + ConnectorCauses.name(sample) + " has stored: " + Words.bytes(gap.bytes())
                        + " of WAL will never be delivered" + asLastSeen(sample),
                "Do not restart the connector or delete its offset. "
                        + RecoveryAdvice.or("Replay the events: " + replayAdvice(sample), sample));
    }

    /** Names no time to replay from, because no sample shows when the oldest undelivered event was written. */
    private static String replayAdvice(Observation sample) {
        return "run outboxctl slot recover " + sample.expected().slot() + ", which finds those that Kafka lacks."
                + " Without access to Kafka or Connect, see docs/how-to/recover-and-fail-over.md#recover-a-slot.";
    }

    private static String asLastSeen(Observation sample) {
        return sample.isOffsetKnown() ? "" : " (as last seen: the connector's current offset is unavailable)";
    }
}
