package io.outboxcdc.health.state;

import io.outboxcdc.pipeline.check.finding.DestructiveStep;
import io.outboxcdc.pipeline.check.finding.Evidence;
import io.outboxcdc.pipeline.model.ExpectedSlot;

import java.time.Duration;
import java.util.Optional;

/** The states of a slot whose client may be anything: a standby, a subscription, or a CDC program. */
final class PlainStates {

    /** Outlasts a deployment, a failover and most maintenance. */
    private static final Duration ABANDONED_AFTER = Duration.ofMinutes(45);

    private PlainStates() {}

    /** Why a slot needs no client that makes progress. Only its WAL can then raise an alert. */
    static Optional<String> whyPassive(Observation sample) {
        if (sample.expected().isReadByConnector() || sample.slot().isEmpty()) {
            return Optional.empty();
        }
        SlotFacts slot = sample.slot().get();
        if (slot.slot().synced()) {
            return Optional.of("it is synchronized from the primary");
        }
        if (slot.temporary()) {
            return Optional.of("it is temporary, and ends with its session");
        }
        if (slot.copiesTable()) {
            return Optional.of("a subscription uses it to copy a table");
        }
        if (slot.active() || !sample.expected().isDiscovered()) {
            return Optional.empty();
        }
        if (isOnStandby(sample) && !sample.retention().isOverdue()) {
            return Optional.of("it is inactive on a standby, as a copy for failover is");
        }
        return slot.slot().restart().isEmpty() ? Optional.of("it has not reserved WAL yet") : Optional.empty();
    }

    /** Replaces the advice that assumes an outbox. */
    static StateFinding adapt(StateFinding finding, Observation sample) {

        String client = client(sample);
        return finding.with(
                switch (finding.state()) {
                    case MISSING ->
                        Steps.of(
                                "Recreate the slot and resynchronize its client, or remove it from the monitor's configuration.");
                    case LOST -> Steps.of(whenLost(sample));
                    case INACTIVE ->
                        Steps.of(
                                (isOnStandby(sample)
                                                ? "A copy for failover would advance, so a switchover may have left this slot on the standby. "
                                                : "")
                                        + "Start " + client + ", or read its log if it is running."
                                        + ifScheduled(sample),
                                removal(sample));
                    case HUNG_CLIENT, STALLED_DOWNSTREAM, BACKPRESSURE ->
                        sample.waitsForDecoding()
                                ? finding.steps()
                                : Steps.of("Check " + client + " and its log.", removal(sample));
                    case RETAINING_WAL ->
                        Steps.of(whereToLook(sample.slot().orElseThrow()).orElse(finding.next()), removal(sample));
                    default -> finding.steps();
                });
    }

    private static String whenLost(Observation sample) {
        SlotFacts slot = sample.slot().orElseThrow();
        DestructiveStep step = new DestructiveStep(Evidence.invalidated());
        if (!slot.slot().logical()) {
            return step.recreateStandbySlot(slot.name());
        }
        if (slot.slot().synced()) {
            return "Check the slot on the primary. PostgreSQL replaces this copy once that slot is usable.";
        }
        return (isOnStandby(sample) ? "" : "For an outbox, run outboxctl slot recover. ")
                + step.dropLostSlot(slot.name());
    }

    private static String ifScheduled(Observation sample) {
        ExpectedSlot slot = sample.expected();
        return slot.isReadByConnector()
                        || isOnStandby(sample)
                        || !sample.slot().orElseThrow().slot().logical()
                ? ""
                : " If it runs on a schedule, set database." + slot.database() + ".slot." + slot.slot()
                        + ".cadence to its interval.";
    }

    private static Optional<String> whereToLook(SlotFacts slot) {
        if (slot.copiesTable()) {
            return Optional.of(
                    "The subscription removes the slot when the copy ends. Check pg_stat_progress_copy here, and pg_subscription_rel and the log on the subscriber.");
        }
        return slot.slot().synced()
                ? Optional.of("Check the slot on the primary, and sync_replication_slots on this standby.")
                : Optional.empty();
    }

    /** What messages call the slot's client. */
    static String client(Observation sample) {
        if (sample.expected().isReadByConnector()) {
            return "the connector";
        }
        return sample.slot()
                        .filter(slot -> !slot.slot().logical() && !slot.temporary())
                        .isPresent()
                ? "the standby"
                : "the client";
    }

    private static boolean isOnStandby(Observation sample) {
        return sample.server().value().filter(ServerFacts::inRecovery).isPresent();
    }

    /** The last step of the advice, which offers to remove the slot; empty text without evidence. */
    private static String removal(Observation sample) {
        SlotFacts slot = sample.slot().orElseThrow();
        boolean connects = slot.active() || sample.isReconnecting();
        return evidence(sample, slot)
                .map(DestructiveStep::new)
                .map(step -> slot.temporary()
                        ? step.endTemporarySlot(slot.name())
                        : slot.slot().logical() || connects
                                ? step.dropSlot(slot.name(), connects)
                                : step.dropStandbySlot(slot.name()))
                .orElse("");
    }

    private static Optional<Evidence> evidence(Observation sample, SlotFacts slot) {
        ServerFacts server = sample.server().value().orElseThrow();
        // WAL that the client has confirmed is retained for another reason.
        if (slot.slot().synced() || slot.unconfirmedBytes(server.flushed()) <= slot.heldBeforeConfirmBytes()) {
            return Optional.empty();
        }
        Retention retention = sample.retention();
        return Evidence.noProgress("The slot", retention.progress().stalledSeconds(), ABANDONED_AFTER)
                .filter(any -> retention.isOverdue() && !isInUse(sample, slot))
                .or(() -> Evidence.nearLimit(
                        slot.retainedBytes(server.head()),
                        Retention.Limits.of(server, true).space()));
    }

    /** Whether something shows that the slot is needed, although it does not advance. */
    private static boolean isInUse(Observation sample, SlotFacts slot) {
        boolean idleSession =
                slot.walsender().flatMap(SlotFacts.Walsender::waitEvent).equals(Optional.of("ClientRead"));
        return slot.copiesTable()
                || slot.released()
                || (slot.temporary() && !idleSession)
                || sample.waitsForDecoding()
                || sample.connectorFacts().isPresent();
    }
}
