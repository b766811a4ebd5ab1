package io.outboxcdc.router.internal.connector.continuity;

import com.fasterxml.jackson.databind.JsonNode;
import io.outboxcdc.router.internal.connector.acks.Logs;
import org.apache.kafka.common.TopicPartition;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

import static java.util.stream.Collectors.toMap;

/** Answers with the recorded topics of a single broker, which had neither deleted a record nor changed a leader. */
record RecordedLogs(JsonNode kafka) implements Logs {

    @Override
    public Optional<String> clusterId(Duration timeout) {
        return Optional.of(kafka.required("cluster").asText());
    }

    @Override
    public Map<String, Optional<String>> topicIds(Set<String> topics, Duration timeout) {
        return topics.stream()
                .collect(toMap(
                        name -> name,
                        name -> Optional.of(topic(name).required("id").asText())));
    }

    @Override
    public Map<TopicPartition, End> ends(Set<TopicPartition> partitions, Duration timeout) {
        return partitions.stream().collect(toMap(partition -> partition, partition -> new End(end(partition), 0)));
    }

    @Override
    public Map<TopicPartition, Long> confirmedEnds(Set<TopicPartition> partitions, Duration timeout) {
        return partitions.stream().collect(toMap(partition -> partition, this::end));
    }

    @Override
    public Optional<Long> start(TopicPartition partition, Duration timeout) {
        return Optional.of(0L);
    }

    @Override
    public Map<TopicPartition, Long> surviving(Map<TopicPartition, End> earlier, Duration timeout) {
        return earlier.entrySet().stream()
                .collect(toMap(Map.Entry::getKey, entry -> entry.getValue().offset()));
    }

    private long end(TopicPartition partition) {
        return topic(partition.topic())
                .required("ends")
                .required(partition.partition())
                .asLong();
    }

    private JsonNode topic(String name) {
        return kafka.required("topics").required(name);
    }
}
