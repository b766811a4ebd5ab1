package io.outboxcdc.relay.publish;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeClusterOptions;
import org.apache.kafka.clients.admin.DescribeTopicsOptions;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;

/**
 * What identifies a Kafka cluster.
 *
 * @param cluster its id; empty if unknown
 * @param topics the ids of some topics, by name; without those that the login may not describe
 */
record ClusterIds(String cluster, Map<String, String> topics) {

    static final ClusterIds UNKNOWN = new ClusterIds("", Map.of());

    /** Stands for the id of a topic that does not exist. */
    static final String MISSING = "";

    /**
     * Uses a new client, because an older one stays with its brokers after the bootstrap address has moved to others.
     *
     * @param timeoutMillis null for the client's own
     */
    static ClusterIds read(ClientSettings settings, Set<String> names, @Nullable Integer timeoutMillis) {
        Admin admin = Admin.create(settings.admin());
        try {
            String cluster = admin.describeCluster(new DescribeClusterOptions().timeoutMs(timeoutMillis))
                    .clusterId()
                    .get();
            Map<String, KafkaFuture<TopicDescription>> described = admin.describeTopics(
                            names, new DescribeTopicsOptions().timeoutMs(timeoutMillis))
                    .topicNameValues();
            Map<String, String> topics = new HashMap<>();
            for (Map.Entry<String, KafkaFuture<TopicDescription>> topic : described.entrySet()) {
                idOf(topic.getValue()).ifPresent(id -> topics.put(topic.getKey(), id));
            }
            return new ClusterIds(Objects.requireNonNullElse(cluster, ""), topics);
        } catch (ExecutionException e) {
            throw e.getCause() instanceof KafkaException cause ? cause : new KafkaException(e);
        } catch (InterruptedException e) {
            throw new InterruptException(e);
        } finally {
            admin.close(Duration.ZERO);
        }
    }

    private static Optional<String> idOf(KafkaFuture<TopicDescription> topic)
            throws ExecutionException, InterruptedException {
        try {
            return Optional.of(String.valueOf(topic.get().topicId()));
        } catch (ExecutionException e) {
            if (e.getCause() instanceof UnknownTopicOrPartitionException) {
                return Optional.of(MISSING);
            }
            if (e.getCause() instanceof TopicAuthorizationException) {
                return Optional.empty();
            }
            throw e;
        }
    }

    /** Whether each of these topics is known to be missing, or to have another id. */
    boolean lacksAll(Map<String, String> recorded) {
        return !recorded.isEmpty()
                && recorded.entrySet().stream()
                        .allMatch(topic -> topics.containsKey(topic.getKey())
                                && !topic.getValue().equals(topics.get(topic.getKey())));
    }
}
