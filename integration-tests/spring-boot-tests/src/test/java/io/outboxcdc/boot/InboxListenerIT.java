package io.outboxcdc.boot;

import io.micrometer.core.instrument.MeterRegistry;
import io.outboxcdc.client.inbox.WaitingMessages;
import io.outboxcdc.sql.TableName;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.support.TransactionTemplate;

import java.nio.charset.StandardCharsets;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

/** A JPA listener on a real broker: no message is dropped, reordered within its key, or applied twice. */
@ExtendWith(Broker.Shutdown.class)
class InboxListenerIT {

    private static final String TRACE = "4bf92f3577b34da6a3ce929d0e0e4736";

    private static KafkaProducer<String, String> producer;
    private static ConfigurableApplicationContext context;
    private static JdbcTemplate database;
    private static Map<String, Runnable> actions;

    @BeforeAll
    static void start() {
        String servers = Broker.with("parcels", "returns", "scans");
        producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", servers, "transactional.id", "test"),
                new StringSerializer(),
                new StringSerializer());
        producer.initTransactions();
        String url = Postgres.newDatabase();
        database = Postgres.jdbc(url);
        context = Application.on(
                        url,
                        "outbox.sql.init=without-slot",
                        "outbox.inbox.table=shipping.seen",
                        "outbox.inbox.retry.initial-delay=1ms",
                        "outbox.inbox.retry.max-attempts=2",
                        "outbox.inbox.metrics-interval=100ms",
                        "outbox.inbox.retention.interval=200ms",
                        "spring.kafka.bootstrap-servers=" + servers,
                        "spring.kafka.consumer.group-id=shipping",
                        "spring.kafka.consumer.fetch-max-wait=20ms",
                        "spring.kafka.consumer.heartbeat-interval=200ms")
                .sources(ParcelListener.class, PublisherContract.Phases.class)
                .run();
        actions = context.getBean(ParcelListener.class).actions;
    }

    @AfterAll
    static void stop() {
        context.close();
        producer.close();
    }

    @BeforeEach
    void clear() {
        actions.clear();
        database.execute("DELETE FROM shipping.seen_message; DELETE FROM parcel; DELETE FROM outbox");
    }

    @Test
    @Tag("basic")
    void skipsDuplicatesAndAbortedRecords() {
        double duplicates = count("duplicates");
        long timed = timedAttempts();
        producer.beginTransaction();
        var aborted = producer.send(parcel("k", "aborted"));
        assertThat(aborted).succeedsWithin(Program.PATIENCE);
        producer.abortTransaction();
        var first = parcel("k", "first");

        send(List.of(first, first, parcel("k", "second")));

        awaitParcels("first", "second");
        assertThat(count("duplicates")).isEqualTo(duplicates + 1);
        eventually(() -> assertThat(timedAttempts()).isEqualTo(timed + 2));
    }

    @Test
    @Tag("basic")
    void parksAFailingMessageAndHoldsBackOnlyItsKey() throws SQLException {
        AtomicInteger attempts = new AtomicInteger();
        actions.put("a1", () -> {
            throw new IllegalStateException("attempt " + attempts.incrementAndGet());
        });

        send(List.of(parcel("a", "a1"), parcel("a", "a2"), parcel("a", "a3"), parcel("b", "b1")));

        awaitParcels("b1");
        eventually(() -> assertThat(parkedErrors())
                .singleElement()
                .asString()
                .startsWith("java.lang.IllegalStateException: attempt 2\n"));
        eventually(() -> assertThat(List.of(gauge("parked"), gauge("waiting"))).containsExactly(1.0, 2.0));
        String id = database.queryForObject(
                "SELECT message_id FROM shipping.seen_message WHERE attempts > 0", String.class);

        actions.clear();
        WaitingMessages.of(database.getDataSource(), "shipping", TableName.parse("shipping.seen"))
                .retryParked();

        awaitParcels("b1", "a1", "a2", "a3");
        assertThat(column("SELECT DISTINCT xmin::text FROM parcel"))
                .as("transactions")
                .hasSize(4);
        assertThat(column("SELECT payload ->> 'details' FROM outbox WHERE aggregate_id = 'a1'"))
                .containsExactly("a shipping Sent " + id + " 1234");
        assertThat(column("SELECT headers ->> 'traceparent' FROM outbox"))
                .hasSize(4)
                .allSatisfy(header -> assertThat(header).startsWith("00-" + TRACE));
    }

    @Test
    void parksWhatFailsBeforeOrAfterTheListenerMethod() {
        Runnable swallowSqlError = () -> assertThatThrownBy(
                        () -> context.getBean(JdbcTemplate.class).execute("SELECT 1 / 0"))
                .isInstanceOf(DataAccessException.class);
        actions.put("swallowed", swallowSqlError);
        actions.put("late", () -> {
            context.getBean(ParcelListener.class).entities.flush();
            context.publishEvent(new PublisherContract.BeforeCommit(swallowSqlError));
        });
        actions.put(
                "rollback",
                () -> context.getBean(TransactionTemplate.class)
                        .executeWithoutResult(TransactionStatus::setRollbackOnly));

        send(List.of(
                record("parcels", "1", "not JSON"),
                parcel("2", "rejected"),
                parcel("3", "swallowed"),
                parcel("4", "late"),
                parcel("5", "rollback"),
                parcel("6", "good")));

        eventually(() -> assertThat(parkedErrors()).hasSize(5));
        assertThat(parkedErrors().get(0)).contains("Parcel$Sent");
        assertThat(parkedErrors().get(1)).contains("parcel_label_check");
        awaitParcels("good");
    }

    @Test
    void parksWhatTheApplicationsDeserializerRejects() {
        UUID code = UUID.randomUUID();

        send(List.of(record("scans", "1", "not a UUID"), record("scans", "2", code.toString())));

        awaitParcels("scanned " + code);
        eventually(() -> assertThat(parkedErrors()).singleElement().asString().contains("scans-0@0", "Invalid UUID"));
    }

    @Test
    void retriesOnTheListenerOfTheTopicAfterALostConnection() {
        actions.put("returned x", () -> {
            actions.clear();
            context.getBean(JdbcTemplate.class).execute("SELECT pg_terminate_backend(pg_backend_pid())");
        });

        send(List.of(record("returns", "r", "x"), record("returns", "r", null)));

        awaitParcels("returned x", "returned null");
        assertThat(actions).isEmpty();
    }

    @Test
    @Tag("full")
    void outlastsSpringsTenAttemptsWhileTheInboxIsUnavailable() {
        double errors = count("database.errors");
        database.execute("ALTER TABLE shipping.seen RENAME TO away");
        try {
            send(List.of(parcel("k", "patient")));
            eventually(() -> assertThat(count("database.errors")).isGreaterThan(errors + 10));
        } finally {
            database.execute("ALTER TABLE shipping.away RENAME TO seen");
        }

        awaitParcels("patient");
    }

    @Test
    void deletesOnlyItsOwnExpiredClaims() {
        database.execute("""
                INSERT INTO shipping.seen VALUES ('shipping', 'x-old', now() - interval '31 days'),
                    ('shipping', 'x-recent', now() - interval '29 days'), ('other', 'x-other', now() - interval '31 days')""");

        eventually(() -> assertThat(column("SELECT message_id FROM shipping.seen WHERE message_id LIKE 'x-%'"))
                .containsExactlyInAnyOrder("x-recent", "x-other"));
    }

    private static ProducerRecord<String, String> parcel(String key, String label) {
        return record("parcels", key, "{\"parcel_label\": \"" + label + "\"}");
    }

    private static ProducerRecord<String, String> record(String topic, String key, String value) {
        var record = new ProducerRecord<>(topic, key, value);
        Map.of(
                        "id",
                        UUID.randomUUID().toString(),
                        "tenant",
                        "1234",
                        "eventType",
                        "Sent",
                        "traceparent",
                        "00-" + TRACE + "-00f067aa0ba902b7-01")
                .forEach((name, text) -> record.headers().add(name, text.getBytes(StandardCharsets.UTF_8)));
        return record;
    }

    @SuppressWarnings("FutureReturnValueIgnored") // The commit fails if a send did.
    private static void send(List<ProducerRecord<String, String>> records) {
        producer.beginTransaction();
        records.forEach(producer::send);
        producer.commitTransaction();
    }

    private static void awaitParcels(String... labels) {
        eventually(() -> assertThat(column("SELECT label FROM parcel ORDER BY seq"))
                .as("parked: %s", parkedErrors())
                .containsExactly(labels));
        assertThat(column("SELECT aggregate_id FROM outbox ORDER BY created_at"))
                .containsExactly(labels);
    }

    private static List<String> parkedErrors() {
        return column("SELECT last_error FROM shipping.seen_message WHERE state = 'parked' ORDER BY seq");
    }

    private static List<String> column(String query) {
        return database.queryForList(query, String.class);
    }

    private static double count(String name) {
        return context.getBean(MeterRegistry.class)
                .get("outbox.inbox." + name)
                .functionCounter()
                .count();
    }

    private static long timedAttempts() {
        return context.getBean(MeterRegistry.class).find("outbox.inbox.process").timers().stream()
                .mapToLong(timer -> timer.count())
                .sum();
    }

    private static double gauge(String name) {
        return context.getBean(MeterRegistry.class)
                .get("outbox.inbox." + name)
                .gauge()
                .value();
    }

    private static void eventually(ThrowingRunnable assertion) {
        await().atMost(Duration.ofSeconds(45)).untilAsserted(assertion);
    }
}
