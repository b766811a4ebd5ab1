package io.outboxcdc.it.faults;

import com.fasterxml.jackson.databind.JsonNode;
import io.outboxcdc.health.state.Steps;
import io.outboxcdc.it.fixture.ServerDoctor;
import io.outboxcdc.it.fixture.TestMonitors;
import io.outboxcdc.it.sql.fixture.TestServer;
import io.outboxcdc.monitor.SlotMonitor;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.PGConnection;
import org.postgresql.copy.CopyDual;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Objects;

import static io.outboxcdc.it.fixture.TestStacks.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** A standby's slot can block VACUUM in every table while it retains no WAL. */
@Tag("full")
class BlockedVacuumIT {

    private static final String ALERT = "OutboxCatalogXminVeryOld";
    private static final String FINDING = "SLOT_BLOCKS_VACUUM";
    private static final String DROP = "pg_drop_replication_slot";
    private static final int OLD_TRANSACTION = 1000;

    @ParameterizedTest
    @ValueSource(strings = {"*", "none"})
    void anOldXminPagesWhetherOrNotItsSlotIsWatched(String slots, @TempDir Path folder) throws Exception {
        try (TestServer server = AgedServer.start(folder.resolve("data"), List.of(1_600_000_000L))) {
            server.run(
                    "CREATE ROLE dba LOGIN IN ROLE pg_monitor",
                    "SELECT pg_create_physical_replication_slot('db2', true)");
            String url = "jdbc:postgresql://localhost:" + server.port() + "/postgres?user=";
            List<String> settings = List.of(
                    "database.main.slots=" + slots,
                    "sample.interval=300ms",
                    "alert.resolve.after=0s",
                    "alert." + ALERT + ".for=0s");
            try (SlotMonitor monitor = TestMonitors.start(folder, Map.of("JDBC_URL", url + "dba"), settings)) {
                Connection standby = DriverManager.getConnection(
                        url + "postgres&replication=true&assumeMinServerVersion=14&preferQueryMode=simple");
                sendFeedback(standby, server.one("SELECT pg_current_wal_flush_lsn()"));
                await().atMost(SOON)
                        .until(() -> server.one("SELECT xmin FROM pg_replication_slots")
                                .equals(Integer.toString(OLD_TRANSACTION)));

                assertThat(ServerDoctor.findings(url + "dba").get(FINDING)).contains("db2", "query");
                assertThat(TestMonitors.once(folder, 3, "--jdbc-url", url + "dba"))
                        .contains(ALERT, "query");
                assertThat(awaitAlert(monitor, "query")).contains("db2").doesNotContain(DROP, "connector");

                standby.abort(Runnable::run);
                server.run(awaitAlert(monitor, DROP)
                        .lines()
                        .filter(Steps::isStatement)
                        .toArray(String[]::new));

                await().atMost(SOON)
                        .until(() -> !TestMonitors.alerts(monitor.url()).contains(ALERT));
                assertThat(ServerDoctor.findings(url + "dba")).doesNotContainKey(FINDING);
            }
        }
    }

    /** Sends the message of {@code hot_standby_feedback}, because a real standby cannot follow a server across pg_resetwal. */
    private static void sendFeedback(Connection standby, String position) throws SQLException {
        CopyDual stream = standby.unwrap(PGConnection.class)
                .getCopyAPI()
                .copyDual("START_REPLICATION SLOT db2 PHYSICAL " + position);
        // The type, the time, xmin with its epoch, and catalog_xmin with its epoch.
        byte[] message = ByteBuffer.allocate(25)
                .put((byte) 'h')
                .putLong(0)
                .putInt(OLD_TRANSACTION)
                .array();
        stream.writeToCopy(message, 0, message.length);
        stream.flushCopy();
    }

    private static String awaitAlert(SlotMonitor monitor, String word) {
        return Objects.requireNonNull(await().atMost(SOON).until(() -> detail(monitor), text -> text.contains(word)));
    }

    private static String detail(SlotMonitor monitor) throws Exception {
        for (JsonNode alert : TestMonitors.detail(monitor.url()).path("alerts")) {
            if (alert.path("name").asText().equals(ALERT)) {
                return alert.path("detail").asText();
            }
        }
        return "";
    }
}
