package io.outboxcdc.it.monitor;

import io.outboxcdc.it.fixture.CommandResult;
import io.outboxcdc.it.fixture.ConnectorVariant;
import io.outboxcdc.it.fixture.DiscoveredPipelines;
import io.outboxcdc.it.fixture.Outboxctl;
import io.outboxcdc.it.fixture.SharedPipeline;
import io.outboxcdc.it.fixture.StackReset;
import io.outboxcdc.it.fixture.Topics;
import io.outboxcdc.it.sql.fixture.BaseBackup;
import io.outboxcdc.it.sql.fixture.PostgresVersion;
import io.outboxcdc.it.sql.fixture.TestServer;
import io.outboxcdc.sql.SqlScripts;
import io.outboxcdc.stack.LocalStack;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;

import static io.outboxcdc.it.fixture.DiscoveredPipelines.eventually;
import static io.outboxcdc.it.fixture.TestStacks.SOON;
import static org.assertj.core.api.Assertions.assertThat;

/** Two teams on one worker, with equal database, slot and publication names. The worker knows each server by another address. */
@Tag("full")
@SuppressWarnings("NullAway.Init") // before all tests
class SharedWorkerIT {
    private static final Map<String, String> DEBEZIUMS_CLASS = ConnectorVariant.debeziumsClass(Map.of());

    @AutoClose
    private static SharedPipeline pipeline;

    private static LocalStack stack;
    private static int teams;

    private final List<TestServer> servers = new ArrayList<>();

    @TempDir
    private Path folder;

    /** {@code topic} is also its {@code topic.prefix}, so that it finds no offset of an earlier test. */
    private record Team(String connector, TestServer server, String topic) {
        Map<String, String> environment() {
            return Map.of(
                    "JDBC_URL",
                    server.address().jdbcUrl(),
                    "CONNECT_URL",
                    stack.connectUrl().toString());
        }

        boolean hasFailed() {
            return status().contains("FAILED");
        }

        String status() {
            return stack.connect().status(connector).orElseThrow().toString();
        }
    }

    @BeforeAll
    static void start() {
        pipeline = SharedPipeline.startWithoutConnector();
        stack = pipeline.stack();
    }

    @AfterEach
    void stop() throws IOException {
        StackReset.removeConnectors(stack.connect());
        for (TestServer server : servers) {
            server.close();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void eachMonitorRestartsOnlyItsOwnConnector(boolean debeziumsClass) throws Exception {
        Team first = deploy(team("outbox", installed("first")), debeziumsClass ? DEBEZIUMS_CLASS : Map.of());
        Team second = deploy(team("billing", installed("second")), DEBEZIUMS_CLASS);

        assertEachRestartsOnlyItsOwn(first, second);
    }

    @Test
    void aRestoredCopyIsToldFromItsOriginalAlsoWhileConnectIsDown() throws Exception {
        Team original = deploy(team("outbox", installed("original")), Map.of());
        BaseBackup.take(original.server(), folder.resolve("copy"));
        Team copy = team("staging", server("copy"));
        try (DiscoveredPipelines monitor = monitor(copy, "action.stop=on")) {
            monitor.awaitSamples(10);
            assertThat(monitor.connectors()).isEmpty();
            assertThat(monitor.notices()).contains("OUTBOX_CONNECTOR=outbox");
        }
        assertDelivers(original);
        copy.server().run("DELETE FROM outbox_slot");
        install(copy.server());
        deploy(copy, Map.of());

        assertEachRestartsOnlyItsOwn(original, copy);

        stack.connectProcess().stop();
        try {
            for (Team team : List.of(original, copy)) {
                try (DiscoveredPipelines monitor = monitor(team)) {
                    assertThat(monitor.connectors()).isEqualTo(Map.of("outbox", team.connector()));
                }
            }
        } finally {
            stack.connectProcess().start();
        }
    }

    /** While the original's task has failed, a copy looks like a server that was restored in place. */
    @ParameterizedTest
    @CsvSource({"true, true", "true, false", "false, true", "false, false"})
    void recoveringACopyByMistakeCostsItsOriginalNoEvent(boolean ownTable, boolean copyHasMissingEvent)
            throws Exception {
        Team original = deploy(team("outbox", ownTable ? withOwnTable("original") : installed("original")), Map.of());
        fail(original);
        List<UUID> waiting = new ArrayList<>();
        if (copyHasMissingEvent) {
            waiting.add(write(original));
        }
        BaseBackup.take(original.server(), folder.resolve("copy"));
        Team copy = team("outbox", server("copy"));
        waiting.add(write(original));
        // The copy's new slot then lies between the waiting events and the end of the original's WAL.
        for (int segment = 0; segment < 4; segment++) {
            original.server().run("SELECT pg_logical_emit_message(false, 'filler', '')", "SELECT pg_switch_wal()");
        }
        copy.server().run("SELECT pg_logical_emit_message(false, 'filler', '')", "SELECT pg_switch_wal()");

        assertThat(recover(copy).everything()).contains("Resuming connector outbox");

        try (Topics topics = new Topics(stack.bootstrapServers())) {
            String topic = "outbox.event." + original.topic();
            // A recovery would also repair a silent gap, so it runs only if the task asks for it.
            if (original.hasFailed()) {
                assertThat(original.status()).contains("OFFSET_GAP");
                recover(original).expect(0);
            }
            eventually(() -> assertThat(topics.idsOf(topic)).containsSubsequence(waiting));
        }
    }

    private static CommandResult recover(Team team) {
        Map<String, String> environment = new HashMap<>(team.environment());
        environment.put("KAFKA_BOOTSTRAP_SERVERS", stack.bootstrapServers());
        return Outboxctl.run(environment, "slot", "recover", "--yes", "--accept-loss");
    }

    private void assertEachRestartsOnlyItsOwn(Team first, Team second) throws Exception {
        for (Team team : List.of(first, second)) {
            try (DiscoveredPipelines monitor = monitor(team)) {
                monitor.awaitConnectors(Map.of("outbox", team.connector()));
            }
            assertThat(Outboxctl.run(team.environment(), "resume", "--output=json")
                            .expect(0)
                            .json()
                            .findValuesAsText("name"))
                    .containsExactly(team.connector());
        }
        for (Team team : List.of(first, second)) {
            fail(team);
        }
        try (DiscoveredPipelines monitor = monitor(second)) {
            assertDelivers(second);
            monitor.awaitSamples(10);
            assertThat(first.hasFailed()).isTrue();
        }
        try (DiscoveredPipelines monitor = monitor(first)) {
            assertDelivers(first);
        }
        for (Team team : List.of(first, second)) {
            assertThat(team.server().one("SELECT owes_events FROM outbox_slot")).isEqualTo("f");
        }
    }

    private static void fail(Team team) throws SQLException {
        team.server().run("SELECT pg_terminate_backend(active_pid) FROM pg_replication_slots");
        eventually(() -> assertThat(team.hasFailed()).isTrue());
    }

    private DiscoveredPipelines monitor(Team team, String... options) throws Exception {
        return DiscoveredPipelines.start(folder.resolve("monitor-" + team.connector()), team.environment(), options);
    }

    private static Team team(String connector, TestServer server) {
        return new Team(connector, server, "team" + ++teams);
    }

    private TestServer installed(String name) throws IOException, SQLException {
        TestServer server = server(name);
        install(server);
        return server;
    }

    private TestServer withOwnTable(String name) throws IOException, SQLException {
        TestServer server = server(name);
        server.run(
                "CREATE ROLE outbox_cdc LOGIN REPLICATION",
                "CREATE TABLE outbox (id uuid PRIMARY KEY, aggregate_type text, aggregate_id text, event_type text, payload text, headers text)",
                "CREATE PUBLICATION outbox FOR TABLE outbox",
                "SELECT pg_create_logical_replication_slot('outbox', 'pgoutput')");
        return server;
    }

    private TestServer server(String name) throws IOException {
        TestServer server = TestServer.start(PostgresVersion.PG18, folder.resolve(name));
        servers.add(server);
        return server;
    }

    private static void install(TestServer server) throws SQLException {
        try (Connection connection = server.connect()) {
            SqlScripts.bundled().applyTo(connection);
        }
    }

    private static Team deploy(Team team, Map<String, String> changes) throws Exception {
        Map<String, String> settings = ConnectorVariant.shipped("minimal/outbox-connector.json");
        settings.putAll(Map.of(
                "database.port",
                        String.valueOf(stack.proxy().forward(team.server().port())),
                "database.dbname", "postgres",
                "topic.prefix", team.topic(),
                "errors.max.retries", "0",
                "topic.creation.default.partitions", "1",
                "topic.creation.default.replication.factor", "1"));
        settings.putAll(changes);
        stack.connect().put(team.connector(), ConnectorVariant.json(settings));
        assertDelivers(team);
        return team;
    }

    private static void assertDelivers(Team team) throws SQLException {
        UUID id = write(team);
        try (Topics topics = new Topics(stack.bootstrapServers())) {
            topics.await("outbox.event." + team.topic(), id, SOON);
        }
    }

    private static UUID write(Team team) throws SQLException {
        UUID id = UUID.randomUUID();
        team.server()
                .run(
                        "INSERT INTO outbox (id, aggregate_type, aggregate_id, event_type, payload) VALUES ('%s', '%s', '1', 'Placed', '{}')"
                                .formatted(id, team.topic()));
        return id;
    }
}
