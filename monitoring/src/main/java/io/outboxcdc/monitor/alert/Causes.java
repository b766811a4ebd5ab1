package io.outboxcdc.monitor.alert;

import io.outboxcdc.admin.internal.state.ConnectorFacts;
import io.outboxcdc.admin.internal.state.Words;
import io.outboxcdc.health.internal.alert.AlertRule;
import io.outboxcdc.health.internal.sample.SlotStatus;
import io.outboxcdc.health.internal.state.Observation;
import io.outboxcdc.health.internal.state.Remedy;

import java.util.Optional;

import static io.outboxcdc.monitor.alert.Diagnosis.Kind.ERROR;
/** Names what broke. Every alert that follows from one cause gets the same sentence, error and runbook section. */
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
            case MISSING -> Diagnosis.cause(AlertRule.SLOT_MISSING, "The " + slot + " does not exist.");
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
            case BACKPRESSURE, CATCHING_UP, RETAINING_WAL, OK -> Diagnosis.NONE;
        };
    }

    public static Diagnosis database(Optional<String> error) {
        return quoting(AlertRule.DATABASE_UNREADABLE, "The monitor cannot read the database.", error);
    }

    public static Diagnosis kafka(Optional<String> error) {
        return quoting(AlertRule.KAFKA_UNREADABLE, "Kafka is unreachable.", error);
    }

    public static Diagnosis connect(Optional<String> error) {
        return quoting(AlertRule.CONNECT_UNREADABLE, "The monitor cannot read Kafka Connect.", error);
    }

    /** Empty unless Connect reports a failure. */
    public static Optional<Diagnosis> task(ConnectorFacts connector) {
        return connector.firstFailure().map(failure -> {
            String sentence = failure.cause().contains("password authentication failed")
                    ? "PostgreSQL rejects the password of connector %s."
                    : failure.isAccessDenied()
                            ? "Connector %s is denied access."
                            : "The task of connector %s has failed.";
            return quoting(AlertRule.TASK_FAILED, sentence.formatted(connector.name()), Optional.of(failure.cause()));
        });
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
            return connect(sample.connectFailure());
        }
        return sample.connectorFacts().flatMap(Causes::task).orElse(Diagnosis.cause(rule, unexplained));
    }

    private static Diagnosis summary(AlertRule rule) {
        return Diagnosis.cause(rule, rule.summary() + ".");
    }

    private static Diagnosis quoting(AlertRule rule, String sentence, Optional<String> error) {
        return Diagnosis.cause(rule, sentence)
                .with(ERROR, error.map(Words::sentence).map(Remedy::inline));
    }
}
