package io.outboxcdc.it.recovery;

import io.outboxcdc.it.fixture.OutboxTable;
import io.outboxcdc.it.fixture.RepairPipeline;
import io.outboxcdc.it.fixture.RepairPipeline.Layout;
import io.outboxcdc.it.fixture.SequencedEvents;
import io.outboxcdc.it.fixture.TestHome;
import io.outboxcdc.it.fixture.TestKafka;
import io.outboxcdc.it.fixture.TestMonitors;
import io.outboxcdc.it.fixture.TestWebhook;
import io.outboxcdc.it.fixture.Topics;
import io.outboxcdc.it.sql.fixture.PostgresVersion;
import io.outboxcdc.it.sql.fixture.SmallWalVolume;
import io.outboxcdc.it.sql.fixture.TestServer;
import io.outboxcdc.monitor.SlotMonitor;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.stack.GivenDatabaseConsent;
import io.outboxcdc.stack.LocalStack;
import io.outboxcdc.stack.OutboxPipeline;
import io.outboxcdc.stack.PostgresAddress;
import io.outboxcdc.stack.StartupProgress;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/** Data and WAL share a small volume, Kafka is down, and two monitors watch. Nobody types a command. */
@Tag("full")
class SharedVolumeIT {
    private static final String NAME = "shared";
    private static final Duration LONG_ENOUGH = Duration.ofMinutes(3);
    private static final String NOISE = "SELECT pg_logical_emit_message(true, 'noise', repeat('x', 1000000))";
    private static final String WRITE_OTHERS = """
            INSERT INTO outbox (aggregate_type, aggregate_id, payload)
            SELECT type, type, to_jsonb(n) FROM generate_series(?, ? - 1) AS n, unnest('{compacted, expiring}'::text[]) AS type
            ORDER BY n""";

    @TempDir
    private Path folder;

    @Test
    void theSlotIsDroppedInTimeAndEveryEventArrivesInOrder() throws Exception {
        try (SmallWalVolume volume = SmallWalVolume.in(folder)) {
            assumeTrue(volume.isMounted(), "Missing: the privilege to mount a volume");
            volume.enlarge();
            try (TestServer server = TestServer.start(
                            PostgresVersion.PG18,
                            folder.resolve("wal/data"),
                            Map.of("max_wal_size", "16MB", "min_wal_size", "8MB", "checkpoint_timeout", "30s"),
                            Map.of("wal-segsize", "1"));
                    OutboxPipeline started = OutboxPipeline.startWithoutConnector(
                            TestHome.options().withGivenPostgres(server.address()),
                            new GivenDatabaseConsent(true, false),
                            StartupProgress.SILENT)) {
                survive(server, started.stack());
            }
        }
    }

    private void survive(TestServer server, LocalStack stack) throws Exception {
        TestKafka kafka = TestKafka.of(stack);
        kafka.createTopic(NAME + ".event.compacted", Map.of("cleanup.policy", "compact"));
        kafka.createTopic(NAME + ".event.expiring", Map.of("retention.ms", "600000"));
        try (RepairPipeline own = new RepairPipeline(stack, NAME, Layout.SHIPPED, Map.of());
                SequencedEvents events = new SequencedEvents(stack, own.address, NAME + ".event.order", 20, 200);
                TestWebhook first = new TestWebhook();
                TestWebhook second = new TestWebhook()) {
            OutboxTable outbox = new OutboxTable(own.address);
            server.run(
                    "SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots WHERE slot_name <> '" + NAME
                            + "'",
                    "CREATE ROLE guard LOGIN REPLICATION IN ROLE outbox_owner");
            try (SlotMonitor _ = watch("first", server, own, first);
                    SlotMonitor _ = watch("second", server, own, second)) {
                await().atMost(LONG_ENOUGH)
                        .until(() ->
                                outbox.number("SELECT count(connector_settings) FROM outbox_cdc.outbox_slot") == 1);
                // Kafka removes these records before the audit or the offset can vouch for them.
                own.execute(WRITE_OTHERS, 0, 10);
                events.write(100);
                events.awaitArrived(100, LONG_ENOUGH);
                kafka.deleteRecordsBefore(NAME + ".event.expiring", 0, -1);
                stack.kafkaProcess().kill();
                own.execute(WRITE_OTHERS, 10, 20);

                fillVolume(server, events);

                for (TestWebhook webhook : List.of(first, second)) {
                    await().atMost(LONG_ENOUGH)
                            .untilAsserted(() ->
                                    assertThat(webhook.received().toString()).contains("has dropped"));
                    assertThat(webhook.received().toString()).doesNotContain("slot recover");
                }
                stack.kafkaProcess().start();
                events.awaitArrived(events.written(), LONG_ENOUGH);
                events.awaitAll();
                assertThat(first.received().toString() + second.received()).doesNotContain("OutboxOffsetGap");
            }
            List<String> duringOutage =
                    IntStream.range(10, 20).mapToObj(Integer::toString).toList();
            try (Topics topics = new Topics(stack)) {
                for (String type : List.of("compacted", "expiring")) {
                    assertThat(topics.records(NAME + ".event." + type))
                            .map(record -> new String(record.value(), UTF_8))
                            .endsWith(duringOutage.toArray(String[]::new));
                }
            }
            assertThat(outbox.text(
                            "SELECT string_agg(action, ', ' ORDER BY logged_at) FROM outbox_cdc.outbox_slot_log"))
                    .isEqualTo("emergency drop, stop, recreate, resume");
        }
    }

    /** Writes more WAL than the volume holds, beside a huge transaction, an open one, a read-only default and no free slot. */
    private static void fillVolume(TestServer server, SequencedEvents events) throws Exception {
        try (Connection neighbour = server.connect();
                Connection open = server.connect()) {
            Sql.execute(neighbour, "SET default_transaction_read_only = off");
            events.write(100);
            server.run("SELECT pg_create_physical_replication_slot('idle_' || n)"
                    + " FROM generate_series(2, current_setting('max_replication_slots')::int) AS n");
            Sql.execute(open, "BEGIN; CREATE TABLE pinned ()");
            // Only a transaction of the slot's own database is decoded.
            try (Connection own = new PostgresAddress("localhost", server.port(), NAME, "postgres", "").connect()) {
                Sql.execute(own, NOISE + " FROM generate_series(1, 170)");
            }
            server.run("ALTER SYSTEM SET default_transaction_read_only = on", "SELECT pg_reload_conf()");
            for (int megabytes = 0; megabytes < 3 * SmallWalVolume.MEGABYTES / 2; megabytes++) {
                Sql.execute(neighbour, NOISE);
                boolean hasSlot = Sql.hasRows(neighbour, "SELECT FROM pg_replication_slots WHERE slot_name = ?", NAME);
                // The first pace leaves two checkpoints' time.
                Thread.sleep(hasSlot ? 600 : 30);
            }
            assertThat(Sql.hasRows(neighbour, "SELECT FROM pg_replication_slots WHERE slot_name = ?", NAME))
                    .isFalse();
            // As a managed service does once there is space.
            Sql.execute(neighbour, "ALTER SYSTEM RESET default_transaction_read_only");
            Sql.execute(neighbour, "SELECT pg_reload_conf(), pg_sleep(1)");
            events.write(100);
        }
    }

    private SlotMonitor watch(String name, TestServer server, RepairPipeline own, TestWebhook webhook)
            throws Exception {
        return TestMonitors.start(
                Files.createDirectory(folder.resolve(name)),
                Map.of(),
                List.of(
                        "sample.interval=2s",
                        "alert.webhook.url=" + webhook.url(),
                        "databases=shop",
                        "database.shop.jdbc.url=jdbc:postgresql://localhost:" + server.port() + "/" + NAME,
                        "database.shop.user=outbox_monitor",
                        "database.shop.recovery.user=guard",
                        "database.shop.recovery.password=unchecked",
                        "database.shop.slots=" + NAME,
                        "database.shop.slot." + NAME + ".publication=" + NAME,
                        "database.shop.slot." + NAME + ".connector=main/" + NAME,
                        "database.shop.wal.path=" + server.data().resolve("pg_wal"),
                        "connect.clusters=main",
                        "connect.main.url=" + own.stack.connectUrl(),
                        "connect.main.kafka.bootstrap.servers=" + own.stack.bootstrapServers()));
    }
}
