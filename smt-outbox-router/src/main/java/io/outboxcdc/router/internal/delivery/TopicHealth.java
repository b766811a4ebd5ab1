package io.outboxcdc.router.internal.delivery;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;

/**
 * What Kafka says about the topics that the task writes.
 *
 * @param missing the topics that do not exist
 * @param available whether all others have every replica in sync and leaders that answer; false during a broker outage
 */
record TopicHealth(Set<String> missing, boolean available) {

    static final TopicHealth OUTAGE = new TopicHealth(Set.of(), false);

    /** An outage of the transaction coordinator stalls healthy topics too. */
    private static final String TRANSACTION_LOG = "__transaction_state";

    static TopicHealth read(Admin admin, Set<String> topics) {
        Set<String> names = new HashSet<>(topics);
        names.add(TRANSACTION_LOG);
        Set<String> missing = new HashSet<>();
        Map<TopicPartition, OffsetSpec> partitions = new HashMap<>();
        boolean inSync = true;
        try {
            for (var topic : admin.describeTopics(names).topicNameValues().entrySet()) {
                try {
                    for (TopicPartitionInfo partition : topic.getValue().get().partitions()) {
                        inSync &= partition.isr().size() == partition.replicas().size();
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
            return new TopicHealth(missing, inSync);
        } catch (ExecutionException e) {
            return new TopicHealth(missing, false);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return OUTAGE;
        }
    }
}
