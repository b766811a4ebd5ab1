package io.outboxcdc.it.guides;

import io.outboxcdc.it.fixture.ConnectorVariant;
import io.outboxcdc.it.fixture.DocumentedBlocks;
import io.outboxcdc.it.fixture.LoggedProcess;
import io.outboxcdc.it.fixture.OutboxTable;
import io.outboxcdc.it.fixture.Outboxctl;
import io.outboxcdc.it.fixture.SharedPipeline;
import io.outboxcdc.it.fixture.TestHome;
import io.outboxcdc.it.fixture.TestMonitors;
import io.outboxcdc.it.fixture.TestStacks;
import io.outboxcdc.it.fixture.Topics;
import io.outboxcdc.stack.LocalStack;
import io.outboxcdc.stack.StackOptions;
import io.outboxcdc.stack.StartupProgress;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;

import static io.outboxcdc.it.fixture.TestStacks.SOON;
import static io.outboxcdc.it.guides.StockConnector.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Adds the monitor and recovery to a switched pipeline, whose names are the team's and whose administrator is no superuser. */
@Tag("full")
class SwitchedServicesIT {
    private static final String SECTION = "Add the monitor and recovery";

    private final List<UUID> written = new ArrayList<>();
    private LocalStack stack;
    private OutboxTable database;
    private StockConnector connector;

    @TempDir
    private Path home;

    @BeforeEach
    void startStockPipeline() throws Exception {
        SharedPipeline.stopIdle();
        stack = LocalStack.start(StackOptions.of(TestHome.path()), StartupProgress.SILENT);
        database = new OutboxTable(stack.postgres());
        connector = StockConnector.start(stack, home);
        await().atMost(SOON)
                .ignoreExceptionsInstanceOf(SQLException.class)
                .until(() -> database.slotIsRead("debezium"));
        database.execute(
                """
                CREATE ROLE dba LOGIN CREATEROLE REPLICATION PASSWORD 'change-me';
                GRANT pg_monitor TO dba WITH ADMIN OPTION;
                ALTER SCHEMA public OWNER TO dba;
                ALTER TABLE events OWNER TO dba;
                SET ROLE dba;
                """ + DocumentedBlocks.in(StockConnector.GUIDE, SECTION, "sql").get(0));
        database.execute("ALTER ROLE outbox_monitor PASSWORD 'change-me'");
    }

    @AfterEach
    void stop() {
        stack.close();
    }

    @Test
    void aLostSlotPagesAndIsRecoveredWithoutNamingTheConnector() throws Exception {
        connector.follow("Switch");
        connector.follow(SECTION);
        connector.deploy(0);
        try (Topics topics = new Topics(stack.bootstrapServers());
                LoggedProcess monitor = monitor(Map.of())) {
            written.add(connector.insert("'a'"));
            topics.await(TOPIC, written.get(0), SOON);
            URI page = pageOf(monitor);
            await().atMost(SOON).until(() -> states(page).equals(Map.of("debezium", "OK")));
            assertThat(TestMonitors.alerts(page)).isEmpty();

            dropSlot();
            written.add(connector.insert("'b'"));
            stack.connect().resume("shop");
            await().untilAsserted(() -> assertThat(TestMonitors.alerts(page)).contains("OutboxSlotMissing"));

            assertThat(watchUntil("dba", "RECOVERED")).doesNotContain("RETRYING");
            topics.await(TOPIC, written.get(1), SOON);
            assertThat(topics.idsOf(TOPIC)).isEqualTo(written);
        }
    }

    @Test
    void theMonitorRecoversALostSlotAsTheTablesOwner() throws Exception {
        connector.follow("Switch");
        connector.follow(SECTION);
        connector.deploy(0);
        String login =
                DocumentedBlocks.in(StockConnector.GUIDE, SECTION, "properties").get(0);
        try (Topics topics = new Topics(stack.bootstrapServers());
                LoggedProcess monitor = monitor(Map.of("DBA_PASSWORD", "change-me"), login)) {
            written.add(connector.insert("'a'"));
            topics.await(TOPIC, written.get(0), SOON);
            URI page = pageOf(monitor);
            await().atMost(SOON).until(() -> states(page).equals(Map.of("debezium", "OK")));

            dropSlot();
            written.add(connector.insert("'b'"));
            stack.connect().resume("shop");

            topics.await(TOPIC, written.get(1), SOON);
            assertThat(topics.idsOf(TOPIC)).isEqualTo(written);
        }
    }

    @Test
    void eachOfSeveralSwitchedConnectorsIsWatched() throws Exception {
        connector.follow("Switch");
        connector.deploy(0);
        Map<String, String> second = new HashMap<>(connector.settings());
        second.putAll(Map.of("slot.name", "archive", "topic.prefix", "archive"));
        stack.connect().put("archive", ConnectorVariant.json(second));
        await().atMost(SOON).ignoreExceptionsInstanceOf(SQLException.class).until(() -> database.slotIsRead("archive"));
        try (LoggedProcess monitor = monitor(Map.of())) {
            URI page = pageOf(monitor);
            await().atMost(SOON)
                    .untilAsserted(() -> assertThat(states(page)).isEqualTo(Map.of("debezium", "OK", "archive", "OK")));
            assertThat(TestMonitors.alerts(page)).isEmpty();

            dropSlot();

            await().atMost(SOON)
                    .untilAsserted(() -> assertThat(TestMonitors.alerts(page)).contains("OutboxSlotMissing"));
            assertThat(states(page)).isEqualTo(Map.of("debezium", "MISSING", "archive", "OK"));
        }
    }

    @Test
    void aConnectorThatIsSwitchedAfterTheMonitorStartedIsWatched() throws Exception {
        try (LoggedProcess monitor = monitor(Map.of())) {
            pageOf(monitor);
            connector.follow("Switch");
            connector.deploy(0);
            URI page =
                    URI.create(monitor.awaitOutput("\\[shop].* runs at (\\S+)").group(1));

            dropSlot();

            await().atMost(SOON)
                    .untilAsserted(() -> assertThat(TestMonitors.alerts(page)).contains("OutboxSlotMissing"));
        }
    }

    @Test
    void aStockConnectorIsWatchedOnlyByName() throws Exception {
        dropSlot();
        try (LoggedProcess unnamed = monitor(Map.of());
                LoggedProcess named = monitor(Map.of("OUTBOX_CONNECTOR", "shop"))) {
            assertThat(states(pageOf(unnamed))).isEmpty();
            assertThat(states(pageOf(named))).isEqualTo(Map.of("debezium", "MISSING"));
        }
    }

    @Test
    void aLoginThatCouldNotRecoverIsReportedWhileTheSlotIsIntact() throws Exception {
        database.execute(
                "CREATE ROLE outsider LOGIN REPLICATION PASSWORD 'change-me'; GRANT ALL ON events TO outsider");

        assertThat(watchUntil("outsider", "WAITING|STREAMING")).contains("WAITING", "dba");
        assertThat(watchUntil("dba", "WAITING|STREAMING")).doesNotContain("WAITING");
    }

    private void dropSlot() throws SQLException {
        stack.connect().stop("shop");
        await().atMost(SOON).until(() -> !database.slotIsRead("debezium"));
        database.execute("SELECT pg_drop_replication_slot('debezium')");
    }

    private String watchUntil(String user, String states) throws Exception {
        Outboxctl service = Outboxctl.spawn(login(user), "slot", "recover", "--watch", "--interval=500ms");
        try {
            await().atMost(SOON)
                    .untilAsserted(() -> assertThat(service.everything()).containsPattern(states));
            return service.everything();
        } finally {
            service.kill();
        }
    }

    private LoggedProcess monitor(Map<String, String> variables) throws IOException {
        return monitor(variables, "");
    }

    private LoggedProcess monitor(Map<String, String> variables, String options) throws IOException {
        Path folder = Files.createTempDirectory(home, "monitor");
        Files.writeString(folder.resolve("monitor.properties"), "sample.interval=500ms\nhttp.port=0\n" + options);
        Map<String, String> environment = new HashMap<>(login("outbox_monitor"));
        environment.putAll(variables);
        String jar = TestHome.path() + "/monitoring/target/slot-monitor.jar";
        return LoggedProcess.start(
                folder, environment, LoggedProcess.JAVA, "-jar", jar, "monitor.properties", "--wal-volume", "50GB");
    }

    /** Waits for the first sample. */
    private static URI pageOf(LoggedProcess monitor) {
        URI page = URI.create(monitor.awaitOutput("runs at (\\S+)").group(1));
        await().atMost(SOON).until(() -> TestMonitors.detail(page).path("time").asLong() > 0);
        return page;
    }

    private static Map<String, String> states(URI page) throws IOException {
        return TestMonitors.states(TestMonitors.detail(page));
    }

    private Map<String, String> login(String user) {
        return TestStacks.environment(stack, TestStacks.jdbcUrl(stack.postgres()) + "?password=change-me&user=" + user);
    }
}
