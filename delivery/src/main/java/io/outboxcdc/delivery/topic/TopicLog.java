package io.outboxcdc.delivery.topic;

import io.outboxcdc.pipeline.kafka.TopicScanner;
import io.outboxcdc.pipeline.kafka.TopicScanner.Range;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.TopicConfig;
import org.jspecify.annotations.Nullable;

import java.sql.SQLException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** A pipeline's topics, as the audit and the repairs read them. */
public interface TopicLog extends AutoCloseable {

    /** Whether the topic may be compacted, which is also true if its settings are unknown. */
    static boolean mayCompact(@Nullable Config config) {
        ConfigEntry policy = config == null ? null : config.get(TopicConfig.CLEANUP_POLICY_CONFIG);
        return policy == null || policy.value().contains(TopicConfig.CLEANUP_POLICY_COMPACT);
    }

    static TopicPartition partition(ConsumerRecord<?, ?> record) {
        return new TopicPartition(record.topic(), record.partition());
    }

    /** All visible topics of the cluster. */
    Set<String> topics();

    boolean isHidden(String topic);

    /** What the partitions hold once their open transactions have ended. Fails if one stays open. */
    List<Range> ranges() throws InterruptedException;

    /** What these topics hold now, without waiting for transactions. */
    default List<Range> ranges(Set<String> topics) throws InterruptedException {
        return ranges().stream()
                .filter(range -> topics.contains(range.partition().topic()))
                .toList();
    }

    /**
     * What the visible ones among these topics hold now. A pattern can match other teams' topics, so an {@link #offline} topic is
     * omitted unless it is {@code needed}.
     */
    default List<Range> ranges(EventTopics some, Predicate<String> needed) throws InterruptedException {
        Set<String> offline = offline();
        return ranges(topics().stream()
                .filter(some::contains)
                .filter(topic -> !offline.contains(topic) || needed.test(topic))
                .collect(Collectors.toSet()));
    }

    /** The topics that have a partition without a leader. */
    Set<String> offline();

    /** Waits for the transactions that are open in the matching topics. Fails if one stays open. */
    default void awaitTransactions(Predicate<String> topics) throws InterruptedException {}

    /** May skip the records before the first one with this time or a later one. */
    default List<Range> since(List<Range> ranges, Instant time) {
        return ranges;
    }

    /** Omits the topics that do not exist, or whose settings ACLs hide. Any other failure is thrown. */
    Map<String, Config> configs(Set<String> topics) throws InterruptedException;

    /** The time of each partition's oldest record. Omits empty partitions. */
    Map<TopicPartition, Instant> oldest(Set<TopicPartition> partitions);

    /** Passes the records of the ranges to {@code batches}. Each batch is from one partition. */
    void read(List<Range> ranges, TopicScanner.Batches<ConsumerRecord<byte[], byte[]>> batches) throws SQLException;

    @Override
    void close();
}
