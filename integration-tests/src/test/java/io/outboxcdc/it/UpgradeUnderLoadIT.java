package io.outboxcdc.it;

import io.outboxcdc.sql.SqlScripts;
import io.outboxcdc.stack.LocalStack;
import io.outboxcdc.stack.StartupProgress;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** The documented upgrade, first the schema and then the plugin, while writers continue and a dead letter is unresolved. */
@Tag("full")
@RequiresProgram({"git", "tar", "mvn"})
class UpgradeUnderLoadIT {

    private static final Duration SOON = Duration.ofMinutes(2);
    private static final String ORDERS = "outbox.event.order";
    private static final String LETTERS = "outbox.dead-letter";

    @TempDir
    Path plugins;

    private LocalStack stack;
    private OutboxTable outbox;
    private Topics topics;

    @AfterEach
    void stop() {
        if (stack != null) {
            topics.close();
            stack.close();
        }
    }

    @Test
    @Tag("ci")
    void heldEventsStillWaitForTheirLetter() throws Exception {
        start(ReleasedBuild.V0_3_0, "hold");
        UUID letter = writeLetter();
        UUID before = outbox.insert(OutboxRow.of("order"));
        awaitWaiting(2);

        upgradeUnderLoad();

        UUID after = outbox.insert(OutboxRow.of("order"));
        awaitWaiting(3);
        assertThat(topics.idsOf(ORDERS)).isEmpty();
        assertRedriveDelivers(letter, List.of(letter, before, after));
        awaitWaiting(0);
    }

    @ParameterizedTest
    @EnumSource(ReleasedBuild.class)
    void aDeadLetterCanStillBeRedriven(ReleasedBuild release) throws Exception {
        start(release, "dead-letter");
        UUID letter = writeLetter();

        upgradeUnderLoad();

        assertRedriveDelivers(letter, List.of(letter));
    }

    private void start(ReleasedBuild release, String onInvalidEvent) throws Exception {
        Path home = release.home();
        ReleasedBuild.installPlugin(home, plugins);
        stack = LocalStack.start(
                TestHome.options().withWorkerSettings(Map.of("plugin.path", plugins.toString())),
                StartupProgress.SILENT);
        topics = new Topics(stack);
        outbox = new OutboxTable(stack.postgres());
        try (Connection connection = stack.postgres().connect()) {
            SqlScripts.inFolder(home.resolve("sql")).applyTo(connection);
        }
        outbox.execute("ALTER ROLE outbox_cdc PASSWORD '" + stack.cdcPassword() + "'");
        Map<String, String> connector =
                ConnectorVariant.settings(Files.readString(home.resolve("connector-configs/outbox-connector.json")));
        connector.put("transforms.outbox.on.invalid.event", onInvalidEvent);
        stack.connect().put("outbox", ConnectorVariant.json(connector));
    }

    private void upgradeUnderLoad() throws Exception {
        try (NumberedLoad load = new NumberedLoad(stack.postgres(), "load")) {
            load.awaitProgress();
            run(3, "schema status");
            run(0, "schema apply");
            run(0, "schema status");
            awaitDelivery();

            stack.connectProcess().stop();
            ReleasedBuild.installPlugin(TestHome.path(), plugins);
            stack.connectProcess().start();
            awaitDelivery();
            load.assertDelivered(topics);
        }
    }

    private void assertRedriveDelivers(UUID letter, List<UUID> expected) throws Exception {
        run(0, "deadletters redrive --all --set-null headers --yes");
        topics.await(ORDERS, expected.get(expected.size() - 1), SOON);
        assertThat(topics.idsOf(ORDERS)).isEqualTo(expected);
        assertThat(topics.idsOf(LETTERS)).containsExactly(letter);
    }

    private UUID writeLetter() throws Exception {
        UUID letter = outbox.insertUnchecked(OutboxRow.of("order").headers("[]"));
        topics.await(LETTERS, letter, SOON);
        return letter;
    }

    private void awaitDelivery() throws Exception {
        topics.await("outbox.event.marker", outbox.insert(OutboxRow.of("marker")), SOON);
    }

    private void awaitWaiting(int events) {
        await().atMost(SOON)
                .until(() -> outbox.text("SELECT count(*) FROM outbox_waiting"), String.valueOf(events)::equals);
    }

    private void run(int exitCode, String line) throws Exception {
        Outboxctl run = Outboxctl.startWith(
                Map.of(
                        "JDBC_URL",
                        stack.postgres().jdbcUrl(),
                        "KAFKA_BOOTSTRAP_SERVERS",
                        stack.bootstrapServers(),
                        "CONNECT_URL",
                        stack.connectUrl().toString()),
                line.split(" "));
        assertThat(run.awaitExit(SOON)).as(run.everything()).isEqualTo(exitCode);
    }
}
