package io.outboxcdc.pipeline.kafka;

import io.outboxcdc.pipeline.model.Destination;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeTopicsOptions;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndTimestamp;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.PartitionInfo;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.Deserializer;
import org.jspecify.annotations.Nullable;

import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reads ranges of committed records, without a consumer group. Failures are {@link KafkaException}s. Not thread-safe. */
public final class TopicScanner implements AutoCloseable {

    private static final Duration TIMEOUT = KafkaClients.TIMEOUT;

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
    private final Properties settings;
    private final Duration stall;
    private @Nullable Admin admin;

    public TopicScanner(Map<?, ?> client) {
        // Bounds memory: a small compressed fetch can hold many records of a megabyte each.
        this(client, Map.of("max.poll.records", "32", "client.id", ""), new ByteArrayDeserializer(), TIMEOUT);
    }

    private TopicScanner(
            Map<?, ?> client, Map<String, String> overrides, Deserializer<byte[]> deserializer, Duration stall) {
        this.stall = stall;
        settings = KafkaClients.settings(client);
        settings.putAll(overrides);
        consumer = new KafkaConsumer<>(settings, deserializer, deserializer);
    }

    /** For whole topics: discards keys and values, and optionally includes aborted and open transactions. */
    public static TopicScanner headersOnly(Map<?, ?> client, boolean readUncommitted) {
        return reducing(client, readUncommitted, (topic, data) -> new byte[0]);
    }

    /** Like {@link #headersOnly}, but keeps the few bytes to which {@code reducer} reduces each key and value. */
    public static TopicScanner reducing(Map<?, ?> client, boolean readUncommitted, Deserializer<byte[]> reducer) {
        // The default fetch of 50 MiB per broker would take most of the heap.
        Map<String, String> overrides = Map.of(
                "fetch.max.bytes",
                Integer.toString(8 << 20),
                "max.poll.records",
                "5000",
                "isolation.level",
                readUncommitted ? "read_uncommitted" : "read_committed");
        return new TopicScanner(client, overrides, reducer, Duration.ofMinutes(1));
    }

    /** An admin client of the same cluster. It is closed with the scanner. */
    public Admin admin() {
        if (admin == null) {
            Properties own = new Properties();
            own.putAll(settings);
            // Unlike a consumer, an admin client refuses an API timeout below the request timeout.
            own.remove("default.api.timeout.ms");
            admin = Admin.create(own);
        }
        return admin;
    }

    /** The partitions of the matching topics, except those that ACLs hide. */
    public List<TopicPartition> partitions(Predicate<String> topics) {
        return KafkaClients.partitions(consumer, topics);
    }

    /** All that the partitions hold now, with the topic's name in place of its id. */
    public List<Range> partitionRanges(List<TopicPartition> partitions) {
        return rangesOf(partitions, name -> name);
    }

    /** The first record at or after a time, for each partition that has one. */
    public Map<TopicPartition, OffsetAndTimestamp> firstSince(Collection<TopicPartition> partitions, long millis) {
        return KafkaClients.firstSince(consumer, partitions, millis);
    }

    public Set<String> topics() {
        return consumer.listTopics().keySet();
    }

    /** The topics that have a partition without a leader. */
    public Set<String> offlineTopics() {
        return consumer.listTopics().values().stream()
                .flatMap(List::stream)
                .filter(partition ->
                        partition.leader() == null || partition.leader().isEmpty())
                .map(PartitionInfo::topic)
                .collect(Collectors.toSet());
    }

    /** All that the topics hold now. A topic that does not exist is empty; one that may not be described is an error. */
    public List<Range> ranges(Collection<String> topics) {
        List<Range> ranges = new ArrayList<>();
        admin().describeTopics(expand(topics), new DescribeTopicsOptions().timeoutMs((int) TIMEOUT.toMillis()))
                .topicNameValues()
                .forEach((name, topic) -> {
                    try {
                        ranges.addAll(rangesOf(topic.get()));
                    } catch (InterruptedException e) {
                        throw new InterruptException(e);
                    } catch (ExecutionException e) {
                        if (e.getCause() instanceof TopicAuthorizationException) {
                            // An admin client's refusal names no topic.
                            throw new TopicAuthorizationException(Set.of(name));
                        }
                        if (!(e.getCause() instanceof UnknownTopicOrPartitionException)) {
                            throw new KafkaException(e.getCause());
                        }
                    }
                });
        return ranges;
    }

    public void read(Range range, Batches<ConsumerRecord<byte[], byte[]>> batches) throws SQLException {
        read(List.of(range), batches);
    }

    /** Reads ranges of different partitions concurrently. Each batch is from one partition. */
    public void read(List<Range> ranges, Batches<ConsumerRecord<byte[], byte[]>> batches) throws SQLException {
        List<Range> unread =
                ranges.stream().filter(range -> range.start() < range.end()).toList();
        if (unread.isEmpty()) {
            return;
        }
        consumer.assign(unread.stream().map(Range::partition).toList());
        consumer.resume(consumer.assignment());
        unread.forEach(range -> consumer.seek(range.partition(), range.start()));
        long advancedAt = System.nanoTime();
        while (!unread.isEmpty()) {
            List<Range> rest = poll(unread, batches);
            if (!rest.equals(unread)) {
                advancedAt = System.nanoTime();
            } else if (System.nanoTime() - advancedAt > stall.toNanos()) {
                throw new KafkaException("Reading " + rest.get(0).partition() + " stalled at offset "
                        + rest.get(0).start() + ".");
            }
            unread = rest;
        }
    }

    /** Polls once, passes the records to {@code batches}, and returns the unread parts of the ranges. */
    private List<Range> poll(List<Range> ranges, Batches<ConsumerRecord<byte[], byte[]>> batches) throws SQLException {
        ConsumerRecords<byte[], byte[]> polled = consumer.poll(Duration.ofMillis(100));
        List<Range> rest = new ArrayList<>();
        for (Range range : ranges) {
            if (polled.partitions().contains(range.partition())) {
                batches.accept(polled.records(range.partition()).stream()
                        .filter(record -> record.offset() < range.end())
                        .toList());
            }
            long next = consumer.position(range.partition());
            if (next < range.start()) {
                throw new KafkaException(range.partition() + " was truncated or recreated while it was read.");
            }
            if (next < range.end()) {
                rest.add(range.from(next));
            } else {
                consumer.pause(List.of(range.partition()));
            }
        }
        return rest;
    }

    @Override
    public void close() {
        if (admin != null) {
            admin.close(Duration.ZERO);
        }
        consumer.close(CloseOptions.timeout(Duration.ZERO));
    }

    /** Replaces names that contain {@code *} with the topics that they match. */
    private List<String> expand(Collection<String> names) {
        return names.stream()
                .flatMap(name -> name.contains("*")
                        ? topics().stream().filter(topic -> Destination.matches(List.of(name), topic))
                        : Stream.of(name))
                .distinct()
                .toList();
    }

    private List<Range> rangesOf(TopicDescription topic) {
        List<TopicPartition> partitions = topic.partitions().stream()
                .map(each -> new TopicPartition(topic.name(), each.partition()))
                .toList();
        return rangesOf(partitions, name -> name + "/" + topic.topicId());
    }

    private List<Range> rangesOf(List<TopicPartition> partitions, UnaryOperator<String> topicId) {
        Map<TopicPartition, Long> starts;
        Map<TopicPartition, Long> ends;
        try {
            starts = consumer.beginningOffsets(partitions);
            ends = consumer.endOffsets(partitions);
        } catch (TimeoutException e) {
            // The consumer's message names no topic.
            List<String> offline = partitions.stream()
                    .map(TopicPartition::topic)
                    .distinct()
                    .filter(offlineTopics()::contains)
                    .toList();
            throw offline.isEmpty()
                    ? e
                    : new TimeoutException("a partition of topic " + String.join(", ", offline) + " has no leader");
        }
        return partitions.stream()
                .map(each -> new Range(
                        topicId.apply(each.topic()), each, starts.getOrDefault(each, 0L), ends.getOrDefault(each, 0L)))
                .toList();
    }
}
