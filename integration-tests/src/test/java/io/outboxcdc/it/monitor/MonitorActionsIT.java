package io.outboxcdc.it.monitor;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.sun.net.httpserver.HttpServer;
import io.outboxcdc.health.read.KafkaReader;
import io.outboxcdc.it.fixture.ConnectorVariant;
import io.outboxcdc.it.fixture.MonitorProcess;
import io.outboxcdc.it.fixture.OutboxRow;
import io.outboxcdc.it.fixture.Outboxctl;
import io.outboxcdc.it.fixture.TestStacks;
import io.outboxcdc.it.fixture.Topics;
import io.outboxcdc.it.fixture.WatchedPipeline;
import io.outboxcdc.pipeline.Reading;
import io.outboxcdc.pipeline.connect.ReportedState;
import io.outboxcdc.pipeline.connect.RunState;
import io.outboxcdc.pipeline.connect.reader.ConnectorFacts;
import io.outboxcdc.stack.LocalStack;
import io.outboxcdc.stack.OutboxPipeline;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import static io.outboxcdc.it.fixture.TestStacks.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;
import static org.awaitility.Awaitility.await;

/** The monitor's automatic actions on a real pipeline, and its state after a kill. */
@Tag("full")
class MonitorActionsIT {

    private static final ObjectMapper JSON = new ObjectMapper();

    @TempDir
    static Path folder;

    @AutoClose
    private static WatchedPipeline watched;

    @TempDir
    private Path own;

    @BeforeAll
    static void start() throws Exception {
        watched = WatchedPipeline.start(
                folder,
                Map.of(
                        "action.restart",
                        "off",
                        "action.heartbeat",
                        "off",
                        "action.stop",
                        "off",
                        "state.stalled.after",
                        "3s"));
    }

    @BeforeEach
    void beginHealthy() {
        watched.awaitHealthy(SOON);
    }

    @Test
    @Tag("smoke")
    @Tag("basic")
    void aTaskWithATransientFailureIsRestartedAndCounted() throws Exception {
        ObjectNode good = watched.connectorConfig();
        watched.reconfigure(good.deepCopy().put("errors.max.retries", "0"));
        try (MonitorProcess monitor = monitor("action.restart=on")) {
            watched.execute("SELECT pg_terminate_backend(active_pid) FROM pg_replication_slots WHERE active");
            await().atMost(SOON).until(() -> watched.cause().contains("has FAILED"));

            await().atMost(SOON).until(() -> metric(monitor, "connector_restarts_total{") == 1);
            await().atMost(SOON).until(() -> watched.state().equals("OK"));

            assertThat(metric(monitor, "connector_restarts_recently{")).isEqualTo(1);
            assertThat(metric(monitor, "actions_total{action=\"restart\",outcome=\"done\"}"))
                    .isEqualTo(1);
            assertThat(monitor.log())
                    .contains("Done: restart the failed instances of connector main/outbox, attempt 1");
        } finally {
            watched.reconfigure(good);
        }
    }

    @Test
    void aTaskThatWaitsForItsLoginResumesByItself() throws Exception {
        LocalStack stack = watched.pipeline().stack();
        try (MonitorProcess monitor = monitor("action.restart=on");
                Topics topics = new Topics(stack)) {
            await().atMost(SOON).until(() -> metric(monitor, "active{") == 1);
            watched.execute("ALTER ROLE outbox_cdc NOLOGIN");
            watched.execute("SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename = 'outbox_cdc'");
            UUID event = watched.outbox().insert(OutboxRow.of("locked"));

            await().atMost(SOON).until(() -> monitor.log().contains("is not restarted until"));
            assertThat(metric(monitor, "connector_restarts_total{")).isZero();
            assertThat(Outboxctl.run(TestStacks.environment(stack), "doctor")
                            .expect(3)
                            .text())
                    .contains("outbox_cdc", "pg_hba.conf")
                    .doesNotContain("Correct database.hostname", "outbox_writer");

            watched.execute("ALTER ROLE outbox_cdc LOGIN");

            topics.await("outbox.event.locked", event, SOON);
        } finally {
            watched.execute("ALTER ROLE outbox_cdc LOGIN");
        }
    }

    @Test
    void aTaskThatFailedOnItsLoginIsRestartedAfterTheRepair() throws Exception {
        try (MonitorProcess monitor = monitor("action.restart=on");
                Topics topics = new Topics(watched.pipeline().stack().bootstrapServers())) {
            watched.connect().stop(OutboxPipeline.CONNECTOR);
            watched.execute("ALTER ROLE outbox_cdc NOLOGIN");
            watched.connect().resume(OutboxPipeline.CONNECTOR);
            UUID event = watched.outbox().insert(OutboxRow.of("repaired"));
            await().atMost(SOON).until(() -> monitor.log().contains("is not restarted until"));
            assertThat(watched.cause()).contains("has FAILED");

            watched.execute("ALTER ROLE outbox_cdc LOGIN");

            topics.await("outbox.event.repaired", event, SOON);
        } finally {
            watched.execute("ALTER ROLE outbox_cdc LOGIN");
        }
    }

    @Test
    void aTaskWithAPermanentFailureIsNotRestarted() throws Exception {
        ObjectNode good = watched.connectorConfig();
        watched.reconfigure(good.deepCopy().put("transforms.outbox.on.invalid.event", "fail"));
        try (MonitorProcess monitor = monitor("action.restart=on")) {
            watched.outbox().insertUnchecked(OutboxRow.of("not a topic/").key(" "));

            awaitSamples(monitor, () -> monitor.log().contains("is not restarted, since a restart cannot fix this"));

            assertThat(metric(monitor, "connector_restarts_total{")).isZero();
            assertThat(metric(monitor, "actions_total{action=\"restart\",outcome=\"done\"}"))
                    .isZero();
            assertThat(watched.cause()).contains("has FAILED");
        } finally {
            watched.reconfigure(good);
        }
    }

    @Test
    void aHeartbeatMovesAnIdleSlotThatHoldsMuchWal() throws Exception {
        ObjectNode good = watched.connectorConfig();
        ObjectNode without = good.deepCopy();
        ConnectorVariant.debeziumsClass(Map.of()).forEach(without::put);
        without.remove("heartbeat.action.query");
        watched.reconfigure(without);
        try (MonitorProcess monitor = monitor("action.heartbeat=on", "action.heartbeat.size=4MB")) {
            writeUntilHeld(8L << 20);
            String written = watched.one("SELECT pg_current_wal_lsn()");

            await().atMost(SOON)
                    .until(() -> metric(monitor, "actions_total{action=\"heartbeat\",outcome=\"done\"}") >= 1);

            await().atMost(SOON).until(() -> hasConfirmed(written));
        } finally {
            watched.reconfigure(good);
        }
    }

    @Test
    void debeziumsClassIsStoppedBeforeItReplacesAMissingSlot() throws Exception {
        ObjectNode good = watched.connectorConfig();
        ObjectNode stock = good.deepCopy();
        ConnectorVariant.debeziumsClass(Map.of()).forEach(stock::put);
        watched.reconfigure(stock);
        try (MonitorProcess monitor = monitor("action.restart=on")) {
            await().atMost(SOON).until(() -> metric(monitor, "present{") == 1);
            watched.execute("ALTER ROLE outbox_cdc NOLOGIN");
            watched.execute("SELECT pg_terminate_backend(active_pid) FROM pg_replication_slots WHERE active");
            await().atMost(SOON)
                    .until(() -> watched.one("SELECT active FROM pg_replication_slots")
                            .equals("f"));
            watched.execute("SELECT pg_drop_replication_slot('outbox')");
            watched.execute("ALTER ROLE outbox_cdc LOGIN");

            await().atMost(SOON).until(() -> connectorState().equals("STOPPED"));

            // The connector stops before the monitor has its answer.
            await().atMost(SOON).until(() -> metric(monitor, "actions_total{action=\"stop\",outcome=\"done\"}") == 1);
            assertThat(monitor.log())
                    .contains("Done: stop connector main/outbox, so that it does not create a new slot");
            assertThat(watched.one("SELECT count(*) FROM pg_replication_slots")).isEqualTo("0");
        } finally {
            watched.execute("ALTER ROLE outbox_cdc LOGIN");
            watched.beginAnew();
            watched.reconfigure(good);
        }
    }

    /** Without heartbeats a quiet outbox confirms nothing; a start writes a message, by which the connector finds its way. */
    @Test
    void aStalledConnectorIsRestartedWhenTimeIsShort() throws Exception {
        ObjectNode good = watched.connectorConfig();
        ObjectNode without = good.deepCopy();
        ConnectorVariant.debeziumsClass(Map.of()).forEach(without::put);
        without.remove("heartbeat.action.query");
        watched.reconfigure(without);
        try (MonitorProcess monitor = monitor("action.restart=on", "database.shop.wal.volume=500MB")) {
            writeUntilHeld(8L << 20);
            String written = watched.one("SELECT pg_current_wal_lsn()");

            await().atMost(SOON).pollInterval(Duration.ofSeconds(1)).untilAsserted(() -> {
                watched.outbox().writeElsewhere();
                assertThat(monitor.log())
                        .contains("since it reports RUNNING but is not reading, and slot loss or a full disk is near");
            });

            await().atMost(SOON).until(() -> hasConfirmed(written));
        } finally {
            watched.reconfigure(good);
        }
    }

    @Test
    void aTransactionThatHoldsATenthOfTheDiskIsAnAlertThatNamesIt() throws Exception {
        try (MonitorProcess monitor = monitor(
                        "database.shop.wal.volume=20MB",
                        "state.writer.age=1s",
                        "state.held.by.transaction.size=2MB",
                        "alert.OutboxHeldByTransaction.for=1s");
                Connection writer = watched.pipeline().stack().postgres().connect();
                Statement statement = writer.createStatement()) {
            writer.setAutoCommit(false);
            statement.execute("SET application_name = 'nightly-report'");
            statement.execute("CREATE TABLE public.business ()");

            await().atMost(SOON).pollInterval(Duration.ofSeconds(1)).untilAsserted(() -> {
                watched.outbox().writeElsewhere();
                assertThat(monitor.log()).containsPattern("OutboxHeldByTransaction.*nightly-report");
            });
            writer.rollback();
        }
        watched.execute("CHECKPOINT");
    }

    @Test
    void deadLettersWrittenWhileTheMonitorWasDownAreReported() throws Exception {
        watched.outbox().insertUnchecked(OutboxRow.of("not a topic/").key(" "));
        await().atMost(SOON)
                .until(() -> watched.text(watched.monitor().url() + "metrics")
                        .matches("(?s).*dead_letters_recently\\{[^}]*} [1-9].*"));

        try (MonitorProcess monitor = monitor()) {
            await().atMost(SOON).until(() -> monitor.log().contains("OutboxDeadLetters"));
        }
    }

    /** Connectors share the default dead-letter topic, so none of them can be singled out. */
    @Test
    void deadLettersInASharedTopicAreReportedForEachConnector() throws Exception {
        watched.outbox().insertUnchecked(OutboxRow.of("not a topic/").key(" "));
        Map<String, String> config =
                Map.of("transforms", "outbox", "transforms.outbox.type", "io.outboxcdc.router.OutboxRouter");
        List<ConnectorFacts> connectors = Stream.of("shop", "stock")
                .map(name -> new ConnectorFacts(
                        name,
                        "",
                        new ReportedState(name, RunState.RUNNING, "", List.of()),
                        config,
                        Reading.unknown("not asked")))
                .toList();

        try (KafkaReader reader = new KafkaReader(
                Map.of("bootstrap.servers", watched.pipeline().stack().bootstrapServers()))) {
            await().atMost(SOON)
                    .untilAsserted(() -> assertThat(reader.read(connectors, Map.of())
                                    .value()
                                    .orElseThrow()
                                    .values())
                            .hasSize(2)
                            .allMatch(facts -> facts.deadLetters() > 0));
        }
    }

    /** Forgetting it would make the monitor reread old dead letters and alert on them. */
    @Test
    void aConnectorsLastStateIsKeptWhileConnectOmitsIt() throws Exception {
        ObjectNode config = watched.connectorConfig();
        watched.outbox().insertUnchecked(OutboxRow.of("not a topic/").key(" "));
        String written = watched.one("SELECT pg_current_wal_lsn()");
        await().atMost(SOON).until(() -> hasConfirmed(written));
        try (MonitorProcess monitor = monitor()) {
            await().atMost(SOON).until(() -> metric(monitor, "dead_letters_total{") >= 1);
            double seen;
            assertThat(watched.connect().delete(OutboxPipeline.CONNECTOR)).isTrue();
            try {
                awaitSamples(monitor, () -> metric(monitor, "connector_running{") == 0);
                seen = metric(monitor, "dead_letters_total{");
                assertThat(seen).isPositive();
                assertThat(metric(monitor, "heartbeat_age_seconds{")).isNotNegative();
            } finally {
                watched.connect().put(OutboxPipeline.CONNECTOR, config.toString());
            }
            awaitSamples(monitor, () -> metric(monitor, "connector_running{") == 1);
            assertThat(metric(monitor, "dead_letters_total{")).isEqualTo(seen);
        }
    }

    @Test
    @Tag("faults")
    void aKilledMonitorResumesWithTheSameLagAndDuplicatesNoAlert() throws Exception {
        List<String> told = new CopyOnWriteArrayList<>();
        HttpServer webhook = webhook(told);
        String[] settings = {
            "alert.incidents=off",
            "alert.webhook.url=http://127.0.0.1:" + webhook.getAddress().getPort() + "/",
            "alert.OutboxSlotInactive.for=1s",
            // Less than a sample takes, as while Kafka or the database is slow.
            "sample.interval=100ms"
        };
        try {
            watched.connect().stop(OutboxPipeline.CONNECTOR);
            double since;
            try (MonitorProcess first = monitor(settings)) {
                UUID waiting = watched.outbox().insert(OutboxRow.of("waiting"));
                assertThat(waiting).isNotNull();
                await().atMost(SOON).until(() -> told.contains("firing OutboxSlotInactive"));
                // What was told is written down before the next sample.
                double samples = metric(first, "samples_total");
                await().atMost(SOON).until(() -> metric(first, "samples_total") > samples);
                await().atMost(SOON).until(() -> metric(first, "lag_seconds{") > 5);
                since = waitingSince(first);
                first.kill();
            }
            try (MonitorProcess second = monitor(settings)) {
                await().atMost(SOON).until(() -> metric(second, "samples_total") > 5);
                assertThat(waitingSince(second)).isCloseTo(since, within(1.0));
                assertThat(told).containsOnlyOnce("firing OutboxSlotInactive");

                watched.connect().resume(OutboxPipeline.CONNECTOR);
                await().atMost(SOON).until(() -> told.contains("resolved OutboxSlotInactive"));
                assertThat(told).containsOnlyOnce("firing OutboxSlotInactive", "resolved OutboxSlotInactive");
            }
        } finally {
            webhook.stop(0);
            watched.connect().resume(OutboxPipeline.CONNECTOR);
        }
    }

    private static HttpServer webhook(List<String> told) throws Exception {
        HttpServer webhook = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        webhook.createContext("/", exchange -> {
            JsonNode message = JSON.readTree(exchange.getRequestBody().readAllBytes());
            message.path("alerts")
                    .forEach(alert -> told.add(alert.path("status").asText() + " "
                            + alert.path("name").asText()));
            exchange.sendResponseHeaders(200, -1);
            exchange.close();
        });
        webhook.start();
        return webhook;
    }

    /** One more monitor on the pipeline, with a state file of this test and these settings in place of the others. */
    private MonitorProcess monitor(String... settings) throws Exception {
        List<String> lines = new ArrayList<>(Files.readAllLines(folder.resolve("monitor.properties")));
        lines.removeIf(line -> line.startsWith("alert.webhook") || line.startsWith("action.stop"));
        lines.add("state.file=" + own.resolve("state.json"));
        lines.addAll(List.of("action.restart=off", "action.heartbeat=off"));
        lines.addAll(List.of(settings));
        return MonitorProcess.start(
                Files.write(own.resolve("own.properties"), WatchedPipeline.lastOfEach(lines)),
                own.resolve("monitor.log"));
    }

    private static boolean hasConfirmed(String position) {
        return watched.one("SELECT confirmed_flush_lsn >= '" + position + "' FROM pg_replication_slots")
                .equals("t");
    }

    private static void writeUntilHeld(long bytes) throws SQLException {
        await().atMost(SOON).until(() -> {
            watched.outbox().writeElsewhere();
            return Long.parseLong(watched.one(
                            "SELECT (pg_current_wal_lsn() - restart_lsn)::bigint FROM pg_replication_slots"))
                    > bytes;
        });
    }

    private static String connectorState() {
        return watched.get(watched.pipeline().stack().connectUrl() + "/connectors/outbox/status")
                .path("connector")
                .path("state")
                .asText();
    }

    /** Waits for something that a sample shows, and for two more samples. */
    private static void awaitSamples(MonitorProcess monitor, Callable<Boolean> shown) {
        await().atMost(SOON).until(shown);
        double samples = metric(monitor, "samples_total");
        await().atMost(SOON).until(() -> metric(monitor, "samples_total") >= samples + 2);
    }

    /** When that was written which the reader has not confirmed, in seconds since 1970: the same for all samples while it waits. */
    private static double waitingSince(MonitorProcess monitor) {
        String sample = watched.text(monitor.url() + "metrics");
        return metric(sample, "last_sample_timestamp_seconds") - metric(sample, "lag_seconds{");
    }

    private static double metric(MonitorProcess monitor, String series) {
        return metric(watched.text(monitor.url() + "metrics"), series);
    }

    /** The value of the only series that begins so; -1 while it is not there. */
    private static double metric(String metrics, String series) {
        Matcher line = Pattern.compile("(?m)^" + Pattern.quote("outbox_slot_" + series) + ".* (\\S+)$")
                .matcher(metrics);
        return line.find() ? Double.parseDouble(line.group(1)) : -1;
    }
}
