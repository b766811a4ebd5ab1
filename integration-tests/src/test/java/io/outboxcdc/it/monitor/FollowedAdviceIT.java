package io.outboxcdc.it.monitor;

import io.outboxcdc.it.fixture.CommandResult;
import io.outboxcdc.it.fixture.ConnectCalls;
import io.outboxcdc.it.fixture.ConnectorVariant;
import io.outboxcdc.it.fixture.MonitorProcess;
import io.outboxcdc.it.fixture.OutboxRow;
import io.outboxcdc.it.fixture.OutboxTable;
import io.outboxcdc.it.fixture.Outboxctl;
import io.outboxcdc.it.fixture.ReservedPorts;
import io.outboxcdc.it.fixture.TestHome;
import io.outboxcdc.it.fixture.TestMonitors;
import io.outboxcdc.it.fixture.TestStacks;
import io.outboxcdc.it.fixture.Topics;
import io.outboxcdc.it.fixture.WalLimit;
import io.outboxcdc.it.fixture.WatchedPipeline;
import io.outboxcdc.stack.LocalStack;
import io.outboxcdc.stack.OutboxPipeline;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import static io.outboxcdc.it.fixture.TestStacks.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Follows what the tools print, for a connector that is not named after its slot. */
@Tag("full")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class FollowedAdviceIT {

    private static final String CONNECTOR = "outbox-connector";

    @TempDir
    static Path folder;

    @AutoClose
    private static OutboxPipeline pipeline;

    private static LocalStack stack;
    private static MonitorProcess monitor;
    private static OutboxTable outbox;

    @BeforeAll
    static void start() throws Exception {
        pipeline = TestStacks.startWithoutConnector(TestHome.options());
        stack = pipeline.stack();
        outbox = new OutboxTable(stack.postgres());
        outbox.execute("ALTER ROLE outbox_monitor PASSWORD '" + WatchedPipeline.SECRET + "'");
        List<String> settings = List.of(
                "sample.interval=1s",
                "http.port=" + ReservedPorts.next(),
                "state.file=" + folder.resolve("state.json"),
                "databases=shop",
                "database.shop.jdbc.url=jdbc:postgresql://127.0.0.1:"
                        + stack.postgres().port() + "/" + stack.postgres().database(),
                "database.shop.password=${env:" + WatchedPipeline.PASSWORD + "}",
                "connect.clusters=main",
                "connect.main.url=" + stack.connectUrl());
        monitor = MonitorProcess.start(
                Files.write(folder.resolve("monitor.properties"), settings), folder.resolve("monitor.log"));
        stack.connect().put(CONNECTOR, ConnectorVariant.json(settings()));
    }

    @AfterAll
    static void stop() throws Exception {
        monitor.close();
    }

    @Test
    @Order(1)
    void theConnectorIsFoundByItsSlot() throws Exception {
        await().atMost(SOON)
                .ignoreExceptions()
                .untilAsserted(() -> assertThat(TestMonitors.page(monitor.url(), "api/status"))
                        .contains(CONNECTOR, "\"verdict\":\"HEALTHY\""));

        run("status").expect(0);
    }

    @Test
    @Order(2)
    void anUpdateOfTheKeyConverterIsRefused() throws Exception {
        Map<String, String> changed = settings();
        changed.put("key.converter.converter.encoding", "UTF-16");
        changed.put("key.converter", "org.apache.kafka.connect.storage.StringConverter");
        Path file = Files.writeString(folder.resolve("changed.json"), ConnectorVariant.json(changed));

        assertThat(run("deploy " + file + " --dry-run").expect(1).everything())
                .contains("[KEYS_CHANGE]", "key.converter");
    }

    @Test
    @Order(3)
    void stoppingUnderWritesReportsNoSkippedEvents() throws Exception {
        for (int round = 0; round < 8; round++) {
            ConnectCalls.awaitRunning(stack.connect(), CONNECTOR, SOON);
            outbox.awaitConfirmed(SOON);
            CompletableFuture<Void> stop = CompletableFuture.runAsync(
                    () -> stack.connect().stop(CONNECTOR),
                    CompletableFuture.delayedExecutor(150L * round, TimeUnit.MILLISECONDS));
            while (!stop.isDone()) {
                outbox.insert(OutboxRow.of("load"));
            }
            stop.join();

            assertThat(run("status").expect(3).text())
                    .contains("outboxctl resume")
                    .doesNotContain("OFFSET_AHEAD");
            run("resume").expect(0);
        }

        assertThat(monitor.log()).doesNotContain("OutboxOffsetAhead", "OutboxOffsetGap");
    }

    @Test
    @Order(4)
    void theCommandForASlotThatWasLostDuringAPauseLosesNothing() throws Exception {
        try (Topics topics = new Topics(stack)) {
            List<UUID> events = new ArrayList<>(List.of(outbox.insert(OutboxRow.of("order"))));
            topics.await("outbox.event.order", events.get(0), SOON);
            run("pause").expect(0);
            for (int i = 0; i < 20; i++) {
                events.add(outbox.insert(OutboxRow.of("order")));
            }
            assertThat(run("status").expect(3).text()).contains("outboxctl resume");
            try (WalLimit limit = WalLimit.of(stack.postgres()::connect, 32)) {
                for (int segment = 0; segment < 5; segment++) {
                    outbox.execute("SELECT pg_current_xact_id(), pg_switch_wal()");
                }
                limit.enforce("outbox");
            }
            Matcher command =
                    Pattern.compile("OutboxSlotLost .* run outboxctl ([^,]+),").matcher("");
            await().atMost(SOON).until(() -> command.reset(monitor.log()).find());

            run(command.group(1) + " --yes").expect(0);

            topics.await("outbox.event.order", events.get(20), SOON);
            assertThat(topics.idsOf("outbox.event.order")).isEqualTo(events);
        }
    }

    private static Map<String, String> settings() throws Exception {
        Map<String, String> settings = new HashMap<>(ConnectorVariant.shipped("outbox-connector-at-least-once.json"));
        settings.put("name", CONNECTOR);
        return settings;
    }

    private static CommandResult run(String line) {
        return Outboxctl.run(TestStacks.environment(stack), line.split(" "));
    }
}
