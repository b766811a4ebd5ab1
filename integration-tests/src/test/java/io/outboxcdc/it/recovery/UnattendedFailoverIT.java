package io.outboxcdc.it.recovery;

import io.outboxcdc.it.fixture.ConnectorVariant;
import io.outboxcdc.it.fixture.NumberedLoad;
import io.outboxcdc.it.fixture.OutboxRow;
import io.outboxcdc.it.fixture.OutboxTable;
import io.outboxcdc.it.fixture.Outboxctl;
import io.outboxcdc.it.fixture.TestHome;
import io.outboxcdc.it.fixture.TestStacks;
import io.outboxcdc.it.fixture.Topics;
import io.outboxcdc.it.sql.fixture.BaseBackup;
import io.outboxcdc.it.sql.fixture.PostgresVersion;
import io.outboxcdc.it.sql.fixture.TestServer;
import io.outboxcdc.stack.GivenDatabaseConsent;
import io.outboxcdc.stack.LocalStack;
import io.outboxcdc.stack.OutboxPipeline;
import io.outboxcdc.stack.StartupProgress;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;

import static io.outboxcdc.it.fixture.TestStacks.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Two instances of {@code slot recover --watch} repair a failover to a lagging standby that has no slot. */
@Tag("full")
class UnattendedFailoverIT {
    private static final String TOPIC = "outbox.event.order";
    private static final OutboxRow ROW = OutboxRow.of("order");

    private final List<Outboxctl> services = new ArrayList<>();

    @AfterEach
    void stopServices() throws Exception {
        for (Outboxctl service : services) {
            service.signal("KILL");
        }
    }

    @ParameterizedTest
    @CsvSource({"enabled, outbox-connector.json", "disabled, outbox-connector-at-least-once.json"})
    void everyEventOfTheNewPrimaryArrivesOnceAndInOrder(String exactlyOnce, String file, @TempDir Path folder)
            throws Exception {
        try (TestServer primary = TestServer.start(PostgresVersion.PG18, folder.resolve("primary"));
                OutboxPipeline pipeline = OutboxPipeline.startWithoutConnector(
                        TestHome.options()
                                .withGivenPostgres(primary.address())
                                .withWorkerSettings(Map.of("exactly.once.source.support", exactlyOnce)),
                        new GivenDatabaseConsent(true, false),
                        StartupProgress.SILENT);
                Topics topics = new Topics(pipeline.stack().bootstrapServers())) {
            LocalStack stack = pipeline.stack();
            Map<String, String> config = ConnectorVariant.shipped(file);
            stack.connect().put("outbox", ConnectorVariant.json(config));
            OutboxTable before = new OutboxTable(primary.address());
            UUID replicated = before.insert(ROW);
            topics.await(TOPIC, replicated, SOON);
            BaseBackup.take(primary, folder.resolve("standby"));
            BaseBackup.makeStandby(
                    folder.resolve("standby"),
                    "primary_conninfo = 'host=localhost user=postgres port=" + primary.port() + "'\n");
            try (TestServer standby = TestServer.start(PostgresVersion.PG18, folder.resolve("standby"))) {
                watch(stack, primary, standby);
                UUID abandoned = deliverPastTheStandby(primary, standby);

                primary.kill();
                services.forEach(service -> service.awaitLine("RETRYING", SOON));
                standby.run("SELECT pg_promote()");
                UUID first = new OutboxTable(standby.address()).insert(ROW);
                try (NumberedLoad load = new NumberedLoad(standby.address(), "load")) {
                    config.put("database.port", Integer.toString(standby.port()));
                    stack.connect().put("outbox", ConnectorVariant.json(config));
                    topics.await(
                            TOPIC,
                            first,
                            SOON,
                            () -> services.stream()
                                    .map(Outboxctl::everything)
                                    .toList()
                                    .toString());
                    load.awaitProgress();
                    load.assertDelivered(topics);
                }

                assertThat(topics.idsOf(TOPIC)).containsExactly(replicated, abandoned, first);
                assertThat(standby.one("SELECT string_agg(action, ' ' ORDER BY logged_at) FROM outbox_slot_log"))
                        .isEqualTo("stop recreate resume");
            }
        }
    }

    /** Leaves the offset beyond the end of the standby's WAL. */
    private static UUID deliverPastTheStandby(TestServer primary, TestServer standby) throws SQLException {
        standby.run("ALTER SYSTEM SET primary_conninfo = ''", "SELECT pg_reload_conf()");
        await().atMost(SOON)
                .until(() ->
                        standby.one("SELECT count(*) FROM pg_stat_wal_receiver").equals("0"));
        for (int segment = 0; segment < 4; segment++) {
            primary.run("SELECT pg_logical_emit_message(true, '', '')", "SELECT pg_switch_wal()");
        }
        OutboxTable outbox = new OutboxTable(primary.address());
        UUID event = outbox.insert(ROW);
        outbox.awaitConfirmed(SOON);
        return event;
    }

    private void watch(LocalStack stack, TestServer primary, TestServer standby) throws IOException {
        Map<String, String> environment = TestStacks.environment(
                stack,
                "jdbc:postgresql://localhost:%s,localhost:%s/postgres?user=postgres&targetServerType=primary"
                        .formatted(primary.port(), standby.port()));
        for (int instance = 0; instance < 2; instance++) {
            services.add(Outboxctl.spawn(environment, "slot", "recover", "--watch", "--interval=1s"));
        }
        services.forEach(service -> service.awaitLine("STREAMING", SOON));
    }
}
