package io.outboxcdc.monitor;

import io.outboxcdc.admin.connect.TaskFailure;
import io.outboxcdc.admin.internal.state.ConnectorFacts;
import io.outboxcdc.admin.internal.state.Words;
import io.outboxcdc.health.internal.alert.AlertRule;
import io.outboxcdc.health.internal.sample.HealthSample;
import io.outboxcdc.health.internal.sample.HealthSample.ClusterStatus;
import io.outboxcdc.health.internal.state.Remedy;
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
        // A Kafka outage explains any failure of Connect or a task. It is not their cause if only the monitor cannot
        // reach Kafka.
        Diagnosis errors = Diagnosis.NONE
                .with(
                        ERROR,
                        cluster.kafkaFailure()
                                .filter(any -> rule == AlertRule.KAFKA_UNREADABLE || !cluster.connectReadsKafka()))
                .with(ERROR, cluster.reading().reason())
                .with(ERROR, reason(labels))
                .map(error -> Remedy.inline(Words.sentence(error)));
        if (over && errors.parts().isEmpty()) {
            return Diagnosis.of(
                    FINDING,
                    connector
                            .map(found -> "The connector is now " + found.state() + ".")
                            .orElse("It is reachable again."));
        }
        return switch (rule) {
            case KAFKA_UNREADABLE ->
                errors.with(
                        STEP,
                        cluster.connectReadsKafka()
                                ? "Kafka Connect can reach it, so events can flow. Check connect." + cluster.name()
                                        + ".kafka.* in the monitor's configuration, and the network path to the brokers."
                                : "Check the brokers; no event is delivered without them.");
            case CONNECT_UNREADABLE -> errors.with(STEP, "Check the Connect workers.");
            default ->
                healthSample.slots().stream()
                        .filter(slot -> SlotDependencies.isAbout(labels, slot.expected()))
                        .map(SlotDetails::steps)
                        .reduce(errors, Diagnosis::and);
        };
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
