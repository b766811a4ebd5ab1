package io.outboxcdc.it.platforms.brokers;

import io.outboxcdc.it.fixture.DocumentedBlocks;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;

import static org.assertj.core.api.Assertions.assertThat;

/** What holds on both brokers. Each test is a sequence of steps, because the servers take long to start. */
@SuppressWarnings("NullAway.Init")
abstract class BrokerContract {

    private static final String INVALID_HEADERS = "jsonb_build_object(repeat('ë', 128), 'x')";

    private static final String PAGE = "docs/how-to/use-rabbitmq-or-nats.md";
    private static final String STATUS = "status --slot billing_outbox";
    private static final String TRACE = "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01";

    ServerPipeline pipeline;
    TestBroker broker;

    abstract TestBroker newBroker(Path folder) throws IOException;

    /** The header value {@code Zoë} as it arrives. */
    abstract String accentedValue();

    @BeforeEach
    void install(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path folder) throws Exception {
        broker = newBroker(folder);
        pipeline = new ServerPipeline(folder, broker, "-XX:+UseSerialGC -XX:TieredStopAtLevel=1");
        pipeline.install();
        pipeline.configure(text -> text + "\ndebezium.source.transforms.outbox.on.invalid.event=dead-letter\n");
    }

    @AfterEach
    void stop() throws IOException {
        pipeline.close();
    }

    @Test
    void theManualsStepsOperateThePipeline() throws Exception {
        deliversAnyRow();
        pipeline.monitor.start();
        pipeline.monitor.awaitUntil(
                () -> pipeline.monitorPage("/metrics").matches("(?s).*dead_letters_unresolved\\{[^}]*} 3.*"));
        assertThat(pipeline.outboxctl(3, STATUS))
                .contains("3 unresolved dead letters", PAGE + "#redrive-a-dead-letter");
        pipeline.monitor.kill();
        retentionKeepsTheRowsOfDeadLetters();
        redrives();
        recoversALostSlot();
        recoversLostBrokerStorage();
        pipeline.outboxctl(0, STATUS);
        assertThat(pipeline.engine.log())
                .doesNotContain("transaction.version", "SAFEGUARD_OFF", "Cannot reload", "cdc-secret", broker.url());
    }

    void deliversAnyRow() throws Exception {
        pipeline.sql("ALTER TABLE outbox DROP CONSTRAINT outbox_event_legal");
        pipeline.write(1, 1, "jsonb_build_object('user', 'Zoë', 'traceparent', '" + TRACE + "')");
        pipeline.write(
                2,
                2,
                "jsonb_build_object('CC', 'x', 'x-death', 'x', 'Nats-Rollup', 'all', 'a', 'Nats-Expected-Stream: x', 'b', E'\\r\\n', 'c', '')");
        pipeline.write(3, 3, INVALID_HEADERS);
        pipeline.write(4, 4, "jsonb_build_object('a', repeat('x', 200000))");
        pipeline.sql(
                "INSERT INTO outbox (aggregate_type, aggregate_id, payload) VALUES ('order', '5', to_jsonb(repeat('x', 2000000)))");
        pipeline.write(6, 6, "jsonb_build_object('a', repeat('x', 47000))");
        pipeline.deliver();

        assertThat(bodies("events")).containsExactly("1", "2", "6");
        assertThat(broker.read("events").get(0).headers())
                .containsAllEntriesOf(Map.of(
                        "id",
                        id(1),
                        "aggregateId",
                        "1",
                        "eventType",
                        "Placed",
                        "traceparent",
                        TRACE,
                        "user",
                        accentedValue()));
        assertThat(broker.read("dead-letter").stream()
                        .map(letter -> letter.headers().getOrDefault("outbox.error.reason", "")))
                .containsExactly("HEADERS_UNSUPPORTED", "HEADERS_UNSUPPORTED", "RECORD_TOO_LARGE");
        assertThat(pipeline.sql("SELECT event_id FROM outbox_kept_row")).containsExactlyInAnyOrder(id(3), id(4), id(5));
    }

    private void retentionKeepsTheRowsOfDeadLetters() throws Exception {
        pipeline.sql("UPDATE outbox SET created_at = now() - interval '7 days 1 hour'");
        // The second round no longer protects rows by their size.
        for (String setting : block("Monitoring and retention", "sql").lines().toList()) {
            pipeline.sql(setting);
            pipeline.engine.awaitUntil(() -> {
                pipeline.outboxctl(0, "maintain --table \"Shop\".outbox");
                return pipeline.sql("SELECT id FROM outbox").size() <= 3;
            });
            assertThat(pipeline.sql("SELECT aggregate_id FROM outbox")).containsExactlyInAnyOrder("3", "4", "5");
        }
    }

    private void redrives() throws Exception {
        String redrive = block("Redrive a dead letter", "sql").replace("EVENT_ID", id(3));
        pipeline.sql(redrive);
        pipeline.deliver();
        assertThat(broker.count("dead-letter"))
                .as("an uncorrected row is reported again")
                .isEqualTo(4);
        assertThat(pipeline.sql("SELECT event_id FROM outbox_kept_row")).contains(id(3));

        pipeline.sql("UPDATE outbox SET headers = NULL WHERE aggregate_id = '3'");
        // The second time is within JetStream's duplicate window.
        pipeline.sql(redrive);
        pipeline.sql(redrive);
        pipeline.deliver();
        assertThat(bodies("events")).containsExactly("1", "2", "6", "3", "3");
        assertThat(pipeline.sql("DELETE FROM outbox_kept_row RETURNING event_id"))
                .containsExactlyInAnyOrder(id(4), id(5));
    }

    private void recoversALostSlot() throws Exception {
        pipeline.killEngine();
        pipeline.write(7, 9, "NULL");
        pipeline.sql("SELECT pg_drop_replication_slot('billing_outbox')");
        assertThat(pipeline.engine.run()).contains("SLOT_MISSING", PAGE + "#recover-a-slot");
        assertThat(pipeline.outboxctl(3, STATUS))
                .contains(PAGE + "#recover-a-slot")
                .doesNotContain("slot recover");

        replayFromTheTable();
        pipeline.write(10, 10, "NULL");
        pipeline.deliver();

        assertThat(bodies("events")).endsWith("7", "8", "9", "10");
        assertThat(pipeline.sql("SELECT owes_events FROM outbox_slot")).containsExactly("f");
    }

    private void recoversLostBrokerStorage() throws Exception {
        pipeline.killEngine();
        broker.loseStorage();
        pipeline.write(11, 11, "NULL");

        broker.define();
        replayFromTheTable();
        pipeline.deliver();

        assertThat(bodies("events")).containsExactly("3", "7", "8", "9", "10", "11");
    }

    private void replayFromTheTable() throws SQLException {
        pipeline.sql(block("Recover a slot", "sql"));
        String recreate = block("Recover a slot", "sh").strip().replace("./outboxctl", "");
        String options = pipeline.outboxctl(0, recreate)
                .lines()
                .filter(line -> line.contains("--confirm"))
                .findFirst()
                .orElseThrow();
        assertThat(pipeline.outboxctl(0, recreate + options))
                .contains("start Debezium Server")
                .doesNotContain("Kafka", "--bootstrap-servers", "outboxctl verify", "slot recover");
    }

    @Test
    void killingEachServerLosesNothingAndAppliesEachEffectOnce() throws Exception {
        String copy = broker.copyOfEvents();
        pipeline.sql("CREATE TABLE effect (place serial PRIMARY KEY, payload text)");
        pipeline.deliver();
        AtomicBoolean done = new AtomicBoolean();
        Thread consumer = new Thread(() -> consumeUntil(done));
        consumer.start();
        try {
            writeAndAwaitSome(0, 7_000, copy);
            pipeline.killEngine();
            supervise(pipeline.caughtUp());
            writeAndAwaitSome(7_000, 14_000, copy);
            broker.kill();
            broker.start();
            supervise(pipeline.caughtUp());
            writeAndAwaitSome(14_000, 20_000, copy);
            pipeline.crashDatabase();
            supervise(pipeline.caughtUp());
            // Follows every duplicate.
            pipeline.write(20_001, 20_001, "NULL");
            supervise(() -> pipeline.sql("SELECT payload FROM effect ORDER BY place DESC LIMIT 1")
                    .contains("20001"));
        } finally {
            done.set(true);
            consumer.interrupt();
            consumer.join();
        }

        List<String> valid = IntStream.rangeClosed(1, 20_001)
                .filter(n -> n % 100 != 0)
                .mapToObj(Integer::toString)
                .toList();
        List<String> arrived = bodies(copy);
        System.out.printf("%s: %d duplicates%n", broker.name, arrived.size() - valid.size());
        assertThat(arrived.stream().distinct().toList()).as("first copies").isEqualTo(valid);
        assertThat(pipeline.sql("SELECT payload FROM effect ORDER BY place"))
                .as("effects")
                .isEqualTo(valid);
        assertThat(broker.read("dead-letter").stream()
                        .map(letter -> letter.headers().getOrDefault("id", ""))
                        .distinct())
                .hasSize(200)
                .hasSameElementsAs(pipeline.sql("SELECT event_id FROM outbox_kept_row"));
        assertThat(pipeline.sql("SELECT owes_events FROM outbox_slot")).containsExactly("f");
    }

    /** Returns while the engine is in the middle of these events. */
    private void writeAndAwaitSome(int after, int last, String destination) throws Exception {
        long before = broker.count(destination);
        String headers = "CASE WHEN n % 100 = 0 THEN " + INVALID_HEADERS + " END";
        pipeline.write(after + 1, after + 500, headers);
        pipeline.write(after + 501, last, headers);
        supervise(() -> broker.count(destination) > before + 600);
    }

    private void supervise(Callable<Boolean> until) throws IOException {
        pipeline.engine.awaitUntil(() -> {
            pipeline.engine.start();
            return until.call();
        });
    }

    private void consumeUntil(AtomicBoolean done) {
        while (!done.get()) {
            try (Connection database = pipeline.connect()) {
                database.setAutoCommit(false);
                broker.consume(database);
            } catch (Exception outage) {
                LockSupport.parkNanos(Duration.ofMillis(500).toNanos());
            }
        }
    }

    List<String> bodies(String destination) throws Exception {
        return broker.read(destination).stream().map(TestBroker.Received::body).toList();
    }

    private String id(int aggregate) throws SQLException {
        return pipeline.sql("SELECT id FROM outbox WHERE aggregate_id = '" + aggregate + "'")
                .get(0);
    }

    /** The page assumes an outbox in {@code public}. */
    private static String block(String heading, String language) {
        return DocumentedBlocks.in(PAGE, heading, language)
                .get(0)
                .replace("public.", "\"Shop\".")
                .replace("outbox_cdc.", "\"outbox_cdc_Shop\".");
    }
}
