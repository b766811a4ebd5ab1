package io.outboxcdc.cli.verify;

import io.outboxcdc.admin.internal.read.GroupReader;
import io.outboxcdc.cli.topics.EventTopics;
import io.outboxcdc.cli.topics.TopicReading;
import io.outboxcdc.client.ledger.Position;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndTimestamp;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InvalidTopicException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.serialization.Deserializer;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Kafka's side: the event topics and the dead-letter topic, of which ids and positions are read and nothing else. */
final class Topics implements AutoCloseable {

    private static final Duration POLL = Duration.ofSeconds(1);
    private static final Duration STALL = Duration.ofSeconds(60);
    private static final long POLL_MILLIS = 200;

    /** With many partitions the default of 50 MiB for each broker would be most of the heap. */
    private static final int FETCH_BYTES = 8 << 20;

    /** Keys and payloads are left where they are. */
    private static final Deserializer<byte[]> NOT_LOOKED_AT = (topic, data) -> new byte[0];

    private final KafkaConsumer<byte[], byte[]> consumer;
    private final Properties client;
    private EventTopics topics;
    private final boolean readUncommitted;
    private final List<TopicPartition> lanes = new ArrayList<>();
    private final Map<TopicPartition, Integer> numbers = new HashMap<>();
    private long records;

    private Topics(
            KafkaConsumer<byte[], byte[]> consumer, Properties client, EventTopics topics, boolean readUncommitted) {
        this.consumer = consumer;
        this.client = client;
        this.topics = topics;
        this.readUncommitted = readUncommitted;
    }

    static Topics connect(Properties client, EventTopics topics, boolean readUncommitted) {
        Properties properties = TopicReading.settings(client);
        if (readUncommitted) {
            properties.put(ConsumerConfig.ISOLATION_LEVEL_CONFIG, "read_uncommitted");
        }
        properties.put(ConsumerConfig.FETCH_MAX_BYTES_CONFIG, Integer.toString(FETCH_BYTES));
        properties.put(ConsumerConfig.MAX_POLL_RECORDS_CONFIG, "5000");
        try {
            return new Topics(
                    new KafkaConsumer<>(properties, NOT_LOOKED_AT, NOT_LOOKED_AT), client, topics, readUncommitted);
        } catch (KafkaException e) {
            throw unreachable(e, client);
        }
    }

    /** The partitions of the topics as they are now, and the ends of what a consumer may read there. */
    Map<TopicPartition, Long> ends() {
        findPartitions();
        return ask(() -> consumer.endOffsets(lanes));
    }

    /** For what a consumer cannot ask. */
    Admin admin() {
        return ask(() -> Admin.create(GroupReader.settings(client)));
    }

    /**
     * Waits until a consumer may read all that is written now, or the time is over: behind a transaction that is open it may not.
     *
     * @return the partitions of which it still may not
     */
    Set<TopicPartition> awaitTransactions(Duration atMost, VerifyProgress progress) throws InterruptedException {
        // A topic may have been made since they were listed last.
        findPartitions();
        Map<TopicPartition, Long> written = written();
        long end = System.nanoTime() + atMost.toNanos();
        while (true) {
            Map<TopicPartition, Long> readable = ends();
            Set<TopicPartition> open = written.entrySet().stream()
                    .filter(each -> readable.getOrDefault(each.getKey(), Long.MAX_VALUE) < each.getValue())
                    .map(Map.Entry::getKey)
                    .collect(Collectors.toSet());
            if (open.isEmpty() || System.nanoTime() > end) {
                return open;
            }
            progress.say("waiting for open transactions in " + open);
            Thread.sleep(POLL_MILLIS);
        }
    }

    private Map<TopicPartition, Long> written() throws InterruptedException {
        if (readUncommitted || lanes.isEmpty()) {
            return Map.of();
        }
        Map<TopicPartition, Long> ends = new HashMap<>();
        try (Admin admin = admin()) {
            admin.listOffsets(lanes.stream().collect(Collectors.toMap(lane -> lane, lane -> OffsetSpec.latest())))
                    .all()
                    .get()
                    .forEach((partition, last) -> ends.put(partition, last.offset()));
            return ends;
        } catch (ExecutionException e) {
            throw new CannotVerifyException("Cannot read the end offsets of the topics: " + e.getCause(), e);
        }
    }

    /** Whether ACLs deny describing the topic. Listings omit such a topic without an error. */
    boolean isHidden(String topic) throws InterruptedException {
        try (Admin admin = admin()) {
            admin.describeTopics(List.of(topic)).allTopicNames().get();
            return false;
        } catch (ExecutionException e) {
            if (e.getCause() instanceof TopicAuthorizationException) {
                return true;
            }
            if (e.getCause() instanceof UnknownTopicOrPartitionException
                    || e.getCause() instanceof InvalidTopicException) {
                return false;
            }
            throw new CannotVerifyException("Cannot describe topic " + topic + ": " + e.getCause(), e);
        }
    }

    Map<TopicPartition, Long> beginnings() {
        return ask(() -> consumer.beginningOffsets(lanes));
    }

    /** Where records of that time and later begin; the end where there are none. */
    Map<TopicPartition, Long> from(Instant time, Map<TopicPartition, Long> ends) {
        Map<TopicPartition, Long> starts = new HashMap<>(ends);
        firstFrom(time, ends.keySet()).forEach((partition, first) -> starts.put(partition, first.offset()));
        return starts;
    }

    /** The first record of each partition that is not older; no entry where there is none. */
    Map<TopicPartition, OffsetAndTimestamp> firstFrom(Instant time, Collection<TopicPartition> partitions) {
        Map<TopicPartition, Long> times = new HashMap<>();
        partitions.forEach(partition -> times.put(partition, Math.max(0, time.toEpochMilli())));
        Map<TopicPartition, OffsetAndTimestamp> found = new HashMap<>(ask(() -> consumer.offsetsForTimes(times)));
        found.values().removeIf(Objects::isNull);
        return found;
    }

    /** Reads each partition from its start to its end. */
    void read(
            Map<TopicPartition, Long> starts,
            Map<TopicPartition, Long> ends,
            BiConsumer<ConsumerRecord<?, ?>, Position> listener,
            VerifyProgress progress) {
        Set<TopicPartition> open = new HashSet<>();
        ends.forEach((partition, end) -> {
            if (starts.getOrDefault(partition, 0L) < end) {
                open.add(partition);
            }
        });
        try {
            consumer.assign(open);
            open.forEach(partition -> consumer.seek(partition, starts.getOrDefault(partition, 0L)));
            long moved = System.nanoTime();
            while (!open.isEmpty()) {
                long before = positions(open);
                ConsumerRecords<byte[], byte[]> polled = consumer.poll(POLL);
                for (ConsumerRecord<byte[], byte[]> record : polled) {
                    TopicPartition partition = new TopicPartition(record.topic(), record.partition());
                    if (record.offset() < ends.getOrDefault(partition, 0L)) {
                        listener.accept(record, new Position(number(partition), record.offset()));
                        progress.count("records read", ++records);
                    }
                }
                if (positions(open) != before) {
                    moved = System.nanoTime();
                } else if (System.nanoTime() - moved > STALL.toNanos()) {
                    throw new CannotVerifyException("Kafka returned no records for %d s. Unfinished partitions: %s."
                            .formatted(STALL.toSeconds(), open));
                }
                close(open, ends);
            }
        } catch (KafkaException e) {
            throw unreachable(e);
        }
    }

    /** What the numbers of the lanes mean. */
    List<TopicPartition> lanes() {
        return List.copyOf(lanes);
    }

    Set<String> names() {
        return lanes.stream().map(TopicPartition::topic).collect(Collectors.toSet());
    }

    long records() {
        return records;
    }

    /** Also reads these topics from now on. */
    void include(EventTopics more) {
        topics = more;
    }

    @Override
    public void close() {
        consumer.close();
    }

    private void findPartitions() {
        ask(consumer::listTopics).forEach((topic, partitions) -> {
            if (topics.contains(topic)) {
                partitions.forEach(partition -> number(new TopicPartition(topic, partition.partition())));
            }
        });
    }

    private <T> T ask(Supplier<T> question) {
        try {
            return question.get();
        } catch (KafkaException e) {
            throw unreachable(e);
        } catch (OutOfMemoryError e) {
            throw unreachable(TopicReading.noBroker(e));
        }
    }

    private void close(Set<TopicPartition> open, Map<TopicPartition, Long> ends) {
        List<TopicPartition> done = open.stream()
                .filter(partition -> consumer.position(partition) >= ends.getOrDefault(partition, 0L))
                .toList();
        consumer.pause(done);
        done.forEach(open::remove);
    }

    private long positions(Set<TopicPartition> open) {
        return open.stream().mapToLong(consumer::position).sum();
    }

    private int number(TopicPartition partition) {
        return numbers.computeIfAbsent(partition, added -> {
            lanes.add(added);
            return lanes.size() - 1;
        });
    }

    private CannotVerifyException unreachable(KafkaException e) {
        return unreachable(e, client);
    }

    private static CannotVerifyException unreachable(KafkaException e, Properties client) {
        return new CannotVerifyException(TopicReading.failure(client, e), e);
    }
}
