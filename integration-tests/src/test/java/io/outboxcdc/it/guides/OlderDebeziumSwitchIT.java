package io.outboxcdc.it.guides;

import io.outboxcdc.it.faults.WorkerInstallation;
import io.outboxcdc.it.fixture.DocumentedBlocks;
import io.outboxcdc.it.fixture.InstalledArchive;
import io.outboxcdc.it.fixture.OutboxTable;
import io.outboxcdc.it.fixture.Releases;
import io.outboxcdc.it.fixture.RequiresProgram;
import io.outboxcdc.it.fixture.SharedPipeline;
import io.outboxcdc.it.fixture.Shell;
import io.outboxcdc.it.fixture.TestKafka;
import io.outboxcdc.it.fixture.Topics;
import io.outboxcdc.stack.LocalStack;
import io.outboxcdc.stack.StackOptions;
import io.outboxcdc.stack.StartupProgress;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;

import static io.outboxcdc.it.fixture.TestStacks.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Follows the switch guide from its first step, on an exactly-once worker that runs an older Debezium and has nothing of ours. */
@Tag("full")
@RequiresProgram({"mvn", "tar"})
class OlderDebeziumSwitchIT {
    private static final String LETTERS = "outbox.dead-letter";

    private final List<UUID> written = new ArrayList<>();
    private LocalStack stack;
    private Topics topics;
    private StockConnector connector;

    @TempDir
    private Path home;

    @AfterEach
    void stop() {
        if (stack != null) {
            topics.close();
            stack.close();
        }
    }

    @Test
    void on27TheConnectorClassIsRefusedAndTheRouterIsSwitched() throws Exception {
        installBesideRunning("2.7.4.Final");

        connector.follow("Switch");
        connector.chooseDeadLetters();
        assertThat(connector.deploy(1)).contains("[DEBEZIUM_VERSION]");
        deliverOne();

        connector.settings().put("connector.class", "io.debezium.connector.postgresql.PostgresConnector");
        connector.follow("Keep Debezium's connector class");
        connector.follow("Exempt heartbeats from a transform");
        assertThat(connector.deploy(0)).doesNotContain("[SWITCH_DUPLICATES]");

        assertAnInvalidRowStopsNothing();
        assertThat(topics.idsOf(StockConnector.TOPIC)).isEqualTo(written);
    }

    @Test
    void on33BothClassesAreSwitchedAndTheDuplicateIsAnnounced() throws Exception {
        installBesideRunning("3.3.2.Final");

        connector.follow("Switch");
        connector.chooseDeadLetters();
        assertThat(connector.deploy(0, "--dry-run")).contains("[SWITCH_DUPLICATES]");
        connector.deploy(0);
        written.add(written.get(written.size() - 1));

        assertAnInvalidRowStopsNothing();
        assertThat(topics.idsOf(StockConnector.TOPIC)).isEqualTo(written);
    }

    /** Starts the stock pipeline, and does the guide's first two steps. */
    private void installBesideRunning(String debezium) throws Exception {
        Releases.install(WorkerInstallation.in(home), "3.9.2", debezium);
        Map<String, String> variables = Map.of(
                "OUTBOX_DIR", InstalledArchive.unpack(home).home().toString(),
                "PLUGIN_PATH",
                        home.resolve("demo/local-stack/target/runtime/plugins").toString());
        Shell.run("rm \"$PLUGIN_PATH\"/*/smt-outbox-router-*.jar", variables);
        SharedPipeline.stopIdle();
        stack = LocalStack.start(
                StackOptions.of(home).withWorkerSettings(Map.of("plugin.discovery", "hybrid_warn")),
                StartupProgress.SILENT);
        topics = new Topics(stack.bootstrapServers());
        connector = StockConnector.start(stack, home);
        deliverOne();
        await().atMost(SOON).until(() -> new OutboxTable(stack.postgres()).slotIsRead("debezium"));
        deliverOne();

        Shell.run(DocumentedBlocks.in(StockConnector.GUIDE, "Switch", "sh").get(0), variables);
        deliverOne();
        stack.connectProcess().stop();
        stack.connectProcess().start();
        deliverOne();

        try (Admin admin = TestKafka.of(stack).admin()) {
            NewTopic letters = new NewTopic(LETTERS, 1, (short) 1).configs(Map.of("retention.ms", "-1"));
            admin.createTopics(List.of(letters)).all().get();
        }
    }

    private void assertAnInvalidRowStopsNothing() throws SQLException {
        topics.await(LETTERS, connector.insertInvalid(), SOON);
        deliverOne();
    }

    private void deliverOne() throws SQLException {
        UUID id = connector.insert("'a'");
        written.add(id);
        topics.await(
                StockConnector.TOPIC,
                id,
                SOON,
                () -> stack.connect().status("shop").toString());
    }
}
