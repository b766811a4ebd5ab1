package io.outboxcdc.it.guides;

import com.sun.net.httpserver.HttpServer;
import io.outboxcdc.it.fixture.ConnectorVariant;
import io.outboxcdc.it.fixture.DocumentedBlocks;
import io.outboxcdc.it.fixture.KafkaScripts;
import io.outboxcdc.it.fixture.LoggedProcess;
import io.outboxcdc.it.fixture.OutboxRow;
import io.outboxcdc.it.fixture.OutboxTable;
import io.outboxcdc.it.fixture.RequiresProgram;
import io.outboxcdc.it.fixture.ReservedPorts;
import io.outboxcdc.it.fixture.SecuredPipeline;
import io.outboxcdc.it.fixture.Shell;
import io.outboxcdc.it.fixture.TestHome;
import io.outboxcdc.it.fixture.Topics;
import io.outboxcdc.it.fixture.WalLimit;
import io.outboxcdc.stack.LocalStack;
import io.outboxcdc.stack.PostgresAddress;
import io.outboxcdc.stack.StackProcess;
import io.outboxcdc.stack.StartupProgress;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;

import static io.outboxcdc.it.fixture.TestStacks.SOON;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

/** Runs the steps of the minimal pipeline without a superuser, on a default server and worker. Only ports and logins are replaced. */
@Tag("ci")
@RequiresProgram("curl")
class MinimalPipelineIT {

    private static final String PAGE = "docs/how-to/minimal-pipeline.md";
    private static final String TOPIC = "outbox.event.invoice";
    private static final String WAL_LIMIT = "max_slot_wal_keep_size=10GB";
    private static final String PASSWORD = "${env:OUTBOX_DB_PASSWORD}";

    private final List<String> alerts = new CopyOnWriteArrayList<>();
    private final int monitorPort = ReservedPorts.next();
    private HttpServer webhook;

    @TempDir
    private Path folder;

    @BeforeEach
    void startWebhook() throws IOException {
        webhook = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        webhook.createContext("/", exchange -> {
            alerts.add(new String(exchange.getRequestBody().readAllBytes(), UTF_8));
            exchange.sendResponseHeaders(200, -1);
            exchange.close();
        });
        webhook.start();
    }

    @AfterEach
    void stopWebhook() {
        webhook.stop(0);
    }

    @Test
    void thePipelineAlertsOnALostSlotAndRecoversUnattended() throws Exception {
        try (LocalStack stack = LocalStack.start(TestHome.options(), StartupProgress.SILENT);
                Topics topics = new Topics(stack)) {
            restoreDefaults(stack);
            OutboxTable server = new OutboxTable(stack.postgres());
            server.execute("CREATE ROLE admin LOGIN CREATEROLE REPLICATION PASSWORD 'admin'");
            server.execute("GRANT pg_monitor TO admin WITH ADMIN OPTION");
            server.execute("CREATE DATABASE shop OWNER admin");
            server.execute("CREATE ROLE shop_app LOGIN PASSWORD 'app'");
            OutboxTable application = new OutboxTable(
                    new PostgresAddress("localhost", stack.postgres().port(), "shop", "shop_app", "app"));

            try (LoggedProcess shell = followThePage(stack)) {
                // The slot is also active during its creation, before the application may write.
                shell.awaitUntil(() -> stack.connect().status("outbox").isPresent() && server.slotIsRead("outbox"));
                application.execute(ReadmeIT.block("INSERT INTO outbox"));
                assertThat(ReadmeIT.asTheReadmeShows(topics.await(TOPIC, ReadmeIT.EVENT, SOON)))
                        .isEqualTo(ReadmeIT.block("topic "));
                assertThat(server.text("SHOW max_slot_wal_keep_size")).isEqualTo("10GB");
                Files.createFile(folder.resolve("delivered"));
                String summary =
                        shell.awaitOutput("Errors: \\d+\\. Warnings: \\d+\\.").group();
                assertThat(TestHome.path().resolve(PAGE))
                        .content()
                        .as(shell::log)
                        .contains(summary);
                shell.awaitOutput("outbox STREAMING");
                shell.awaitUntil(this::maintenanceHasRun);
                assertThat(alerts).isEmpty();

                stack.connectProcess().stop();
                List<UUID> written = new ArrayList<>(List.of(ReadmeIT.EVENT));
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
                    shell.awaitUntil(() -> alerts.toString().contains("OutboxSlotLost"));
                    stack.connectProcess().start();

                    shell.awaitUntil(() -> topics.idsOf(TOPIC).containsAll(written));
                    assertThat(topics.idsOf(TOPIC)).isEqualTo(written);
                }
            }
        }
    }

    private boolean maintenanceHasRun() throws Exception {
        String metrics = Shell.run("curl -sS http://127.0.0.1:" + monitorPort + "/metrics", Map.of());
        return metrics.lines()
                .anyMatch(line -> line.matches("outbox_slot_upkeep_rounds_total.*outcome=\"done\".*} [1-9].*"));
    }

    private static void restoreDefaults(LocalStack stack) throws IOException {
        StackProcess postgres = stack.postgresProcess().orElseThrow();
        postgres.stop();
        Path file = stack.workFolder().resolve("postgres/data/postgresql.conf");
        Files.writeString(file, Files.readString(file).replaceAll("(?m)^(track_commit_timestamp|max_\\w+) = .*$", ""));
        Files.writeString(file, WAL_LIMIT, StandardOpenOption.APPEND);
        assertThat(TestHome.path().resolve(PAGE)).content().contains(WAL_LIMIT, PASSWORD);
        postgres.start();
        MinimalConnectorIT.restartWithQuickDefaults(
                stack,
                SecuredPipeline.properties(
                        DocumentedBlocks.of(PAGE, "properties").get(0)));
    }

    /** Works in a folder of links, so that the edited connector file and the monitor's state stay out of the checkout. */
    private LoggedProcess followThePage(LocalStack stack) throws IOException, InterruptedException {
        for (String name : List.of("outboxctl", "slot-monitor")) {
            Files.createSymbolicLink(folder.resolve(name), TestHome.path().resolve(name));
        }
        Map<String, String> connector = ConnectorVariant.settings(ReadmeIT.block("{"));
        connector.put("database.port", String.valueOf(stack.postgres().port()));
        connector.put("database.password", PASSWORD);
        Path minimal = Files.createDirectories(folder.resolve("connector-configs/minimal"));
        Files.writeString(minimal.resolve("outbox-connector.json"), ConnectorVariant.json(connector));
        String retention = "connector-configs/minimal/slot-monitor.properties";
        Files.copy(TestHome.path().resolve(retention), folder.resolve(retention));

        List<String> steps = DocumentedBlocks.of(PAGE, "sh");
        assertThat(steps).hasSize(5);
        KafkaScripts.run(folder, List.of(steps.get(1)), Map.of("KAFKA_BOOTSTRAP_SERVERS", stack.bootstrapServers()));
        String script = String.join(
                "\n",
                steps.get(0),
                steps.get(2),
                steps.get(3),
                "until [ -e delivered ]; do sleep 1; done",
                // The shell must outlive a failure, or the services would lose their parent and keep running.
                steps.get(4).strip() + " || true",
                "wait");
        Map<String, String> replacements = Map.of(
                "localhost:5432/",
                "localhost:" + stack.postgres().port() + "/",
                "PGUSER=postgres PGPASSWORD=...",
                "PGUSER=admin PGPASSWORD=admin",
                "OUTBOX_DB_PASSWORD=change-me",
                "OUTBOX_DB_PASSWORD=" + stack.cdcPassword(),
                "http://localhost:8083",
                stack.connectUrl().toString(),
                "localhost:9092",
                stack.bootstrapServers(),
                "--port 8090",
                "--port " + monitorPort);
        for (Map.Entry<String, String> replacement : replacements.entrySet()) {
            assertThat(script).contains(replacement.getKey());
            script = script.replace(replacement.getKey(), replacement.getValue());
        }
        Map<String, String> environment =
                Map.of("WEBHOOK_URL", "http://127.0.0.1:" + webhook.getAddress().getPort());
        LoggedProcess shell = LoggedProcess.isolated(folder, environment, "bash", "-eu", "-c", script);
        shell.start();
        return shell;
    }
}
