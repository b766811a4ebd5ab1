package io.outboxcdc.pipeline.kafka;

import io.outboxcdc.pipeline.kafka.KafkaCluster.Topic;
import io.outboxcdc.pipeline.model.ConnectorSettings;
import io.outboxcdc.pipeline.model.Pipeline;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.FeatureMetadata;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigResource;

import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;

import static io.outboxcdc.pipeline.kafka.KafkaClients.answer;

/** Reads a {@link KafkaCluster}. Only listing topics is required: whatever else is refused is left out. */
public final class KafkaClusterReader {

    private KafkaClusterReader() {}

    /**
     * Connects, reads the settings that affect the pipelines, and disconnects.
     *
     * @throws KafkaException if the client settings are invalid or the topics cannot be listed
     */
    public static KafkaCluster read(Map<?, ?> client, List<Pipeline> pipelines) throws InterruptedException {
        Properties properties =
                KafkaClients.withTimeout(client, KafkaClients.timeout(client).orElse(KafkaClients.TIMEOUT));
        Admin admin = Admin.create(properties);
        try {
            Set<String> names = admin.listTopics().names().get();
            Collection<Node> brokers = answer(admin.describeCluster().nodes()).orElse(List.of());
            Optional<FeatureMetadata> features = answer(admin.describeFeatures().featureMetadata());
            List<String> written = names.stream()
                    .filter(name -> pipelines.stream().anyMatch(pipeline -> pipeline.writes(name)))
                    .toList();
            List<String> broker = brokers.stream().limit(1).map(Node::idString).toList();
            return new KafkaCluster(
                    brokers.size(),
                    features.map(all -> all.supportedFeatures().get("metadata.version"))
                            .map(range -> (int) range.maxVersion())
                            .orElse(0),
                    features.map(all -> all.finalizedFeatures().get("transaction.version"))
                            .map(range -> (int) range.maxVersionLevel())
                            .orElse(0),
                    new ConnectorSettings(settings(admin, ConfigResource.Type.BROKER, broker).values().stream()
                            .findFirst()
                            .orElse(Map.of())),
                    names,
                    topics(admin, written),
                    Optional.empty(),
                    denied(admin, client, pipelines, names));
        } catch (ExecutionException e) {
            throw new KafkaException(e.getMessage(), e);
        } finally {
            admin.close(Duration.ZERO);
        }
    }

    /** Kafka omits a forbidden topic from its list, but refuses to describe it by name, whether it exists or not. */
    private static Map<String, String> denied(
            Admin admin, Map<?, ?> client, List<Pipeline> pipelines, Set<String> visible) throws InterruptedException {
        Map<String, String> denied = new TreeMap<>();
        for (Pipeline pipeline : pipelines) {
            boolean seesEvents = visible.stream().anyMatch(pipeline::isEventTopic);
            Set<String> events = pipeline.chain().usualEventTopics();
            for (String topic : KafkaAcls.topics(pipeline)) {
                // Events need Read only for the audit, which reports its own refusal.
                boolean event = events.contains(topic);
                if (!topic.startsWith("*")
                        && !(event && seesEvents)
                        && !KafkaAcls.allows(
                                        admin,
                                        topic.replace("*", "any"),
                                        event ? AclOperation.DESCRIBE : AclOperation.READ)
                                .orElse(true)) {
                    denied.put(topic, KafkaAcls.grant(client, KafkaAcls.ofReader(pipeline)));
                }
            }
        }
        return denied;
    }

    private static Map<String, Topic> topics(Admin admin, List<String> names) throws InterruptedException {
        Map<String, Map<String, String>> settings = settings(admin, ConfigResource.Type.TOPIC, names);
        Map<String, Topic> topics = new TreeMap<>();
        for (KafkaFuture<TopicDescription> described :
                admin.describeTopics(names).topicNameValues().values()) {
            answer(described).ifPresent(topic -> {
                int replicas = topic.partitions().stream()
                        .mapToInt(partition -> partition.replicas().size())
                        .min()
                        .orElse(0);
                ConnectorSettings config = new ConnectorSettings(settings.getOrDefault(topic.name(), Map.of()));
                topics.put(topic.name(), new Topic(topic.partitions().size(), replicas, config));
            });
        }
        return topics;
    }

    private static Map<String, Map<String, String>> settings(Admin admin, ConfigResource.Type type, List<String> names)
            throws InterruptedException {
        Map<String, Map<String, String>> all = new HashMap<>();
        KafkaClients.configs(admin, type, names)
                .forEach((name, config) -> all.put(
                        name,
                        config.entries().stream()
                                .filter(entry -> entry.value() != null)
                                .collect(Collectors.toMap(ConfigEntry::name, ConfigEntry::value))));
        return all;
    }
}
