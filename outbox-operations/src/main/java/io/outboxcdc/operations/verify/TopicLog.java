package io.outboxcdc.operations.verify;

import io.outboxcdc.admin.kafka.TopicScanner;
import io.outboxcdc.admin.kafka.TopicScanner.Range;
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

/** A pipeline's topics, as a {@link WindowComparison} reads them. */
public interface TopicLog extends AutoCloseable {

    /** Also true if the settings are unknown. */
    static boolean mayCompact(@Nullable Config config) {
        ConfigEntry policy = config == null ? null : config.get(TopicConfig.CLEANUP_POLICY_CONFIG);
        return policy == null || policy.value().contains(TopicConfig.CLEANUP_POLICY_COMPACT);
    }

    /** All visible topics of the cluster. */
    Set<String> topics();

    boolean isHidden(String topic);

    /** What the partitions hold once their open transactions have ended. Throws {@link CannotVerifyException} if one stays open. */
    List<Range> ranges() throws InterruptedException;

    /** Omits the topics whose settings cannot be read. */
    Map<String, Config> configs(Set<String> topics) throws InterruptedException;

    /** The time of each partition's oldest record. Omits empty partitions. */
    Map<TopicPartition, Instant> oldest(Set<TopicPartition> partitions);

    /** Each batch is from one partition. */
    void read(List<Range> ranges, TopicScanner.Batches<ConsumerRecord<byte[], byte[]>> batches) throws SQLException;

    @Override
    void close();
}
