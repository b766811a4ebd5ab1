package io.outboxcdc.router.internal.connector.delivery;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;

/**
 * What Kafka says about the topics that the task writes.
 *
 * @param missing the topics that do not exist
 * @param available whether all others have enough in-sync replicas to accept writes, and leaders that answer; false during a broker outage
 */
record TopicHealth(Set<String> missing, boolean available) {

    static final TopicHealth OUTAGE = new TopicHealth(Set.of(), false);

    /** An outage of the transaction coordinator stalls healthy topics too. */
    private static final String TRANSACTION_LOG = "__transaction_state";

    /** The {@code min.insync.replicas} to assume if the principal lacks DescribeConfigs. */
    private static final int USUAL_MIN_IN_SYNC = 2;

    static TopicHealth read(Admin admin, Set<String> topics) {
        Set<String> names = new HashSet<>(topics);
        names.add(TRANSACTION_LOG);
        Set<String> missing = new HashSet<>();
        Map<TopicPartition, OffsetSpec> partitions = new HashMap<>();
        Map<String, Integer> fewestInSync = new HashMap<>();
        try {
            for (var topic : admin.describeTopics(names).topicNameValues().entrySet()) {
                try {
                    for (TopicPartitionInfo partition : topic.getValue().get().partitions()) {
                        if (partition.isr().size() < partition.replicas().size()) {
                            fewestInSync.merge(topic.getKey(), partition.isr().size(), Math::min);
                        }
                        partitions.put(new TopicPartition(topic.getKey(), partition.partition()), OffsetSpec.latest());
                    }
                } catch (ExecutionException e) {
                    if (e.getCause() instanceof UnknownTopicOrPartitionException) {
                        missing.add(topic.getKey());
                    } else if (!(e.getCause() instanceof TopicAuthorizationException)) {
                        return OUTAGE;
                    }
                }
            }
            admin.listOffsets(partitions).all().get();
            return new TopicHealth(missing, acceptWrites(admin, fewestInSync));
        } catch (ExecutionException e) {
            return new TopicHealth(missing, false);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return OUTAGE;
        }
    }

    /**
     * Whether the partitions accept writes. A replica that has left the ISR delays no write, unless the ISR is now below its
     * minimum.
     */
    private static boolean acceptWrites(Admin admin, Map<String, Integer> fewestInSync)
            throws ExecutionException, InterruptedException {
        for (Map.Entry<String, Integer> topic : fewestInSync.entrySet()) {
            if (topic.getValue() < minInSync(admin, topic.getKey())) {
                return false;
            }
        }
        return true;
    }

    private static int minInSync(Admin admin, String topic) throws ExecutionException, InterruptedException {
        ConfigResource resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
        try {
            return Optional.ofNullable(
                            admin.describeConfigs(Set.of(resource)).all().get().get(resource))
                    .map(config -> config.get(TopicConfig.MIN_IN_SYNC_REPLICAS_CONFIG))
                    .map(ConfigEntry::value)
                    .map(Integer::parseInt)
                    .orElse(USUAL_MIN_IN_SYNC);
        } catch (ExecutionException e) {
            if (e.getCause() instanceof TopicAuthorizationException) {
                return USUAL_MIN_IN_SYNC;
            }
            throw e;
        }
    }
}
