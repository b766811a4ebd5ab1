package io.outboxcdc.pipeline.binding;

import io.outboxcdc.pipeline.kafka.KafkaClients;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;

/**
 * The Kafka cluster at an address.
 *
 * @param absentTopicIds the recorded topic ids that it certainly lacks
 */
public record FoundCluster(String id, Set<String> absentTopicIds) {

    /** Empty if Kafka does not answer. */
    public static Optional<FoundCluster> ask(Map<?, ?> client, RecordedCluster recorded) {
        try {
            Admin admin = Admin.create(KafkaClients.withTimeout(
                    KafkaClients.settings(client), KafkaClients.timeout(client).orElse(PipelineIdentity.TIMEOUT)));
            try {
                // As the task records it, also for a broker that reports none.
                Optional<String> id =
                        KafkaClients.answer(admin.describeCluster().clusterId().thenApply(String::valueOf));
                return id.isEmpty()
                        ? Optional.empty()
                        : Optional.of(new FoundCluster(id.get(), absent(admin, recorded.topics())));
            } finally {
                admin.close(Duration.ZERO);
            }
        } catch (KafkaException e) {
            return Optional.empty();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Optional.empty();
        }
    }

    private static Set<String> absent(Admin admin, Map<String, String> topics) throws InterruptedException {
        Set<String> absent = new HashSet<>(topics.values());
        for (Map.Entry<String, KafkaFuture<TopicDescription>> topic :
                admin.describeTopics(topics.keySet()).topicNameValues().entrySet()) {
            try {
                absent.remove(String.valueOf(topic.getValue().get().topicId()));
            } catch (ExecutionException e) {
                if (!(e.getCause() instanceof UnknownTopicOrPartitionException)) {
                    absent.remove(topics.get(topic.getKey()));
                }
            }
        }
        return absent;
    }
}
