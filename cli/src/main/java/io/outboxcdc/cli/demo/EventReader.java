package io.outboxcdc.cli.demo;

import io.outboxcdc.cli.topics.EventTopics;
import io.outboxcdc.cli.topics.TopicReading;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.WakeupException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;

/**
 * Reads every event topic and the dead-letter topic, as a {@code read_committed} consumer does, until it is closed; a
 * broker that is away is waited for.
 *
 * <p>It looks for new topics itself and assigns their partitions, since a consumer group would first rebalance for
 * each new topic, which a person who waits for the first event would feel. One thread of its own calls the listener.
 */
public final class EventReader implements AutoCloseable {

    /** The topics cannot be read. The message says where, and why. */
    public static final class ReaderFailure extends RuntimeException {
        private static final long serialVersionUID = 1L;

        ReaderFailure(String message, Throwable cause) {
            super(message, cause);
        }
    }

    /** Somebody who waits for the end of what is there. */
    private static final class CatchUp {
        private final CompletableFuture<Void> reached = new CompletableFuture<>();
        private @Nullable Map<TopicPartition, Long> ends;
    }

    private static final Duration POLL = Duration.ofMillis(100);

    /** How often to look for new topics: at first somebody waits for the first event, later a large cluster is spared. */
    private static final Duration REFRESH_AT_FIRST = Duration.ofMillis(100);

    private static final Duration AT_FIRST = Duration.ofMinutes(1);
    private static final Duration REFRESH = Duration.ofSeconds(2);

    private final Properties client;
    private final EventTopics topics;
    private final KafkaConsumer<String, byte[]> consumer;
    private final ObjLongConsumer<ConsumerRecord<String, byte[]>> listener;
    private final Thread thread = new Thread(this::run, "event-reader");
    private final CountDownLatch closing = new CountDownLatch(1);
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private final long begin = System.nanoTime();
    private OptionalLong topicsReadAt = OptionalLong.empty();
    private volatile @Nullable CatchUp catchUp;
    private volatile @Nullable ReaderFailure failure;

    private EventReader(
            Properties client,
            EventTopics topics,
            KafkaConsumer<String, byte[]> consumer,
            ObjLongConsumer<ConsumerRecord<String, byte[]>> listener) {
        this.client = client;
        this.topics = topics;
        this.consumer = consumer;
        this.listener = listener;
    }

    /** Starts to read the shipped configuration's topics from their beginning. */
    public static EventReader start(String bootstrapServers, Consumer<ArrivedEvent> listener) {
        Properties client = new Properties();
        client.put(ConsumerConfig.BOOTSTRAP_SERVERS_CONFIG, bootstrapServers);
        return start(client, EventTopics.shipped(), true, listener);
    }

    /**
     * Starts to read.
     *
     * @param client properties of Kafka clients, the servers among them
     * @param fromBeginning otherwise from what is committed from now on; new topics are read from their beginning anyway
     * @param listener called for each record, in the order of its partition, on the reader's thread
     * @throws ReaderFailure when Kafka does not answer within 20 seconds, or refuses
     */
    public static EventReader start(
            Properties client, EventTopics topics, boolean fromBeginning, Consumer<ArrivedEvent> listener) {
        return startAt(
                client,
                topics,
                fromBeginning ? Optional.of(Instant.EPOCH) : Optional.empty(),
                (record, nanos) -> listener.accept(ArrivedEvent.of(record, ArrivedEvent.TYPE_HEADER, nanos)));
    }

    /** Starts at a record time, or without one at the end. The listener gets whole records, and the {@link System#nanoTime} of their poll. */
    public static EventReader startAt(
            Properties client,
            EventTopics topics,
            Optional<Instant> since,
            ObjLongConsumer<ConsumerRecord<String, byte[]>> listener) {
        Properties settings = TopicReading.settings(client);
        settings.put(ConsumerConfig.FETCH_MAX_WAIT_MS_CONFIG, "50");
        KafkaConsumer<String, byte[]> consumer;
        try {
            consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new ByteArrayDeserializer());
        } catch (KafkaException e) {
            throw new ReaderFailure(TopicReading.failure(client, e), e);
        }
        EventReader reader = new EventReader(client, topics, consumer, listener);
        try {
            reader.beginWithPartitions();
            if (since.map(Instant.EPOCH::isBefore).orElse(true)) {
                consumer.seekToEnd(consumer.assignment());
                // Seeking is lazy; what is committed after this method must lie behind the position.
                consumer.assignment().forEach(consumer::position);
                since.ifPresent(reader::seek);
            }
        } catch (KafkaException e) {
            consumer.close();
            throw new ReaderFailure(TopicReading.failure(client, e), e);
        }
        reader.thread.start();
        return reader;
    }

    private void seek(Instant time) {
        Map<TopicPartition, Long> times = new HashMap<>();
        consumer.assignment().forEach(partition -> times.put(partition, time.toEpochMilli()));
        consumer.offsetsForTimes(times).forEach((partition, first) -> {
            if (first != null) {
                consumer.seek(partition, first.offset());
            }
        });
    }

    private void beginWithPartitions() {
        try {
            assignNewPartitions();
        } catch (OutOfMemoryError e) {
            throw TopicReading.noBroker(e);
        }
    }

    /**
     * Returns when the reader reads on, or has been closed.
     *
     * @throws ReaderFailure when it has stopped, since Kafka refuses it
     */
    public void check() {
        ReaderFailure found = failure;
        if (found != null) {
            throw found;
        }
    }

    /**
     * Waits until every record that was committed to the topics before this call has been handed to the listener.
     *
     * @return false when that took longer than the given time
     * @throws ReaderFailure when the reader has stopped, since Kafka refuses it
     */
    public boolean awaitCaughtUp(Duration atMost) throws InterruptedException {
        CompletableFuture<Void> reached = caughtUp();
        try {
            CompletableFuture.anyOf(reached, ended).get(atMost.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException | ExecutionException e) {
            return false;
        }
        check();
        return reached.isDone();
    }

    /** Completes when the listener has received every record that was committed before this call. */
    public CompletableFuture<Void> caughtUp() {
        CatchUp wanted = new CatchUp();
        catchUp = wanted;
        return wanted.reached;
    }

    @Override
    public void close() {
        closing.countDown();
        consumer.wakeup();
        ended.join();
    }

    private void run() {
        try (consumer) {
            while (closing.getCount() > 0) {
                readOnce();
            }
        } catch (WakeupException e) {
            // Closed while it waited for Kafka.
            closing.countDown();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (KafkaException e) {
            failure = new ReaderFailure(TopicReading.failure(client, e), e);
        } catch (RuntimeException e) {
            failure = new ReaderFailure("The consumer of the event topics stopped: " + e, e);
        } finally {
            ended.complete(null);
        }
    }

    private void readOnce() throws InterruptedException {
        try {
            assignNewPartitions();
            if (consumer.assignment().isEmpty()) {
                // An unassigned consumer's poll throws.
                closing.await(POLL.toMillis(), TimeUnit.MILLISECONDS);
            } else {
                ConsumerRecords<String, byte[]> records = consumer.poll(POLL);
                long received = System.nanoTime();
                records.forEach(record -> listener.accept(record, received));
            }
            tellWhoWaitsForTheEnd();
        } catch (RetriableException e) {
            // The broker is away; the next round asks it again.
            closing.await(POLL.toMillis(), TimeUnit.MILLISECONDS);
        }
    }

    private void assignNewPartitions() {
        long now = System.nanoTime();
        Duration refresh = now - begin < AT_FIRST.toNanos() ? REFRESH_AT_FIRST : REFRESH;
        if (topicsReadAt.isPresent() && now - topicsReadAt.getAsLong() < refresh.toNanos()) {
            return;
        }
        // What is no longer there stays assigned: a broker that is just starting does not know all topics yet.
        Set<TopicPartition> all = new HashSet<>(consumer.assignment());
        consumer.listTopics().forEach((topic, partitions) -> {
            if (topics.contains(topic)) {
                partitions.forEach(partition -> all.add(new TopicPartition(topic, partition.partition())));
            }
        });
        topicsReadAt = OptionalLong.of(now);
        if (all.size() > consumer.assignment().size()) {
            consumer.assign(all);
        }
    }

    private void tellWhoWaitsForTheEnd() {
        CatchUp wanted = catchUp;
        if (wanted == null || wanted.reached.isDone()) {
            return;
        }
        if (wanted.ends == null) {
            topicsReadAt = OptionalLong.empty();
            assignNewPartitions();
            wanted.ends = consumer.endOffsets(consumer.assignment());
        }
        if (wanted.ends.entrySet().stream().allMatch(end -> consumer.position(end.getKey()) >= end.getValue())) {
            wanted.reached.complete(null);
        }
    }
}
