package io.outboxcdc.it.faults;

import io.outboxcdc.it.fixture.DocumentedBlocks;
import io.outboxcdc.it.fixture.TestMonitors;
import io.outboxcdc.it.fixture.TestStacks;
import io.outboxcdc.it.sql.fixture.PostgresVersion;
import io.outboxcdc.it.sql.fixture.ScriptFolder;
import io.outboxcdc.it.sql.fixture.TestServer;
import io.outboxcdc.monitor.SlotMonitor;
import io.outboxcdc.sql.SqlScripts;
import io.outboxcdc.stack.OutboxPipeline;
import org.assertj.core.api.ThrowingConsumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.postgresql.PGConnection;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

import static io.outboxcdc.it.fixture.TestStacks.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** A major PostgreSQL upgrade by the steps of docs/how-to/upgrade.md, beside writers, loses and duplicates no event. */
@Tag("faults")
class UpgradeIT {

    private static final String PAGE = "docs/how-to/upgrade.md";

    private static final int READ_ONLY = 0;
    private static final int NOBODY_WRITES = 1;
    private static final int POSITION = 2;
    private static final int IS_CONFIRMED = 3;
    private static final int DROP_SLOT = 4;
    private static final int FORGET_SLOT = 5;

    @TempDir
    private Path folder;

    @AutoClose
    private @Nullable TestServer newServer;

    @ParameterizedTest
    @CsvSource({"PG14, EXACTLY_ONCE", "PG14, AT_LEAST_ONCE", "PG17, EXACTLY_ONCE", "PG17, AT_LEAST_ONCE"})
    void aNewMajorVersionTakesOverWithoutLossOrDuplicates(PostgresVersion version, Profile profile) throws Exception {
        upgrade("upgrade", version, profile, old -> dumpAndRestore(old, upgraded()));
    }

    @ParameterizedTest
    @CsvSource({"PG14, EXACTLY_ONCE", "PG17, AT_LEAST_ONCE"})
    void pgUpgradeLosesAndDuplicatesNothing(PostgresVersion version, Profile profile) throws Exception {
        PgUpgrade program = PgUpgrade.between(version, PostgresVersion.PG18);

        upgrade("pg_upgrade", version, profile, old -> {
            old.close();
            await().atMost(SOON).until(() -> Files.notExists(old.data().resolve("postmaster.pid")));
            program.run(old.data(), folder.resolve("new"));
        });
    }

    @Test
    void aMonitorThatIsStoppedForTheUpgradeRaisesNoAlertAfterIt() throws Exception {
        upgrade(
                "upgrade with a monitor",
                PostgresVersion.PG17,
                Profile.EXACTLY_ONCE,
                old -> dumpAndRestore(old, upgraded()),
                this::monitorWithoutAlerts);
    }

    /** The second monitor has the first one's state file. */
    private void monitorWithoutAlerts(FaultStack stack) throws Exception {
        try (SlotMonitor monitor =
                TestMonitors.start(folder, TestStacks.environment(stack.stack()), List.of("sample.interval=1s"))) {
            Set<String> alerts = new HashSet<>();
            await().atMost(SOON)
                    .during(Duration.ofSeconds(10))
                    .ignoreException(IOException.class)
                    .until(() -> {
                        alerts.addAll(TestMonitors.alerts(monitor.url()));
                        return TestMonitors.states(TestMonitors.json(monitor.url(), "api/status"))
                                .equals(Map.of("outbox", "OK"));
                    });
            assertThat(alerts).isEmpty();
        }
    }

    private TestServer upgraded() throws IOException {
        if (newServer == null) {
            newServer = TestServer.start(PostgresVersion.PG18, folder.resolve("new"));
        }
        return newServer;
    }

    private void upgrade(String method, PostgresVersion version, Profile profile, ThrowingConsumer<TestServer> moveData)
            throws Exception {
        upgrade(method, version, profile, moveData, stack -> {});
    }

    private void upgrade(
            String method,
            PostgresVersion version,
            Profile profile,
            ThrowingConsumer<TestServer> moveData,
            ThrowingConsumer<FaultStack> beforeAndAfter)
            throws Exception {
        try (TestServer old = TestServer.start(version, folder.resolve("old"));
                ServiceAddress address = ServiceAddress.leadingTo(old.port());
                FaultStack stack = FaultStack.startOn(address.postgres(), profile);
                Trial trial = stack.trial(method + " from " + version + " to PG18")) {
            beforeAndAfter.accept(stack);
            trial.fault(() -> {
                old.run(statements(READ_ONLY));
                await().atMost(SOON)
                        .until(() -> old.one(statement(NOBODY_WRITES)).equals("t"));
                String position = old.one(statement(POSITION));
                await().atMost(SOON)
                        .until(() -> old.one(statement(IS_CONFIRMED).replace(":'position'", "'" + position + "'"))
                                .equals("t"));
                stack.stack().connect().stop(OutboxPipeline.CONNECTOR);
                stack.stack().connect().deleteOffsets(OutboxPipeline.CONNECTOR);
                stack.awaitNoReader();
                old.run(statements(DROP_SLOT));

                moveData.accept(old);
                TestServer upgraded = upgraded();

                upgraded.run(statements(FORGET_SLOT));
                apply(upgraded, scripts("40_slot.sql", "50_grants.sql").with("outbox.existing_rows", "delivered"));
                address.leadTo(upgraded.port());
                stack.stack().connect().resume(OutboxPipeline.CONNECTOR);
            });
            beforeAndAfter.accept(stack);

            Outcome outcome = trial.finish();
            assertThat(outcome).matches(Outcome::hasAllInOrder);
            assertThat(outcome.verdict().duplicated()).isZero();
            assertThat(outcome.taskRestarts()).isZero();
        }
    }

    /** As {@code pg_dump} and {@code psql} do it, which the binaries of the tests do not have. */
    private void dumpAndRestore(TestServer from, TestServer to) throws SQLException, IOException {
        apply(
                to,
                scripts("10_roles.sql", "15_event_rules.sql", "20_outbox.sql", "25_upkeep.sql", "30_publication.sql"));
        Load.createAggregates(to.address());
        for (String table : List.of("outbox", "outbox_slot", "aggregate")) {
            ByteArrayOutputStream rows = new ByteArrayOutputStream();
            try (Connection source = from.connect();
                    Connection target = to.connect()) {
                source.unwrap(PGConnection.class).getCopyAPI().copyOut("COPY " + table + " TO STDOUT", rows);
                target.unwrap(PGConnection.class)
                        .getCopyAPI()
                        .copyIn("COPY " + table + " FROM STDIN", new ByteArrayInputStream(rows.toByteArray()));
            }
        }
    }

    private SqlScripts scripts(String... names) throws IOException {
        return ScriptFolder.only(Files.createTempDirectory(folder, "scripts"), names);
    }

    private static void apply(TestServer server, SqlScripts scripts) throws SQLException {
        try (Connection connection = server.connect()) {
            scripts.applyTo(connection);
        }
    }

    private static String statement(int block) {
        return statements(block)[0];
    }

    private static String[] statements(int block) {
        return DocumentedBlocks.in(PAGE, "PostgreSQL", "sql").get(block).split(";\\s*");
    }
}
