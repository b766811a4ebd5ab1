package io.outboxcdc.pipeline.kafka;

import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.errors.RetriableException;

import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Follows topics, and outlasts a broker outage. It assigns new partitions itself, from their beginning, because a consumer group
 * would delay their first record by a rebalance. Failures are {@link KafkaException}s. Not thread-safe.
 */
public final class TopicFollower implements AutoCloseable {

    /** New topics are looked for often while an operator waits for the first event, and then rarely, to spare a large cluster. */
    private static final Duration STARTUP = Duration.ofMinutes(1);

    private static final Duration STARTUP_REFRESH = Duration.ofMillis(100);
    private static final Duration REFRESH = Duration.ofSeconds(2);

    private final KafkaConsumer<byte[], byte[]> consumer;
    private final Function<KafkaConsumer<?, ?>, List<TopicPartition>> partitions;
    private final long startedAt = System.nanoTime();
    private long nextRefresh;

    private TopicFollower(
            Map<?, ?> client, Optional<Instant> since, Function<KafkaConsumer<?, ?>, List<TopicPartition>> partitions) {
        this.consumer = KafkaClients.consumer(KafkaClients.settings(client));
        this.partitions = partitions;
        try {
            KafkaFailure.requireReachableLeaders(client, KafkaClients.topics(consumer));
            refresh();
            if (since.map(Instant.EPOCH::isBefore).orElse(true)) {
                consumer.endOffsets(consumer.assignment()).forEach(consumer::seek);
                since.ifPresent(time -> KafkaClients.firstSince(consumer, consumer.assignment(), time.toEpochMilli())
                        .forEach((partition, first) -> consumer.seek(partition, first.offset())));
            }
        } catch (KafkaException e) {
            close();
            throw e;
        }
    }

    /** Starts at a record time, or without one at the current end. */
    public static TopicFollower matching(Map<?, ?> client, Predicate<String> topics, Optional<Instant> since) {
        return new TopicFollower(client, since, consumer -> KafkaClients.partitions(consumer, topics));
    }

    /** Starts at the end of a topic, which need not exist yet. Fails if ACLs hide it. */
    public static TopicFollower of(Map<?, ?> client, String topic) {
        return new TopicFollower(
                client,
                Optional.empty(),
                consumer -> consumer.partitionsFor(topic).stream()
                        .map(each -> new TopicPartition(topic, each.partition()))
                        .toList());
    }

    public ConsumerRecords<byte[], byte[]> poll(Duration timeout) {
        try {
            if (System.nanoTime() - nextRefresh >= 0) {
                refresh();
            }
            return consumer.assignment().isEmpty() ? idle(timeout) : consumer.poll(timeout);
        } catch (RetriableException unavailable) {
            return idle(timeout);
        }
    }

    /** Returns a test of whether all records that are committed now have been polled. */
    public BooleanSupplier markEnd() {
        refresh();
        Map<TopicPartition, Long> ends = consumer.endOffsets(consumer.assignment());
        return () -> {
            try {
                return ends.entrySet().stream().allMatch(end -> consumer.position(end.getKey()) >= end.getValue());
            } catch (RetriableException unavailable) {
                return false;
            }
        };
    }

    /** May be called from any thread: makes a blocked call throw. */
    public void wakeup() {
        consumer.wakeup();
    }

    @Override
    public void close() {
        consumer.close(CloseOptions.timeout(Duration.ZERO));
    }

    private void refresh() {
        // Partitions stay assigned, because a broker that is starting does not know all topics yet.
        Set<TopicPartition> all = new HashSet<>(consumer.assignment());
        if (all.addAll(partitions.apply(consumer))) {
            consumer.assign(all);
        }
        long now = System.nanoTime();
        nextRefresh = now + (now - startedAt < STARTUP.toNanos() ? STARTUP_REFRESH : REFRESH).toNanos();
    }

    private static ConsumerRecords<byte[], byte[]> idle(Duration time) {
        try {
            Thread.sleep(time.toMillis());
            return ConsumerRecords.empty();
        } catch (InterruptedException e) {
            throw new InterruptException(e);
        }
    }
}
