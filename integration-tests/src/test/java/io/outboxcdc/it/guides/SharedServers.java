package io.outboxcdc.it.guides;

import io.outboxcdc.it.fixture.LoggedProcess;
import io.outboxcdc.it.fixture.OutboxTable;
import io.outboxcdc.it.fixture.ReservedPorts;
import io.outboxcdc.it.fixture.Shell;
import io.outboxcdc.it.fixture.TestHome;
import io.outboxcdc.it.fixture.TestWebhook;
import io.outboxcdc.it.fixture.Topics;
import io.outboxcdc.it.sql.fixture.ConstantWriters;
import io.outboxcdc.stack.LocalStack;
import io.outboxcdc.stack.PostgresAddress;
import io.outboxcdc.stack.StackProcess;
import io.outboxcdc.stack.StackSize;
import io.outboxcdc.stack.StartupProgress;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * What a reader of the README has: a database with its owner, who is no superuser, and its application; a broker that creates no
 * topics; and a worker. Only addresses, paths and the administrator's login are replaced in commands.
 */
abstract class SharedServers {

    static final String DELIVERS = "Connector outbox delivers.\n";
    static final String ORDERS = "outbox.event.order";
    static final String IDLE_SLOT = "etl";

    private final Deque<AutoCloseable> running = new ArrayDeque<>();
    private final int monitorPort = ReservedPorts.next();
    private ConstantWriters writers;
    LocalStack stack;
    Terminal terminal;
    Topics topics;
    TestWebhook webhook;
    OutboxTable server;
    OutboxTable application;
    LoggedProcess worker;
    LoggedProcess monitor;

    @TempDir
    Path folder;

    final void startServers(Map<String, String> brokerSettings) throws Exception {
        Map<String, String> broker = new HashMap<>(brokerSettings);
        broker.put("auto.create.topics.enable", "false");
        stack = keep(LocalStack.start(
                TestHome.options().withSize(new StackSize(1, 0)).withBrokerSettings(broker, Map.of()),
                StartupProgress.SILENT));
        restartWithTheReadmesSettings();
        topics = keep(new Topics(stack.bootstrapServers()));
        webhook = keep(new TestWebhook());
        server = new OutboxTable(stack.postgres());
        server.execute("CREATE ROLE admin LOGIN CREATEROLE REPLICATION PASSWORD 'admin'");
        server.execute("GRANT pg_monitor TO admin WITH ADMIN OPTION");
        server.execute("CREATE DATABASE shop OWNER admin");
        server.execute("CREATE ROLE shop_app LOGIN PASSWORD 'app'");
        int port = stack.postgres().port();
        application = new OutboxTable(new PostgresAddress("localhost", port, "shop", "shop_app", "app"));

        terminal = new Terminal(folder, stack);
        terminal.replace("PGUSER=postgres PGPASSWORD=...", "PGUSER=admin PGPASSWORD=admin");
        terminal.replace("--port 8090 ", "");
        terminal.replace("--wal-volume", "--port " + monitorPort + " --webhook-url " + webhook.url() + " --wal-volume");
        if (!Boolean.getBoolean("it.real.timers")) {
            terminal.configureWorker("offset.flush.interval.ms=2000\nplugin.discovery=service_load");
        }
    }

    @AfterEach
    final void stopEverything() throws Exception {
        while (!running.isEmpty()) {
            running.pop().close();
        }
    }

    /** Links a built checkout into the folder, which keeps the edited files and the monitor's state out of it. */
    final void use(Path home) throws IOException {
        for (String name : List.of("outboxctl", "slot-monitor", "smt-outbox-router")) {
            Files.deleteIfExists(folder.resolve(name));
            Files.createSymbolicLink(folder.resolve(name), home.resolve(name));
        }
    }

    final void addIdleSlot() throws SQLException {
        server.execute("SELECT pg_create_logical_replication_slot('" + IDLE_SLOT + "', 'pgoutput')");
    }

    final void startWriting() {
        writers = keep(new ConstantWriters(application::connect, 1, SharedServers::writeOrder));
    }

    /** Without exactly-once, a restart of the worker may duplicate events. */
    final void assertEveryEventArrivesInOrder() {
        writers.close();
        assertThat(writers.failures()).isEmpty();
        List<Long> written = LongStream.range(0, writers.written()).boxed().toList();
        worker.awaitUntil(() -> orders().size() >= written.size());
        assertThat(orders()).isNotEmpty().isEqualTo(written);
    }

    final void restartWorker() throws Exception {
        if (worker != null) {
            worker.stop();
        }
        worker = keep(terminal.startWorker());
    }

    final void restartMonitor(String command) throws Exception {
        if (monitor != null) {
            monitor.stop();
        }
        monitor = keep(terminal.service(command));
        awaitMetric("outbox_slot_heartbeat_age_seconds\\{.*");
    }

    final void awaitMetric(String line) {
        monitor.awaitUntil(() -> Shell.run("curl -s http://127.0.0.1:" + monitorPort + "/metrics || true", Map.of())
                .lines()
                .anyMatch(found -> found.matches(line)));
    }

    final <T extends AutoCloseable> T keep(T resource) {
        running.push(resource);
        return resource;
    }

    private List<Long> orders() {
        return topics.records(ORDERS).stream()
                .map(record -> Long.valueOf(new String(record.value(), UTF_8)))
                .distinct()
                .toList();
    }

    private static void writeOrder(Statement statement, int writer, int number) throws SQLException {
        statement.execute("INSERT INTO outbox (aggregate_type, aggregate_id, event_type, payload)"
                + " VALUES ('order', '1', 'OrderChanged', '" + number + "')");
        statement.execute("SELECT pg_sleep(0.1)");
    }

    /** The server's only restart. */
    private void restartWithTheReadmesSettings() throws IOException {
        List<String> settings = List.of("wal_level=logical", "track_commit_timestamp=on");
        assertThat(TestHome.path().resolve("README.md")).content().contains(settings);
        StackProcess postgres = stack.postgresProcess().orElseThrow();
        postgres.stop();
        Path file = stack.workFolder().resolve("postgres/data/postgresql.conf");
        String defaults =
                Files.readString(file).replaceAll("(?m)^(wal_level|track_commit_timestamp|max_\\w+) = .*$", "");
        Files.writeString(file, defaults + "\n" + String.join("\n", settings) + "\n");
        postgres.start();
    }
}
