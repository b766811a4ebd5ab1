package io.outboxcdc.health.state;

import io.outboxcdc.pipeline.check.finding.DestructiveStep;
import io.outboxcdc.pipeline.check.finding.Evidence;

import java.time.Duration;
import java.util.Optional;

/** Decides whether advice may offer to remove a slot that serves no outbox. */
final class SlotRemoval {

    /** Outlasts a deployment, a failover and most maintenance. */
    private static final Duration ABANDONED_AFTER = Duration.ofMinutes(45);

    private SlotRemoval() {}

    /** The last step of the advice; empty text without evidence. */
    static String offer(Observation sample) {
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
