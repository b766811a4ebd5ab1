package io.outboxcdc.it.monitor;

import io.outboxcdc.it.fixture.ConnectorVariant;
import io.outboxcdc.it.fixture.Outboxctl;
import io.outboxcdc.it.fixture.PgBouncer;
import io.outboxcdc.it.fixture.RequiresProgram;
import io.outboxcdc.it.fixture.SharedPipeline;
import io.outboxcdc.it.fixture.StackReset;
import io.outboxcdc.it.sql.fixture.BaseBackup;
import io.outboxcdc.it.sql.fixture.PostgresVersion;
import io.outboxcdc.it.sql.fixture.TestServer;
import io.outboxcdc.stack.LocalStack;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.UUID;

import static io.outboxcdc.it.fixture.DiscoveredPipelines.eventually;
import static io.outboxcdc.it.fixture.TestStacks.SOON;
import static org.assertj.core.api.Assertions.assertThat;

/** The safeguards for a shared worker must not keep a lone pipeline from being stopped or recovered without its name. */
@Tag("full")
class UnnamedPipelineIT {
    /** As by default, so that the task still runs when the server is back. */
    private static final Map<String, String> RETRYING = Map.of("errors.max.retries", "-1");

    @TempDir
    private Path folder;

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void isRecoveredAfterARestoreAndAFailover(boolean debeziumsClass) throws Exception {
        try (SharedPipeline pipeline = SharedPipeline.startWithoutConnector()) {
            restoreAndFailOver(pipeline.stack(), debeziumsClass ? ConnectorVariant.debeziumsClass(RETRYING) : RETRYING);
        }
    }

    @Test
    @RequiresProgram("pgbouncer")
    void isStoppedThroughAPoolerThatHasItsOwnNameForTheDatabase() throws Exception {
        try (SharedPipeline pipeline = SharedPipeline.startWithoutConnector();
                Team team = new Team(pipeline.stack(), "outbox", folder.resolve("primary"))) {
            team.install().deploy(Map.of());
            int port;
            try (ServerSocket free = new ServerSocket(0)) {
                port = free.getLocalPort();
            }
            String database = "shop = host=127.0.0.1 dbname=postgres user=postgres port=" + team.commandPort();
            Process pooler = PgBouncer.start(folder, port, database, "transaction", "extra_float_digits,options");
            try {
                team.environment.put("JDBC_URL", "jdbc:postgresql://127.0.0.1:" + port + "/shop?user=postgres");
                eventually(() -> team.run("schema status").expect(0));
                team.run("stop --delete-offset --yes").expect(0);
                team.run("resume").expect(0);
                team.stopServer();

                team.run("stop").expect(0);

                assertThat(team.status()).contains("STOPPED");
            } finally {
                pooler.destroy();
                pooler.waitFor();
                StackReset.removeConnectors(pipeline.stack().connect());
            }
        }
    }

    private void restoreAndFailOver(LocalStack stack, Map<String, String> settings) throws Exception {
        try (Team team = new Team(stack, "outbox", folder.resolve("primary"))) {
            team.install().deploy(settings);
            BaseBackup.take(team.server(), folder.resolve("backup"));
            // The offset then lies beyond the restored server's WAL.
            for (int segment = 0; segment < 4; segment++) {
                team.server().run("SELECT pg_logical_emit_message(false, 'filler', '')", "SELECT pg_switch_wal()");
            }
            team.assertDelivers();
            team.stopServer();
            team.run("stop").expect(0);
            assertThat(team.status()).contains("STOPPED");

            // The service and the connector start before the database does.
            Outboxctl service = team.watch();
            service.awaitLine("RETRYING", SOON);
            stack.connect().resume("outbox");
            team.startServer(folder.resolve("backup"));
            assertRecovered(team, service);

            BaseBackup.take(team.server(), folder.resolve("standby"));
            BaseBackup.makeStandby(
                    folder.resolve("standby"),
                    "primary_conninfo = 'host=localhost user=postgres port="
                            + team.server().port() + "'");
            TestServer standby = TestServer.start(PostgresVersion.PG18, folder.resolve("standby"));
            team.replaceServer(standby);
            service.awaitLine("WAITING.*standby", SOON);
            standby.run("SELECT pg_promote()");
            assertRecovered(team, service);
        } finally {
            StackReset.removeConnectors(stack.connect());
        }
    }

    private static void assertRecovered(Team team, Outboxctl service) throws Exception {
        UUID waiting = team.write();
        try {
            team.assertArrive(List.of(waiting));
            eventually(() -> assertThat(service.lastLine()).contains("STREAMING"));
        } catch (RuntimeException | AssertionError e) {
            throw new AssertionError(service.everything() + "\n" + team.status(), e);
        }
    }
}
