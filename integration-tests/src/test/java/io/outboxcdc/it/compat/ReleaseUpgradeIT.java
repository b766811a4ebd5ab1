package io.outboxcdc.it.compat;

import com.fasterxml.jackson.databind.JsonNode;
import io.outboxcdc.client.inbox.Inbox;
import io.outboxcdc.it.fixture.MonitorProcess;
import io.outboxcdc.it.fixture.NumberedLoad;
import io.outboxcdc.it.fixture.OutboxRow;
import io.outboxcdc.it.fixture.OutboxTable;
import io.outboxcdc.it.fixture.Outboxctl;
import io.outboxcdc.it.fixture.RelayProcess;
import io.outboxcdc.it.fixture.RelayStack;
import io.outboxcdc.it.fixture.ReleasedBuild;
import io.outboxcdc.it.fixture.RequiresProgram;
import io.outboxcdc.it.fixture.StackReset;
import io.outboxcdc.it.fixture.TestHome;
import io.outboxcdc.it.fixture.TestMonitors;
import io.outboxcdc.it.fixture.TestStacks;
import io.outboxcdc.it.fixture.Topics;
import io.outboxcdc.it.fixture.VerifyRun;
import io.outboxcdc.sql.SqlScripts;
import io.outboxcdc.stack.LocalStack;
import io.outboxcdc.stack.StartupProgress;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;

import static io.outboxcdc.it.fixture.TestStacks.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** A pipeline that a release installed and ran is upgraded one component at a time, in the order of the tests. */
@Tag("ci")
@Tag("more-variants")
@RequiresProgram({"git", "tar", "mvn"})
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@ParameterizedClass
@MethodSource("releases")
class ReleaseUpgradeIT {

    private static final String TOPIC = "outbox.event.order";
    private static final String CONNECTOR_FILE = "connector-configs/outbox-connector.json";
    private static final String SQL_OBJECTS = """
            SELECT string_agg(name, E'\\n') FROM (
                SELECT format('%s.%s %s', table_name, column_name, data_type) FROM information_schema.columns
                WHERE table_schema = 'public' AND table_name !~ '\\d{6}'
                UNION SELECT format('%s(%s) %s', proname, pg_get_function_identity_arguments(oid), pg_get_function_result(oid))
                FROM pg_proc WHERE pronamespace = 'public'::regnamespace
                UNION SELECT 'publication ' || pubname FROM pg_publication) objects(name)""";
    private static final List<UUID> events = new ArrayList<>();

    @TempDir
    static Path folders;

    @Parameter
    ReleasedBuild release;

    private static Path folder;
    private static Path released;
    private static LocalStack stack;
    private static OutboxTable outbox;
    private static Topics topics;
    private static List<String> releasedObjects;

    static List<ReleasedBuild> releases() {
        return ReleasedBuild.selectedFrom(ReleasedBuild.V0_1_0);
    }

    @BeforeParameterizedClassInvocation
    static void runTheRelease(ReleasedBuild release) throws Exception {
        released = release.home();
        folder = Files.createDirectory(folders.resolve(release.name()));
        events.clear();
        stack = LocalStack.start(
                TestHome.options()
                        .withWorkerSettings(
                                Map.of("plugin.path", installPlugin(released).toString())),
                StartupProgress.SILENT);
        outbox = new OutboxTable(stack.postgres());
        topics = new Topics(stack);
        applySql(released);
        releasedObjects = outbox.text(SQL_OBJECTS).lines().toList();
        outbox.execute("ALTER ROLE outbox_cdc PASSWORD '" + stack.cdcPassword() + "'");
        outbox.execute("ALTER ROLE outbox_monitor PASSWORD '" + VerifyRun.PASSWORD + "'");
        outbox.execute("INSERT INTO inbox (consumer, message_id) VALUES ('billing', 'handled')");
        stack.connect().put("outbox", Files.readString(released.resolve(CONNECTOR_FILE)));
        outbox.insertUnchecked(OutboxRow.of("no topic!"));
        assertEachEventArrivesOnce();
    }

    @AfterParameterizedClassInvocation
    static void stop() {
        if (stack != null) {
            topics.close();
            stack.close();
        }
    }

    @Test
    @Order(1)
    void theMonitorContinuesFromItsStateFile() throws Exception {
        Path state = folder.resolve("monitor.state");
        Path configuration = Files.write(
                folder.resolve("monitor.properties"),
                List.of(
                        "sample.interval=200ms",
                        "http.port=0",
                        "state.file=" + state,
                        "databases=shop",
                        "database.shop.jdbc.url=" + TestStacks.jdbcUrl(stack.postgres()),
                        "database.shop.password=" + VerifyRun.PASSWORD,
                        "database.shop.slots=outbox",
                        "database.shop.slot.outbox.connector=main/outbox",
                        "connect.clusters=main",
                        "connect.main.url=" + stack.connectUrl(),
                        "connect.main.kafka.bootstrap.servers=" + stack.bootstrapServers(),
                        "alert.OutboxSlotInactive.for=1s"));
        stack.connect().stop("outbox");
        long since;
        List<String> keys;
        try (MonitorProcess monitor = MonitorProcess.start(released, configuration, folder.resolve("old.log"))) {
            since = await().atMost(SOON).until(() -> inactiveSince(monitor), time -> time > 0);
            await().atMost(SOON).untilAsserted(() -> assertThat(state).content().contains("SLOT_INACTIVE"));
            keys = JsonKeys.of(TestMonitors.json(monitor.url(), "api/status"));
            monitor.stop();
        }

        try (MonitorProcess monitor = MonitorProcess.start(configuration, folder.resolve("new.log"))) {
            assertThat(await().atMost(SOON).until(() -> inactiveSince(monitor), time -> time > 0))
                    .as(monitor.log())
                    .isEqualTo(since);
            assertThat(JsonKeys.of(TestMonitors.json(monitor.url(), "api/status")))
                    .containsAll(keys);
        }
    }

    @Test
    @Order(2)
    void thePluginResumesFromTheStoredOffsetAndConfiguration() throws Exception {
        // Only a running connector has a stored task configuration.
        stack.connect().resume("outbox");
        assertEachEventArrivesOnce();
        String releasedVersion = routerVersion();
        stack.connectProcess().stop();
        events.add(outbox.insert(OutboxRow.of("order")));

        installPlugin(TestHome.path());
        stack.connectProcess().start();

        assertThat(routerVersion()).isNotEqualTo(releasedVersion);

        assertEachEventArrivesOnce();
        VerifyRun verify = VerifyRun.of(stack, folder);
        assertThat(verify.count("lost")).isZero();
        assertThat(verify.count("dead_lettered")).isEqualTo(1);

        Outboxctl.startWith(
                        Map.of(
                                "JDBC_URL",
                                stack.postgres().jdbcUrl(),
                                "KAFKA_BOOTSTRAP_SERVERS",
                                stack.bootstrapServers()),
                        "deadletters redrive --all --set aggregate_type=repaired --yes".split(" "))
                .expect(0, SOON);
        assertThat(VerifyRun.of(stack, folder).count("dead_lettered")).isZero();
    }

    @Test
    @Order(3)
    void theScriptsKeepEveryRow() throws Exception {
        List<String> tables = outbox.text(
                        "SELECT string_agg(tablename, E'\\n') FROM pg_tables WHERE schemaname = 'public' AND tablename <> 'outbox_schema_version'")
                .lines()
                .toList();
        outbox.execute("CREATE SCHEMA saved");
        for (String table : tables) {
            outbox.execute("CREATE TABLE saved.%1$s AS TABLE public.%1$s".formatted(table));
        }

        try (NumberedLoad load = new NumberedLoad(stack.postgres(), "load")) {
            load.awaitProgress();
            Outboxctl.start("schema", "apply", "--jdbc-url", stack.postgres().jdbcUrl())
                    .expect(0, SOON);
            load.awaitProgress();
            load.assertDelivered(topics);
        }

        // The running task advances its delivered position, and retention refreshes its view of the catalog.
        assertThat(tables)
                .allSatisfy(
                        table -> assertThat(outbox.text("""
                SELECT count(*) FROM saved.%1$s s
                WHERE NOT EXISTS (SELECT FROM public.%1$s p WHERE to_jsonb(p) @> to_jsonb(s) - '{delivered_lsn, delivered_at, receipt, columns_lsn, column_versions}'::text[])""".formatted(table))).isEqualTo("0"));
        assertThat(outbox.text(SQL_OBJECTS).lines()).containsAll(releasedObjects);
        try (Connection connection = stack.postgres().connect()) {
            connection.setAutoCommit(false);
            assertThat(Inbox.of("billing").claimAll(connection, List.of("handled", "new")))
                    .containsExactly("new");
        }
        assertEachEventArrivesOnce();
        // From 0.3.0 on, retention already knows which rows dead letters need.
        if (release.compareTo(ReleasedBuild.V0_3_0) < 0) {
            assertOneCheckOfKafkaReleasesEarlierRows();
        }
    }

    @Test
    @Order(4)
    void theShippedConfigurationReplacesTheReleasedOne() throws Exception {
        Outboxctl.start(
                        "deploy",
                        TestHome.path().resolve(CONNECTOR_FILE).toString(),
                        "--connect-url",
                        stack.connectUrl().toString(),
                        "--jdbc-url",
                        stack.postgres().jdbcUrl())
                .expect(0, SOON);
        assertEachEventArrivesOnce();
    }

    @Test
    @Order(5)
    void theReleasedPluginTakesTheTaskBackAsInARollingUpgrade() throws Exception {
        stack.connect().stop("outbox");
        stack.connect().put("outbox", Files.readString(released.resolve(CONNECTOR_FILE)));
        stack.connect().resume("outbox");
        assertEachEventArrivesOnce();
        stack.connectProcess().stop();
        int logged = Files.readString(stack.connectProcess().log()).length();

        installPlugin(released);
        stack.connectProcess().start();

        assertEachEventArrivesOnce();
        // The released connector would replace a configuration on which its task has failed.
        assertThat(Files.readString(stack.connectProcess().log()).substring(logged))
                .doesNotContain("ClassNotFoundException", "Unable to find class");
    }

    @Test
    @Order(6)
    void theRelayRecoversABatchFromItsNote() throws Exception {
        stack.connect().delete("outbox");
        await().atMost(SOON).until(outbox::slotIsFree);
        RelayStack.letRelayLogIn(stack.postgres());
        RelayStack.letRelayPublish(stack.postgres());
        UUID unmarked = outbox.insert(OutboxRow.of("order"));
        events.add(unmarked);
        try (Connection blocker = stack.postgres().connect();
                Statement statement = blocker.createStatement()) {
            // The lock holds the relay between its commit in Kafka and its commit in the database.
            blocker.setAutoCommit(false);
            statement.execute("SELECT FROM outbox WHERE published_at IS NULL FOR UPDATE");
            try (RelayProcess relay = relay(released, "old-relay")) {
                topics.await(TOPIC, unmarked, SOON, relay::log);
            }
            outbox.execute(
                    "SELECT pg_terminate_backend(pid, 10000) FROM pg_stat_activity WHERE usename = 'outbox_relay'");
        }

        try (RelayProcess relay = relay(TestHome.path(), "new-relay")) {
            relay.awaitMetric("outbox_relay_recovered_total", 1);
            assertEachEventArrivesOnce();
        }
    }

    @Test
    @Order(7)
    void aNewInstallationHasEveryReleasedSqlObject() throws Exception {
        StackReset.removeConnectors(stack.connect());
        StackReset.apply(stack);

        applySql(TestHome.path());

        assertThat(outbox.text(SQL_OBJECTS).lines()).containsAll(releasedObjects);
    }

    private static void assertOneCheckOfKafkaReleasesEarlierRows() throws Exception {
        String waiting = "SELECT count(altered_lsn) FROM outbox_retention_mark";
        await().atMost(SOON)
                .until(() -> outbox.text(waiting + " WHERE outbox_slots_behind(altered_lsn) IS NULL"), "1"::equals);

        Outboxctl.startWith(TestStacks.environment(stack), "maintain").expect(0, SOON);
        assertThat(outbox.text(waiting)).isEqualTo("0");
    }

    private static void assertEachEventArrivesOnce() throws SQLException {
        UUID last = outbox.insert(OutboxRow.of("order"));
        events.add(last);
        topics.await(TOPIC, last, SOON);
        assertThat(topics.idsOf(TOPIC)).isEqualTo(events);
    }

    private static Path installPlugin(Path home) throws Exception {
        Path plugins = Files.createDirectories(folder.resolve("plugins"));
        ReleasedBuild.installPlugin(home, plugins);
        return plugins;
    }

    private static void applySql(Path home) throws SQLException {
        try (Connection connection = stack.postgres().connect()) {
            SqlScripts.inFolder(home.resolve("sql"))
                    .with("outbox.polling", "on")
                    .with("outbox.table_free", "on")
                    .applyTo(connection);
        }
    }

    private static RelayProcess relay(Path home, String name) throws Exception {
        return RelayProcess.startFrom(
                        home, folder, name, TestStacks.jdbcUrl(stack.postgres()), stack.bootstrapServers())
                .awaitReady();
    }

    private static long inactiveSince(MonitorProcess monitor) throws Exception {
        for (JsonNode alert : TestMonitors.json(monitor.url(), "api/detail").path("alerts")) {
            if (alert.path("name").asText().equals("OutboxSlotInactive")) {
                return alert.path("since").asLong();
            }
        }
        return 0;
    }

    private static String routerVersion() {
        return stack.connect().plugins().stream()
                .filter(plugin -> plugin.className().endsWith(".OutboxRouter"))
                .findFirst()
                .orElseThrow()
                .version();
    }
}
