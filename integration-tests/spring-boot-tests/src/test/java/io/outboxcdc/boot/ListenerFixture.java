package io.outboxcdc.boot;

import io.micrometer.core.instrument.MeterRegistry;
import io.outboxcdc.spring.AggregateEvent;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.awaitility.core.ThrowingRunnable;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Future;
import java.util.stream.IntStream;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** An application per test, with its own database and topic. Listeners record their effects in the table {@code effect}. */
@ExtendWith({Broker.Shutdown.class, OutputCaptureExtension.class})
abstract class ListenerFixture {

    static final String INBOX = "inboxContainerFactory";
    static final String TOPIC = "${topic}";

    /** InboxConsumer needs kafka-clients 4.0, and Boot 3.5 has an earlier version. */
    static final boolean HAS_INBOX_CONSUMER = Application.IS_BOOT_4;

    final String topic = UUID.randomUUID().toString();
    final String url = Postgres.newDatabase();
    final JdbcTemplate database = Postgres.jdbc(url);
    ConfigurableApplicationContext context;
    String servers;
    private KafkaProducer<String, String> producer;

    @AggregateEvent
    record OrderPlaced(String item) {}

    @AggregateEvent(eventType = "order.cancelled")
    record OrderCancelled(String reason) {}

    record Unannotated(String item) {}

    abstract static class Recording {
        @Autowired
        JdbcTemplate jdbc;

        void effect(Object text) {
            jdbc.update("INSERT INTO effect VALUES (?)", text.toString());
        }
    }

    /** Creates the topic and the table, so that a test can send records before it starts the application. */
    void prepare() {
        if (producer == null) {
            servers = Broker.with(topic);
            database.execute("CREATE TABLE effect (text text, seq serial)");
            producer = new KafkaProducer<>(
                    Map.of("bootstrap.servers", servers, "linger.ms", 0),
                    new StringSerializer(),
                    new StringSerializer());
        }
    }

    void start(Class<?> listener, String... properties) {
        context = instance(listener, properties);
    }

    /** Starts a further instance of the application, which the caller closes. */
    ConfigurableApplicationContext instance(Class<?> listener, String... properties) {
        prepare();
        return Application.on(url, settings().toArray(String[]::new))
                .properties(properties)
                .sources(listener)
                .run();
    }

    List<String> settings() {
        return List.of(
                Application.WITHOUT_JPA,
                "topic=" + topic,
                "outbox.sql.init=inbox",
                "outbox.inbox.retry.initial-delay=1ms",
                "spring.flyway.enabled=false",
                "spring.kafka.bootstrap-servers=" + servers,
                "spring.kafka.consumer.group-id=" + topic,
                "spring.kafka.consumer.fetch-max-wait=20ms");
    }

    @AfterEach
    void stop() {
        if (producer != null) {
            producer.close();
        }
        if (context != null) {
            context.close();
        }
    }

    UUID place(String key, String item) {
        return send(key, "OrderPlaced", "{\"item\": \"" + item + "\"}");
    }

    /** Sends an event to this partition, which may be newer than the metadata of the fixture's producer. */
    void placeIn(String target, int partition, String item) {
        try (var fresh = new KafkaProducer<>(
                Map.of("bootstrap.servers", servers), new StringSerializer(), new StringSerializer())) {
            var record = new ProducerRecord<>(target, partition, item, "{\"item\": \"" + item + "\"}");
            record.headers().add("eventType", "OrderPlaced".getBytes(StandardCharsets.UTF_8));
            assertThat(fresh.send(record)).succeedsWithin(Program.PATIENCE);
        }
    }

    /** Sends the numbers from 0 to {@code messages - 1}, each with its remainder as the key. */
    void burst(int messages, int keys) {
        prepare();
        try (var batching = new KafkaProducer<>(
                Map.of("bootstrap.servers", servers), new StringSerializer(), new StringSerializer())) {
            List<Future<?>> sent = new ArrayList<>();
            for (int number = 0; number < messages; number++) {
                var record = new ProducerRecord<>(topic, "k" + number % keys, Integer.toString(number));
                record.headers().add("id", UUID.randomUUID().toString().getBytes(StandardCharsets.UTF_8));
                sent.add(batching.send(record));
            }
            sent.forEach(future -> assertThat(future).succeedsWithin(Program.PATIENCE));
        }
    }

    /** Waits until each number of a {@link #burst} has one effect, and checks the order per key. */
    void awaitBurst(int messages, int keys) {
        eventually(() -> assertThat(column("SELECT count(*) FROM effect")).containsExactly("" + messages));
        assertThat(database.queryForList(
                        "SELECT text::int FROM effect ORDER BY text::int % " + keys + ", seq", Integer.class))
                .isEqualTo(IntStream.range(0, messages)
                        .boxed()
                        .sorted(Comparator.comparingInt(number -> number % keys))
                        .toList());
    }

    void cancel(String key) {
        send(key, "order.cancelled", "{\"reason\": \"late\"}");
    }

    UUID send(String key, @Nullable String eventType, @Nullable String value) {
        return sendTo(topic, key, eventType, value);
    }

    UUID sendTo(String target, String key, @Nullable String eventType, @Nullable String value) {
        return sendTo(target, UUID.randomUUID(), key, eventType, value);
    }

    <T> T sendTo(String target, T id, String key, @Nullable String eventType, @Nullable String value) {
        var record = new ProducerRecord<>(target, key, value);
        record.headers().add("id", id.toString().getBytes(StandardCharsets.UTF_8));
        record.headers().add("tenant", "1234".getBytes(StandardCharsets.UTF_8));
        if (eventType != null) {
            record.headers().add("eventType", eventType.getBytes(StandardCharsets.UTF_8));
        }
        assertThat(producer.send(record)).succeedsWithin(Program.PATIENCE);
        return id;
    }

    void awaitEffects(String... effects) {
        eventually(() -> assertThat(column("SELECT text FROM effect ORDER BY seq"))
                .as("errors: %s", column("SELECT last_error FROM inbox_message"))
                .containsExactly(effects));
    }

    List<String> parked() {
        return column("SELECT last_error FROM inbox_message WHERE state = 'parked' ORDER BY seq");
    }

    List<String> column(String query) {
        return database.queryForList(query, String.class);
    }

    double count(String name) {
        return context.getBean(MeterRegistry.class)
                .get("outbox.inbox." + name)
                .functionCounter()
                .count();
    }

    /** The status and details of the health component, whose classes differ between Boot versions. */
    String health() throws ReflectiveOperationException {
        Object indicator = context.getBean("inboxHealthIndicator");
        return indicator.getClass().getMethod("health").invoke(indicator).toString();
    }

    static void eventually(ThrowingRunnable assertion) {
        await().atMost(Duration.ofSeconds(45)).untilAsserted(assertion);
    }
}
