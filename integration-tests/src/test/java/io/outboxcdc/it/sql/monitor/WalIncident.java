package io.outboxcdc.it.sql.monitor;

import com.fasterxml.jackson.databind.JsonNode;
import io.outboxcdc.health.alert.AlertRule;
import io.outboxcdc.health.state.Steps;
import io.outboxcdc.it.fixture.Shell;
import io.outboxcdc.it.fixture.TestMonitors;
import io.outboxcdc.it.sql.fixture.BaseBackup;
import io.outboxcdc.it.sql.fixture.PostgresVersion;
import io.outboxcdc.it.sql.fixture.TestDatabase;
import io.outboxcdc.it.sql.fixture.TestServer;
import io.outboxcdc.monitor.SlotMonitor;
import org.postgresql.replication.PGReplicationStream;

import java.io.File;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

import static io.outboxcdc.it.fixture.TestStacks.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** A server with small WAL segments and no WAL limit, its clients, and a monitor whose login has only {@code pg_monitor}. */
final class WalIncident implements AutoCloseable {

    static final String SLOT = "held";

    enum Client {
        CONFIRMS,
        NEVER_CONFIRMS,
        NEVER_READS
    }

    private final Path folder;
    private final Deque<AutoCloseable> resources = new ArrayDeque<>();
    private final ScheduledExecutorService clients = Executors.newSingleThreadScheduledExecutor();

    final TestServer primary;
    TestServer watched;
    SlotMonitor monitor;

    WalIncident(Path folder, PostgresVersion version) throws Exception {
        this.folder = folder;
        primary = own(TestServer.start(
                version,
                folder.resolve("primary"),
                Map.of("archive_mode", "on", "max_prepared_transactions", "2", "wal_retrieve_retry_interval", "500ms"),
                Map.of("wal-segsize", "1")));
        watched = primary;
        set("archive_command", "true");
        set("min_wal_size", "2MB");
        set("max_wal_size", "8MB");
        primary.run(
                "CREATE ROLE dba LOGIN IN ROLE pg_monitor",
                "CREATE ROLE client LOGIN REPLICATION",
                "CREATE TABLE events (id int PRIMARY KEY, body text)",
                "CREATE PUBLICATION events FOR TABLE events");
    }

    <T extends AutoCloseable> T own(T resource) {
        resources.push(resource);
        return resource;
    }

    void set(String setting, String value) throws SQLException {
        primary.run("ALTER SYSTEM SET " + setting + " = '" + value + "'", "SELECT pg_reload_conf()");
    }

    void createSlot() throws SQLException {
        primary.run("SELECT pg_create_logical_replication_slot('" + SLOT + "', 'pgoutput')");
    }

    /** Runs SQL in a session that stays open. */
    void session(String sql) throws SQLException {
        own(primary.connect()).createStatement().execute(sql);
    }

    /** Repeats a client's step until it fails, as it does when a remedy ends its session. */
    void repeat(Callable<?> step) {
        var _ = clients.scheduleWithFixedDelay(
                () -> {
                    try {
                        step.call();
                    } catch (Exception e) {
                        throw new IllegalStateException(e);
                    }
                },
                0,
                200,
                TimeUnit.MILLISECONDS);
    }

    /** Runs a statement that does not return before the test ends. */
    void inBackground(String sql) throws SQLException {
        Connection connection = primary.connect();
        own(() -> connection.abort(Runnable::run));
        new Thread(new FutureTask<>(() -> connection.createStatement().execute(sql))).start();
    }

    void awaitRow(String from) {
        await().atMost(SOON)
                .until(() ->
                        primary.one("SELECT EXISTS (SELECT FROM " + from + ")").equals("t"));
    }

    Connection replicate() throws SQLException {
        Connection connection = DriverManager.getConnection(url("client")
                + "&replication=database&assumeMinServerVersion=14&preferQueryMode=simple&receiveBufferSize=65536");
        // A regular close fails once a remedy has ended the walsender.
        own(() -> connection.abort(Runnable::run));
        return connection;
    }

    void connect(String slot, Client client) throws SQLException {
        follow(stream(replicate(), slot), client);
    }

    static PGReplicationStream stream(Connection replication, String slot) throws SQLException {
        return TestDatabase.outboxStream(replication)
                .withSlotName(slot)
                .withSlotOption("publication_names", "events")
                .withAutomaticFlush(false)
                .start();
    }

    void follow(PGReplicationStream stream, Client client) {
        repeat(() -> {
            boolean more = client != Client.NEVER_READS;
            while (more) {
                more = stream.readPending() != null;
            }
            if (client == Client.CONFIRMS) {
                stream.setFlushedLSN(stream.getLastReceiveLSN());
            }
            stream.forceUpdateStatus();
            return stream;
        });
    }

    /** Subscribes to the slot from a database that already has the first row. */
    void subscribeWithConflict() throws SQLException {
        primary.run("CREATE DATABASE reports");
        try (Connection reports = subscriber();
                Statement statement = reports.createStatement()) {
            statement.execute("CREATE TABLE events (id int PRIMARY KEY, body text); INSERT INTO events VALUES (0)");
            statement.execute(
                    "CREATE FUNCTION slow() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN PERFORM pg_sleep(1); RETURN NEW; END'");
            statement.execute(
                    "CREATE TRIGGER slow BEFORE INSERT ON events FOR EACH ROW EXECUTE FUNCTION slow(); ALTER TABLE events ENABLE ALWAYS TRIGGER slow");
            createSlot();
            primary.run("INSERT INTO events VALUES (0)");
            statement.execute("CREATE SUBSCRIPTION " + SLOT + " CONNECTION '" + primaryConnection()
                    + "' PUBLICATION events WITH (create_slot = false, copy_data = false)");
        }
    }

    void watchStandby() throws Exception {
        Path copy = folder.resolve("standby");
        primary.run("SELECT pg_create_physical_replication_slot('standby', true)");
        BaseBackup.take(primary, copy);
        BaseBackup.makeStandby(copy, "primary_conninfo = '" + primaryConnection() + "'\nprimary_slot_name = standby\n");
        watched = own(TestServer.start(PostgresVersion.PG18, copy, Map.of("max_prepared_transactions", "2"), Map.of()));
        await().atMost(SOON)
                .until(() ->
                        watched.one("SELECT status FROM pg_stat_wal_receiver").equals("streaming"));
    }

    void signalCheckpointer(String signal) throws Exception {
        signal("checkpointer", signal);
    }

    void signal(String process, String signal) throws Exception {
        Shell.run(
                "kill -" + signal + " "
                        + primary.one("SELECT pid FROM pg_stat_activity WHERE backend_type = '" + process + "'"),
                Map.of());
    }

    /** Writes about 24 MB of WAL, more than a client's socket takes. */
    void writeEvents() throws SQLException {
        primary.run("INSERT INTO events SELECT n, repeat('x', 1000) FROM generate_series(1, 20000) n");
        String received = "SELECT coalesce(pg_last_wal_receive_lsn() >= '"
                + primary.one("SELECT pg_current_wal_flush_lsn()") + "', true)";
        await().atMost(SOON).until(() -> watched.one(received).equals("t"));
    }

    /** Backdates the WAL files, in place of waiting for an hour. */
    void ageWal() {
        for (String directory : List.of("pg_wal", "pg_wal/archive_status")) {
            for (File file : watched.data().resolve(directory).toFile().listFiles()) {
                // The server may just have removed it.
                assertThat(file.setLastModified(Instant.now().minusSeconds(3600).toEpochMilli()) || !file.exists())
                        .isTrue();
            }
        }
    }

    /** Starts the monitor, with its delays removed. */
    void watch(String... settings) throws Exception {
        List<String> lines = new ArrayList<>(List.of("sample.interval=300ms", "alert.resolve.after=0s"));
        AlertRule.names().stream()
                .filter(name -> !name.equals("OutboxPreflight"))
                .forEach(name -> lines.add("alert." + name + ".for=0s"));
        lines.addAll(List.of(settings));
        monitor = own(TestMonitors.start(folder, Map.of("JDBC_URL", url("dba")), lines));
    }

    /** Waits for an alert that says all of this, and returns the text of all alerts. */
    String awaitAlert(String name, String... words) {
        StringBuilder text = new StringBuilder();
        await().atMost(SOON).untilAsserted(() -> {
            JsonNode alerts = TestMonitors.detail(monitor.url()).path("alerts");
            text.replace(0, text.length(), String.join("\n", alerts.findValuesAsText("detail")));
            assertThat(alerts.findValuesAsText("name")).as("%s", text).contains(name);
            assertThat(text).contains(words);
        });
        return text.toString();
    }

    /** Stops the clients that would reconnect, as the alert says to do before their slot is dropped. */
    void stopClients() throws Exception {
        clients.shutdown();
        assertThat(clients.awaitTermination(1, TimeUnit.MINUTES)).isTrue();
        if (!primary.one("SELECT count(*) FROM pg_subscription").equals("0")) {
            try (Connection reports = subscriber();
                    Statement statement = reports.createStatement()) {
                statement.execute("ALTER SUBSCRIPTION " + SLOT + " DISABLE");
            }
        }
    }

    void runStatementsOf(String advice) throws SQLException {
        String[] statements =
                advice.lines().filter(Steps::isStatement).distinct().toArray(String[]::new);
        assertThat(statements).as(advice).isNotEmpty();
        watched.run(statements);
    }

    long walMegabytes() throws SQLException {
        return Long.parseLong(watched.one("SELECT sum(size)::bigint >> 20 FROM pg_ls_waldir()"));
    }

    String url(String user) {
        return "jdbc:postgresql://localhost:" + watched.port() + "/postgres?user=" + user;
    }

    Connection subscriber() throws SQLException {
        return DriverManager.getConnection(url("postgres").replace("/postgres?", "/reports?"));
    }

    String primaryConnection() {
        return "host=localhost user=postgres dbname=postgres port=" + primary.port();
    }

    @Override
    public void close() throws Exception {
        clients.shutdownNow();
        for (AutoCloseable resource : resources) {
            resource.close();
        }
    }
}
