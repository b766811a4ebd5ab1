package io.outboxcdc.it.faults;

import io.outboxcdc.it.fixture.ConnectCalls;
import io.outboxcdc.it.fixture.OutboxTable;
import io.outboxcdc.it.fixture.Outboxctl;
import io.outboxcdc.it.fixture.TestStacks;
import io.outboxcdc.it.fixture.Topics;
import io.outboxcdc.it.sql.fixture.BaseBackup;
import io.outboxcdc.it.sql.fixture.PostgresVersion;
import io.outboxcdc.it.sql.fixture.TestServer;
import io.outboxcdc.stack.OutboxPipeline;
import io.outboxcdc.stack.PostgresAddress;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.FutureTask;

import static io.outboxcdc.it.fixture.TestStacks.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Without a heartbeat query, a slot follows another database's writes, and every reader resumes from the resulting offsets. */
class QuietSlotIT extends PipelineTrials {

    private final List<UUID> committed = new ArrayList<>();

    @TempDir
    private Path folder;

    @ParameterizedTest
    @EnumSource(names = {"PG14", "PG18"})
    void itFollowsAnotherDatabaseAcrossRestartsAndClasses(PostgresVersion version) throws Exception {
        String name = version.name().toLowerCase(Locale.ROOT);
        try (TestServer server = primary(version)) {
            server.run("SELECT pg_create_logical_replication_slot('outbox', 'pgoutput')");
            deploy(name, server, Map.of());
            assertFollowsAcrossARestart(name, server, server);

            // The rows precede the keepalive's position, and their commit starts at it.
            try (Connection open = server.connect()) {
                open.setAutoCommit(false);
                committed.addAll(FaultStack.insert(open, name, "one", 3));
                assertFollows(server, server);
                stop(name, server);
                open.commit();
            }
            deploy(name, server, Map.of("connector.class", "io.debezium.connector.postgresql.PostgresConnector"));
            assertNextEventsArrive(name, server);
            stop(name, server);
        }
    }

    @Test
    void itFollowsOnAStandby() throws Exception {
        try (TestServer primary = primary(PostgresVersion.PG18)) {
            Path copy = folder.resolve("standby");
            BaseBackup.take(primary, copy);
            BaseBackup.makeStandby(
                    copy,
                    "hot_standby_feedback = on\nprimary_conninfo = 'host=localhost user=postgres port=" + primary.port()
                            + "'\n");
            try (TestServer standby = TestServer.start(PostgresVersion.PG18, copy)) {
                FutureTask<String> creation = new FutureTask<>(
                        () -> standby.one("SELECT pg_create_logical_replication_slot('outbox', 'pgoutput')"));
                new Thread(creation).start();
                await().atMost(SOON).until(() -> {
                    primary.run("SELECT pg_log_standby_snapshot()");
                    return creation.isDone();
                });
                Path file =
                        Files.writeString(folder.resolve("standby.json"), configuration("standby", standby, Map.of()));
                // The command cannot write to a standby to see its slot move.
                Outboxctl.run(
                                TestStacks.environment(
                                        stack.stack(), standby.address().jdbcUrl()),
                                "deploy",
                                file.toString(),
                                "--connector=standby",
                                "--accept=route.topic.replacement")
                        .expect(0);
                assertFollowsAcrossARestart("standby", primary, standby);
                stop("standby", standby);
            }
        }
    }

    @Test
    void aCrashThatRewindsTheSlotDuplicatesNothing() throws Exception {
        try (Trial trial = stack.trialWithoutLoad("PostgreSQL SIGKILL while quiet")) {
            FaultStack.write(stack.stack().postgres(), trial, 5);
            for (int crash = 0; crash < 2; crash++) {
                stack.awaitQuietOffset();
                trial.hurt(() -> FaultStack.killAndStart(stack.postgres()));
            }
            FaultStack.write(stack.stack().postgres(), trial, 5);

            assertThat(trial.finish()).matches(Outcome::hasEachOnceInOrder);
            assertThat(ConnectCalls.offsets(stack.stack().connect(), OutboxPipeline.CONNECTOR)
                            .orElseThrow())
                    .doesNotContain("outbox_abandoned");
        }
    }

    private TestServer primary(PostgresVersion version) throws Exception {
        committed.clear();
        TestServer server = TestServer.start(version, folder.resolve("primary"));
        server.run(
                "CREATE DATABASE other",
                "CREATE TABLE outbox (id uuid, aggregate_type text, aggregate_id text, event_type text, payload jsonb, headers jsonb)",
                "CREATE PUBLICATION outbox FOR TABLE outbox");
        return server;
    }

    private void assertFollowsAcrossARestart(String name, TestServer primary, TestServer reader) throws Exception {
        assertFollows(primary, reader);
        assertNextEventsArrive(name, primary);
        assertFollows(primary, reader);
        stop(name, reader);
        stack.stack().connect().resume(name);
        assertFollows(primary, reader);
        assertNextEventsArrive(name, primary);
    }

    /** Waits for {@code confirmed_flush_lsn} to pass new WAL of the other database. */
    private static void assertFollows(TestServer primary, TestServer reader) throws SQLException {
        PostgresAddress own = primary.address();
        OutboxTable other =
                new OutboxTable(new PostgresAddress(own.host(), own.port(), "other", own.user(), own.password()));
        other.execute("CREATE TABLE IF NOT EXISTS filler (n int); INSERT INTO filler SELECT generate_series(1, 1000)");
        String position = primary.one("SELECT pg_current_wal_lsn()");
        await().atMost(SOON).until(() -> new OutboxTable(reader.address()).slotHasConfirmed(position));
    }

    private void assertNextEventsArrive(String name, TestServer primary) throws SQLException {
        try (Connection connection = primary.connect();
                Topics topics = new Topics(stack.stack())) {
            committed.addAll(FaultStack.insert(connection, name, "one", 2));
            topics.await("outbox.event." + name, committed.get(committed.size() - 1), SOON);
            assertThat(topics.idsOf("outbox.event." + name)).isEqualTo(committed);
        }
    }

    private void deploy(String name, TestServer server, Map<String, String> others) {
        stack.stack().connect().put(name, configuration(name, server, others));
        stack.stack().connect().resume(name);
    }

    private String configuration(String name, TestServer server, Map<String, String> others) {
        Map<String, String> settings = new HashMap<>(Map.of(
                "topic.prefix", name,
                "database.hostname", "localhost",
                "database.port", String.valueOf(server.port()),
                "database.dbname", "postgres",
                "database.user", "postgres",
                "slot.failover", "false"));
        settings.putAll(others);
        return profile.configuration(settings);
    }

    private void stop(String name, TestServer server) {
        stack.stack().connect().stop(name);
        await().atMost(SOON).until(() -> new OutboxTable(server.address()).slotIsFree());
    }
}
