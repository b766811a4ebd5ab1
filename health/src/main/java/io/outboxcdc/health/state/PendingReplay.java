package io.outboxcdc.health.state;

import io.outboxcdc.pipeline.postgres.slot.SlotRegistration;
import io.outboxcdc.sql.internal.task.Lsn;

import java.util.Optional;

/**
 * Skipped events that {@code outbox_slot} does not record yet. The evidence disappears when the connector resumes, and
 * retention would then delete the only copies.
 *
 * @param registered the slot's registration, which a replay replaces
 * @param movedTo the slot's position, if it was only advanced
 */
public record PendingReplay(Lsn registered, Optional<Lsn> movedTo) {

    /**
     * The replay that this sample shows to be needed. Empty if nothing was skipped, the replay is already recorded, the server is
     * a standby, or the slot is not registered.
     */
    public static Optional<PendingReplay> of(Observation sample) {
        return sample.registration()
                .filter(registration ->
                        !registration.replayPending() && sample.otherSlot().isEmpty())
                .map(SlotRegistration::position)
                .flatMap(registered -> since(registered, sample));
    }

    public static boolean isRecorded(Observation sample) {
        return sample.registration().filter(SlotRegistration::replayPending).isPresent();
    }

    private static Optional<PendingReplay> since(Lsn registered, Observation sample) {
        Mismatch mismatch = sample.mismatch();
        boolean skips = mismatch.skipped().isPresent() && !sample.isConnectorStopped();
        boolean gone = sample.slot().map(SlotFacts::isLost).orElse(true);
        if (gone || skips || sample.omittedEvents() > 0 || isUnpublished(sample)) {
            return Optional.of(new PendingReplay(registered, Optional.empty()));
        }
        // A stale offset still shows a gap after the events were replayed.
        return mismatch.gap()
                .filter(gap -> gap.slot().isAfter(registered))
                .map(gap -> new PendingReplay(registered, gap.madeAnew() ? Optional.empty() : Optional.of(gap.slot())));
    }

    /**
     * Whether the connector's settings skip the outbox's rows. Retention notices a fault of the registered publication by itself. A
     * table or a publication that was never seen is more likely a wrong name in the monitor's configuration.
     */
    private static boolean isUnpublished(Observation sample) {
        return sample.publication()
                .filter(facts -> sample.memory().publication().isPresent())
                .filter(facts -> facts.skips(sample.expected()))
                .filter(facts -> !facts.isOnlyFaultOfPublication()
                        || !sample.registration()
                                .map(SlotRegistration::publication)
                                .equals(Optional.of(facts.name())))
                .isPresent();
    }
}
