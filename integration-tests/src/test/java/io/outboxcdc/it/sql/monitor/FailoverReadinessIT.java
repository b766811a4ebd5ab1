package io.outboxcdc.it.sql.monitor;

import io.outboxcdc.health.read.DatabaseTarget;
import io.outboxcdc.health.read.PostgresReader;
import io.outboxcdc.health.state.Failover;
import io.outboxcdc.health.state.ServerFacts;
import io.outboxcdc.it.fixture.TestMonitors;
import io.outboxcdc.it.sql.fixture.BaseBackup;
import io.outboxcdc.it.sql.fixture.PostgresVersion;
import io.outboxcdc.it.sql.fixture.TestDatabase;
import io.outboxcdc.it.sql.fixture.TestServer;
import io.outboxcdc.operations.slot.Loss;
import io.outboxcdc.operations.slot.SlotContext;
import io.outboxcdc.operations.slot.SlotDatabase;
import io.outboxcdc.operations.slot.SlotOperation;
import io.outboxcdc.operations.slot.SlotPreconditions;
import io.outboxcdc.pipeline.model.ExpectedSlot;
import io.outboxcdc.sql.SqlScripts;
import io.outboxcdc.sql.internal.task.Lsn;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;

import static io.outboxcdc.it.fixture.TestStacks.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Determines on a primary and a real standby whether a slot would survive a failover. */
@Tag("full")
class FailoverReadinessIT {

    @TempDir
    private Path folder;

    @ParameterizedTest
    @EnumSource(names = {"PG17", "PG18"})
    void theSlotIsReadyWhenTheStandbyHasItsCopyAndNotBefore(PostgresVersion version) throws Exception {
        try (TestServer primary = TestServer.start(version, folder.resolve("primary"))) {
            primary.run("SELECT pg_create_physical_replication_slot('standby', true)");
            try (Connection connection = primary.connect()) {
                SqlScripts.inFolder(TestDatabase.SCRIPTS).applyTo(connection);
            }
            Path data = copyOf(primary);
            String standbyUrl = "jdbc:postgresql://localhost:1/postgres";
            assertThat(problems(primary, standbyUrl))
                    .anyMatch(problem -> problem.startsWith("no standby reads a physical slot"))
                    .anyMatch(problem -> problem.startsWith("synchronized_standby_slots is empty"))
                    .anyMatch(problem -> problem.startsWith("standby localhost:1/postgres cannot be read"))
                    .hasSize(3);

            try (TestServer standby = TestServer.start(version, data)) {
                primary.run("ALTER SYSTEM SET synchronized_standby_slots = 'standby'", "SELECT pg_reload_conf()");
                String url = "jdbc:postgresql://localhost:" + standby.port() + "/postgres";
                await().atMost(SOON)
                        .untilAsserted(() -> assertThat(problems(primary, url))
                                .singleElement()
                                .asString()
                                .contains("has no synchronized slot"));

                standby.run("ALTER SYSTEM SET sync_replication_slots = on", "SELECT pg_reload_conf()");

                await().atMost(SOON).untilAsserted(() -> {
                    // The standby makes its copy lasting when the slot has moved to where the standby is.
                    primary.run("SELECT pg_logical_emit_message(true, 'x', 'x'), pg_log_standby_snapshot()");
                    primary.run("SELECT count(*) FROM pg_logical_slot_get_binary_changes('outbox', NULL, NULL,"
                            + " 'proto_version', '1', 'publication_names', 'outbox')");
                    assertThat(problems(primary, url)).isEmpty();
                });
                assertThat(TestMonitors.once(folder, 0, "--jdbc-url", url + "?user=outbox_monitor"))
                        .containsPattern("outbox +logical +OK");

                // Dropping or advancing the copy would lose events at a failover.
                assertThat(refusal(standby, new SlotOperation.Drop())).contains("the server is a standby");
                assertThat(refusal(
                                standby,
                                new SlotOperation.Advance(Lsn.parse(standby.one("SELECT pg_last_wal_replay_lsn()")))))
                        .contains("the server is a standby");
            }
            await().atMost(SOON)
                    .untilAsserted(
                            () -> assertThat(problems(primary, standbyUrl)).hasSize(2));
        }
    }

    @Test
    void beforeVersion17ThereAreNoCopies() throws Exception {
        try (TestServer primary = TestServer.start(PostgresVersion.PG16, folder.resolve("primary"))) {
            try (Connection connection = primary.connect()) {
                SqlScripts.inFolder(TestDatabase.SCRIPTS).applyTo(connection);
            }

            assertThat(problems(primary, "")).singleElement().asString().contains("the server is PostgreSQL 16");
        }
    }

    /** After a switchover, a host name can briefly still lead to the old primary. */
    @Test
    void theConnectionToAStandbyIsNotKept() throws Exception {
        Path data = folder.resolve("server");
        TestServer.start(PostgresVersion.PG17, data).close();
        BaseBackup.makeStandby(data, "");
        try (TestServer standby = TestServer.start(PostgresVersion.PG17, data);
                PostgresReader reader = new PostgresReader(target(standby, "postgres", List.of(), List.of()))) {
            assertThat(reader.read().value().orElseThrow().inRecovery()).isTrue();

            await().atMost(SOON)
                    .until(() -> standby.one("SELECT count(*) FROM pg_stat_activity WHERE application_name = '"
                                    + PostgresReader.APPLICATION_NAME + "'")
                            .equals("0"));
        }
    }

    private Path copyOf(TestServer primary) throws SQLException, IOException {
        Path copy = folder.resolve("standby");
        BaseBackup.take(primary, copy);
        BaseBackup.makeStandby(
                copy,
                "primary_conninfo = 'host=localhost port=" + primary.port() + " user=postgres dbname=postgres'\n"
                        + "primary_slot_name = 'standby'\nhot_standby_feedback = on\n");
        return copy;
    }

    /** Why an operator may not do this to the copy of the slot. */
    private static String refusal(TestServer standby, SlotOperation deed) throws SQLException {
        try (Connection connection = standby.connect()) {
            SlotContext found = new SlotDatabase(connection, "outbox").read(Optional.empty());
            return String.join(" ", SlotPreconditions.problems("outbox", found, deed, Loss.NONE));
        }
    }

    private static List<String> problems(TestServer primary, String standbyUrl) {
        ExpectedSlot expected = TestMonitors.shippedSlot("test", true);
        List<String> standbys = standbyUrl.isEmpty() ? List.of() : List.of(standbyUrl);
        try (PostgresReader reader =
                new PostgresReader(target(primary, "outbox_monitor", List.of(expected), standbys))) {
            ServerFacts facts = reader.read().value().orElseThrow();
            return Failover.problems(expected, Optional.ofNullable(facts.slots().get("outbox")), facts);
        }
    }

    private static DatabaseTarget target(
            TestServer server, String user, List<ExpectedSlot> slots, List<String> standbyUrls) {
        return TestMonitors.target(
                "test", "jdbc:postgresql://localhost:" + server.port() + "/postgres", user, slots, standbyUrls);
    }
}
