package io.outboxcdc.health.state;

import io.outboxcdc.health.state.ServerFacts.StandbySlot;
import io.outboxcdc.health.state.SlotFacts.Walsender;
import io.outboxcdc.pipeline.Step;
import io.outboxcdc.pipeline.Words;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Detects the states in which a usable slot advances slowly, stalls or retains WAL. */
record ProgressStates(Observation sample, ServerFacts server, SlotFacts slot, Thresholds thresholds) {

    /** PostgreSQL's default, for servers that have the timeout switched off. */
    private static final double DEFAULT_SENDER_TIMEOUT_SECONDS = 60;

    private static final double MILLIS = 1000;
    private static final String RESUME = "Find out why it was paused or stopped, then run outboxctl resume.";
    private static final String AWAIT_DECODING = "Wait, and do not restart the connector: decoding would start over.";

    /** A recovery's progress is read from the stored offset, which is not requested at every sample. */
    private static final Duration RECOVERY_STALLED_AFTER = Duration.ofMinutes(3);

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

    Optional<StateFinding> isReconnecting() {
        String why = PlainStates.client(sample) + " reconnects without progress";
        return sample.isReconnecting()
                ? Optional.of(new StateFinding(
                        SlotState.STALLED_DOWNSTREAM,
                        why + ": it has confirmed nothing in " + sample.reconnections() + " attempts",
                        "Read its log for the error.",
                        why))
                : Optional.empty();
    }

    Optional<StateFinding> isHung() {
        double timeout = server.settings().walSenderTimeoutMillis() / MILLIS;
        // An idle subscription replies only when the server asks, after half of the timeout.
        double bound = (timeout > 0 ? timeout : DEFAULT_SENDER_TIMEOUT_SECONDS)
                * (sample.expected().isReadByConnector() ? 0.5 : 0.75);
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
        if (sample.reported().isHalted() && sample.otherSlot().isEmpty()) {
            String why = "connector " + ConnectorCauses.name(sample) + " is "
                    + sample.reported().connector() + ": it delivers nothing, and its slot retains WAL";
            return Optional.of(new StateFinding(
                    SlotState.STALLED_DOWNSTREAM,
                    why,
                    RecoveryAdvice.beforeResume(sample).orElse(RESUME),
                    why));
        }
        if (unconfirmed == 0 || !sample.isStalledFor(thresholds.stalledAfter())) {
            return Optional.empty();
        }
        String why = ConnectorCauses.whyNothingIsConfirmed(sample);
        return Optional.of(new StateFinding(
                SlotState.STALLED_DOWNSTREAM,
                PlainStates.client(sample)
                        + (slot.released() ? " has disconnected until it can deliver again, and" : " is connected but")
                        + " has confirmed nothing for "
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
        if (slot.released()) {
            return StateFinding.of(
                    SlotState.BACKPRESSURE,
                    ConnectorCauses.whyInactive(sample).describe(),
                    sample.reported().isHalted()
                            ? RecoveryAdvice.beforeResume(sample).orElse(RESUME)
                            : "It reconnects by itself. If this persists, read its log.");
        }
        long unsent = slot.walsender().map(Walsender::unsentBytes).orElse(0L);
        if (sample.memory().writeWaits() < 2 || unsent < thresholds.unsentBytes()) {
            return Optional.empty();
        }
        return StateFinding.of(
                SlotState.BACKPRESSURE,
                PlainStates.client(sample) + " cannot keep up with writes: " + Words.bytes(unsent)
                        + " of WAL are not yet sent",
                "If this persists, check the worker's CPU and Kafka's produce latency.");
    }

    Optional<StateFinding> isHeldByTransaction() {
        Optional<OpenWriter> oldest = OpenWriter.oldest(server, thresholds.writerAge());
        if (slot.heldBeforeConfirmBytes() < thresholds.heldByTransactionBytes()
                || oldest.isEmpty()
                || sample.lag().seconds() > thresholds.catchingUpLag().toSeconds()) {
            return Optional.empty();
        }
        return Optional.of(new StateFinding(
                SlotState.HELD_BY_TRANSACTION,
                PlainStates.client(sample) + " is up to date; " + Words.bytes(slot.heldBeforeConfirmBytes())
                        + " of WAL are held by " + oldest.get().describe(),
                remedy(oldest.get())));
    }

    /** A new logical slot has no position until the write transactions that were open at its creation have ended. */
    Optional<StateFinding> isBeingCreated() {
        if (!slot.slot().logical() || !slot.active() || slot.confirmed().isPresent()) {
            return Optional.empty();
        }
        String cause = "the slot is being created"
                + OpenWriter.oldest(server, Duration.ZERO)
                        .map(writer -> ", and waits for " + writer.describe())
                        .orElse("");
        return OpenWriter.oldest(server, thresholds.writerAge())
                .map(writer -> new StateFinding(SlotState.HELD_BY_TRANSACTION, cause, remedy(writer)))
                .or(() -> StateFinding.of(SlotState.OK, cause, ""));
    }

    private List<Step> remedy(OpenWriter writer) {
        return writer.remedy(server, slot.retainedBytes(server.head()), thresholds.writerAge());
    }

    Optional<StateFinding> isCatchingUp() {
        if (sample.lag().seconds() <= thresholds.catchingUpLag().toSeconds()) {
            return Optional.empty();
        }
        boolean fallsBehind = sample.retention().progress().fallsBehind();
        String next =
                fallsBehind ? "It reads more slowly than the server writes. Check its network, disk and CPU." : "";
        return StateFinding.of(
                SlotState.CATCHING_UP,
                PlainStates.client(sample) + " is " + (sample.lag().atLeast() ? "at least " : "")
                        + Words.duration(sample.lag().seconds()) + " behind and "
                        + (sample.isStalledFor(thresholds.catchingUpLag())
                                ? "has confirmed nothing for " + Words.duration(sample.standstill())
                                : fallsBehind ? "is falling further behind" : "is making progress")
                        + (sample.waitsForDecoding() ? ": " + ConnectorCauses.DECODING : ""),
                sample.waitsForDecoding() ? AWAIT_DECODING : next);
    }

    /** The slot does not advance while the task publishes a recovery's events. */
    Optional<StateFinding> isRecovering() {
        return sample.recovery()
                .filter(any -> sample.reported().taskRuns())
                .filter(any -> !sample.isKafkaDown() && !sample.isStalledFor(RECOVERY_STALLED_AFTER))
                .map(progress -> new StateFinding(
                        SlotState.CATCHING_UP,
                        progress.describe(),
                        "Wait; new events follow these. The count moves when the worker stores its offset."));
    }

    StateFinding healthy() {
        String client = PlainStates.client(sample);
        long unconfirmed = slot.unconfirmedBytes(server.flushed());
        boolean onlyReceived = unconfirmed > 0 && sample.idleUntil().equals(Optional.of(sample.now()));
        boolean quiet = sample.isQuiet()
                || (onlyReceived && sample.retention().isOverdue() && unconfirmed > slot.heldBeforeConfirmBytes());
        if (!quiet || !slot.slot().logical()) {
            String progress = onlyReceived || sample.lag().atLeast()
                    ? " is connected, with " + Words.bytes(unconfirmed) + " to confirm"
                    : " is up to date";
            return new StateFinding(SlotState.OK, client + progress, "");
        }
        return sample.connectorFacts().isPresent()
                ? new StateFinding(
                        SlotState.OK,
                        "no event is known to wait, but the slot retains WAL: "
                                + ConnectorCauses.whyNoHeartbeats(sample),
                        "Enable heartbeats to release it.")
                : new StateFinding(
                        SlotState.OK,
                        client + " has received all changes, but has confirmed none lately",
                        "If it is Debezium on quiet tables, set heartbeat.interval.ms and heartbeat.action.query to release the WAL.");
    }
}
