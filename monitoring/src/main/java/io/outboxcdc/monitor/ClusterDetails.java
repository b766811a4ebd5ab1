package io.outboxcdc.monitor;

import io.outboxcdc.admin.connect.TaskFailure;
import io.outboxcdc.admin.internal.state.ConnectorFacts;
import io.outboxcdc.admin.internal.state.Words;
import io.outboxcdc.health.internal.alert.AlertRule;
import io.outboxcdc.health.internal.sample.HealthSample;
import io.outboxcdc.health.internal.sample.HealthSample.ClusterStatus;
import io.outboxcdc.health.internal.state.Remedy;
import io.outboxcdc.monitor.alert.Causes;
import io.outboxcdc.monitor.alert.Diagnosis;
import io.outboxcdc.monitor.internal.incident.SlotDependencies;

import java.util.Map;
import java.util.Optional;

import static io.outboxcdc.monitor.alert.Diagnosis.Kind.ERROR;
import static io.outboxcdc.monitor.alert.Diagnosis.Kind.FINDING;
import static io.outboxcdc.monitor.alert.Diagnosis.Kind.STEP;

/** Diagnoses the alerts of a Connect cluster, its Kafka cluster and its connectors. */
record ClusterDetails(HealthSample healthSample) {

    Diagnosis of(AlertRule rule, Map<String, String> labels, boolean over) {
        return healthSample
                .cluster(labels.get("cluster"))
                .map(cluster -> labels.containsKey("group") ? group(cluster, labels) : of(cluster, rule, labels, over))
                .orElse(Diagnosis.NONE)
                .filter(part -> !over || part.kind() != STEP);
    }

    /** The cause of the task failure that the alert reports; empty for an alert about no connector. */
    String reason(Map<String, String> labels) {
        return connector(healthSample, labels)
                .flatMap(ConnectorFacts::firstFailure)
                .map(TaskFailure::cause)
                .orElse("");
    }

    static Optional<ConnectorFacts> connector(HealthSample healthSample, Map<String, String> labels) {
        return healthSample
                .cluster(labels.get("cluster"))
                .map(cluster -> cluster.lastKnown().get(labels.getOrDefault("connector", "")));
    }

    private Diagnosis of(ClusterStatus cluster, AlertRule rule, Map<String, String> labels, boolean over) {
        Optional<ConnectorFacts> connector = connector(healthSample, labels);
        Diagnosis found = switch (rule) {
            case KAFKA_UNREADABLE -> kafka(cluster);
            // A Kafka outage explains any failure of Connect or a task, unless only the monitor cannot reach Kafka.
            case CONNECT_UNREADABLE ->
                isKafkaDown(cluster)
                        ? kafka(cluster)
                        : Causes.connect(cluster.reading().reason()).with(STEP, "Check the Connect workers.");
            default ->
                (isKafkaDown(cluster) ? kafka(cluster) : task(labels))
                        .with(
                                ERROR,
                                Optional.of(reason(labels))
                                        .filter(error -> !error.isEmpty())
                                        .map(Words::sentence)
                                        .map(Remedy::inline));
        };
        if (!over) {
            return found;
        }
        return connector.isPresent() && reason(labels).isEmpty()
                ? Diagnosis.of(
                        FINDING, "The connector is now " + connector.get().state() + ".")
                : Diagnosis.of(FINDING, found.first(ERROR).orElse("It is reachable again."));
    }

    private static boolean isKafkaDown(ClusterStatus cluster) {
        return cluster.kafkaFailure().isPresent() && !cluster.connectReadsKafka();
    }

    private static Diagnosis kafka(ClusterStatus cluster) {
        Diagnosis outage = Causes.kafka(cluster.kafkaFailure());
        return cluster.connectReadsKafka()
                ? outage.only(ERROR)
                        .with(
                                STEP,
                                "Kafka Connect can reach it, so events can flow. Check connect." + cluster.name()
                                        + ".kafka.* in the monitor's configuration, and the network path to the brokers.")
                : outage.with(STEP, "Check the brokers, and restart those that are down.");
    }

    /** A task also fails when its slot is lost, which is then the cause. */
    private Diagnosis task(Map<String, String> labels) {
        Diagnosis failure =
                connector(healthSample, labels).flatMap(Causes::task).orElse(Diagnosis.NONE);
        return healthSample.slots().stream()
                .filter(slot -> SlotDependencies.isAbout(labels, slot.expected()))
                .findFirst()
                .map(slot -> SlotDetails.skipsEvents(slot)
                        ? SlotDetails.explained(slot)
                        : failure.with(STEP, slot.timeAdvice()).and(SlotDetails.steps(slot)))
                .orElse(failure);
    }

    private static Diagnosis group(ClusterStatus cluster, Map<String, String> labels) {
        return Diagnosis.of(STEP, "Check that its application is running, then its log.")
                .with(
                        FINDING,
                        cluster.lags().stream()
                                .filter(lag -> lag.group().equals(labels.get("group"))
                                        && lag.topic().equals(labels.get("topic")))
                                .findFirst()
                                .map(lag -> "Consumer " + lag.describe() + "."));
    }
}
