package io.outboxcdc.pipeline.kafka;

import io.outboxcdc.pipeline.model.ConnectorSettings;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.sql.internal.task.MarkerDefect;
import io.outboxcdc.sql.internal.task.TopicPlan;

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

    private static final int METADATA_3_7 = 15;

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

    /** Since Kafka 3.7, a partition needs no more in-sync replicas than it has, whatever {@code min.insync.replicas} says. */
    public boolean capsMinInSync() {
        return metadataLevel >= METADATA_3_7;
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

    /** The topic as it would be created: by OutboxConnector's task, or else by Connect or the brokers, which add no defaults. */
    public Topic asCreated(Pipeline pipeline, String name, TopicPlan.Kind kind) {
        Map<String, String> config = new HashMap<>(brokerSettings.under("log.").raw());
        BROKER_NAMES.forEach(
                (key, ofBroker) -> brokerSettings.text(ofBroker).ifPresent(value -> config.put(key, value)));
        boolean byTask = pipeline.usesOutboxConnector() || isCreatedByRouter(pipeline, kind);
        if (byTask) {
            long ofBrokers = brokerSettings.number("default.replication.factor").orElse(1L);
            long durable = Math.min(TopicPlan.DURABLE_REPLICAS, brokers);
            config.put(TopicPlan.REPLICAS, String.valueOf(Math.max(ofBrokers, durable)));
        }
        TopicPlan plan = TopicPlan.of(pipeline.settings().raw(), name, byTask ? kind : TopicPlan.Kind.EVENTS);
        config.putAll(plan.defaults());
        config.putAll(plan.chosen());
        ConnectorSettings settings = new ConnectorSettings(config);
        return new Topic(
                settings.number("partitions").orElse(0L),
                settings.number("replication.factor").orElse(0L),
                settings);
    }

    /** Under Debezium's connector classes, OutboxRouter creates the topics whose names it knows to be final. */
    private static boolean isCreatedByRouter(Pipeline pipeline, TopicPlan.Kind kind) {
        boolean isFinal = switch (kind) {
            case EVENTS -> pipeline.settings().list("transforms").size() == 1;
            case DEAD_LETTERS -> !pipeline.chain().renames();
            case HEARTBEATS -> false;
        };
        return isFinal && pipeline.routers().stream().anyMatch(router -> !router.stock());
    }
}
