package io.outboxcdc.it.faults;

import com.zaxxer.hikari.HikariDataSource;
import io.outboxcdc.client.inbox.InboxConsumer;
import io.outboxcdc.client.inbox.InboxConsumerBuilder;
import io.outboxcdc.it.fixture.SharedPipeline;
import io.outboxcdc.it.fixture.TestKafka;
import io.outboxcdc.it.fixture.TestStacks;
import io.outboxcdc.sql.SqlScripts;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** The consumer's database fails over to a standby that lacks its last commits, whose Kafka offsets are already committed. */
@Tag("full")
@SuppressWarnings("try") // Consumers only run in the background.
class ConsumerFailoverIT {

    private static final Duration SOON = Duration.ofSeconds(90);

    private static SharedPipeline pipeline;
    private static Admin admin;

    private final String topic = UUID.randomUUID().toString();
    private SynchronizedPair cluster;
    private HikariDataSource pool;
    private int partitions;
    private int sent;

    @SuppressWarnings("NullAway.Init") // before each test
    ConsumerFailoverIT() {}

    @BeforeAll
    static void startKafka() {
        pipeline = SharedPipeline.startWithoutConnector();
        admin = TestStacks.admin(pipeline.stack().bootstrapServers());
    }

    @AfterAll
    static void stopKafka() {
        admin.close();
        pipeline.close();
    }

    @BeforeEach
    void startDatabase(@TempDir Path folder) throws Exception {
        cluster = new SynchronizedPair(folder);
        try (Connection connection = cluster.primary().connect()) {
            SqlScripts.bundled().only("70_inbox.sql").applyTo(connection);
        }
        cluster.primary().run("CREATE TABLE effect (key int, n int, seq serial)");
        pool = new HikariDataSource();
        pool.setJdbcUrl(cluster.address().jdbcUrl());
        pool.setMaximumPoolSize(4);
    }

    @AfterEach
    void stopDatabase() throws Exception {
        pool.close();
        cluster.close();
        admin.deleteTopics(List.of(topic)).all().get();
    }

    @ParameterizedTest
    @CsvSource({"classic, false, 300", "consumer, true, 6"})
    void runningConsumersRereadBeforeTheyHandleNewMessages(String protocol, boolean storeFirst, int size)
            throws Exception {
        createTopic(size);
        try (InboxConsumer one = consume(protocol, storeFirst);
                InboxConsumer other = consume(protocol, storeFirst)) {
            consumeMoreThanTheStandbyHas();

            cluster.failOver();
            send();

            awaitEachEffectOnceInOrder();
            assertThat(one.counts().failures() + other.counts().failures()).isZero();
        }
    }

    @Test
    void anIdleConsumerRereadsOnlyWhatWasLost() throws Exception {
        createTopic(3);
        try (InboxConsumer consumer = consume("classic", false)) {
            consumeMoreThanTheStandbyHas();

            cluster.failOver();

            awaitEachEffectOnceInOrder();
            assertThat(consumer.counts().repeats()).isZero();
        }
    }

    @Test
    void aConsumerThatWasStoppedRereadsWhenItStarts() throws Exception {
        createTopic(3);
        try (InboxConsumer consumer = consume("classic", false)) {
            consumeMoreThanTheStandbyHas();
        }

        cluster.failOver();
        assertThat(cluster.primary().one("SELECT max(n) FROM effect")).isEqualTo("10");

        try (InboxConsumer consumer = consume("classic", false)) {
            awaitEachEffectOnceInOrder();
        }
    }

    @Test
    void anOffsetResetAndARecreatedTopicAreNoLossAndALaterFailoverIs() throws Exception {
        createTopic(1);
        try (InboxConsumer consumer = consume("classic", false)) {
            send();
            awaitEachEffectOnceInOrder();
        }
        send();
        sent -= 10;
        admin.alterConsumerGroupOffsets(topic, Map.of(new TopicPartition(topic, 0), new OffsetAndMetadata(22)))
                .all()
                .get();

        try (InboxConsumer consumer = consume("classic", false)) {
            send();
            awaitEachEffectOnceInOrder();

            admin.deleteTopics(List.of(topic)).all().get();
            createTopic(1);
            consumeMoreThanTheStandbyHas();
            cluster.failOver();

            awaitEachEffectOnceInOrder();
            assertThat(consumer.counts().repeats()).isZero();
        }
    }

    private void createTopic(int size) throws Exception {
        partitions = size;
        admin.createTopics(List.of(new NewTopic(topic, size, (short) 1))).all().get();
    }

    private InboxConsumer consume(String protocol, boolean storeFirst) {
        InboxConsumerBuilder builder = InboxConsumer.builder(topic, pool, (connection, message) -> {
                    try (PreparedStatement insert =
                            connection.prepareStatement("INSERT INTO effect VALUES (?, ?::int)")) {
                        insert.setInt(1, message.partition());
                        insert.setString(2, message.valueText().orElseThrow());
                        insert.execute();
                    }
                })
                .kafka("bootstrap.servers", pipeline.stack().bootstrapServers())
                .kafka("group.protocol", protocol)
                .kafka("allow.auto.create.topics", false)
                .topics(topic);
        InboxConsumer consumer = (storeFirst ? builder.storeFirst() : builder).build();
        new Thread(consumer, "consumer under test").start();
        return consumer;
    }

    private void consumeMoreThanTheStandbyHas() throws Exception {
        send();
        awaitEachEffectOnceInOrder();
        cluster.addStandby();
        cluster.freezeReplication();
        send();
        awaitEachEffectOnceInOrder();
    }

    /** Sends the next ten numbers to each partition. The transaction's marker leaves a gap in the offsets. */
    @SuppressWarnings("FutureReturnValueIgnored") // The commit reports failures.
    private void send() {
        Map<String, Object> settings = Map.of("transactional.id", topic, "max.in.flight.requests.per.connection", 1);
        try (KafkaProducer<String, String> producer =
                TestKafka.of(pipeline.stack()).producer(settings)) {
            producer.initTransactions();
            producer.beginTransaction();
            for (int i = 0; i < 10; i++) {
                sent++;
                for (int partition = 0; partition < partitions; partition++) {
                    producer.send(new ProducerRecord<>(topic, partition, "k" + partition, Integer.toString(sent)));
                }
            }
            producer.commitTransaction();
        }
    }

    private void awaitEachEffectOnceInOrder() throws SQLException {
        await().atMost(SOON)
                .untilAsserted(() -> assertThat(cluster.primary().one("SELECT count(*) FROM effect"))
                        .isEqualTo(Integer.toString(sent * partitions)));
        assertThat(
                        cluster.primary()
                                .one(
                                        "SELECT count(*) FROM (SELECT n, row_number() OVER (PARTITION BY key ORDER BY seq) FROM effect) e WHERE n <> row_number"))
                .isEqualTo("0");
    }
}
