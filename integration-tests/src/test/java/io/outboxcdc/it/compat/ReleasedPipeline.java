package io.outboxcdc.it.compat;

import io.outboxcdc.it.fixture.CommandResult;
import io.outboxcdc.it.fixture.ConnectCalls;
import io.outboxcdc.it.fixture.ConnectorVariant;
import io.outboxcdc.it.fixture.DocumentedBlocks;
import io.outboxcdc.it.fixture.MonitorProcess;
import io.outboxcdc.it.fixture.OutboxRow;
import io.outboxcdc.it.fixture.OutboxTable;
import io.outboxcdc.it.fixture.Outboxctl;
import io.outboxcdc.it.fixture.RelayProcess;
import io.outboxcdc.it.fixture.ReleasedBuild;
import io.outboxcdc.it.fixture.SharedPipeline;
import io.outboxcdc.it.fixture.Shell;
import io.outboxcdc.it.fixture.StackReset;
import io.outboxcdc.it.fixture.TestHome;
import io.outboxcdc.it.fixture.TestStacks;
import io.outboxcdc.it.fixture.Topics;
import io.outboxcdc.it.fixture.VerifyRun;
import io.outboxcdc.pipeline.connect.file.ShippedConnector;
import io.outboxcdc.sql.SqlScripts;
import io.outboxcdc.stack.LocalStack;
import io.outboxcdc.stack.StartupProgress;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;

import static io.outboxcdc.it.fixture.TestStacks.SOON;
import static org.assertj.core.api.Assertions.assertThat;

/** A stack with the last release's plugin, on which the programs of either release run. */
final class ReleasedPipeline implements AutoCloseable {

    static final String INVOICES = "outbox.event.invoice";

    final Path release = ReleasedBuild.V0_12_0.home();
    final LocalStack stack;
    final OutboxTable outbox;
    final Topics topics;
    private final Path folder;
    private final Path plugins;
    private final List<UUID> invoices = new ArrayList<>();

    ReleasedPipeline(Path folder) throws IOException, InterruptedException {
        this.folder = folder;
        plugins = Files.createDirectory(folder.resolve("plugins"));
        ReleasedBuild.installPlugin(release, plugins);
        SharedPipeline.stopIdle();
        stack = LocalStack.start(
                TestHome.options().withWorkerSettings(Map.of("plugin.path", plugins.toString())),
                StartupProgress.SILENT);
        outbox = new OutboxTable(stack.postgres());
        topics = new Topics(stack);
    }

    /** Installs the release's schema and its shipped connector, with exactly-once, and returns that connector's file. */
    Path install() throws IOException, SQLException {
        applySql(release);
        outbox.execute("ALTER ROLE outbox_cdc PASSWORD '" + stack.cdcPassword() + "'");
        outbox.execute("ALTER ROLE outbox_monitor PASSWORD '" + VerifyRun.PASSWORD + "'");
        Map<String, String> connector = ShippedConnector.withVariables(release, "OUTBOX_");
        connector.putAll(ShippedConnector.EXACTLY_ONCE);
        stack.connect().put("outbox", ConnectorVariant.json(connector));
        return Files.writeString(folder.resolve("connector.json"), ConnectorVariant.json(connector));
    }

    /** Starts again with an empty database and no topics. */
    void reinstallTheRelease() throws Exception {
        StackReset.clear(stack);
        invoices.clear();
        applySql(release);
    }

    void applySql(Path home) throws SQLException {
        try (Connection connection = stack.postgres().connect()) {
            SqlScripts.inFolder(home.resolve("sql"))
                    .with("outbox.polling", "on")
                    .with("outbox.table_free", "on")
                    .applyTo(connection);
        }
    }

    void runInstaller() throws IOException, InterruptedException {
        typeBesideInstaller("sh install-plugin.sh /opt/kafka/plugins");
    }

    void runInstallerWithTheReleasesJar() throws IOException, InterruptedException {
        typeBesideInstaller(DocumentedBlocks.in("docs/how-to/install.md", "Upgrade the plugin", "sh")
                .get(0));
    }

    void restartWorker() {
        stack.connectProcess().stop();
        stack.connectProcess().start();
    }

    String routerVersion() {
        return ConnectCalls.plugins(stack.connect()).stream()
                .filter(plugin -> plugin.className().endsWith(".OutboxRouter"))
                .findFirst()
                .orElseThrow()
                .version();
    }

    UUID writeInvoice() throws SQLException {
        UUID id = outbox.insert(OutboxRow.of("invoice"));
        invoices.add(id);
        return id;
    }

    /** Writes one more invoice, and expects all of them once and in order. */
    UUID assertDelivers() throws SQLException {
        UUID last = writeInvoice();
        topics.await(INVOICES, last, SOON);
        assertThat(topics.idsOf(INVOICES)).isEqualTo(invoices);
        return last;
    }

    CommandResult run(String line) throws Exception {
        return Outboxctl.startWith(TestStacks.environment(stack), line.split(" "))
                .awaitResult(SOON);
    }

    CommandResult runReleased(String line) throws Exception {
        return Outboxctl.startScript(release.resolve("outboxctl"), TestStacks.environment(stack), line.split(" "))
                .awaitResult(SOON);
    }

    /** Both releases' monitors use the same state file. {@code holdAlertDelay} is how long a hold lasts before its alert. */
    MonitorProcess startMonitor(Path home, String webhook, String holdAlertDelay) throws IOException {
        Path configuration = Files.write(
                folder.resolve("monitor.properties"),
                List.of(
                        "http.port=0",
                        "sample.interval=500ms",
                        "state.file=" + folder.resolve("monitor.state"),
                        "alert.incidents=on",
                        "alert.webhook.url=" + webhook,
                        "alert.OutboxAggregatesHeld.for=" + holdAlertDelay,
                        "databases=shop",
                        "database.shop.jdbc.url=" + TestStacks.jdbcUrl(stack.postgres()),
                        "database.shop.password=" + VerifyRun.PASSWORD,
                        "database.shop.audit.enabled=on",
                        "database.shop.audit.interval=1s",
                        "database.shop.slots=outbox",
                        "database.shop.slot.outbox.connector=main/outbox",
                        "connect.clusters=main",
                        "connect.main.url=" + stack.connectUrl(),
                        "connect.main.kafka.bootstrap.servers=" + stack.bootstrapServers()));
        return MonitorProcess.start(home, configuration, Files.createTempFile(folder, "monitor", ".log"));
    }

    RelayProcess startRelay(Path home, String name) throws Exception {
        return RelayProcess.startFrom(
                        home, folder, name, TestStacks.jdbcUrl(stack.postgres()), stack.bootstrapServers())
                .awaitReady();
    }

    @Override
    public void close() {
        topics.close();
        stack.close();
    }

    private void typeBesideInstaller(String command) throws IOException, InterruptedException {
        Shell.run(
                "cd smt-outbox-router/target\n" + command.replace("/opt/kafka/plugins", "'" + plugins + "'"),
                Map.of("EARLIER_JAR", ReleasedBuild.routerJar(release).toString()));
    }
}
