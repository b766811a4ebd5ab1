package io.outboxcdc.it.delivery;

import com.fasterxml.jackson.databind.JsonNode;
import io.outboxcdc.it.fixture.ConnectCalls;
import io.outboxcdc.it.fixture.ConnectProxy;
import io.outboxcdc.it.fixture.ConnectorVariant;
import io.outboxcdc.it.fixture.DiscoveredPipelines;
import io.outboxcdc.it.fixture.OutboxRow;
import io.outboxcdc.it.fixture.OutboxTable;
import io.outboxcdc.it.fixture.Outboxctl;
import io.outboxcdc.it.fixture.TestHome;
import io.outboxcdc.it.fixture.TestMonitors;
import io.outboxcdc.it.fixture.TestStacks;
import io.outboxcdc.it.fixture.Topics;
import io.outboxcdc.it.fixture.WatchedPipeline;
import io.outboxcdc.stack.LocalStack;
import io.outboxcdc.stack.OutboxPipeline;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;

import static io.outboxcdc.it.fixture.TestStacks.SOON;
import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** At-least-once on a worker with Connect's defaults, which stores offsets, and so advances the slot, once a minute. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class DefaultWorkerIT {

    /** Connect's defaults for the timing and delivery settings that the shipped worker file and the local stack change. */
    private static final Map<String, String> CONNECT_DEFAULTS = Map.of(
            "exactly.once.source.support",
            "disabled",
            "offset.flush.interval.ms",
            "60000",
            "scheduled.rebalance.max.delay.ms",
            "300000",
            "rebalance.timeout.ms",
            "60000",
            "task.shutdown.graceful.timeout.ms",
            "5000",
            "session.timeout.ms",
            "10000",
            "heartbeat.interval.ms",
            "3000");

    private static OutboxPipeline pipeline;
    private static WatchedPipeline watched;

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        pipeline = TestStacks.startWithoutConnector(TestHome.options().withWorkerSettings(CONNECT_DEFAULTS));
        pipeline.stack()
                .connect()
                .put("outbox", ConnectorVariant.json(ConnectorVariant.shipped("outbox-connector-at-least-once.json")));
        try (Topics topics = new Topics(pipeline.stack())) {
            topics.await(
                    "outbox.event.order",
                    new OutboxTable(pipeline.stack().postgres()).insert(OutboxRow.of("order")),
                    SOON);
        }
        watched = WatchedPipeline.watch(
                pipeline,
                () -> {},
                folder,
                Map.of(
                        "sample.interval",
                        "2s",
                        "database.shop.wal.volume",
                        "100GB",
                        "alert.OutboxStalledDownstream.for",
                        "0s"));
    }

    @AfterAll
    static void stop() {
        if (watched != null) {
            watched.close();
        }
        if (pipeline != null) {
            pipeline.close();
        }
    }

    /** The first interval is as long as any other, so the test ends with the first stored offset. */
    @Test
    @Tag("full")
    @Order(1)
    void flowingEventsRaiseNoAlarmWhileTheSlotWaitsForTheFlush() throws Exception {
        Outboxctl status = status();

        writeUntilTheNextFlush();

        status.expect(0, SOON);
        assertThat(watched.told()).isEmpty();
        assertThat(watched.text(watched.monitor().url() + "metrics")).containsPattern("connector_restarts_total.*} 0");
        assertThat(ConnectCalls.offsets(watched.connect(), "outbox").orElseThrow())
                .contains("\"offset_flush_interval_ms\":60000", "\"exactly_once\":false");
    }

    /** Each offset request restarts the worker's timer for reloading a secret. */
    @Test
    @Tag("full")
    @Order(2)
    void theMonitorStopsAskingForOffsetsOnceTheSlotHasFollowedOne(@TempDir Path folder) throws Exception {
        List<String> requests = new CopyOnWriteArrayList<>();
        Map<String, String> environment = new HashMap<>(TestStacks.environment(pipeline.stack()));
        try (ConnectProxy connect = new ConnectProxy(pipeline.stack().connectUrl(), requests::add, body -> body)) {
            environment.put("CONNECT_URL", connect.url());
            try (DiscoveredPipelines monitor = DiscoveredPipelines.start(folder, environment)) {
                writeUntilTheNextFlush();
                writeUntilTheNextFlush();

                System.out.println(monitor.samples() + " samples: "
                        + requests.stream().collect(groupingBy(path -> path, counting())));
                assertThat(monitor.connectors()).isEqualTo(Map.of("outbox", "outbox"));
                // One for the binding, one for the first sample, and one after the first flush.
                assertThat(requests)
                        .filteredOn(path -> path.endsWith("/offsets"))
                        .hasSizeLessThanOrEqualTo(3);
                assertThat(requests).filteredOn("/connectors"::equals).hasSizeLessThanOrEqualTo(monitor.samples() + 2);
            }
        }
    }

    @Test
    @Tag("full")
    @Order(3)
    void statusIsHealthyThroughoutALaterIntervalAndAStallIsStillReported(@TempDir Path folder) throws Exception {
        String position = watched.outbox().walPosition();
        String url = TestStacks.environment(pipeline.stack()).get("JDBC_URL");
        do {
            watched.outbox().insert(OutboxRow.of("order"));
            assertThat(status().expect(0, SOON).errors()).doesNotContain("Waiting up to");
            assertThat(TestMonitors.once(folder, 0, "--jdbc-url", url)).doesNotContain("Waiting up to");
        } while (!watched.outbox().slotHasConfirmed(position));
        assertThat(watched.told()).isEmpty();

        pipeline.stack().kafkaProcess().kill();
        watched.outbox().insert(OutboxRow.of("order"));

        await().atMost(SOON).untilAsserted(() -> assertThat(watched.state()).isIn("STALLED_DOWNSTREAM", "INACTIVE"));
        assertThat(status().awaitExit(SOON)).isEqualTo(3);
    }

    private static void writeUntilTheNextFlush() throws SQLException {
        String position = watched.outbox().walPosition();
        await().atMost(SOON).pollInterval(Duration.ofMillis(500)).until(() -> {
            watched.outbox().insert(OutboxRow.of("order"));
            JsonNode slot = watched.slot();
            assertThat(slot.path("state").asText()).as(slot::toString).isEqualTo("OK");
            assertThat(slot.path("lag_seconds").asDouble()).isLessThanOrEqualTo(15);
            return watched.outbox().slotHasConfirmed(position);
        });
    }

    private static Outboxctl status() throws Exception {
        LocalStack stack = pipeline.stack();
        return Outboxctl.startWith(TestStacks.environment(stack), "status");
    }
}
