package io.outboxcdc.pipeline.kafka;

import io.outboxcdc.pipeline.model.ConnectorSettings;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.sql.internal.task.MarkerDefect;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * What the brokers report. A number is 0, and a topic or setting is absent, when the login may not read it.
 *
 * @param metadataLevel the highest {@code metadata.version} that a broker supports
 * @param transactionVersion the finalized level of the {@code transaction.version} feature
 * @param topics the existing topics that the pipelines write
 * @param exactlyOnceWorkers whether the Connect workers write to it in transactions; empty if they were not asked
 * @param denied the fix for each of the pipelines' topics that the login may not read
 */
public record KafkaCluster(
        int brokers,
        int metadataLevel,
        int transactionVersion,
        ConnectorSettings brokerSettings,
        Set<String> topicNames,
        Map<String, Topic> topics,
        Optional<Boolean> exactlyOnceWorkers,
        Map<String, String> denied) {

    private static final Map<String, String> BROKER_NAMES = Map.of(
            "max.message.bytes", "message.max.bytes",
            "min.insync.replicas", "min.insync.replicas",
            "replication.factor", "default.replication.factor",
            "partitions", "num.partitions");

    public KafkaCluster(
            int brokers,
            int metadataLevel,
            int transactionVersion,
            ConnectorSettings brokerSettings,
            Set<String> topicNames,
            Map<String, Topic> topics) {
        this(brokers, metadataLevel, transactionVersion, brokerSettings, topicNames, topics, Optional.empty());
    }

    public KafkaCluster(
            int brokers,
            int metadataLevel,
            int transactionVersion,
            ConnectorSettings brokerSettings,
            Set<String> topicNames,
            Map<String, Topic> topics,
            Optional<Boolean> exactlyOnceWorkers) {
        this(
                brokers,
                metadataLevel,
                transactionVersion,
                brokerSettings,
                topicNames,
                topics,
                exactlyOnceWorkers,
                Map.of());
    }

    /** Whether the brokers are of a release line that has KAFKA-20734. */
    public boolean mayLoseTransactionMarkers() {
        return MarkerDefect.isPossible(metadataLevel);
    }

    /** Whether the login may not read the pipeline's heartbeats. */
    public boolean hidesHeartbeats(Pipeline pipeline) {
        return pipeline.heartbeatTopic().filter(denied::containsKey).isPresent();
    }

    /** Adds the workers' delivery mode. {@code exactlyOnce} is called only if a check depends on it. */
    public KafkaCluster withWorkers(Supplier<Optional<Boolean>> exactlyOnce) {
        return mayLoseTransactionMarkers()
                ? new KafkaCluster(
                        brokers,
                        metadataLevel,
                        transactionVersion,
                        brokerSettings,
                        topicNames,
                        topics,
                        exactlyOnce.get(),
                        denied)
                : this;
    }

    /** A topic. {@code replicas} is the lowest count among its partitions. */
    public record Topic(long partitions, long replicas, ConnectorSettings settings) {}

    /** The topic as Connect would create it: the first matching creation group, then the default group, then the broker's defaults. */
    public Topic asCreated(Pipeline pipeline, String name) {
        Map<String, String> config = new HashMap<>(brokerSettings.under("log.").raw());
        BROKER_NAMES.forEach(
                (key, ofBroker) -> brokerSettings.text(ofBroker).ifPresent(value -> config.put(key, value)));
        ConnectorSettings creation = pipeline.settings().under("topic.creation.");
        Map<String, String> given = new HashMap<>(creation.under("default.").raw());
        creation.list("groups").stream()
                .map(group -> creation.under(group + "."))
                .filter(group -> group.matches("include", name).orElse(false)
                        && !group.matches("exclude", name).orElse(false))
                .findFirst()
                .ifPresent(group -> given.putAll(group.raw()));
        given.entrySet()
                .removeIf(entry -> BROKER_NAMES.containsKey(entry.getKey())
                        && entry.getValue().trim().equals("-1"));
        config.putAll(given);
        ConnectorSettings settings = new ConnectorSettings(config);
        return new Topic(
                settings.number("partitions").orElse(0L),
                settings.number("replication.factor").orElse(0L),
                settings);
    }
}
