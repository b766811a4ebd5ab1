package io.outboxcdc.health.state;

import io.outboxcdc.pipeline.Reading;
import io.outboxcdc.pipeline.Step;
import io.outboxcdc.pipeline.Words;
import io.outboxcdc.pipeline.check.finding.CommandHints;

import java.util.List;
import java.util.Optional;

/** Determines a slot's state, by checks in the order of {@link SlotState}. */
public record StateDecision(Thresholds thresholds) {

    private static final String AWAITS_RESTART_POINT =
            "PostgreSQL releases confirmed WAL only once the transactions in it have ended, and the client has confirmed a later write."
                    + " If the primary is idle, make one:\nSELECT pg_current_xact_id();";

    public StateFinding of(Observation sample) {
        StateFinding finding = ConnectorCauses.withStatus(withRetention(decide(sample), sample), sample);
        if (!sample.expected().servesOutbox() && finding.state() != SlotState.OK) {
            return PlainStates.adapt(finding, sample);
        }
        return sample.usesDebeziumServer() ? DebeziumServerAdvice.adapt(finding, sample) : finding;
    }

    /** No explanation makes a slot OK while its WAL piles up. */
    private static StateFinding withRetention(StateFinding finding, Observation sample) {
        Retention retention = sample.retention();
        if (finding.state() != SlotState.OK || !retention.isOverdue()) {
            return finding;
        }
        String cause = "it retains " + retention.describe() + "; " + finding.cause();
        if (!retention.isCostly()) {
            return new StateFinding(SlotState.OK, cause, finding.steps());
        }
        if (sample.slot()
                .filter(slot -> slot.heldBeforeConfirmBytes() >= retention.bytes())
                .isPresent()) {
            return new StateFinding(SlotState.RETAINING_WAL, cause, AWAITS_RESTART_POINT);
        }
        String process = sample.slot()
                .map(slot -> slot.slot().client())
                .filter(client -> !client.isEmpty())
                .map(client -> " (" + Steps.inline(client) + ")")
                .orElse("");
        return new StateFinding(
                SlotState.RETAINING_WAL,
                cause,
                Steps.after("Check " + PlainStates.client(sample) + process + " and its log.", finding.steps()));
    }

    private StateFinding decide(Observation sample) {
        if (sample.server() instanceof Reading.Unknown<ServerFacts> unknown) {
            return new StateFinding(
                    SlotState.UNKNOWN,
                    "the database cannot be read: " + unknown.why(),
                    "Check that the server is running and accepts the monitor's connection.");
        }
        ServerFacts server = sample.server().value().orElseThrow();
        if (sample.slot().isEmpty()) {
            return LossStates.missing(sample, server);
        }
        SlotFacts slot = sample.slot().get();
        return LossStates.isLost(sample, server, slot)
                .or(() -> LossStates.isOffsetAhead(sample))
                .or(() -> LossStates.hasOffsetGap(sample))
                .orElseGet(() -> withPublication(sample, ofUsableSlot(sample, server, slot)));
    }

    private StateFinding ofUsableSlot(Observation sample, ServerFacts server, SlotFacts slot) {
        ProgressStates progress = new ProgressStates(sample, server, slot, thresholds);
        return isUnreserved(sample, server, slot)
                .or(progress::isBeingCreated)
                .or(() -> PlainStates.whyPassive(sample).map(why -> new StateFinding(SlotState.OK, why, "")))
                .or(progress::isBlockedByStandby)
                .or(progress::isRecovering)
                .or(progress::isReconnecting)
                .or(() -> isInactive(sample))
                .or(progress::isHung)
                .or(progress::isStalled)
                .or(progress::isUnderBackpressure)
                .or(progress::isHeldByTransaction)
                .or(progress::isCatchingUp)
                .orElseGet(progress::healthy);
    }

    /** A broken publication takes precedence, but its finding still describes the slot's own state. */
    private static StateFinding withPublication(Observation sample, StateFinding own) {
        Optional<StateFinding> broken =
                sample.expected().servesOutbox() ? whyNothingIsPublished(sample) : Optional.empty();
        if (own.state() == SlotState.OK) {
            return broken.or(() -> awaitsComparison(sample)).orElse(own);
        }
        if (broken.isEmpty()) {
            return own;
        }
        List<Step> remedy = own.state() == SlotState.UNRESERVED
                ? Steps.of(
                        WalAllowance.whenExceeded(
                                sample.server().value().orElseThrow(),
                                sample.slot().orElseThrow()),
                        broken.get().next() + " Then get the connector running.")
                : Steps.after(broken.get().next() + (own.steps().isEmpty() ? "" : " After that:"), own.steps());
        String cause = broken.get().cause() + "; and " + own.cause();
        return new StateFinding(SlotState.PUBLICATION_BROKEN, cause, cause, remedy, own.reason());
    }

    private static Optional<StateFinding> whyNothingIsPublished(Observation sample) {
        Optional<StateFinding> broken = sample.publication()
                .flatMap(facts -> facts.problem()
                        .map(problem -> new StateFinding(
                                SlotState.PUBLICATION_BROKEN,
                                ConnectorCauses.readsAnother(sample, facts) + problem,
                                facts.remedy())));
        if (broken.isPresent()) {
            return broken;
        }
        return sample.omittedEvents() == 0
                ? Optional.empty()
                : StateFinding.of(
                        SlotState.PUBLICATION_BROKEN,
                        "the publication was changed, and Kafka lacks " + Words.count(sample.omittedEvents(), "event"),
                        RecoveryAdvice.or("Run " + recover(sample) + ", which replays them.", sample));
    }

    /** Some teams recreate their publication at each deployment, so a change alone is no fault of the slot. */
    private static Optional<StateFinding> awaitsComparison(Observation sample) {
        return sample.uncompared()
                .flatMap(rows -> StateFinding.of(
                        SlotState.OK,
                        "the publication was changed, and no comparison with Kafka has ruled out skipped events"
                                + (rows.obstacle().isEmpty() ? "" : ": " + rows.obstacle()),
                        "With access to Connect and Kafka, the monitor compares by itself. If this persists, run "
                                + recover(sample) + "."));
    }

    private static String recover(Observation sample) {
        return "outboxctl slot recover"
                + sample.expected()
                        .connector()
                        .map(connector -> CommandHints.option("--connector", connector.name()))
                        .orElse(" " + sample.expected().slot());
    }

    private static Optional<StateFinding> isUnreserved(Observation sample, ServerFacts server, SlotFacts slot) {
        if (!slot.walStatus().equals("unreserved")) {
            return Optional.empty();
        }
        return StateFinding.of(
                SlotState.UNRESERVED,
                "the slot needs "
                        + Words.bytes(slot.retainedBytes(server.head()))
                        + " of WAL, more than max_slot_wal_keep_size: the next checkpoint may drop it"
                        + (slot.active()
                                ? ""
                                : "; " + ConnectorCauses.whyInactive(sample).describe()),
                "Check " + PlainStates.client(sample) + ". " + WalAllowance.whenExceeded(server, slot));
    }

    private static Optional<StateFinding> isInactive(Observation sample) {
        if (sample.isSlotActive() || sample.isSlotReleased()) {
            return Optional.empty();
        }
        ConnectorCauses.Inactivity cause = ConnectorCauses.whyInactive(sample);
        String next = sample.otherSlot().isPresent()
                ? ConnectorCauses.slotNameAdvice(sample)
                : RecoveryAdvice.beforeResume(sample).orElseGet(() -> ConnectorCauses.howToStart(sample));
        return Optional.of(
                new StateFinding(SlotState.INACTIVE, cause.describe(), cause.why(), Steps.of(next), cause.describe()));
    }
}
