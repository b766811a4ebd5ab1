package io.outboxcdc.it.guides;

import io.outboxcdc.admin.connect.ConnectClient;
import io.outboxcdc.it.fixture.ConnectorVariant;
import io.outboxcdc.it.fixture.DocumentedBlocks;
import io.outboxcdc.it.fixture.LoggedProcess;
import io.outboxcdc.it.fixture.OutboxRow;
import io.outboxcdc.it.fixture.OutboxTable;
import io.outboxcdc.it.fixture.RequiresProgram;
import io.outboxcdc.it.fixture.ReservedPorts;
import io.outboxcdc.it.fixture.Shell;
import io.outboxcdc.it.fixture.TestHome;
import io.outboxcdc.it.fixture.TestWebhook;
import io.outboxcdc.it.fixture.Topics;
import io.outboxcdc.it.fixture.WalLimit;
import io.outboxcdc.it.sql.fixture.ConstantWriters;
import io.outboxcdc.stack.LocalStack;
import io.outboxcdc.stack.PostgresAddress;
import io.outboxcdc.stack.StackProcess;
import io.outboxcdc.stack.StackSize;
import io.outboxcdc.stack.StartupProgress;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.LongStream;

import static io.outboxcdc.it.fixture.TestStacks.SOON;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Types the README, the minimal page and the production page in order, without a superuser and on a broker that creates no
 * topics, while the application writes. Only addresses, paths and the administrator's login are replaced.
 */
@Tag("ci")
@RequiresProgram({"curl", "tar"})
class ReadmeToProductionIT {

    private static final String MINIMAL = "docs/how-to/minimal-pipeline.md";
    private static final String CONNECTOR_FILE = "connector-configs/minimal/outbox-connector.json";
    private static final String DELIVERS = "Connector outbox delivers.\n";
    private static final String ORDERS = "outbox.event.order";
    private static final String INVOICES = "outbox.event.invoice";

    private final Deque<AutoCloseable> running = new ArrayDeque<>();
    private final int monitorPort = ReservedPorts.next();
    private Terminal terminal;
    private Topics topics;
    private TestWebhook webhook;
    private OutboxTable server;
    private OutboxTable owner;
    private OutboxTable application;
    private Map<String, String> connector;
    private ConstantWriters writers;
    private LoggedProcess worker;
    private LoggedProcess monitor;
    private LoggedProcess recovery;

    @TempDir
    private Path folder;

    @BeforeEach
    void prepareAnEmptyDatabase() throws Exception {
        LocalStack stack = keep(LocalStack.start(
                TestHome.options()
                        .withSize(new StackSize(1, 0))
                        .withBrokerSettings(Map.of("auto.create.topics.enable", "false"), Map.of()),
                StartupProgress.SILENT));
        restartWithTheReadmesSettings(stack);
        topics = keep(new Topics(stack.bootstrapServers()));
        webhook = keep(new TestWebhook());
        server = new OutboxTable(stack.postgres());
        server.execute("CREATE ROLE admin LOGIN CREATEROLE REPLICATION PASSWORD 'admin'");
        server.execute("GRANT pg_monitor TO admin WITH ADMIN OPTION");
        server.execute("CREATE DATABASE shop OWNER admin");
        server.execute("CREATE ROLE shop_app LOGIN PASSWORD 'app'");
        int port = stack.postgres().port();
        owner = new OutboxTable(new PostgresAddress("localhost", port, "shop", "admin", "admin"));
        application = new OutboxTable(new PostgresAddress("localhost", port, "shop", "shop_app", "app"));
        connector = ConnectorVariant.settings(ReadmeIT.block("{"));
        connector.put("database.port", String.valueOf(port));

        // A folder of links keeps the edited files and the monitor's state out of the checkout.
        Files.createDirectories(folder.resolve(CONNECTOR_FILE).getParent());
        for (String name : List.of(
                "outboxctl",
                "slot-monitor",
                "smt-outbox-router",
                "connector-configs/minimal/slot-monitor.properties")) {
            Files.createSymbolicLink(folder.resolve(name), TestHome.path().resolve(name));
        }
        terminal = new Terminal(folder, stack);
        terminal.replace("PGUSER=postgres PGPASSWORD=...", "PGUSER=admin PGPASSWORD=admin");
        terminal.replace("./slot-monitor", "./slot-monitor --port " + monitorPort + " --webhook-url " + webhook.url());
        if (!Boolean.getBoolean("it.real.timers")) {
            terminal.configureWorker("offset.flush.interval.ms=2000\nplugin.discovery=service_load");
        }
    }

    @AfterEach
    void stopEverything() throws Exception {
        while (!running.isEmpty()) {
            running.pop().close();
        }
    }

    @Test
    void oneInstallationGrowsIntoProductionAndThenRecoversUnattended() throws Exception {
        followTheReadme();
        String slotHistory = "SELECT count(*) FROM outbox_slot_log";
        long entries = owner.number(slotHistory);
        followTheMinimalPage();
        followTheProductionPage();

        assertEveryEventArrivesInOrder();
        assertThat(owner.number(slotHistory)).as("recoveries of the slot").isEqualTo(entries);
        assertThat(topics.names()).filteredOn(name -> name.contains(".event.")).containsOnly(ORDERS, INVOICES);

        assertALostSlotIsReportedAndRecovered();
        assertThat(server.text("SELECT string_agg(slot_name, ',') FROM pg_replication_slots"))
                .isEqualTo("outbox");
    }

    private void followTheReadme() throws Exception {
        PageSteps steps = new PageSteps("README.md");
        // ReadmeIT and ComposeIT run these, and the build has run Maven.
        List.of("demo", "docker compose up", "docker compose exec").forEach(steps::next);
        terminal.type(steps.next("install-plugin.sh").replaceFirst("mvn .*", ""));
        restartWorker();

        terminal.type(steps.next("schema apply"));
        writers = keep(new ConstantWriters(application::connect, 1, ReadmeToProductionIT::writeOrder));
        Files.writeString(folder.resolve(CONNECTOR_FILE), ConnectorVariant.json(connector));
        assertThat(terminal.type(steps.next("deploy"))).endsWith(DELIVERS);

        application.execute(ReadmeIT.block("INSERT INTO outbox"));
        assertThat(terminal.type(steps.next("tail"))).contains("eventType");
        assertThat(ReadmeIT.asTheReadmeShows(topics.await(INVOICES, ReadmeIT.EVENT, SOON)))
                .isEqualTo(ReadmeIT.block("topic "));
        restartMonitor(steps.next("./slot-monitor"));
        steps.assertFinished();
    }

    private void followTheMinimalPage() throws Exception {
        PageSteps steps = new PageSteps(MINIMAL);
        for (String statement :
                DocumentedBlocks.of(MINIMAL, "sql").get(0).lines().toList()) {
            server.execute(statement);
        }
        terminal.typeKafkaTools(steps.next("kafka-topics.sh"));
        terminal.type(steps.next("database.password"));
        terminal.configureWorker(DocumentedBlocks.of(MINIMAL, "properties").get(0));
        restartWorker();
        assertThat(server.text("SHOW max_slot_wal_keep_size")).isEqualTo("10GB");

        String password = terminal.asTyped(DocumentedBlocks.of(MINIMAL, "json").get(0));
        connector.putAll(ConnectorVariant.settings("{" + password.strip().replaceFirst(",$", "") + "}"));
        Files.writeString(folder.resolve(CONNECTOR_FILE), ConnectorVariant.json(connector));
        assertThat(terminal.type(steps.next("deploy"))).endsWith(DELIVERS);

        String[] services = steps.next("./slot-monitor").split(" &\n", 2);
        recovery = keep(terminal.service(services[1]));
        restartMonitor(services[0]);
        recovery.awaitOutput("outbox STREAMING");
        awaitMetric("outbox_slot_upkeep_rounds_total.*outcome=\"done\".*} [1-9].*");
        assertThat(terminal.type(steps.next("doctor"))).contains("Errors: 0. Warnings: 0.");
        assertThat(webhook.received()).isEmpty();
        steps.assertFinished();
    }

    private void followTheProductionPage() throws Exception {
        PageSteps steps = new PageSteps("docs/how-to/install-the-router.md");
        assertThat(terminal.type(steps.next("outboxctl init"))).contains("Wrote the pipeline's files to production.");
        // ProductionPageIT runs the steps for a new pipeline on a secured cluster.
        List.of("dba.sql", "schema apply", "kafka-admin.sh").forEach(steps::next);
        terminal.type(steps.next("connect-worker.properties"));
        restartWorker();
        assertThat(terminal.type(steps.next("deploy")))
                .contains("exactly.once.support")
                .endsWith(DELIVERS);

        restartMonitor(steps.next("./slot-monitor"));
        monitor.awaitUntil(() -> owner.number("SELECT count(*) FROM outbox_audit_mark") > 0);
        assertThat(terminal.type(steps.next("doctor"))).contains("Errors: 0").doesNotContain("RECOVERY_");
        // The minimal page's service keeps running.
        steps.next("slot recover --watch");
        steps.assertFinished();
    }

    /** Until the last page, delivery is at-least-once, so a restart of the worker may duplicate events. */
    private void assertEveryEventArrivesInOrder() {
        writers.close();
        assertThat(writers.failures()).isEmpty();
        List<Long> written = LongStream.range(0, writers.written()).boxed().toList();
        worker.awaitUntil(() -> orders().size() >= written.size());
        assertThat(orders()).isNotEmpty().isEqualTo(written);
    }

    private List<Long> orders() {
        return topics.records(ORDERS).stream()
                .map(record -> Long.valueOf(new String(record.value(), UTF_8)))
                .distinct()
                .toList();
    }

    private void assertALostSlotIsReportedAndRecovered() throws Exception {
        ConnectClient connect = new ConnectClient(terminal.connect(), Optional.empty(), Optional.empty(), SOON);
        connect.stop("outbox");
        worker.awaitUntil(() -> !server.slotIsRead("outbox"));
        List<UUID> written = new ArrayList<>(topics.idsOf(INVOICES));
        for (int count = 0; count < 20; count++) {
            written.add(application.insert(OutboxRow.of("invoice").key("42")));
        }
        // A lower limit stands in for 10 GB of WAL.
        try (WalLimit limit = WalLimit.of(server, 32)) {
            for (int segment = 0; segment < 4; segment++) {
                server.writeElsewhere();
                server.execute("SELECT pg_switch_wal()");
            }
            limit.enforce("outbox");
            monitor.awaitUntil(() -> webhook.received().toString().contains("OutboxSlotLost"));
            connect.resume("outbox");

            recovery.awaitOutput(" RECOVERED ");
            recovery.awaitUntil(() -> topics.idsOf(INVOICES).containsAll(written));
            assertThat(topics.idsOf(INVOICES)).isEqualTo(written);
        }
    }

    private static void writeOrder(Statement statement, int writer, int number) throws SQLException {
        statement.execute("INSERT INTO outbox (aggregate_type, aggregate_id, event_type, payload)"
                + " VALUES ('order', '1', 'OrderChanged', '" + number + "')");
        statement.execute("SELECT pg_sleep(0.1)");
    }

    private void restartWorker() throws Exception {
        if (worker != null) {
            worker.stop();
        }
        worker = keep(terminal.startWorker());
    }

    private void restartMonitor(String command) throws Exception {
        if (monitor != null) {
            monitor.stop();
        }
        monitor = keep(terminal.service(command));
        awaitMetric("outbox_slot_heartbeat_age_seconds\\{.*");
    }

    private void awaitMetric(String line) {
        monitor.awaitUntil(() -> Shell.run("curl -s http://127.0.0.1:" + monitorPort + "/metrics || true", Map.of())
                .lines()
                .anyMatch(found -> found.matches(line)));
    }

    /** The server's only restart. */
    private static void restartWithTheReadmesSettings(LocalStack stack) throws IOException {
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

    private <T extends AutoCloseable> T keep(T resource) {
        running.push(resource);
        return resource;
    }
}
