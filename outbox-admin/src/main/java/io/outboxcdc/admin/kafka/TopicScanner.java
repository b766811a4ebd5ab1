package io.outboxcdc.admin.kafka;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeTopicsOptions;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndTimestamp;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.ExecutionException;

/** Reads ranges of committed records, without a consumer group. Failures are {@link KafkaException}s. Not thread-safe. */
public final class TopicScanner implements AutoCloseable {

    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    /**
     * The offsets of a partition from {@code start} up to, but excluding, {@code end}.
     *
     * @param topicId changes when the topic is recreated
     */
    public record Range(String topicId, TopicPartition partition, long start, long end) {
        public Range from(long offset) {
            return new Range(topicId, partition, Math.max(start, offset), end);
        }
    }

    /** Takes the records of one poll. */
    @FunctionalInterface
    public interface Batches<T> {
        void accept(List<T> batch) throws SQLException;
    }

    private final KafkaConsumer<byte[], byte[]> consumer;
    private final Admin admin;

    public TopicScanner(Map<?, ?> client) {
        Properties settings = new Properties();
        settings.put("default.api.timeout.ms", Long.toString(TIMEOUT.toMillis()));
        settings.put("request.timeout.ms", Long.toString(TIMEOUT.toMillis()));
        settings.putAll(client);
        settings.keySet().removeAll(Set.of("group.id", "interceptor.classes", "client.id"));
        settings.putAll(Map.of(
                "isolation.level",
                "read_committed",
                "enable.auto.commit",
                "false",
                "allow.auto.create.topics",
                "false",
                "auto.offset.reset",
                "earliest",
                "fetch.max.wait.ms",
                "50",
                // Bounds memory: a small compressed fetch can hold many records of a megabyte each.
                "max.poll.records",
                "32"));
        consumer = new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer());
        try {
            settings.remove("default.api.timeout.ms");
            admin = Admin.create(settings);
        } catch (KafkaException e) {
            consumer.close();
            throw e;
        }
    }

    public Set<String> topics() {
        return consumer.listTopics().keySet();
    }

    /** All that the topics hold now. A topic that does not exist is empty; one that may not be described is an error. */
    public List<Range> ranges(Collection<String> topics) {
        List<Range> ranges = new ArrayList<>();
        admin.describeTopics(topics, new DescribeTopicsOptions().timeoutMs((int) TIMEOUT.toMillis()))
                .topicNameValues()
                .values()
                .forEach(topic -> {
                    try {
                        ranges.addAll(rangesOf(topic.get()));
                    } catch (InterruptedException e) {
                        throw new InterruptException(e);
                    } catch (ExecutionException e) {
                        if (!(e.getCause() instanceof UnknownTopicOrPartitionException)) {
                            throw new KafkaException(e.getCause());
                        }
                    }
                });
        return ranges;
    }

    /** Skips the records before the first one with this timestamp or a later one. */
    public Range since(Range range, long millis) {
        OffsetAndTimestamp first = consumer.offsetsForTimes(Map.of(range.partition(), Math.max(0, millis)))
                .get(range.partition());
        return range.from(first == null ? range.end() : first.offset());
    }

    public void read(Range range, Batches<ConsumerRecord<byte[], byte[]>> batches) throws SQLException {
        if (range.start() >= range.end()) {
            return;
        }
        consumer.assign(List.of(range.partition()));
        consumer.seek(range.partition(), range.start());
        long advancedAt = System.nanoTime();
        for (long position = range.start(); position < range.end(); ) {
            batches.accept(consumer.poll(Duration.ofMillis(100)).records(range.partition()).stream()
                    .filter(record -> record.offset() < range.end())
                    .toList());
            long next = consumer.position(range.partition());
            if (next < position) {
                throw new KafkaException(range.partition() + " was truncated or recreated while it was read.");
            }
            if (next > position) {
                position = next;
                advancedAt = System.nanoTime();
            } else if (System.nanoTime() - advancedAt > TIMEOUT.toNanos()) {
                throw new KafkaException("Reading " + range.partition() + " stalled at offset " + position + ".");
            }
        }
    }

    @Override
    public void close() {
        admin.close(Duration.ZERO);
        consumer.close(CloseOptions.timeout(Duration.ZERO));
    }

    private List<Range> rangesOf(TopicDescription topic) {
        List<TopicPartition> partitions = topic.partitions().stream()
                .map(each -> new TopicPartition(topic.name(), each.partition()))
                .toList();
        Map<TopicPartition, Long> starts = consumer.beginningOffsets(partitions);
        Map<TopicPartition, Long> ends = consumer.endOffsets(partitions);
        return partitions.stream()
                .map(each -> new Range(
                        topic.name() + "/" + topic.topicId(),
                        each,
                        starts.getOrDefault(each, 0L),
                        ends.getOrDefault(each, 0L)))
                .toList();
    }
}
