package io.outboxcdc.monitor;

import io.outboxcdc.health.alert.AlertRule;
import io.outboxcdc.health.sample.HealthSample.ClusterStatus;
import io.outboxcdc.health.sample.SlotStatus;
import io.outboxcdc.monitor.alert.Causes;
import io.outboxcdc.monitor.alert.Diagnosis;
import io.outboxcdc.pipeline.binding.Misdirection;
import io.outboxcdc.pipeline.connect.TaskFailure;
import io.outboxcdc.pipeline.connect.reader.ConnectorFacts;
import io.outboxcdc.sql.internal.task.TaskCode;
import io.outboxcdc.sql.internal.task.TaskReason;

import java.util.List;
import java.util.Map;
import java.util.Optional;

import static io.outboxcdc.monitor.alert.Diagnosis.Kind.ERROR;
import static io.outboxcdc.monitor.alert.Diagnosis.Kind.FINDING;

/** Diagnoses the alerts of a Connect cluster, its Kafka cluster and its connectors. */
record ClusterDetails(
        ClusterStatus cluster,
        Map<String, String> labels,
        Optional<SlotStatus> slot,
        List<Misdirection> misdirections) {

    Diagnosis of(AlertRule rule, boolean ended) {
        Diagnosis found = switch (rule) {
            case CONSUMER_STALLED ->
                Diagnosis.of(FINDING, lag()).step("Check that its application is running, then its log.");
            case KAFKA_UNREADABLE -> misdirected(cluster.kafkaFailure()).orElseGet(this::kafka);
            // A Kafka outage explains a failure of Connect, unless only the monitor cannot reach Kafka.
            case CONNECT_UNREADABLE ->
                misdirected(cluster.reading().reason())
                        .orElseGet(() -> cluster.kafkaFailure().isPresent() && !cluster.connectReadsKafka()
                                ? kafka()
                                : Causes.connect(cluster.reading().reason()));
            default ->
                slot.map(SlotDetails::ofState)
                        .orElse(Diagnosis.NONE)
                        .quoting(failure().map(this::quotable));
        };
        if (!ended) {
            return found;
        }
        Diagnosis remaining = found.only(ERROR, FINDING);
        return remaining.parts().isEmpty() ? Diagnosis.of(FINDING, "It is reachable again.") : remaining;
    }

    /** The task failure that the alert reports; empty for an alert about no connector. */
    Optional<TaskFailure> failure() {
        return Optional.ofNullable(cluster.lastKnown().get(labels.getOrDefault("connector", "")))
                .flatMap(ConnectorFacts::firstFailure);
    }

    /** The task cannot know of a recovery service, and advises the manual command. Beside a service, its code replaces its message. */
    private String quotable(TaskFailure failure) {
        boolean attended =
                slot.flatMap(status -> status.observation().recoveryService()).isPresent();
        return failure.code()
                .filter(code -> attended && needsOnlyRecovery(code, failure.reason()))
                .map(code -> failure.reason()
                        .map(reason -> code.message(reason.meaning()))
                        .orElse(code.name()))
                .orElse(failure.cause());
    }

    /** A gap of an unknown reason can be a wrong address, which the message then says. */
    private static boolean needsOnlyRecovery(TaskCode code, Optional<TaskReason> reason) {
        return switch (code) {
            case SLOT_MISSING, SLOT_LOST -> true;
            case OFFSET_GAP ->
                reason.filter(known -> known != TaskReason.OTHER_KAFKA_CLUSTER).isPresent();
            default -> false;
        };
    }

    /** A source of another pipeline counts as unreadable, with the misdirection as its failure. */
    private Optional<Diagnosis> misdirected(Optional<String> failure) {
        return misdirections.stream()
                .filter(wrong -> failure.equals(Optional.of(wrong.message())))
                .findFirst()
                .map(Causes::misdirected);
    }

    private Diagnosis kafka() {
        Diagnosis outage = Causes.kafka(cluster.kafkaFailure());
        String ownAccess = "Kafka Connect can reach it, so events can flow. Check connect." + cluster.name()
                + ".kafka.* in the monitor's configuration, and the network path to the brokers.";
        return cluster.connectReadsKafka() ? outage.only(ERROR).step(ownAccess) : outage;
    }

    private String lag() {
        return cluster.lags().stream()
                .filter(lag ->
                        lag.group().equals(labels.get("group")) && lag.topic().equals(labels.get("topic")))
                .map(lag -> "Consumer " + lag.describe() + ".")
                .findFirst()
                .orElse("The group is no longer watched.");
    }
}
