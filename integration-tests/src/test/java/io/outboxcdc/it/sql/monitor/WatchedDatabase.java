package io.outboxcdc.it.sql.monitor;

import com.fasterxml.jackson.databind.JsonNode;
import io.outboxcdc.it.fixture.TestMonitors;
import io.outboxcdc.it.sql.fixture.Databases;
import io.outboxcdc.it.sql.fixture.PostgresVersion;
import io.outboxcdc.it.sql.fixture.TestDatabase;
import io.outboxcdc.monitor.SlotMonitor;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

import static io.outboxcdc.it.fixture.TestStacks.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Gives a test a database, a login with only {@code pg_monitor}, and a monitor that samples five times a second. */
abstract class WatchedDatabase {

    @RegisterExtension
    final Databases databases = new Databases();

    @TempDir
    Path folder;

    TestDatabase database;
    SlotMonitor monitor;

    void create(Map<String, String> settings) throws SQLException {
        database = settings.isEmpty()
                ? databases.create(PostgresVersion.PG18)
                : databases.create(PostgresVersion.PG18, settings);
        database.run("CREATE ROLE dba LOGIN IN ROLE pg_monitor");
    }

    @AfterEach
    void stopMonitor() {
        if (monitor != null) {
            monitor.close();
        }
    }

    /** Starts or restarts the monitor. The database's label is {@code main}. */
    void watch(String user, String... settings) throws Exception {
        stopMonitor();
        List<String> lines = new ArrayList<>(List.of("sample.interval=200ms", "alert.resolve.after=0s"));
        lines.addAll(List.of(settings));
        monitor = TestMonitors.start(folder, Map.of("JDBC_URL", database.url(user)), lines);
    }

    JsonNode detail() throws IOException {
        return TestMonitors.detail(monitor.url());
    }

    List<String> alerts() throws IOException {
        return TestMonitors.alerts(monitor.url());
    }

    void awaitStates(Map<String, String> states) {
        await().atMost(SOON).untilAsserted(() -> {
            JsonNode detail = detail();
            assertThat(detail.path("time").asLong()).isPositive();
            assertThat(TestMonitors.states(detail)).as("%s", detail.path("wal")).isEqualTo(states);
        });
    }

    void awaitSample() throws IOException {
        JsonNode before = detail().path("time");
        await().atMost(SOON)
                .pollInterval(Duration.ofMillis(50))
                .until(() -> !detail().path("time").equals(before));
    }

    void createSlot(String name) throws SQLException {
        database.run("SELECT pg_create_logical_replication_slot('" + name + "', 'pgoutput')");
    }

    /** A client that stays connected until it is closed, and confirms nothing, like Debezium between two offset flushes. */
    Connection read(String slot, String publication) throws SQLException {
        Connection client = database.replicate("postgres");
        TestDatabase.outboxStream(client)
                .withSlotName(slot)
                .withSlotOption("publication_names", publication)
                .start();
        return client;
    }

    void writeMegabytes(int megabytes) throws SQLException {
        database.run("SELECT pg_logical_emit_message(true, 'batch', repeat('x', " + megabytes + " << 20))");
    }
}
