package io.outboxcdc.admin.internal.state;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;

/** Determines a slot's state, by checks in the order of {@link SlotState}. */
public final class StateDecision {

    private static final String RAISE_THE_LIMIT = "Raise max_slot_wal_keep_size now if the disk has space";

    private final List<BiFunction<Observation, ExistingSlot, Optional<StateFinding>>> checks = new ArrayList<>();

    public StateDecision(Thresholds thresholds) {
        ProgressStates progress = new ProgressStates(thresholds);
        checks.add(LossStates::isLost);
        checks.add((sample, found) -> LossStates.isOffsetAhead(sample));
        checks.add((sample, found) -> LossStates.hasOffsetGap(sample));
        checks.add(StateDecision::isPublicationBroken);
        checks.add(StateDecision::isUnreserved);
        checks.add(progress::isBlockedByStandby);
        checks.add((sample, found) -> isInactive(sample, found));
        checks.add(ProgressStates::isHung);
        checks.add(progress::isStalled);
        checks.add(progress::isUnderBackpressure);
        checks.add(progress::isHeldByTransaction);
        checks.add((sample, found) -> progress.isCatchingUp(sample));
    }

    public StateFinding of(Observation sample) {
        StateFinding finding = decide(sample);
        return sample.usesDebeziumServer() ? DebeziumServerAdvice.adapt(finding, sample) : finding;
    }

    private StateFinding decide(Observation sample) {
        if (sample.server() instanceof Reading.Unknown<ServerFacts> unknown) {
            return new StateFinding(
                    SlotState.UNKNOWN,
                    "the database cannot be read: " + unknown.why(),
                    "Check that the server is running and accepts the monitor's connection.");
        }
        ServerFacts server = sample.server().value().orElseThrow();
        Optional<SlotFacts> slot = sample.slot();
        if (slot.isEmpty()) {
            return LossStates.missing(sample, server);
        }
        ExistingSlot found = new ExistingSlot(server, slot.get());
        return checks.stream()
                .map(check -> check.apply(sample, found))
                .flatMap(Optional::stream)
                .findFirst()
                .orElseGet(() -> new StateFinding(SlotState.OK, "the connector is up to date", ""));
    }

    /** The finding also describes an UNRESERVED or INACTIVE slot, because this state would hide those. */
    private static Optional<StateFinding> isPublicationBroken(Observation sample, ExistingSlot found) {
        Optional<StateFinding> broken = whyNothingIsPublished(sample);
        if (broken.isEmpty()) {
            return broken;
        }
        String cause = broken.get().cause() + "; and ";
        String next = broken.get().next();
        return isUnreserved(sample, found)
                .map(hidden -> new StateFinding(
                        SlotState.PUBLICATION_BROKEN,
                        cause + hidden.cause(),
                        RAISE_THE_LIMIT + ". " + next + " Then get the connector running."))
                .or(() -> isInactive(sample, found)
                        .map(hidden -> new StateFinding(
                                SlotState.PUBLICATION_BROKEN,
                                cause + hidden.cause(),
                                next + " After that: " + hidden.next(),
                                hidden.reason())))
                .or(() -> broken);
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
        return sample.memory()
                .publicationMadeAnew()
                .flatMap(position -> StateFinding.of(
                        SlotState.PUBLICATION_BROKEN,
                        "publication "
                                + sample.publication()
                                        .map(PublicationFacts::name)
                                        .orElse(sample.expected().publication())
                                + " was dropped and recreated, and the slot has not passed position " + position
                                + " yet: earlier rows are stuck or skipped",
                        "Run outboxctl verify and replay the missing events."));
    }

    private static Optional<StateFinding> isUnreserved(Observation sample, ExistingSlot found) {
        if (!found.slot().walStatus().equals("unreserved")) {
            return Optional.empty();
        }
        return StateFinding.of(
                SlotState.UNRESERVED,
                "the slot needs "
                        + Words.bytes(found.slot().retainedBytes(found.server().head()))
                        + " of WAL, more than max_slot_wal_keep_size: the next checkpoint may drop it"
                        + (found.slot().active() ? "" : "; " + ConnectorCauses.whyInactive(sample)),
                RAISE_THE_LIMIT + ", and get the connector running.");
    }

    private static Optional<StateFinding> isInactive(Observation sample, ExistingSlot found) {
        if (found.slot().active()) {
            return Optional.empty();
        }
        String why = ConnectorCauses.whyInactive(sample);
        if (sample.otherSlot().isPresent()) {
            return Optional.of(new StateFinding(SlotState.INACTIVE, why, ConnectorCauses.slotNameAdvice(sample), why));
        }
        return Optional.of(new StateFinding(
                SlotState.INACTIVE,
                why,
                (sample.pointsToKafka() && !ConnectorCauses.isStoppedOrPaused(sample)
                                ? "Check the Kafka brokers first, then get the connector running"
                                : "Get the connector running")
                        + "; until then the server keeps all WAL for it.",
                why));
    }
}
