package io.outboxcdc.admin.internal.state;

import io.outboxcdc.admin.internal.state.ServerFacts.OpenWriter;
import io.outboxcdc.admin.internal.state.ServerFacts.StandbySlot;
import io.outboxcdc.admin.internal.state.SlotFacts.Walsender;

import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;

/** Determines a slot's state, by checks in the order of {@link SlotState}. */
public final class StateDecision {

    /** PostgreSQL's default, for servers that have the timeout switched off. */
    private static final double DEFAULT_SENDER_TIMEOUT_SECONDS = 60;

    private static final double MILLIS = 1000;
    private static final String AWAIT_DECODING = "Wait, and do not restart the connector: decoding would start over.";
    private static final String RAISE_THE_LIMIT = "Raise max_slot_wal_keep_size now if the disk has space";

    private final Thresholds thresholds;
    private final List<BiFunction<Observation, Found, Optional<StateFinding>>> checks = new ArrayList<>();

    private record Found(ServerFacts server, SlotFacts slot) {}

    public StateDecision(Thresholds thresholds) {
        this.thresholds = thresholds;
        checks.add(StateDecision::isLost);
        checks.add((sample, found) -> isOffsetAhead(sample));
        checks.add((sample, found) -> hasOffsetGap(sample));
        checks.add(StateDecision::isPublicationBroken);
        checks.add(StateDecision::isUnreserved);
        checks.add(this::isBlockedByStandby);
        checks.add((sample, found) -> isInactive(sample, found));
        checks.add(StateDecision::isHung);
        checks.add(this::isStalled);
        checks.add(this::isUnderBackpressure);
        checks.add(this::isHeldByTransaction);
        checks.add((sample, found) -> isCatchingUp(sample));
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
        if (slot.isEmpty() && sample.otherSlot().isPresent()) {
            return new StateFinding(
                    SlotState.MISSING,
                    "there is no logical slot " + sample.expected().slot() + " in this database, and "
                            + ConnectorCauses.readsAnother(sample),
                    ConnectorCauses.slotNameAdvice(sample));
        }
        if (slot.isEmpty() && sample.serverChange().isPresent()) {
            return new StateFinding(
                    SlotState.MISSING,
                    "there is no logical slot " + sample.expected().slot() + " in this database, and "
                            + sample.serverChange().get(),
                    "First check which servers the monitor and the connector connect to.");
        }
        if (slot.isEmpty()) {
            return new StateFinding(
                    SlotState.MISSING,
                    "there is no logical slot " + sample.expected().slot() + " in this database"
                            + (server.inRecovery() ? ", which is a standby" : ""),
                    "Recreate the slot and replay the events: " + replayAdvice(sample));
        }
        Found found = new Found(server, slot.get());
        return checks.stream()
                .map(check -> check.apply(sample, found))
                .flatMap(Optional::stream)
                .findFirst()
                .orElseGet(() -> new StateFinding(SlotState.OK, "the connector is up to date", ""));
    }

    private static Optional<StateFinding> isLost(Observation sample, Found found) {
        if (!found.slot.isLost()) {
            return Optional.empty();
        }
        String why = found.slot
                .invalidationReason()
                .map(reason -> "the server has invalidated it: " + reason)
                .orElse(
                        // PostgreSQL 16 marks every lost slot as conflicting, even on a primary.
                        found.slot.conflicting() && found.server.inRecovery()
                                ? "it conflicts with recovery"
                                : "the server has removed WAL that it needs (max_slot_wal_keep_size)");
        return finding(
                SlotState.LOST,
                "the slot can never be read again: " + why,
                "Recreate the slot and replay the events: " + replayAdvice(sample));
    }

    private static Optional<StateFinding> isOffsetAhead(Observation sample) {
        String next =
                "Do not restart the connector: Debezium's own class would skip everything up to that position. Find out whether this"
                        + " is the right server, restored or failed over.";
        if (sample.serverChange().isPresent()) {
            return finding(
                    SlotState.OFFSET_AHEAD,
                    sample.serverChange().get(),
                    next
                            + " If it is, follow the restore procedure: the alert resolves when a slot is registered on it.");
        }
        return sample.mismatch()
                .ahead()
                .flatMap(ahead -> finding(
                        SlotState.OFFSET_AHEAD,
                        "connector " + ConnectorCauses.name(sample) + " has stored position " + ahead.offset()
                                + ", and the server's WAL ends at " + ahead.head() + asLastSeen(sample),
                        next))
                .or(() -> willSkip(sample));
    }

    /** Reported before INACTIVE, whose advice to start the connector would lose events. */
    private static Optional<StateFinding> willSkip(Observation sample) {
        return sample.mismatch()
                .skipped()
                .filter(found -> Mismatch.isStopped(sample))
                .flatMap(found -> finding(
                        SlotState.OFFSET_AHEAD,
                        found.describe(),
                        "Delete the offset of connector " + ConnectorCauses.name(sample)
                                + " before you start it: it then resumes at the slot's position."));
    }

    private static Optional<StateFinding> hasOffsetGap(Observation sample) {
        boolean deleted = sample.isOffsetKnown() && sample.storedOffset().isEmpty();
        return Gap.unattended(sample)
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
                "If outboxctl slot recreate is replaying them, or just did, this resolves by itself. Otherwise"
                        + " replay the events: " + replayAdvice(sample)
                        + " After a manual replay, register the slot: DELETE FROM outbox_slot WHERE slot_name = '"
                        + sample.expected().slot() + "', then apply 50_grants.sql.");
    }

    private static StateFinding gapWithoutOffset(Observation sample, Gap gap) {
        return new StateFinding(
                SlotState.OFFSET_GAP,
                "the slot was moved to " + gap.slot() + ", the connector had only reached " + gap.offset()
                        + ", and its stored offset was deleted: unless they were replayed, events in "
                        + Words.bytes(gap.bytes()) + " of WAL are lost",
                "If the events were replayed, start the connector. Otherwise replay them first: "
                        + replayAdvice(sample));
    }

    private static StateFinding gap(Observation sample, Gap gap) {
        return new StateFinding(
                SlotState.OFFSET_GAP,
                "the slot is at " + gap.slot() + ", beyond position " + gap.offset()
                        + " that connector "
                        + ConnectorCauses.name(sample) + " has stored: " + Words.bytes(gap.bytes())
                        + " of WAL will never be delivered" + asLastSeen(sample),
                "Do not restart the connector or delete its offset. Replay" + " the events: " + replayAdvice(sample));
    }

    /** The position of an advanced or recreated slot does not show what was delivered. */
    private static String replayAdvice(Observation sample) {
        return "outboxctl slot recover does that in one step."
                + " Without Connect's REST API, use outboxctl slot recreate --replay-since TIME, where TIME is that of the last event known to be in"
                + " Kafka minus your longest transaction"
                + sample.memory()
                        .lastActive()
                        .filter(last ->
                                sample.slot().map(slot -> !slot.active()).orElse(true))
                        .map(last -> "; the slot was last read at " + last.truncatedTo(ChronoUnit.SECONDS))
                        .orElse("")
                + ".";
    }

    private static String asLastSeen(Observation sample) {
        return sample.isOffsetKnown() ? "" : " (as last seen: the connector's current offset is unavailable)";
    }

    /** Includes the states that this one would hide: UNRESERVED and INACTIVE. */
    private static Optional<StateFinding> isPublicationBroken(Observation sample, Found found) {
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
                .flatMap(position -> finding(
                        SlotState.PUBLICATION_BROKEN,
                        "publication "
                                + sample.publication()
                                        .map(PublicationFacts::name)
                                        .orElse(sample.expected().publication())
                                + " was dropped and recreated, and the slot has not passed position " + position
                                + " yet: earlier rows are stuck or skipped",
                        "Run outboxctl verify and replay the missing events."));
    }

    private static Optional<StateFinding> isUnreserved(Observation sample, Found found) {
        if (!found.slot.walStatus().equals("unreserved")) {
            return Optional.empty();
        }
        return finding(
                SlotState.UNRESERVED,
                "the slot needs " + Words.bytes(found.slot.retainedBytes(found.server.head()))
                        + " of WAL, more than max_slot_wal_keep_size: the next checkpoint may drop it"
                        + (found.slot.active() ? "" : "; " + ConnectorCauses.whyInactive(sample)),
                RAISE_THE_LIMIT + ", and get the connector running.");
    }

    private Optional<StateFinding> isBlockedByStandby(Observation sample, Found found) {
        if (!found.slot.slot().failover()) {
            return Optional.empty();
        }
        Optional<StandbySlot> down = found.server.standbySlots().stream()
                .filter(standby -> !standby.active())
                .findFirst();
        if (sample.memory().standbyWaits() < 2 && (down.isEmpty() || !found.slot.active())) {
            return Optional.empty();
        }
        String who = down.map(standby ->
                        "standby slot " + standby.name() + (standby.present() ? " is inactive" : " does not exist"))
                .orElse("a standby has not confirmed yet");
        return finding(
                SlotState.BLOCKED_BY_STANDBY,
                "the server sends only WAL that the standbys in synchronized_standby_slots have received: " + who,
                "Start the standby, or remove it from synchronized_standby_slots.");
    }

    private static Optional<StateFinding> isInactive(Observation sample, Found found) {
        if (found.slot.active()) {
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

    private static Optional<StateFinding> isHung(Observation sample, Found found) {
        double timeout = found.server.settings().walSenderTimeoutMillis() / MILLIS;
        double bound = (timeout > 0 ? timeout : DEFAULT_SENDER_TIMEOUT_SECONDS) / 2;
        Optional<Walsender> sender = found.slot.walsender();
        // Within a large transaction, the walsender itself reads replies only after half of the timeout.
        if (sender.isEmpty()
                || sample.waitsForDecoding()
                || sender.get().replyAgeSeconds().orElse(0) <= bound) {
            return Optional.empty();
        }
        return finding(
                SlotState.HUNG_CLIENT,
                "the client at " + sender.get().client() + " is connected but has not responded for "
                        + Words.duration(sender.get().replyAgeSeconds().getAsDouble()),
                timeout > 0
                        ? "The server ends the connection after " + Words.duration(timeout)
                                + ". Check the worker process."
                        : "wal_sender_timeout is off, so the server waits indefinitely. Check the worker process.");
    }

    private Optional<StateFinding> isStalled(Observation sample, Found found) {
        long unconfirmed = found.slot.unconfirmedBytes(found.server.flushed());
        Optional<String> paused = sample.connectorFacts()
                .map(ConnectorFacts::state)
                .filter(state -> state.equals("PAUSED") && sample.otherSlot().isEmpty());
        if (unconfirmed > 0 && paused.isPresent()) {
            String why = "connector " + ConnectorCauses.name(sample)
                    + " is PAUSED: it delivers nothing, and its slot retains WAL";
            return Optional.of(new StateFinding(SlotState.STALLED_DOWNSTREAM, why, "Resume the connector.", why));
        }
        if (unconfirmed == 0 || !sample.isStalledFor(thresholds.stalledAfter())) {
            return Optional.empty();
        }
        String why = ConnectorCauses.whyNothingIsConfirmed(sample);
        if (sample.isIdleWithoutHeartbeats()) {
            return Optional.of(new StateFinding(
                    SlotState.STALLED_DOWNSTREAM,
                    "the slot retains " + Words.bytes(unconfirmed) + " of unconfirmed WAL: " + why,
                    "Enable heartbeats to release it. outboxctl verify shows whether all events are delivered.",
                    why));
        }
        return Optional.of(new StateFinding(
                SlotState.STALLED_DOWNSTREAM,
                "the connector is connected but has confirmed nothing for "
                        + Words.duration(sample.standstill()) + ", with " + Words.bytes(unconfirmed) + " to confirm: "
                        + why,
                sample.waitsForDecoding() && !sample.isKafkaDown()
                        ? AWAIT_DECODING
                        : sample.heartbeatsArrive()
                                ? "Check the connector's log for the cause."
                                : "Check the Kafka brokers, then the connector's log.",
                why));
    }

    private Optional<StateFinding> isUnderBackpressure(Observation sample, Found found) {
        long unsent = found.slot.walsender().map(Walsender::unsentBytes).orElse(0L);
        if (sample.memory().writeWaits() < 2 || unsent < thresholds.unsentBytes()) {
            return Optional.empty();
        }
        return finding(
                SlotState.BACKPRESSURE,
                "the connector cannot keep up with writes: " + Words.bytes(unsent) + " of WAL are not yet sent",
                "If this persists, check the worker's CPU and Kafka's produce latency.");
    }

    private Optional<StateFinding> isHeldByTransaction(Observation sample, Found found) {
        Optional<OpenWriter> oldest = found.server.writers().stream().findFirst();
        if (found.slot.heldBeforeConfirmBytes() < thresholds.heldByTransactionBytes()
                || oldest.isEmpty()
                || oldest.get().seconds() < thresholds.writerAge().toSeconds()
                || sample.lag().seconds() > thresholds.catchingUpLag().toSeconds()) {
            return Optional.empty();
        }
        return finding(
                SlotState.HELD_BY_TRANSACTION,
                "the connector is up to date; " + Words.bytes(found.slot.heldBeforeConfirmBytes())
                        + " of WAL are held by " + oldest.get().describe(),
                oldest.get().remedy() + " The connector is not the cause.");
    }

    private Optional<StateFinding> isCatchingUp(Observation sample) {
        if (sample.lag().seconds() <= thresholds.catchingUpLag().toSeconds()) {
            return Optional.empty();
        }
        return finding(
                SlotState.CATCHING_UP,
                "the connector is " + (sample.lag().atLeast() ? "at least " : "")
                        + Words.duration(sample.lag().seconds()) + " behind and "
                        + (sample.isStalledFor(thresholds.catchingUpLag())
                                ? "has confirmed nothing for " + Words.duration(sample.standstill())
                                : "is making progress")
                        + (sample.waitsForDecoding() ? ": " + ConnectorCauses.DECODING : ""),
                sample.waitsForDecoding() ? AWAIT_DECODING : "");
    }

    private static Optional<StateFinding> finding(SlotState state, String cause, String next) {
        return Optional.of(new StateFinding(state, cause, next));
    }
}
