package io.outboxcdc.it.benchmarks;

import io.outboxcdc.it.fixture.BackgroundAudit;
import io.outboxcdc.it.fixture.ConnectorVariant;
import io.outboxcdc.it.fixture.OutboxTable;
import io.outboxcdc.it.fixture.Outboxctl;
import io.outboxcdc.it.fixture.SequencedEvents;
import io.outboxcdc.it.fixture.TestHome;
import io.outboxcdc.it.fixture.TestKafka;
import io.outboxcdc.it.fixture.TestStacks;
import io.outboxcdc.it.fixture.WalLimit;
import io.outboxcdc.stack.JvmProfile;
import io.outboxcdc.stack.LocalStack;
import io.outboxcdc.stack.OutboxPipeline;
import org.apache.kafka.clients.admin.NewTopic;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.io.IOException;
import java.nio.file.Files;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import static org.awaitility.Awaitility.await;

/**
 * Recovers outages of {@code -Drecovery.sizes} events of 240 B, beside a writer and the audit, and compares that with a stock snapshot.
 * Then it reinserts {@code -Drecovery.reinserted} events. The connector has the shipped file, and each command runs in a new JVM.
 * The connector first delivers {@code -Drecovery.history} events, a week's by default. {@code -Drecovery.only=true} does not time {@code verify} and {@code replay}.
 */
@Tag("benchmark")
class RecoveryBenchmarkIT {
    private static final String NAME = "outbox";
    private static final String TOPIC = "outbox.event.order";
    private static final int AGGREGATES = 5_000;
    private static final int WRITES_PER_SECOND = 500;
    private static final Duration LONG = Duration.ofMinutes(20);

    private static OutboxPipeline pipeline;
    private static LocalStack stack;
    private static OutboxTable outbox;

    private interface Step {
        void run() throws Exception;
    }

    @BeforeEach
    void startStack() throws Exception {
        pipeline = TestStacks.startWithoutConnector(TestHome.options()
                .withJvms(JvmProfile.THROUGHPUT)
                .withWorkerSettings(Map.of("exactly.once.source.support", "disabled")));
        stack = pipeline.stack();
        outbox = new OutboxTable(stack.postgres());
        TestKafka.of(stack)
                .createTopics(List.of(new NewTopic(TOPIC, 3, (short) 1), new NewTopic("snapshot", 3, (short) 1)));
        Map<String, String> settings = ConnectorVariant.theFile();
        settings.put("database.sslmode", "disable");
        settings.put("database.port", String.valueOf(stack.postgres().port()));
        settings.put("database.dbname", stack.postgres().database());
        settings.put("database.password", stack.cdcPassword());
        pipeline.deployConnector(settings);
        if (Boolean.getBoolean("recovery.profile")) {
            outbox.execute("ALTER SYSTEM SET log_min_duration_statement = 150");
            outbox.execute("SELECT pg_reload_conf()");
        }
    }

    @AfterEach
    void stopStack() throws IOException {
        if (Boolean.getBoolean("recovery.profile")) {
            System.out.println(
                    Files.readString(stack.postgresProcess().orElseThrow().log()));
        }
        pipeline.close();
    }

    static Stream<Integer> sizes() {
        return Pattern.compile(",")
                .splitAsStream(System.getProperty("recovery.sizes", "100000,1000000"))
                .map(Integer::valueOf);
    }

    @ParameterizedTest
    @MethodSource("sizes")
    void list(int size) throws Exception {
        try (SequencedEvents events = events(TOPIC);
                BackgroundAudit audit = new BackgroundAudit(stack, stack.postgres())) {
            long outageWal = writeOutage(events, audit, size);
            int backlog = events.written();
            // PostgreSQL needs two segments.
            long megabytes = Math.max(32, (outageWal / 5) >> 20);
            try (WalLimit limit = WalLimit.of(outbox, megabytes)) {
                limit.enforce(NAME);
                resumeUntilFailed();
                events.keepWriting(WRITES_PER_SECOND);
                long start = walBesideWriter();
                Outboxctl watch = Outboxctl.spawn(TestStacks.environment(stack), "slot", "recover", "--watch");
                try {
                    time(size, "slot recover --watch", () -> events.awaitArrived(backlog, LONG));
                    report(size, "limit, MB", (double) megabytes);
                    report(size, "WAL of the outage, MB", outageWal / 1048576.0);
                    report(size, "WAL of all but the writer, MB", (walBesideWriter() - start) / 1048576.0);
                    time(size, "catch-up of the audit", () -> {
                        events.assertAllArriveOnce();
                        audit.assertNoAlarm();
                    });
                } finally {
                    watch.signal("KILL");
                    System.out.println(watch.everything());
                }
            }
        }
        snapshot(size);
        if (!Boolean.getBoolean("recovery.only")) {
            time(size, "verify --full", () -> run("verify", "--full"));
            time(size, "replay", () -> run("replay", "--since=1h", "--rate=100000", "--name=benchmark", "--yes"));
        }
    }

    @ParameterizedTest
    @MethodSource("sizes")
    void commandWithVerification(int size) throws Exception {
        try (SequencedEvents events = events(TOPIC);
                BackgroundAudit audit = new BackgroundAudit(stack, stack.postgres())) {
            writeOutage(events, audit, size);
            outbox.execute("SELECT pg_drop_replication_slot('outbox')");
            resumeUntilFailed();
            events.keepWriting(WRITES_PER_SECOND);
            time(size, "slot recover --yes", () -> run("slot", "recover", "--yes"));
            events.assertAllArriveOnce();
        }
        snapshot(size);
    }

    @Test
    void reinsertion() throws Exception {
        int size = Integer.getInteger("recovery.reinserted", 200_000);
        try (SequencedEvents events = events(TOPIC)) {
            try (BackgroundAudit audit = new BackgroundAudit(stack, stack.postgres())) {
                writeOutage(events, audit, size);
            }
            // A usable slot is kept, so the rows are reinserted.
            outbox.execute("SELECT pg_drop_replication_slot('outbox')");
            outbox.execute("SELECT pg_create_logical_replication_slot('outbox', 'pgoutput')");
            outbox.execute("CHECKPOINT");
            int backlog = events.written();
            resumeUntilFailed();
            events.keepWriting(WRITES_PER_SECOND);
            long start = walBesideWriter();
            Outboxctl watch = Outboxctl.startScript(
                    TestHome.path().resolve("outboxctl"), TestStacks.environment(stack), "slot", "recover", "--watch");
            try {
                time(size, "reinsertion", () -> events.awaitArrived(backlog, LONG));
                report(size, "WAL of reinsertion, MB", (walBesideWriter() - start) / 1048576.0);
                events.assertAllArriveOnce();
            } finally {
                watch.signal("KILL");
                System.out.println(watch.everything());
            }
        }
    }

    private static void resumeUntilFailed() {
        stack.connect().resume(NAME);
        await().atMost(LONG).until(() -> stack.connect().status(NAME).toString().contains("FAILED"));
    }

    /** Returns the WAL of the inserts. The table is then vacuumed, as autovacuum does during a longer outage. */
    private static long writeOutage(SequencedEvents events, BackgroundAudit audit, int size) throws Exception {
        events.write(Integer.getInteger("recovery.history", 1_200_000));
        events.awaitArrived(events.written(), LONG);
        audit.assertNoAlarm();
        stack.connect().stop(NAME);
        await().atMost(LONG).until(outbox::slotIsFree);
        String start = outbox.walPosition();
        time(size, "writing the outage", () -> events.write(size));
        long bytes = outbox.number("SELECT pg_current_wal_lsn() - '" + start + "'");
        outbox.execute("VACUUM ANALYZE outbox");
        return bytes;
    }

    /** Debezium's class publishes as many rows in order, on the worker that the recovery has warmed up. */
    private static void snapshot(int size) throws Exception {
        long lastMicros = outbox.number(
                "SELECT (extract(epoch FROM created_at) * 1e6)::bigint FROM outbox ORDER BY created_at LIMIT 1 OFFSET "
                        + size);
        Map<String, String> settings = ConnectorVariant.shipped("outbox-connector-at-least-once.json");
        settings.putAll(Map.of(
                "connector.class",
                "io.debezium.connector.postgresql.PostgresConnector",
                "topic.prefix",
                "snapshot",
                "slot.name",
                "snapshot",
                "snapshot.mode",
                "initial_only",
                "snapshot.select.statement.overrides",
                "public.outbox",
                "snapshot.select.statement.overrides.public.outbox",
                "SELECT * FROM public.outbox WHERE created_at <= to_timestamp(" + lastMicros
                        + " / 1e6) ORDER BY created_at",
                "max.queue.size.in.bytes",
                "0",
                "driver.socketTimeout",
                "0",
                ConnectorVariant.ROUTER + "snapshot.events",
                "route",
                ConnectorVariant.ROUTER + "route.topic.replacement",
                "snapshot"));
        settings.putAll(
                Map.of("poll.interval.ms", "5", "max.batch.size", "16384", "producer.override.linger.ms", "50"));
        outbox.execute("GRANT SELECT ON outbox TO outbox_cdc");
        try (SequencedEvents copies = events("snapshot")) {
            time(size, "stock snapshot", () -> {
                stack.connect().put("snapshot", ConnectorVariant.json(settings));
                copies.awaitArrived(size, LONG);
            });
        }
        stack.connect().delete("snapshot");
    }

    private static long walBesideWriter() throws SQLException {
        return outbox.number("""
                SELECT pg_current_wal_lsn() - '0/0' - coalesce(sum(wal_bytes), 0) FROM pg_stat_activity, pg_stat_get_backend_wal(pid)
                WHERE starts_with(query, 'INSERT INTO outbox (')""");
    }

    private static SequencedEvents events(String topic) {
        return new SequencedEvents(stack, stack.postgres(), topic, AGGREGATES, 240);
    }

    private static void run(String... command) throws Exception {
        Outboxctl.startScript(TestHome.path().resolve("outboxctl"), TestStacks.environment(stack), command)
                .expect(0, LONG);
    }

    private static void time(int size, String what, Step step) throws Exception {
        long start = System.nanoTime();
        step.run();
        report(size, what + ", s", (System.nanoTime() - start) / 1e9);
    }

    private static void report(int size, String what, double value) {
        System.out.printf(Locale.ROOT, "| %,d | %s | %.1f |%n", size, what, value);
    }
}
