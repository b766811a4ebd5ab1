package io.outboxcdc.monitor.alert;

import io.outboxcdc.health.alert.AlertRule;
import io.outboxcdc.health.sample.SlotStatus;
import io.outboxcdc.health.state.Observation;
import io.outboxcdc.health.state.SlotState;
import io.outboxcdc.pipeline.Reading;
import io.outboxcdc.pipeline.binding.Misdirection;
import io.outboxcdc.pipeline.connect.TaskFailure;
import io.outboxcdc.pipeline.postgres.slot.SlotRegistration;

import java.util.Optional;

/** Names what broke. Every alert that follows from one cause gets the same sentence, error and runbook section. An outage also has its step. */
public final class Causes {

    private Causes() {}

    /** Why a slot is in its state; no parts if the state needs no cause. */
    public static Diagnosis of(SlotStatus status) {
        Observation sample = status.observation();
        String slot = "replication slot " + status.expected().slot();
        String client = status.expected()
                .connector()
                .map(connector -> "Connector " + connector.name())
                .orElse("The client");
        return switch (status.finding().state()) {
            case UNKNOWN -> database(sample.server().reason());
            case MISSING ->
                sample.wrongDatabase()
                        .map(Causes::misdirected)
                        .orElse(Diagnosis.cause(
                                AlertRule.SLOT_MISSING,
                                sample.registration()
                                                .filter(SlotRegistration::wasDropped)
                                                .isPresent()
                                        ? "The monitor has dropped " + slot + " before its WAL filled the disk."
                                        : "The " + slot + " does not exist."));
            case LOST -> Diagnosis.cause(AlertRule.SLOT_LOST, "PostgreSQL has invalidated " + slot + ".");
            case OFFSET_GAP -> summary(AlertRule.OFFSET_GAP);
            case OFFSET_AHEAD -> summary(AlertRule.OFFSET_AHEAD);
            case PUBLICATION_BROKEN -> summary(AlertRule.PUBLICATION_BROKEN);
            case UNRESERVED ->
                Diagnosis.cause(AlertRule.SLOT_UNRESERVED, "The next checkpoint may invalidate " + slot + ".");
            case BLOCKED_BY_STANDBY ->
                Diagnosis.cause(AlertRule.BLOCKED_BY_STANDBY, client + " is waiting for a standby.");
            case HELD_BY_TRANSACTION ->
                Diagnosis.cause(
                        AlertRule.HELD_BY_TRANSACTION, "An open transaction keeps " + slot + " from releasing WAL.");
            case INACTIVE -> stopped(sample, client, AlertRule.SLOT_INACTIVE, "Nothing reads " + slot + ".");
            case HUNG_CLIENT ->
                stopped(
                        sample,
                        client,
                        AlertRule.HUNG_CLIENT,
                        client + " is connected to " + slot + ", but does not respond.");
            case STALLED_DOWNSTREAM ->
                stopped(sample, client, AlertRule.STALLED_DOWNSTREAM, client + " has stalled on " + slot + ".");
            // A slot can flow for a moment after its task has failed.
            case BACKPRESSURE, CATCHING_UP, RETAINING_WAL, OK ->
                sample.failure().isPresent()
                        ? stopped(sample, client, AlertRule.TASK_FAILED, "")
                        : sample.misdirection()
                                .filter(any -> status.finding().state() == SlotState.OK)
                                .map(Causes::misdirected)
                                .orElse(Diagnosis.NONE);
        };
    }

    public static Diagnosis database(Optional<String> error) {
        return Diagnosis.cause(AlertRule.DATABASE_UNREADABLE, "The monitor cannot read the database.")
                .quoting(error)
                .step("Check that the server is running and accepts the monitor's login.");
    }

    public static Diagnosis kafka(Optional<String> error) {
        return Diagnosis.cause(AlertRule.KAFKA_UNREADABLE, "Kafka is unreachable.")
                .quoting(error)
                .step("Check the brokers, and restart those that are down.");
    }

    public static Diagnosis connect(Optional<String> error) {
        return Diagnosis.cause(AlertRule.CONNECT_UNREADABLE, "The monitor cannot read Kafka Connect.")
                .quoting(error)
                .step("Check the Connect workers.");
    }

    /** Without a receipt, the only sign of another Kafka cluster is that it lacks the heartbeats of a healthy connector. */
    public static Diagnosis ofLateHeartbeat(SlotStatus status) {
        boolean neverSeen = status.observation()
                .kafka()
                .flatMap(Reading::value)
                .filter(topics -> topics.newestHeartbeat().isEmpty())
                .isPresent();
        return neverSeen && status.finding().state() == SlotState.OK
                ? Diagnosis.cause(
                                AlertRule.HEARTBEAT_OLD,
                                "The slot is healthy, but the monitor's Kafka has none of its heartbeats.")
                        .step(
                                "Check that --bootstrap-servers, or that setting in the configuration file, names the connector's Kafka.")
                : Diagnosis.NONE;
    }

    public static Diagnosis misdirected(Misdirection wrong) {
        Diagnosis cause = wrong.kind() == Misdirection.Kind.KAFKA
                ? Diagnosis.cause(
                        AlertRule.KAFKA_UNREADABLE, "The monitor and the connector use different Kafka clusters.")
                : Diagnosis.cause(
                        AlertRule.CONNECT_UNREADABLE, "The monitor and the connector use different databases.");
        return cause.quoting(Optional.of(wrong.summary())).step(wrong.fix());
    }

    /** In the order in which the causes must be removed. */
    private static Diagnosis stopped(Observation sample, String client, AlertRule rule, String unexplained) {
        if (sample.otherSlot().isPresent()) {
            return Diagnosis.cause(rule, client + " reads another replication slot.");
        }
        if (sample.reported().isHalted()) {
            return Diagnosis.cause(rule, client + (sample.isConnectorStopped() ? " is stopped." : " is paused."));
        }
        if (sample.isKafkaDown()) {
            return kafka(sample.kafkaFailure());
        }
        // A connected client does not stall because its worker's REST API is unavailable.
        if (sample.connectFailure().isPresent() && !sample.isSlotActive()) {
            return sample.misdirection(Misdirection.Kind.CONNECTOR)
                    .map(Causes::misdirected)
                    .orElse(connect(sample.connectFailure()));
        }
        return sample.failure().map(failure -> failed(client, failure)).orElse(Diagnosis.cause(rule, unexplained));
    }

    private static Diagnosis failed(String client, TaskFailure failure) {
        String what = failure.isPasswordRejected()
                ? " cannot log in, because PostgreSQL rejects its password."
                : failure.isAccessDenied() ? " is denied access." : " has a failed task.";
        return Diagnosis.cause(AlertRule.TASK_FAILED, client + what).quoting(Optional.of(failure.cause()));
    }

    private static Diagnosis summary(AlertRule rule) {
        return Diagnosis.cause(rule, rule.summary() + ".");
    }
}
