package io.outboxcdc.it.recovery;

import io.outboxcdc.it.fixture.CommandResult;
import io.outboxcdc.it.fixture.ConnectorVariant;
import io.outboxcdc.it.fixture.DocumentedBlocks;
import io.outboxcdc.it.fixture.OutboxRow;
import io.outboxcdc.it.fixture.OutboxTable;
import io.outboxcdc.it.fixture.Outboxctl;
import io.outboxcdc.it.fixture.RepairPipeline;
import io.outboxcdc.it.fixture.RepairPipeline.Layout;
import io.outboxcdc.it.fixture.RequiresProgram;
import io.outboxcdc.it.fixture.Shell;
import io.outboxcdc.it.fixture.StackWithoutCommitTimes;
import io.outboxcdc.it.fixture.TestHome;
import io.outboxcdc.it.fixture.TestStacks;
import io.outboxcdc.it.fixture.Topics;
import io.outboxcdc.it.sql.fixture.BaseBackup;
import io.outboxcdc.it.sql.fixture.PostgresVersion;
import io.outboxcdc.it.sql.fixture.TestServer;
import io.outboxcdc.stack.PostgresAddress;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;

import static io.outboxcdc.it.fixture.TestStacks.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** The recovery service on a server that was started from a base backup: as another pipeline's copy, or in its original's place. */
@Tag("full")
class CopyAndRestoreIT {
    private static final OutboxRow ROW = OutboxRow.of("order");

    private static StackWithoutCommitTimes servers;
    private static Topics topics;

    @TempDir
    private Path folder;

    @BeforeAll
    static void start(@TempDir Path folder) throws IOException {
        servers = StackWithoutCommitTimes.start(TestHome.options(), folder.resolve("primary"));
        topics = new Topics(servers.stack().bootstrapServers());
    }

    @AfterAll
    static void stop() throws IOException {
        topics.close();
        servers.close();
    }

    /** A connector with the original's name and no offset is what another Connect cluster would have. */
    @ParameterizedTest
    @CsvSource({"staging, staging", "outbox, namesake"})
    @RequiresProgram("psql")
    void stagingPublishesOnlyItsOwnEventsBeforeAndAfterTheDocumentedRefresh(String name, String prefix)
            throws Exception {
        Map<String, String> settings = ConnectorVariant.shipped("outbox-connector.json");
        servers.stack().connect().put("outbox", ConnectorVariant.json(settings));
        topics.await("outbox.event.order", new OutboxTable(servers.server().address()).insert(ROW), SOON);
        await().atMost(SOON)
                .until(() -> servers.server()
                        .one("SELECT receipt::text FROM outbox_slot")
                        .contains("outbox.event.order"));
        BaseBackup.take(servers.server(), folder.resolve("copy"));
        servers.stack().connect().stop("outbox");
        try (TestServer copy = startCopy(true)) {
            PostgresAddress address = copy.address();
            OutboxTable outbox = new OutboxTable(address);
            settings.put("database.port", Integer.toString(copy.port()));
            settings.put("topic.prefix", prefix);
            settings.put(ConnectorVariant.ROUTER + "route.topic.replacement", prefix + ".event.${routedByValue}");
            servers.stack().connect().put(name, ConnectorVariant.json(settings));
            servers.stack().connect().resume(name);
            Outboxctl service = watch(address, name);
            try {
                service.awaitLine("WAITING.*connector outbox|RECOVERED", SOON);
                assertThat(topics.idsOf(prefix + ".event.order")).isEmpty();
                assertThat(run(address, name, "slot recover --dry-run").output())
                        .contains("connector outbox");

                run(address, name, "stop --delete-offset --yes").expect(0);
                Shell.run(
                        DocumentedBlocks.in(
                                        "docs/how-to/recover-and-fail-over.md", "Refresh staging from production", "sh")
                                .get(0),
                        Map.of("JDBC_URL", address.jdbcUrl()));
                run(address, name, "schema apply --only outbox").expect(0);
                run(address, name, "resume").expect(0);
                UUID first = outbox.insert(ROW);
                topics.await(prefix + ".event.order", first, SOON);

                servers.stack().connect().stop(name);
                await().atMost(SOON).until(outbox::slotIsFree);
                outbox.execute("SELECT pg_drop_replication_slot('outbox')");
                UUID second = outbox.insert(ROW);
                servers.stack().connect().resume(name);
                service.awaitLine("RECOVERED", SOON);

                assertThat(topics.idsOf(prefix + ".event.order")).containsExactly(first, second);
            } finally {
                service.kill();
                servers.stack().connect().delete(name);
                servers.stack().connect().delete("outbox");
            }
        }
    }

    /** A flush mode that lets the slot lead makes the recovery reinsert its rows. */
    @ParameterizedTest
    @CsvSource(textBlock = """
            # name,     promoted, discarded, undelivered, lsn.flush.mode
            listed,     true,     7,         3,           connector
            none_due,   true,     7,         0,           connector
            reinserted, true,     7,         3,           connector_and_driver
            unpromoted, false,    7,         3,           connector
            lossless,   true,     0,         3,           connector
            """)
    void aRestoreIsRecoveredUnattendedAndReportedIfItDiscardedEvents(
            String name, boolean promoted, int discarded, int undelivered, String flushMode) throws Exception {
        String topic = name + ".event.order";
        try (RepairPipeline own = new RepairPipeline(
                servers.stack(),
                name,
                Layout.SHIPPED,
                Map.of("lsn.flush.mode", flushMode, "accept.unsafe.settings", "lsn.flush.mode"))) {
            List<UUID> expected = new ArrayList<>(write(own.address, 2));
            topics.await(topic, expected.get(1), SOON);
            if (discarded > 0) {
                BaseBackup.take(servers.server(), folder.resolve("copy"));
                expected.addAll(write(own.address, discarded));
                topics.await(topic, expected.get(expected.size() - 1), SOON);
            }
            own.stop(own.shards.get(0));
            if (discarded == 0) {
                BaseBackup.take(servers.server(), folder.resolve("copy"));
            }
            try (TestServer restored = startCopy(promoted)) {
                PostgresAddress address = new PostgresAddress("localhost", restored.port(), name, "postgres", "");
                expected.addAll(write(address, undelivered));
                // Takes the end of the WAL past the offset, as a busy server does.
                for (int segment = 0; segment < 2; segment++) {
                    restored.run("SELECT pg_logical_emit_message(true, '', '')", "SELECT pg_switch_wal()");
                }
                own.deploy(
                        own.shards.get(0),
                        Map.of(
                                "database.port",
                                Integer.toString(restored.port()),
                                "lsn.flush.mode",
                                flushMode,
                                "accept.unsafe.settings",
                                "lsn.flush.mode"));
                servers.stack().connect().resume(name);

                Outboxctl service = watch(address, name);
                try {
                    service.awaitLine("RECOVERED", SOON);
                } finally {
                    service.kill();
                }
                expected.addAll(write(address, 1));
                topics.await(topic, expected.get(expected.size() - 1), SOON);

                assertThat(topics.idsOf(topic)).isEqualTo(expected);
                assertThat(List.of(
                                service.output(), run(address, name, "status").output()))
                        .allMatch(text -> text.contains("HISTORY_DIVERGED") == (discarded > 0));
                assertThat(run(address, name, "verify").expect(0).output())
                        .containsPattern(discarded > 0 ? "abandoned +" + discarded : "unknown +0");
            } finally {
                servers.stack().connect().delete(name);
            }
        }
    }

    private TestServer startCopy(boolean promoted) throws IOException, SQLException {
        Path data = folder.resolve("copy");
        if (promoted) {
            BaseBackup.makeStandby(data, "");
        }
        TestServer server = TestServer.start(PostgresVersion.PG18, data, StackWithoutCommitTimes.SETTINGS, Map.of());
        if (promoted) {
            server.run("SELECT pg_promote()");
        }
        return server;
    }

    private static List<UUID> write(PostgresAddress database, int events) throws SQLException {
        List<UUID> ids = new ArrayList<>();
        for (int n = 0; n < events; n++) {
            ids.add(new OutboxTable(database).insert(ROW));
        }
        return ids;
    }

    private static Outboxctl watch(PostgresAddress database, String connector) throws IOException {
        return Outboxctl.spawn(
                TestStacks.environment(servers.stack(), database.jdbcUrl()),
                ("slot recover --watch --interval=500ms --connector=" + connector).split(" "));
    }

    private static CommandResult run(PostgresAddress database, String connector, String line) {
        Map<String, String> environment = new HashMap<>(TestStacks.environment(servers.stack(), database.jdbcUrl()));
        environment.put("OUTBOX_CONNECTOR", connector);
        return Outboxctl.run(environment, line.split(" "));
    }
}
