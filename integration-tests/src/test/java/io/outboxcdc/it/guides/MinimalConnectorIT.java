package io.outboxcdc.it.guides;

import io.outboxcdc.it.fixture.ConnectorVariant;
import io.outboxcdc.it.fixture.LoggedProcess;
import io.outboxcdc.it.fixture.OutboxRow;
import io.outboxcdc.it.fixture.OutboxTable;
import io.outboxcdc.it.fixture.SecuredPipeline;
import io.outboxcdc.it.fixture.TestHome;
import io.outboxcdc.it.fixture.TestStacks;
import io.outboxcdc.it.fixture.Topics;
import io.outboxcdc.it.fixture.WatchedPipeline;
import io.outboxcdc.stack.LocalStack;
import io.outboxcdc.stack.OutboxPipeline;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;

import static io.outboxcdc.it.fixture.TestStacks.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Deploys the README's connector through Connect's REST API, on a worker that has only the settings without a usable default. */
@Tag("full")
class MinimalConnectorIT {

    private static final String REQUIRED =
            "bootstrap.servers|listeners|rest.advertised.host.name|plugin.path|group.id|(key|value).converter|.*storage.(topic|replication.factor)";

    @TempDir
    private Path folder;

    @Test
    void itRoutesEventsSurvivesAKillAndKeepsAnIdleSlotMoving() throws Exception {
        try (OutboxPipeline pipeline = TestStacks.startWithoutConnector(TestHome.options());
                Topics topics = new Topics(pipeline.stack().bootstrapServers())) {
            LocalStack stack = pipeline.stack();
            OutboxTable outbox = new OutboxTable(stack.postgres());
            restartWithDefaults(stack);
            UUID shown = deployAndTail(stack, outbox);
            assertThat(ReadmeIT.asTheReadmeShows(topics.await("outbox.event.invoice", shown, SOON)))
                    .isEqualTo(ReadmeIT.block("topic "));

            assertHealthyWhileIdle(pipeline, outbox);
            assertNoLossAtAKill(stack, outbox, topics);

            UUID invalid = outbox.insertUnchecked(OutboxRow.of("not/a/topic").key("held"));
            assertThat(Topics.header(topics.await("outbox.dead-letter", invalid, SOON), "outbox.error.reason"))
                    .isEqualTo("TOPIC_ILLEGAL");
            topics.await("outbox.event.order", outbox.insert(OutboxRow.of("order")), SOON);
        }
    }

    static void restartWithDefaults(LocalStack stack) throws IOException {
        restartWithDefaults(stack, Map.of());
    }

    static void restartWithDefaults(LocalStack stack, Map<String, String> exceptions) throws IOException {
        stack.connectProcess().stop();
        Path file = stack.workFolder().resolve("connect/worker.properties");
        Map<String, String> settings = SecuredPipeline.properties(Files.readString(file));
        settings.keySet().removeIf(name -> !name.matches(REQUIRED));
        settings.putAll(exceptions);
        Files.writeString(file, SecuredPipeline.text(settings));
        stack.connectProcess().start();
    }

    /** For tests that only wait for the plugin scan and the offset flush. With {@code -Pfull}, those keep their defaults too. */
    static void restartWithQuickDefaults(LocalStack stack) throws IOException {
        Map<String, String> settings = new HashMap<>();
        if (!Boolean.getBoolean("it.real.timers")) {
            settings.putAll(Map.of("offset.flush.interval.ms", "5000", "plugin.discovery", "service_load"));
        }
        restartWithDefaults(stack, settings);
    }

    /** The README's connector, with the stack's database. */
    static String readmeJson(LocalStack stack) throws IOException {
        Map<String, String> settings = ConnectorVariant.theFile();
        settings.put("database.sslmode", "disable");
        settings.put("database.port", String.valueOf(stack.postgres().port()));
        settings.put("database.dbname", stack.postgres().database());
        settings.put("database.password", stack.cdcPassword());
        return ConnectorVariant.json(settings);
    }

    /** Returns the id of the README's event. */
    private UUID deployAndTail(LocalStack stack, OutboxTable outbox) throws Exception {
        stack.connect().put("outbox", readmeJson(stack));
        Files.createSymbolicLink(folder.resolve("outboxctl"), TestHome.path().resolve("outboxctl"));
        String script = "./outboxctl tail --from-beginning --events 1 --payload --headers";

        try (LoggedProcess shell = LoggedProcess.start(folder, TestStacks.environment(stack), "bash", "-euc", script)) {
            shell.awaitOutput("Reading events");
            String id = outbox.text(ReadmeIT.block("INSERT INTO outbox").replace(";", " RETURNING id"));

            assertThat(shell.awaitExit(0)).contains(id, "traceparent", "12.30");
            return UUID.fromString(id);
        }
    }

    /** Waits for two offset flushes, so that the second interval is complete and has no event. */
    private void assertHealthyWhileIdle(OutboxPipeline pipeline, OutboxTable outbox) throws Exception {
        try (WatchedPipeline watched =
                WatchedPipeline.watch(pipeline, () -> {}, folder, Map.of("sample.interval", "2s"))) {
            for (String verdicts : List.of("HEALTHY|UNKNOWN", "HEALTHY")) {
                outbox.writeElsewhere();
                String position = outbox.walPosition();
                await().atMost(SOON).until(() -> verdict(watched).matches(verdicts));
                await().atMost(SOON).pollInterval(Duration.ofSeconds(2)).until(() -> {
                    outbox.execute("INSERT INTO elsewhere VALUES (1, 'x')");
                    assertThat(watched.state()).as(watched::cause).isEqualTo("OK");
                    assertThat(verdict(watched)).as(watched.slot()::toString).matches(verdicts);
                    return outbox.slotHasConfirmed(position);
                });
            }
            assertThat(watched.told()).isEmpty();
        }
    }

    private static String verdict(WatchedPipeline watched) {
        return watched.get(watched.monitor().url() + "api/status")
                .path("verdict")
                .asText();
    }

    private static void assertNoLossAtAKill(LocalStack stack, OutboxTable outbox, Topics topics) throws SQLException {
        List<UUID> written = new ArrayList<>();
        for (int count = 0; count < 200; count++) {
            written.add(outbox.insert(OutboxRow.of("order").key("1")));
            if (count == 50) {
                topics.await("outbox.event.order", written.get(count), SOON);
            } else if (count == 100) {
                stack.connectProcess().kill();
            }
        }
        stack.connectProcess().start();

        topics.await("outbox.event.order", written.get(written.size() - 1), SOON);
        assertThat(topics.idsOf("outbox.event.order").stream().distinct()).containsExactlyElementsOf(written);
    }
}
