package io.outboxcdc.boot;

import io.outboxcdc.client.inbox.Inbox;
import io.outboxcdc.client.inbox.InboxConsumer;
import io.outboxcdc.client.inbox.InboxConsumerBuilder;
import io.outboxcdc.client.inbox.InboxRetention;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import javax.sql.DataSource;

import static org.assertj.core.api.Assertions.assertThat;

/** The time of the client's inbox calls on a full inbox, beside the statements that an application would write itself. */
@Tag("benchmark")
class InboxCallsBenchmarkIT extends ListenerFixture {

    private final List<Long> effects = Collections.synchronizedList(new ArrayList<>());
    private DataSource pool;

    static class WithoutListeners {}

    private interface Work {
        void run(Connection connection) throws SQLException;
    }

    @Test
    void printsTheTimesBesidePlainJdbc() throws Exception {
        database.execute(
                "ALTER DATABASE " + column("SELECT current_database()").getFirst() + " SET synchronous_commit = on");
        start(WithoutListeners.class);
        pool = context.getBean(DataSource.class);
        FullInbox.fill(database, topic);

        compareClaims();
        compareConsumers("Warm-up", 5_000, 240);
        compareConsumers("240 bytes", 5_000, 240);
        compareConsumers("50 kB", 500, 50_000);
        compareRetention(0, 300);
        compareRetention(20_000, 3);
    }

    private void compareClaims() throws Exception {
        Inbox inbox = Inbox.of(topic);
        Timings.compare(
                "claim",
                3_000,
                _ -> inTransaction(connection -> inbox.claim(connection, ids(1).getFirst())),
                _ -> inTransaction(connection -> claim(connection, ids(1))));
        for (int size : List.of(10, 2_000)) {
            Timings.compare(
                    "claimAll, " + size + " ids",
                    6 + 3_000 / size,
                    _ -> inTransaction(connection -> inbox.claimAll(connection, ids(size))),
                    _ -> inTransaction(connection -> claim(connection, ids(size))));
        }
        Timings.compare(
                "handleOnce",
                3_000,
                _ -> inbox.handleOnce(pool, ids(1).getFirst(), this::effect),
                _ -> inTransaction(connection -> {
                    claim(connection, ids(1));
                    effect(connection);
                }));
    }

    private void compareConsumers(String name, int messages, int bytes) throws Exception {
        double plain = plainMicros(send(messages, bytes), messages);
        Timings.print("InboxConsumer, " + name, consumerMicros(send(messages, bytes), messages, same -> same), plain);
        Timings.print(
                "InboxConsumer with 4 workers, " + name,
                consumerMicros(
                        send(messages, bytes),
                        messages,
                        builder -> builder.storeFirst().workers(4)),
                plain);
    }

    private double consumerMicros(String source, int messages, UnaryOperator<InboxConsumerBuilder> mode) {
        effects.clear();
        try (InboxConsumer consumer = mode.apply(
                        InboxConsumer.builder(topic, pool, (connection, _) -> effect(connection))
                                .kafka("bootstrap.servers", servers)
                                .topics(source))
                .build()) {
            new Thread(consumer).start();
            eventually(() -> assertThat(effects.size()).isEqualTo(messages));
        }
        return microsPerEffect();
    }

    /** Claims and handles each poll in one transaction, as InboxConsumer does. */
    private double plainMicros(String source, int messages) throws SQLException {
        effects.clear();
        Map<String, Object> settings =
                Map.of("bootstrap.servers", servers, "group.id", source, "auto.offset.reset", "earliest");
        try (var kafka = new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            kafka.subscribe(List.of(source));
            while (effects.size() < messages) {
                List<String> ids = new ArrayList<>();
                for (ConsumerRecord<byte[], byte[]> record : kafka.poll(Duration.ofSeconds(1))) {
                    ids.add(new String(record.headers().lastHeader("id").value(), StandardCharsets.UTF_8));
                }
                inTransaction(connection -> {
                    claim(connection, ids);
                    for (int i = 0; i < ids.size(); i++) {
                        effect(connection);
                    }
                });
                kafka.commitAsync();
            }
        }
        return microsPerEffect();
    }

    private double microsPerEffect() {
        return (effects.getLast() - effects.getFirst()) / 1e3 / (effects.size() - 1);
    }

    /** Each call has a window that ends this many claims after the last one's. The claims are half a second apart. */
    private void compareRetention(int claims, int calls) throws Exception {
        Duration step = Duration.ofMillis(500L * claims);
        Duration all = Duration.ofDays(claims == 0 ? 30 : 7);
        Timings.compare(
                "InboxRetention.forget, " + claims + " claims",
                calls,
                number -> InboxRetention.of(pool, topic, all.minus(step.multipliedBy(2L * number + 1)))
                        .forget(),
                number -> inTransaction(connection -> {
                    try (PreparedStatement delete = connection.prepareStatement(
                            "DELETE FROM inbox WHERE consumer = ? AND claimed_at < now() - ?::interval")) {
                        delete.setString(1, topic);
                        delete.setString(
                                2, all.minus(step.multipliedBy(2L * number + 2)).toString());
                        delete.execute();
                    }
                }));
    }

    /** Returns a new topic with these messages. */
    private String send(int messages, int bytes) {
        String target = UUID.randomUUID().toString();
        Broker.with(target);
        try (var producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", servers), new StringSerializer(), new StringSerializer())) {
            String value = String.join("", ids(bytes / 36));
            for (int number = 0; number < messages; number++) {
                var record = new ProducerRecord<>(target, "k" + number % 1_000, value);
                record.headers().add("id", ids(1).getFirst().getBytes(StandardCharsets.UTF_8));
                var _ = producer.send(record);
            }
        }
        return target;
    }

    private void claim(Connection connection, List<String> ids) throws SQLException {
        try (PreparedStatement insert = connection.prepareStatement(FullInbox.CLAIM)) {
            for (String id : ids) {
                insert.setString(1, topic);
                insert.setString(2, id);
                insert.addBatch();
            }
            insert.executeBatch();
        }
    }

    private void effect(Connection connection) throws SQLException {
        try (PreparedStatement insert = connection.prepareStatement("INSERT INTO effect VALUES ('')")) {
            insert.execute();
        }
        effects.add(System.nanoTime());
    }

    private void inTransaction(Work work) throws SQLException {
        try (Connection connection = pool.getConnection()) {
            work.run(connection);
            connection.commit();
        }
    }

    private static List<String> ids(int number) {
        return Stream.generate(() -> UUID.randomUUID().toString()).limit(number).toList();
    }
}
