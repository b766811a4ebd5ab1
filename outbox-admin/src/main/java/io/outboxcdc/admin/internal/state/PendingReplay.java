package io.outboxcdc.admin.internal.state;

import java.util.Optional;

/**
 * Events that a slot will seem to have confirmed although they were not delivered, while {@code outbox_slot} does not say so. What
 * shows it passes when the connector goes on; upkeep would then remove their last copies. Immutable.
 *
 * @param registered where the slot was registered; whoever has sent the events again registers it at another position
 * @param movedTo where the slot stands, when all that is wrong is that somebody has moved it
 */
public record PendingReplay(Lsn registered, Optional<Lsn> movedTo) {

    /** What a sample shows; empty also on a standby, and for a slot that upkeep does not go by. */
    public static Optional<PendingReplay> of(Observation sample) {
        return registration(sample)
                .filter(registration ->
                        !registration.replayPending() && sample.otherSlot().isEmpty())
                .map(SlotRegistration::position)
                .flatMap(registered -> since(registered, sample));
    }

    /** Whether {@code outbox_slot} says that the sample's slot owes events, whoever has noted it. */
    public static boolean isNoted(Observation sample) {
        return registration(sample).filter(SlotRegistration::replayPending).isPresent();
    }

    static Optional<SlotRegistration> registration(Observation sample) {
        return sample.server()
                .value()
                .filter(server -> !server.inRecovery())
                .map(server -> server.registered().get(sample.expected().slot()));
    }

    private static Optional<PendingReplay> since(Lsn registered, Observation sample) {
        Mismatch mismatch = sample.mismatch();
        boolean skips = mismatch.skipped().isPresent() && !Mismatch.isStopped(sample);
        boolean gone = sample.slot().map(SlotFacts::isLost).orElse(true);
        boolean publishedAnew = sample.memory()
                .publicationMadeAnew()
                .filter(position -> position.isAfter(registered))
                .isPresent();
        if (gone || skips || publishedAnew || isUnpublished(sample)) {
            return Optional.of(new PendingReplay(registered, Optional.empty()));
        }
        // A stale offset still shows a gap after the events were replayed.
        return mismatch.gap()
                .filter(gap -> gap.slot().isAfter(registered))
                .map(gap -> new PendingReplay(registered, gap.madeAnew() ? Optional.empty() : Optional.of(gap.slot())));
    }

    /** A table or a publication that was never seen is more likely a wrong name in the monitor's configuration. */
    private static boolean isUnpublished(Observation sample) {
        return sample.publication()
                .filter(facts -> sample.memory().publication().isPresent())
                .filter(facts -> facts.skips(sample.expected()))
                .isPresent();
    }
}
