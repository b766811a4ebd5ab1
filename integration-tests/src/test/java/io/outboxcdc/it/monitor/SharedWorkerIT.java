package io.outboxcdc.it.monitor;

import io.outboxcdc.it.fixture.ConnectorVariant;
import io.outboxcdc.it.fixture.DiscoveredPipelines;
import io.outboxcdc.it.fixture.Outboxctl;
import io.outboxcdc.it.fixture.SharedPipeline;
import io.outboxcdc.it.fixture.StackReset;
import io.outboxcdc.it.sql.fixture.BaseBackup;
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
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;

import static io.outboxcdc.it.fixture.TestStacks.SOON;
import static org.assertj.core.api.Assertions.assertThat;

/** Several {@linkplain Team teams} and copies of their servers on one worker. */
@Tag("full")
@SuppressWarnings("NullAway.Init") // before all tests
class SharedWorkerIT {
    private static final Map<String, String> DEBEZIUMS_CLASS = ConnectorVariant.debeziumsClass(Map.of());

    private static final List<String> CHANGES = List.of(
            "pause", "resume", "restart", "stop", "stop --delete-offset --yes", "slot recover --yes --accept-loss");

    @AutoClose
    private static SharedPipeline pipeline;

    private static LocalStack stack;

    private final List<Team> teams = new ArrayList<>();

    @TempDir
    private Path folder;

    @BeforeAll
    static void start() {
        pipeline = SharedPipeline.startWithoutConnector();
        stack = pipeline.stack();
    }

    @AfterEach
    void stop() throws IOException {
        StackReset.removeConnectors(stack.connect());
        for (Team team : teams) {
            team.close();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void eachMonitorRestartsOnlyItsOwnConnector(boolean debeziumsClass) throws Exception {
        Team first = team("outbox", "first").install().deploy(debeziumsClass ? DEBEZIUMS_CLASS : Map.of());
        Team second = team("billing", "second").install().deploy(DEBEZIUMS_CLASS);

        assertEachRestartsOnlyItsOwn(first, second);
    }

    @Test
    void aRestoredCopyIsToldFromItsOriginalAlsoWhileConnectIsDown() throws Exception {
        Team original = team("outbox", "original").install().deploy(Map.of());
        Team copy = copyOf(original, "staging");
        try (DiscoveredPipelines monitor = copy.monitor(folder, "action.stop=on")) {
            monitor.awaitSamples(10);
            assertThat(monitor.connectors()).isEmpty();
            assertThat(monitor.notices()).contains("OUTBOX_CONNECTOR=outbox");
        }
        original.assertDelivers();
        copy.server().run("DELETE FROM outbox_slot");
        copy.install(SqlScripts.bundled().with("outbox.existing_rows", "delivered"))
                .deploy(Map.of());

        assertEachRestartsOnlyItsOwn(original, copy);

        stack.connectProcess().stop();
        try {
            for (Team team : List.of(original, copy)) {
                try (DiscoveredPipelines monitor = team.monitor(folder)) {
                    assertThat(monitor.connectors()).isEqualTo(Map.of("outbox", team.connector));
                }
            }
        } finally {
            stack.connectProcess().start();
        }
    }

    @Test
    void withEachServerDownInTurnNoTeamChangesAnothersConnector() throws Exception {
        Team production = team("outbox", "production").install().deploy(Map.of());
        Team billing = team("billing", "billing").install().deploy(Map.of());
        Team staging = copyOf(production, "staging");
        staging.server().run("DELETE FROM outbox_slot", "DELETE FROM outbox");
        staging.install().deploy(Map.of());

        for (Team down : List.of(production, billing, staging)) {
            // After a restart, only the monitor's state file tells a failed connector from its copy's.
            try (DiscoveredPipelines monitor = down.monitor(folder)) {
                monitor.awaitConnectors(Map.of("outbox", down.connector));
            }
            down.stopServer();
            Outboxctl service = down.watch();
            try (DiscoveredPipelines monitor = down.monitor(folder, "action.stop=on")) {
                for (String command : CHANGES) {
                    assertThat(down.run(command).expect(1).errors()).contains("--connector");
                }
                for (Team other : teams) {
                    if (other != down) {
                        other.run("restart").expect(0);
                    }
                }
                down.startServer(down.server().data());

                down.assertDelivers();
                service.awaitLine(down.connector + " STREAMING", SOON);
                monitor.awaitConnectors(Map.of("outbox", down.connector));
            }
        }
        production.fail();
        staging.fail();
        staging.server().run("SELECT pg_drop_replication_slot('outbox')");
        staging.assertDelivers();

        assertThat(production.hasFailed()).isTrue();
        for (Team team : teams) {
            assertThat(team.changedConnectors()).containsExactly(team.connector);
        }
    }

    /** While the original's task has failed, a copy looks like a server that was restored in place. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theWorkerTellsACopyThatAFailedConnectorIsItsOriginals(boolean debeziumsClass) throws Exception {
        Team original = team("outbox", "original").install().deploy(debeziumsClass ? DEBEZIUMS_CLASS : Map.of());
        original.fail();
        Team copy = copyOf(original, "outbox");

        copy.watch().awaitLine("WAITING.*worker", SOON);
        try (DiscoveredPipelines monitor = copy.monitor(folder, "action.stop=on")) {
            for (String command : CHANGES) {
                assertThat(copy.run(command).expect(1).errors()).contains("worker", "--connector");
            }
            copy.run("slot recover --yes --connector outbox").expect(1);
            copy.run("stop --delete-offset --yes --connector outbox").expect(1);
            monitor.awaitSamples(5);
        }
        original.stopServer();
        copy.run("slot recover --yes").expect(1);
        copy.run("stop --delete-offset --yes").expect(1);

        assertThat(copy.changedConnectors()).isEmpty();
    }

    /** The production files take the address from a config provider, and Connect redacts what a validation says about it. */
    @Test
    void aCopyCannotChangeTheOffsetOfAStoppedConnectorWhoseAddressIsASecret() throws Exception {
        Team original =
                team("outbox", "original").install().deploy(Map.of("database.hostname", "${env:OUTBOX_DB_HOST}"));
        original.run("stop --connector outbox").expect(0);
        Team copy = copyOf(original, "outbox");
        UUID waiting = original.write();

        assertThat(copy.run("slot recover --yes --connector outbox").expect(1).everything())
                .contains("worker");
        copy.run("stop --delete-offset --yes --connector outbox").expect(1);

        assertThat(copy.changedConnectors()).isEmpty();
        original.run("resume --connector outbox").expect(0);
        original.assertArrive(List.of(waiting));
    }

    @Test
    void aCopyChangesNothingWhileValidationTimesOut() throws Exception {
        Team original = team("outbox", "original").install().deploy(Map.of());
        original.fail();
        Team copy = copyOf(original, "outbox");
        copy.timeOutValidation();

        assertThat(copy.run("slot recover --yes --accept-loss").expect(1).everything())
                .contains("--connector");

        assertThat(copy.changedConnectors()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"true, true", "true, false", "false, true", "false, false"})
    void recoveringACopyWithoutTheWorkersAnswerCostsItsOriginalNoEvent(boolean ownTable, boolean copyHasMissingEvent)
            throws Exception {
        Team original = team("outbox", "original");
        (ownTable ? withOwnTable(original) : original.install()).deploy(Map.of());
        original.fail();
        List<UUID> waiting = new ArrayList<>();
        if (copyHasMissingEvent) {
            waiting.add(original.write());
        }
        Team copy = copyOf(original, "outbox");
        copy.forbidValidation();
        waiting.add(original.write());
        // The copy's new slot then lies between the waiting events and the end of the original's WAL.
        for (int segment = 0; segment < 4; segment++) {
            original.server().run("SELECT pg_logical_emit_message(false, 'filler', '')", "SELECT pg_switch_wal()");
        }
        copy.server().run("SELECT pg_logical_emit_message(false, 'filler', '')", "SELECT pg_switch_wal()");

        assertThat(copy.run("slot recover --yes --accept-loss").everything()).contains("Resuming connector outbox");

        // A recovery would also repair a silent gap, so it runs only if the task asks for it.
        if (original.hasFailed()) {
            assertThat(original.status()).contains("OFFSET_GAP");
            original.run("slot recover --yes --accept-loss").expect(0);
        }
        original.assertArrive(waiting);
    }

    private void assertEachRestartsOnlyItsOwn(Team first, Team second) throws Exception {
        for (Team team : List.of(first, second)) {
            try (DiscoveredPipelines monitor = team.monitor(folder)) {
                monitor.awaitConnectors(Map.of("outbox", team.connector));
            }
            assertThat(team.run("resume --output=json").expect(0).json().findValuesAsText("name"))
                    .containsExactly(team.connector);
        }
        first.fail();
        second.fail();
        try (DiscoveredPipelines monitor = second.monitor(folder)) {
            second.assertDelivers();
            monitor.awaitSamples(10);
            assertThat(first.hasFailed()).isTrue();
        }
        try (DiscoveredPipelines monitor = first.monitor(folder)) {
            first.assertDelivers();
        }
        for (Team team : List.of(first, second)) {
            assertThat(team.server().one("SELECT owes_events FROM outbox_slot")).isEqualTo("f");
        }
    }

    private Team team(String connector, String server) throws IOException {
        Team team = new Team(stack, connector, folder.resolve(server));
        teams.add(team);
        return team;
    }

    private Team copyOf(Team original, String connector) throws IOException, SQLException {
        BaseBackup.take(original.server(), folder.resolve("copy"));
        return team(connector, "copy");
    }

    private static Team withOwnTable(Team team) throws SQLException {
        team.server()
                .run(
                        "CREATE ROLE outbox_cdc LOGIN REPLICATION",
                        "CREATE TABLE outbox (id uuid PRIMARY KEY, aggregate_type text, aggregate_id text, event_type text, payload text, headers text)",
                        "CREATE PUBLICATION outbox FOR TABLE outbox",
                        "SELECT pg_create_logical_replication_slot('outbox', 'pgoutput')");
        return team;
    }
}
