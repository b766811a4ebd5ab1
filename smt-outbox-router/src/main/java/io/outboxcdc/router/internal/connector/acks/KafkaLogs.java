package io.outboxcdc.router.internal.connector.acks;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeClusterOptions;
import org.apache.kafka.clients.admin.DescribeTopicsOptions;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.ListOffsetsResult;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.LogTruncationException;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.stream.Collectors;

/** Reads the state of the partitions from Kafka. Every request needs only Describe on the topic, which Write implies. */
public final class KafkaLogs implements Logs {

    private static final Logger LOG = LoggerFactory.getLogger(KafkaLogs.class);

    private final Admin admin;
    private final Map<String, Object> consumerSettings;

    /** {@code settings} are those of the admin client. */
    public KafkaLogs(Admin admin, Map<String, Object> settings) {
        this.admin = admin;
        consumerSettings = new HashMap<>(settings);
        consumerSettings.remove(ConsumerConfig.INTERCEPTOR_CLASSES_CONFIG);
        consumerSettings.put(ConsumerConfig.AUTO_OFFSET_RESET_CONFIG, "none");
        consumerSettings.put(ConsumerConfig.ALLOW_AUTO_CREATE_TOPICS_CONFIG, false);
    }

    @Override
    public Optional<String> clusterId(Duration timeout) {
        return answer(admin.describeCluster(new DescribeClusterOptions().timeoutMs(millis(timeout)))
                .clusterId()
                .thenApply(String::valueOf));
    }

    @Override
    public Map<String, Optional<String>> topicIds(Set<String> topics, Duration timeout) {
        Map<String, Optional<String>> ids = new HashMap<>();
        describe(topics, timeout).forEach((name, description) -> {
            try {
                ids.put(name, Optional.of(String.valueOf(join(description).topicId())));
            } catch (CompletionException e) {
                if (e.getCause() instanceof UnknownTopicOrPartitionException
                        || e.getCause() instanceof TopicAuthorizationException) {
                    ids.put(name, Optional.empty());
                }
            }
        });
        return ids;
    }

    @Override
    public Map<TopicPartition, End> ends(Set<TopicPartition> partitions, Duration timeout) {
        Map<TopicPartition, OffsetSpec> request = new HashMap<>();
        partitions.forEach(partition -> request.put(partition, OffsetSpec.latest()));
        ListOffsetsResult result = admin.listOffsets(request, new ListOffsetsOptions().timeoutMs(millis(timeout)));
        Map<TopicPartition, End> ends = new HashMap<>();
        for (TopicPartition partition : partitions) {
            answer(result.partitionResult(partition))
                    .filter(end -> end.offset() >= 0)
                    .ifPresent(end -> ends.put(
                            partition, new End(end.offset(), end.leaderEpoch().orElse(-1))));
        }
        return ends;
    }

    /**
     * Asks each in-sync replica for the leader, and that leader for its end. A clean election picks one of these replicas, even
     * if the list is from a former leader.
     */
    @Override
    public Map<TopicPartition, Long> confirmedEnds(Set<TopicPartition> partitions, Duration timeout) {
        Map<TopicPartition, Long> ends = new HashMap<>();
        Set<TopicPartition> unanswered = new HashSet<>();
        byInSyncReplica(partitions, timeout).forEach((broker, replicated) -> {
            // A new consumer takes its first metadata from its bootstrap server. The admin client would ask any broker.
            Map<String, Object> settings = new HashMap<>(consumerSettings);
            settings.put(ConsumerConfig.BOOTSTRAP_SERVERS_CONFIG, address(broker));
            try (Consumer<byte[], byte[]> consumer = consumer(settings)) {
                consumer.assign(replicated);
                consumer.endOffsets(replicated, timeout)
                        .forEach((partition, end) -> ends.merge(partition, end, Math::max));
            } catch (KafkaException e) {
                LOG.info("Broker {} has not confirmed its partitions' ends ({}). Retrying.", broker.id(), e.toString());
                unanswered.addAll(replicated);
            }
        });
        ends.keySet().removeAll(unanswered);
        return ends;
    }

    private Map<Node, Set<TopicPartition>> byInSyncReplica(Set<TopicPartition> partitions, Duration timeout) {
        Map<Node, Set<TopicPartition>> replicas = new HashMap<>();
        Set<String> topics = partitions.stream().map(TopicPartition::topic).collect(Collectors.toSet());
        describe(topics, timeout).forEach((topic, description) -> {
            for (TopicPartitionInfo info :
                    answer(description).map(TopicDescription::partitions).orElse(List.of())) {
                TopicPartition partition = new TopicPartition(topic, info.partition());
                if (partitions.contains(partition)) {
                    info.isr()
                            .forEach(broker -> replicas.computeIfAbsent(broker, unused -> new HashSet<>())
                                    .add(partition));
                }
            }
        });
        return replicas;
    }

    @Override
    public Optional<Long> start(TopicPartition partition, Duration timeout) {
        ListOffsetsOptions options = new ListOffsetsOptions().timeoutMs(millis(timeout));
        return answer(admin.listOffsets(Map.of(partition, OffsetSpec.earliest()), options)
                .partitionResult(partition)
                .thenApply(start -> start.offset()));
    }

    /**
     * Finds out how much of each partition has survived. Only a consumer can ask where a leader epoch ended. It does so to
     * validate a position, and fetches nothing.
     */
    @Override
    public Map<TopicPartition, Long> surviving(Map<TopicPartition, End> earlier, Duration timeout) {
        Map<TopicPartition, Long> surviving = new HashMap<>();
        try (Consumer<byte[], byte[]> consumer = consumer(consumerSettings)) {
            consumer.assign(earlier.keySet());
            // A seek is validated only if the partition's leader is known.
            consumer.endOffsets(earlier.keySet(), timeout);
            earlier.forEach((partition, end) ->
                    consumer.seek(partition, new OffsetAndMetadata(end.offset(), Optional.of(end.epoch()), "")));
            for (TopicPartition partition : earlier.keySet()) {
                while (!surviving.containsKey(partition)) {
                    try {
                        surviving.put(partition, consumer.position(partition, timeout));
                    } catch (LogTruncationException e) {
                        // A broker that does not know the epoch names no divergent offset, which proves nothing.
                        e.offsetOutOfRangePartitions().forEach(consumer::seek);
                        e.divergentOffsets().forEach((truncated, at) -> surviving.put(truncated, at.offset()));
                    }
                }
            }
        } catch (KafkaException e) {
            LOG.info("Cannot check partitions for truncation after a leader change ({}). Retrying.", e.toString());
        }
        return surviving;
    }

    private Map<String, KafkaFuture<TopicDescription>> describe(Set<String> topics, Duration timeout) {
        return admin.describeTopics(topics, new DescribeTopicsOptions().timeoutMs(millis(timeout)))
                .topicNameValues();
    }

    private static Consumer<byte[], byte[]> consumer(Map<String, Object> settings) {
        return new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer());
    }

    private static String address(Node broker) {
        return (broker.host().contains(":") ? "[" + broker.host() + "]" : broker.host()) + ":" + broker.port();
    }

    private static <T> Optional<T> answer(KafkaFuture<T> future) {
        try {
            return Optional.of(join(future));
        } catch (CompletionException e) {
            return Optional.empty();
        }
    }

    private static <T> T join(KafkaFuture<T> future) {
        return future.toCompletionStage().toCompletableFuture().join();
    }

    private static int millis(Duration timeout) {
        return Math.toIntExact(timeout.toMillis());
    }
}
