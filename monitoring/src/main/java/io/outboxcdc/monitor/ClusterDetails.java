package io.outboxcdc.monitor;

import io.outboxcdc.admin.connect.TaskFailure;
import io.outboxcdc.admin.internal.alert.AlertRule;
import io.outboxcdc.admin.internal.metric.Metric;
import io.outboxcdc.admin.internal.sample.Snapshot;
import io.outboxcdc.admin.internal.sample.Snapshot.ClusterStatus;
import io.outboxcdc.admin.internal.state.ConnectorFacts;
import io.outboxcdc.admin.internal.state.Reading;
import io.outboxcdc.admin.internal.state.Words;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** Alert details for a Connect cluster, its Kafka cluster and its connectors. */
final class ClusterDetails {

    private final Snapshot snapshot;

    ClusterDetails(Snapshot snapshot) {
        this.snapshot = snapshot;
    }

    String of(AlertRule rule, Map<String, String> labels, boolean over) {
        return snapshot.clusters().stream()
                .filter(cluster -> cluster.name().equals(labels.get("cluster")))
                .map(cluster -> of(cluster, rule, labels.getOrDefault("connector", ""), over))
                .collect(Collectors.joining());
    }

    /** The cause of the task failure that the alert reports. */
    String reason(AlertRule rule, Map<String, String> labels) {
        return rule.metrics().contains(Metric.CONNECTOR_FAILED_TASKS)
                ? snapshot.clusters().stream()
                        .filter(cluster -> cluster.name().equals(labels.get("cluster")))
                        .flatMap(cluster ->
                                Optional.ofNullable(cluster.lastKnown().get(labels.getOrDefault("connector", "")))
                                        .stream())
                        .flatMap(connector -> connector.firstFailure().stream())
                        .map(TaskFailure::cause)
                        .collect(Collectors.joining())
                : "";
    }

    private static String of(ClusterStatus cluster, AlertRule rule, String name, boolean over) {
        List<String> sentences = new ArrayList<>();
        // A Kafka outage explains any failure of Connect or a task. It is not their cause if only the monitor cannot
        // reach Kafka.
        if (rule == AlertRule.KAFKA_UNREADABLE || !cluster.connectReadsKafka()) {
            cluster.kafka().flatMap(Reading::reason).map(Words::sentence).ifPresent(sentences::add);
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
        if (!over && rule == AlertRule.KAFKA_UNREADABLE) {
            sentences.add(
                    cluster.connectReadsKafka()
                            ? "Kafka Connect can reach it, so events can flow. Check connect." + cluster.name()
                                    + ".kafka.* in the monitor's configuration, and the network path to the brokers."
                            : "Check the brokers; no event is delivered without them.");
        }
        return String.join(" ", sentences);
    }
}
