package io.outboxcdc.it.guides;

import io.outboxcdc.it.fixture.DocumentedSql;
import io.outboxcdc.it.fixture.OutboxTable;
import io.outboxcdc.it.fixture.SharedPipeline;
import io.outboxcdc.it.fixture.TestKafka;
import io.outboxcdc.it.fixture.Topics;
import io.outboxcdc.stack.PostgresAddress;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.zip.CRC32;

import static io.outboxcdc.it.fixture.TestStacks.SOON;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Follows the guide for replacing a polling publisher while applications write. Each event must be published once, and reach a
 * consumer in order, although the publisher chooses other partitions than the connector.
 */
@Tag("full")
class PollingPublisherMigrationIT {

    private static final String TOPIC = "outbox.event.order";
    private static final int PARTITIONS = 6;

    @Test
    void eachEventIsSentOnceAndInOrderWhileTheOlderPublisherIsReplaced() throws Exception {
        List<String> blocks = DocumentedSql.of("how-to/write-events.md#migrate-from-your-own-poller");
        String olderTable = blocks.get(0);
        String trial = blocks.get(1);
        String cut = blocks.get(2);
        String isFinished = blocks.get(3);
        AtomicBoolean writing = new AtomicBoolean(true);
        AtomicBoolean publishing = new AtomicBoolean(true);
        ExecutorService threads = Executors.newCachedThreadPool();
        try (SharedPipeline pipeline = SharedPipeline.startWithoutConnector();
                Topics topics = new Topics(pipeline.stack());
                Admin admin = TestKafka.of(pipeline.stack()).admin();
                KafkaConsumer<byte[], byte[]> consumer =
                        consumer(pipeline.stack().bootstrapServers())) {
            TestKafka.of(pipeline.stack()).createTopics(List.of(new NewTopic(TOPIC, PARTITIONS, (short) 1)));
            PostgresAddress database = pipeline.stack().postgres();
            OutboxTable outbox = new OutboxTable(database);
            outbox.execute(olderTable);
            List<Application> applications = List.of(
                    new Application(database, "a", writing),
                    new Application(database, "b", writing),
                    new Application(database, "c", writing));
            List<Future<Void>> ends = applications.stream().map(threads::submit).toList();
            Future<?> publisher =
                    threads.submit(() -> publish(database, pipeline.stack().bootstrapServers(), publishing));
            awaitMore(applications);

            outbox.execute(trial);
            await().atMost(SOON)
                    .ignoreExceptionsMatching(
                            e -> String.valueOf(e.getMessage()).contains("lock timeout"))
                    .until(() -> {
                        outbox.execute(cut);
                        return true;
                    });
            awaitMore(applications);
            await().atMost(SOON).until(() -> isTrue(database, isFinished));
            publishing.set(false);
            publisher.get();
            int sentByTheOlderOne = topics.records(TOPIC).size();
            List<ConsumerRecord<byte[], byte[]>> records = new ArrayList<>();
            consumeUntil(consumer, records, () -> lag(admin, consumer) == 0);
            pipeline.deployConnector();
            awaitMore(applications);
            writing.set(false);
            for (Future<Void> end : ends) {
                end.get();
            }

            int all = applications.stream()
                    .mapToInt(application -> application.written.get())
                    .sum();
            assertThat(sentByTheOlderOne).isBetween(1, all - 1);
            consumeUntil(consumer, records, () -> records.size() >= all);
            assertThat(topics.records(TOPIC)).hasSize(all);
            assertThat(records.stream()
                            .map(record -> new String(record.key(), UTF_8) + record.partition())
                            .distinct())
                    .as("a key has moved")
                    .hasSizeGreaterThan(applications.size());
            assertThat(applications)
                    .allSatisfy(application -> assertThat(numbers(records, application.aggregate))
                            .isEqualTo(IntStream.rangeClosed(1, application.written.get())
                                    .boxed()
                                    .toList()));
        } finally {
            writing.set(false);
            publishing.set(false);
            threads.shutdown();
        }
    }

    /** A consumer that has fallen behind the job, because it reads only in {@link #consumeUntil}. */
    private static KafkaConsumer<byte[], byte[]> consumer(String bootstrapServers) {
        KafkaConsumer<byte[], byte[]> consumer = new KafkaConsumer<>(
                Map.of(
                        "bootstrap.servers", bootstrapServers,
                        "group.id", "migration-" + UUID.randomUUID(),
                        "auto.offset.reset", "earliest",
                        "enable.auto.commit", "false",
                        "isolation.level", "read_committed"),
                new ByteArrayDeserializer(),
                new ByteArrayDeserializer());
        consumer.assign(IntStream.range(0, PARTITIONS)
                .mapToObj(partition -> new TopicPartition(TOPIC, partition))
                .toList());
        return consumer;
    }

    private static void consumeUntil(
            KafkaConsumer<byte[], byte[]> consumer,
            List<ConsumerRecord<byte[], byte[]>> records,
            Callable<Boolean> done) {
        await().atMost(SOON).pollInSameThread().until(() -> {
            consumer.poll(Duration.ofMillis(200)).forEach(records::add);
            consumer.commitSync();
            return done.call();
        });
    }

    /** The sum of the column LAG in the guide's command. */
    private static long lag(Admin admin, KafkaConsumer<byte[], byte[]> consumer) throws Exception {
        Map<TopicPartition, OffsetAndMetadata> committed = admin.listConsumerGroupOffsets(
                        consumer.groupMetadata().groupId())
                .partitionsToOffsetAndMetadata()
                .get();
        long written = consumer.endOffsets(consumer.assignment()).values().stream()
                .mapToLong(Long::longValue)
                .sum();
        return written
                - committed.values().stream()
                        .mapToLong(OffsetAndMetadata::offset)
                        .sum();
    }

    /** The default partitioner of librdkafka. */
    private static int partition(String key) {
        CRC32 hash = new CRC32();
        hash.update(key.getBytes(UTF_8));
        return (int) (hash.getValue() % PARTITIONS);
    }

    private static void awaitMore(List<Application> applications) {
        List<Integer> wanted = applications.stream()
                .map(application -> application.written.get() + 100)
                .toList();
        await().atMost(SOON)
                .until(() -> IntStream.range(0, wanted.size())
                        .allMatch(index -> applications.get(index).written.get() >= wanted.get(index)));
    }

    /** Writes the events 1, 2, 3 ... of its aggregate to the older table, one in a transaction. */
    private record Application(PostgresAddress database, String aggregate, AtomicInteger written, AtomicBoolean on)
            implements Callable<Void> {

        Application(PostgresAddress database, String aggregate, AtomicBoolean on) {
            this(database, aggregate, new AtomicInteger(), on);
        }

        @Override
        public Void call() throws SQLException {
            try (Connection connection = database.connect();
                    PreparedStatement insert = connection.prepareStatement(
                            "INSERT INTO event (aggregate_type, aggregate_id, event_type, payload)"
                                    + " VALUES ('order', ?, 'OrderChanged', ?)");
                    // It has other work, too.
                    PreparedStatement pause = connection.prepareStatement("SELECT pg_sleep(0.003)")) {
                while (on.get()) {
                    insert.setString(1, aggregate);
                    insert.setString(2, Integer.toString(written.get() + 1));
                    insert.executeUpdate();
                    written.incrementAndGet();
                    pause.execute();
                }
                return null;
            }
        }
    }

    /** A job as many teams have it: read, send, mark. */
    private static Void publish(PostgresAddress database, String bootstrapServers, AtomicBoolean on) throws Exception {
        try (Connection connection = database.connect();
                Statement statement = connection.createStatement();
                KafkaProducer<String, String> producer = new KafkaProducer<>(
                        // One batch at a time, see InboxStack: the topic is just being made.
                        Map.of("bootstrap.servers", bootstrapServers, "max.in.flight.requests.per.connection", "1"),
                        new StringSerializer(),
                        new StringSerializer())) {
            while (on.get()) {
                Map<Long, Future<RecordMetadata>> sent = new LinkedHashMap<>();
                try (ResultSet row = statement.executeQuery(
                        "SELECT number, aggregate_id, payload FROM event WHERE NOT sent ORDER BY number LIMIT 200")) {
                    while (row.next()) {
                        String key = row.getString(2);
                        sent.put(
                                row.getLong(1),
                                producer.send(new ProducerRecord<>(TOPIC, partition(key), key, row.getString(3))));
                    }
                }
                for (Map.Entry<Long, Future<RecordMetadata>> event : sent.entrySet()) {
                    event.getValue().get();
                    statement.addBatch("UPDATE event SET sent = true WHERE number = " + event.getKey());
                }
                statement.executeBatch();
            }
            return null;
        }
    }

    private static List<Integer> numbers(List<ConsumerRecord<byte[], byte[]>> records, String aggregate) {
        return records.stream()
                .filter(record -> new String(record.key(), UTF_8).equals(aggregate))
                .map(record -> Integer.valueOf(new String(record.value(), UTF_8)))
                .toList();
    }

    private static boolean isTrue(PostgresAddress database, String query) throws SQLException {
        try (Connection connection = database.connect();
                Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery(query)) {
            return row.next() && row.getBoolean(1);
        }
    }
}
