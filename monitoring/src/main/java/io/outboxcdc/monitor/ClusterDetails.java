package io.outboxcdc.monitor;

import io.outboxcdc.admin.connect.TaskFailure;
import io.outboxcdc.admin.internal.state.ConnectorFacts;
import io.outboxcdc.admin.internal.state.Words;
import io.outboxcdc.health.internal.alert.AlertRule;
import io.outboxcdc.health.internal.metric.Metric;
import io.outboxcdc.health.internal.sample.HealthSample;
import io.outboxcdc.health.internal.sample.HealthSample.ClusterStatus;
import io.outboxcdc.health.internal.state.Remedy;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Alert details for a Connect cluster, its Kafka cluster and its connectors. */
record ClusterDetails(HealthSample healthSample) {

    String of(AlertRule rule, Map<String, String> labels, boolean over) {
        return healthSample
                .cluster(labels.get("cluster"))
                .map(cluster -> labels.containsKey("group")
                        ? group(cluster, labels, over)
                        : of(cluster, rule, labels.getOrDefault("connector", ""), over))
                .orElse("");
    }

    /** The cause of the task failure that the alert reports. */
    String reason(AlertRule rule, Map<String, String> labels) {
        return healthSample
                .cluster(labels.get("cluster"))
                .filter(cluster -> rule.metrics().contains(Metric.CONNECTOR_FAILED_TASKS))
                .map(cluster -> cluster.lastKnown().get(labels.getOrDefault("connector", "")))
                .flatMap(ConnectorFacts::firstFailure)
                .map(TaskFailure::cause)
                .orElse("");
    }

    private static String of(ClusterStatus cluster, AlertRule rule, String name, boolean over) {
        List<String> sentences = new ArrayList<>();
        // A Kafka outage explains any failure of Connect or a task. It is not their cause if only the monitor cannot
        // reach Kafka.
        if (rule == AlertRule.KAFKA_UNREADABLE || !cluster.connectReadsKafka()) {
            cluster.kafkaFailure().map(Words::sentence).ifPresent(sentences::add);
        }
        cluster.reading().reason().map(Words::sentence).ifPresent(sentences::add);
        Optional<ConnectorFacts> connector =
                Optional.ofNullable(cluster.lastKnown().get(name));
        connector
                .flatMap(ConnectorFacts::firstFailure)
                .map(TaskFailure::cause)
                .map(Words::sentence)
                .ifPresent(sentences::add);
        if (over && sentences.isEmpty()) {
            sentences.add(connector
                    .map(found -> "The connector is now " + found.state() + ".")
                    .orElse("It is reachable again."));
        }
        Optional<String> remedy = over ? Optional.empty() : remedy(cluster, rule, connector);
        return Remedy.inline(String.join(" ", sentences))
                + remedy.map("\n"::concat).orElse("");
    }

    private static Optional<String> remedy(ClusterStatus cluster, AlertRule rule, Optional<ConnectorFacts> connector) {
        if (rule == AlertRule.KAFKA_UNREADABLE) {
            return Optional.of(
                    cluster.connectReadsKafka()
                            ? "Kafka Connect can reach it, so events can flow. Check connect." + cluster.name()
                                    + ".kafka.* in the monitor's configuration, and the network path to the brokers."
                            : "Check the brokers; no event is delivered without them.");
        }
        return connector
                .flatMap(ConnectorFacts::firstFailure)
                .filter(failure -> !failure.retriable())
                .flatMap(TaskFailure::fix);
    }

    private static String group(ClusterStatus cluster, Map<String, String> labels, boolean over) {
        return cluster.lags().stream()
                .filter(lag ->
                        lag.group().equals(labels.get("group")) && lag.topic().equals(labels.get("topic")))
                .findFirst()
                .map(lag -> "Consumer " + lag.describe()
                        + (over ? "." : ". Check that its application is running, then its log."))
                .orElse("");
    }
}
