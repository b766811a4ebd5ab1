package io.outboxcdc.health.internal.state;

import io.outboxcdc.admin.internal.state.Words;
import io.outboxcdc.health.internal.state.ServerFacts.OpenWriter;
import io.outboxcdc.health.internal.state.ServerFacts.StandbySlot;
import io.outboxcdc.health.internal.state.SlotFacts.Walsender;

import java.util.Optional;

/** Detects the states in which a usable slot advances slowly, stalls or retains WAL. */
record ProgressStates(Observation sample, ServerFacts server, SlotFacts slot, Thresholds thresholds) {

    /** PostgreSQL's default, for servers that have the timeout switched off. */
    private static final double DEFAULT_SENDER_TIMEOUT_SECONDS = 60;

    private static final double MILLIS = 1000;
    private static final String AWAIT_DECODING = "Wait, and do not restart the connector: decoding would start over.";

    Optional<StateFinding> isBlockedByStandby() {
        if (!slot.slot().failover()) {
            return Optional.empty();
        }
        Optional<StandbySlot> down = server.standbySlots().stream()
                .filter(standby -> !standby.active())
                .findFirst();
        if (sample.memory().standbyWaits() < 2 && (down.isEmpty() || !slot.active())) {
            return Optional.empty();
        }
        String who = down.map(standby ->
                        "standby slot " + standby.name() + (standby.present() ? " is inactive" : " does not exist"))
                .orElse("a standby has not confirmed yet");
        return StateFinding.of(
                SlotState.BLOCKED_BY_STANDBY,
                "the server sends only WAL that the standbys in synchronized_standby_slots have received: " + who,
                "Start the standby, or remove it from synchronized_standby_slots.");
    }

    Optional<StateFinding> isHung() {
        double timeout = server.settings().walSenderTimeoutMillis() / MILLIS;
        double bound = (timeout > 0 ? timeout : DEFAULT_SENDER_TIMEOUT_SECONDS) / 2;
        Optional<Walsender> sender = slot.walsender();
        // Within a large transaction, the walsender itself reads replies only after half of the timeout.
        if (sender.isEmpty()
                || sample.waitsForDecoding()
                || sender.get().replyAgeSeconds().orElse(0) <= bound) {
            return Optional.empty();
        }
        return StateFinding.of(
                SlotState.HUNG_CLIENT,
                "the client at " + sender.get().client() + " is connected but has not responded for "
                        + Words.duration(sender.get().replyAgeSeconds().getAsDouble()),
                timeout > 0
                        ? "The server ends the connection after " + Words.duration(timeout)
                                + ". Check the worker process."
                        : "wal_sender_timeout is off, so the server waits indefinitely. Check the worker process.");
    }

    Optional<StateFinding> isStalled() {
        long unconfirmed = slot.unconfirmedBytes(server.flushed());
        if (unconfirmed > 0
                && sample.isConnector("PAUSED")
                && sample.otherSlot().isEmpty()) {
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

    Optional<StateFinding> isUnderBackpressure() {
        long unsent = slot.walsender().map(Walsender::unsentBytes).orElse(0L);
        if (sample.memory().writeWaits() < 2 || unsent < thresholds.unsentBytes()) {
            return Optional.empty();
        }
        return StateFinding.of(
                SlotState.BACKPRESSURE,
                "the connector cannot keep up with writes: " + Words.bytes(unsent) + " of WAL are not yet sent",
                "If this persists, check the worker's CPU and Kafka's produce latency.");
    }

    Optional<StateFinding> isHeldByTransaction() {
        Optional<OpenWriter> oldest = server.writers().stream().findFirst();
        if (slot.heldBeforeConfirmBytes() < thresholds.heldByTransactionBytes()
                || oldest.isEmpty()
                || oldest.get().seconds() < thresholds.writerAge().toSeconds()
                || sample.lag().seconds() > thresholds.catchingUpLag().toSeconds()) {
            return Optional.empty();
        }
        return StateFinding.of(
                SlotState.HELD_BY_TRANSACTION,
                "the connector is up to date; " + Words.bytes(slot.heldBeforeConfirmBytes()) + " of WAL are held by "
                        + oldest.get().describe(),
                oldest.get().remedy() + " The connector is not the cause.");
    }

    Optional<StateFinding> isCatchingUp() {
        if (sample.lag().seconds() <= thresholds.catchingUpLag().toSeconds()) {
            return Optional.empty();
        }
        return StateFinding.of(
                SlotState.CATCHING_UP,
                "the connector is " + (sample.lag().atLeast() ? "at least " : "")
                        + Words.duration(sample.lag().seconds()) + " behind and "
                        + (sample.isStalledFor(thresholds.catchingUpLag())
                                ? "has confirmed nothing for " + Words.duration(sample.standstill())
                                : "is making progress")
                        + (sample.waitsForDecoding() ? ": " + ConnectorCauses.DECODING : ""),
                sample.waitsForDecoding() ? AWAIT_DECODING : "");
    }
}
