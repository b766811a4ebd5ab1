package io.outboxcdc.router.internal.connector.acks;

import org.apache.kafka.common.TopicPartition;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Queries the current state of Kafka's partitions. A result omits any topic or partition for which Kafka did not answer in time. */
public interface Logs {

    /** An offset in a leader epoch, which is -1 if unknown. */
    record End(long offset, int epoch) {}

    Optional<String> clusterId(Duration timeout);

    /** The id is empty if the topic does not exist, or the principal may no longer see it. */
    Map<String, Optional<String>> topicIds(Set<String> topics, Duration timeout);

    /** The end offsets. A former leader that has lost contact with the controller can still answer, with a stale end. */
    Map<TopicPartition, End> ends(Set<TopicPartition> partitions, Duration timeout);

    /** The end offsets of the current leaders. Slower than {@link #ends}, and omits a partition unless all its in-sync replicas answer. */
    Map<TopicPartition, Long> confirmedEnds(Set<TopicPartition> partitions, Duration timeout);

    Optional<Long> start(TopicPartition partition, Duration timeout);

    /**
     * For each earlier end offset, how much of the log has survived later leader changes: that same offset, or the lower offset
     * at which the log was truncated.
     */
    Map<TopicPartition, Long> surviving(Map<TopicPartition, End> earlier, Duration timeout);
}
