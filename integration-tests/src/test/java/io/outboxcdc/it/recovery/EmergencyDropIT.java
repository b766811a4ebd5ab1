package io.outboxcdc.it.recovery;

import io.outboxcdc.it.fixture.OutboxTable;
import io.outboxcdc.it.fixture.RepairPipeline;
import io.outboxcdc.it.fixture.RepairPipeline.Layout;
import io.outboxcdc.it.fixture.SequencedEvents;
import io.outboxcdc.it.fixture.TestHome;
import io.outboxcdc.it.fixture.TestMonitors;
import io.outboxcdc.it.sql.fixture.PostgresVersion;
import io.outboxcdc.it.sql.fixture.SmallWalVolume;
import io.outboxcdc.it.sql.fixture.TestServer;
import io.outboxcdc.monitor.SlotMonitor;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.stack.GivenDatabaseConsent;
import io.outboxcdc.stack.LocalStack;
import io.outboxcdc.stack.OutboxPipeline;
import io.outboxcdc.stack.StartupProgress;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.time.Duration;
import java.util.List;
import java.util.Map;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Kafka is down while a neighbour writes three times the WAL volume, on a server without a WAL limit. Nobody types a command. */
@Tag("full")
class EmergencyDropIT {
    private static final String NAME = "guarded";
    private static final Duration LONG_ENOUGH = Duration.ofMinutes(8);
    private static final String NOISE = "SELECT pg_logical_emit_message(true, 'noise', repeat('x', 1000000))";

    @TempDir
    private Path folder;

    /** The monitor is restarted without its state during the outage, and again before the recovery. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theServerStaysUpAndEveryEventArrivesInOrder(boolean workerStaysUp) throws Exception {
        try (SmallWalVolume volume = SmallWalVolume.in(folder);
                TestServer server = TestServer.start(
                        PostgresVersion.PG18,
                        folder.resolve("data"),
                        Map.of("max_wal_size", "16MB", "min_wal_size", "8MB", "checkpoint_timeout", "30s"),
                        volume.initdb());
                OutboxPipeline started = OutboxPipeline.startWithoutConnector(
                        TestHome.options().withGivenPostgres(server.address()),
                        new GivenDatabaseConsent(true, false),
                        StartupProgress.SILENT);
                RepairPipeline own = new RepairPipeline(started.stack(), NAME, Layout.SHIPPED, Map.of());
                SequencedEvents events =
                        new SequencedEvents(started.stack(), own.address, NAME + ".event.order", 20, 200)) {
            LocalStack stack = started.stack();
            OutboxTable outbox = new OutboxTable(own.address);
            server.run(
                    "SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots WHERE slot_name <> '" + NAME
                            + "'",
                    "SELECT pg_create_logical_replication_slot('neighbour', 'pgoutput')",
                    "CREATE ROLE guard LOGIN REPLICATION IN ROLE outbox_owner");
            events.write(100);
            events.awaitArrived(100, LONG_ENOUGH);
            try (SlotMonitor first = watch("first", own, volume)) {
                await().atMost(LONG_ENOUGH)
                        .until(() -> outbox.number("SELECT count(connector_settings) FROM outbox_slot") == 1);
                assertThat(TestMonitors.page(first.url(), "api/detail")).doesNotContain("[max_slot_wal_keep_size]");
            }

            stack.kafkaProcess().kill();
            if (!workerStaysUp) {
                stack.connectProcess().kill();
            }
            try (SlotMonitor withoutState = watch("second", own, volume)) {
                writeThreeVolumes(server, volume, events);
                assertThat(TestMonitors.detail(withoutState.url())
                                .path("alerts")
                                .toString())
                        .contains("has dropped slot " + NAME);
            }
            assertThat(server.one("SELECT string_agg(slot_name || ' ' || wal_status, ', ') FROM pg_replication_slots"))
                    .isEqualTo("neighbour reserved");

            try (SlotMonitor _ = watch("third", own, volume)) {
                stack.kafkaProcess().start();
                if (!workerStaysUp) {
                    stack.connectProcess().start();
                }
                events.awaitArrived(events.written(), LONG_ENOUGH);
                events.awaitAll();
            }
            assertThat(outbox.text("SELECT string_agg(action, ', ' ORDER BY logged_at) FROM outbox_slot_log"))
                    .isEqualTo("emergency drop, stop, recreate, resume");
        }
    }

    private static void writeThreeVolumes(TestServer server, SmallWalVolume volume, SequencedEvents events)
            throws Exception {
        try (Connection neighbour = server.connect()) {
            for (int megabytes = 0; megabytes < 3 * SmallWalVolume.MEGABYTES; megabytes++) {
                Sql.execute(neighbour, NOISE);
                if (megabytes % 4 == 0) {
                    Sql.execute(neighbour, "SELECT pg_replication_slot_advance('neighbour', pg_current_wal_lsn())");
                    events.write(10);
                }
                assertThat(volume.used()).isLessThan(SmallWalVolume.BYTES);
                // The first pace leaves two checkpoints' time.
                boolean hasSlot = Sql.hasRows(neighbour, "SELECT FROM pg_replication_slots WHERE slot_name = ?", NAME);
                Thread.sleep(hasSlot ? 900 : 40);
            }
        }
    }

    private SlotMonitor watch(String name, RepairPipeline own, SmallWalVolume volume) throws Exception {
        return TestMonitors.start(
                Files.createDirectory(folder.resolve(name)),
                Map.of(),
                List.of(
                        "sample.interval=1s",
                        "databases=shop",
                        "database.shop.jdbc.url=jdbc:postgresql://localhost:" + own.address.port() + "/" + NAME,
                        "database.shop.user=outbox_monitor",
                        "database.shop.recovery.user=guard",
                        "database.shop.recovery.password=unchecked",
                        "database.shop.slots=" + NAME,
                        "database.shop.slot." + NAME + ".publication=" + NAME,
                        "database.shop.slot." + NAME + ".connector=main/" + NAME,
                        volume.setting(),
                        "connect.clusters=main",
                        "connect.main.url=" + own.stack.connectUrl(),
                        "connect.main.kafka.bootstrap.servers=" + own.stack.bootstrapServers()));
    }
}
