package io.outboxcdc.it.guides;

import io.outboxcdc.it.fixture.DocumentedBlocks;
import io.outboxcdc.it.fixture.OutboxRow;
import io.outboxcdc.it.fixture.OutboxTable;
import io.outboxcdc.it.fixture.ReleasedBuild;
import io.outboxcdc.it.fixture.RequiresProgram;
import io.outboxcdc.it.fixture.Shell;
import io.outboxcdc.it.fixture.TestHome;
import io.outboxcdc.it.fixture.TestStacks;
import io.outboxcdc.it.fixture.Topics;
import io.outboxcdc.pipeline.connect.TaskFailure;
import io.outboxcdc.stack.LocalStack;
import io.outboxcdc.stack.OutboxPipeline;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

import static io.outboxcdc.it.fixture.TestStacks.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Replaces the plugin's jar under a running worker, whose plugin directory also serves a stock connector. */
@Tag("full")
@RequiresProgram("tar")
class LivePluginUpgradeIT {
    private static final String PAGE = "docs/how-to/install.md#install-the-plugin";
    private static final String OWN_TOPIC = "outbox.event.invoice";

    private final List<UUID> stockEvents = new ArrayList<>();
    private final List<UUID> ownEvents = new ArrayList<>();

    @TempDir
    private Path home;

    @TempDir
    private Path plugins;

    @Test
    void bothConnectorsDeliverAcrossDatabaseRestartsAndOnlyADeletedJarFailsTheTask() throws Exception {
        ReleasedBuild.installPlugin(TestHome.path(), plugins);
        Path folder = plugins.resolve("debezium-connector-postgres");
        // The installer tells releases apart by their file names.
        Path former = Files.move(
                folder.resolve(ReleasedBuild.routerJar(TestHome.path()).getFileName()),
                folder.resolve("smt-outbox-router-0.12.0.jar"));
        // As /opt/kafka often is. The worker then knows the new jar by two paths, one of them from the former jar's
        // link.
        Path linked = Files.createSymbolicLink(home.resolve("plugins"), plugins);
        try (OutboxPipeline pipeline = TestStacks.start(
                        TestHome.options().withWorkerSettings(Map.of("plugin.path", linked.toString())));
                Topics topics = new Topics(pipeline.stack())) {
            LocalStack stack = pipeline.stack();
            StockConnector stock = StockConnector.start(stack, home);
            deliverOneEach(stock, topics);
            await().atMost(SOON).until(() -> new OutboxTable(stack.postgres()).slotIsRead("debezium"));
            deliverOneEach(stock, topics);

            install();
            TestStacks.restartDatabaseCleanly(stack);
            deliverOneEach(stock, topics);
            assertThat(stack.connectProcess().log()).content().doesNotContain("ServiceConfigurationError");

            Files.delete(former);
            TestStacks.restartDatabaseCleanly(stack);
            TaskFailure failure = await().atMost(SOON)
                    .until(() -> failure(stack), Optional::isPresent)
                    .orElseThrow();
            assertThat(failure.cause()).startsWith("PLUGIN_CHANGED:").contains("Restart the worker");
            assertThat(failure.retriable()).as("restarting the task is useless").isFalse();

            restartWorker(stack);
            deliverOneEach(stock, topics);
            assertThat(topics.idsOf(OWN_TOPIC)).isEqualTo(ownEvents);
            assertThat(topics.idsOf(StockConnector.TOPIC).stream().distinct()).isEqualTo(stockEvents);
        }
    }

    private void install() throws Exception {
        String script = DocumentedBlocks.of(PAGE, "sh").get(0).replaceFirst("mvn .*\n", "");
        Shell.run(script.replace("/opt/kafka/plugins", "'" + plugins + "'"), Map.of());
    }

    private void deliverOneEach(StockConnector stock, Topics topics) throws SQLException {
        UUID ofStock = stock.insert("'a'");
        UUID own = new OutboxTable(stock.stack().postgres()).insert(OutboxRow.of("invoice"));
        stockEvents.add(ofStock);
        ownEvents.add(own);
        topics.await(
                StockConnector.TOPIC,
                ofStock,
                SOON,
                () -> stock.stack().connect().status("shop").toString());
        topics.await(OWN_TOPIC, own, SOON, () -> failure(stock.stack()).toString());
    }

    private static void restartWorker(LocalStack stack) {
        stack.connectProcess().stop();
        stack.connectProcess().start();
        // Connect reports the former state until the new task has started.
        await().atMost(SOON).until(() -> failure(stack).isEmpty());
    }

    private static Optional<TaskFailure> failure(LocalStack stack) {
        return stack.connect().status(OutboxPipeline.CONNECTOR).stream()
                .flatMap(status -> status.tasks().stream())
                .flatMap(task -> TaskFailure.of(task.trace()).stream())
                .findFirst();
    }
}
