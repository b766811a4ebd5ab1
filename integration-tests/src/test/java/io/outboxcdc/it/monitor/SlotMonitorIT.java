package io.outboxcdc.it.monitor;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.outboxcdc.health.alert.AlertRule;
import io.outboxcdc.it.fixture.ConnectCalls;
import io.outboxcdc.it.fixture.ConnectorVariant;
import io.outboxcdc.it.fixture.OutboxRow;
import io.outboxcdc.it.fixture.WatchedPipeline;
import io.outboxcdc.it.sql.fixture.PublicationGuard;
import io.outboxcdc.monitor.SlotMonitor;
import io.outboxcdc.stack.OutboxPipeline;
import io.outboxcdc.stack.StackProcess;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import static io.outboxcdc.it.fixture.TestStacks.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Injects faults into a real pipeline, and checks the monitor's state, cause and alerts for each. */
@Tag("full")
class SlotMonitorIT {

    private static final Map<String, String> SETTINGS = Map.ofEntries(
            Map.entry("state.stalled.after", "3s"),
            Map.entry("state.writer.age", "1s"),
            Map.entry("state.held.by.transaction.size", "2MB"),
            Map.entry("alert.OutboxSlotInactive.for", "1s"),
            Map.entry("alert.OutboxStalledDownstream.for", "1s"),
            Map.entry("alert.OutboxReaderMissing.for", "1s"),
            Map.entry("alert.OutboxBlockedByStandby.for", "1s"),
            Map.entry("connect.main.consumer.groups", "billing"),
            Map.entry("alert.OutboxKafkaUnreadable.for", "1s"),
            // The group billing only commits once.
            Map.entry("alert.OutboxConsumerStalled.enabled", "off"),
            Map.entry("action.restart", "off"),
            Map.entry("action.heartbeat", "off"));

    @TempDir
    static Path folder;

    @AutoClose
    private static WatchedPipeline watched;

    @BeforeAll
    static void start() throws Exception {
        watched = WatchedPipeline.startOwn(folder, SETTINGS);
        // A frozen worker is let go soon, and not before some samples have seen it.
        watched.execute("ALTER SYSTEM SET wal_sender_timeout = '20s'");
        watched.execute("SELECT pg_reload_conf()");
    }

    @BeforeEach
    void beginHealthy() {
        watched.awaitHealthy(SOON);
        // Dead letters of the test with a poison row are news for ten minutes.
        await().atMost(SOON).untilAsserted(() -> {
            // Nobody sends again what a former test has given up.
            watched.execute("UPDATE outbox_slot SET owes_events = false, compared_xid = DEFAULT");
            assertThat(firing(watched.monitor())).isSubsetOf("OutboxDeadLetters", "OutboxDeadLettersUnresolved");
        });
        watched.execute("UPDATE outbox_slot SET owes_events = false, compared_xid = DEFAULT");
        watched.forgetTold();
    }

    /** Every test leaves a pipeline that works. */
    @AfterEach
    void isHealthyAgain() {
        watched.awaitHealthy(SOON);
    }

    /**
     * Every rule calls soon here, so that none is quiet only because the run is over before its time. Disk and limit are such that
     * WAL which was held for good, at the pace of this load, would call.
     */
    @Test
    void aHealthyPipelineRaisesNoAlertWhetherIdleOrBusy(@TempDir Path own) throws Exception {
        List<String> settings = new ArrayList<>(List.of("sample.interval=2s", "database.shop.wal.volume=200GB"));
        AlertRule.names().forEach(rule -> settings.add("alert." + rule + ".for=2s"));
        limitSlotsTo("40GB");
        try (SlotMonitor monitor = usualMonitor(own, settings.toArray(String[]::new))) {
            await().atMost(SOON).until(() -> samples(monitor) >= 5);
            assertThat(firing(monitor)).isSubsetOf("OutboxDeadLetters", "OutboxDeadLettersUnresolved");

            keepBusy(monitor, 12);
            assertThat(firing(monitor)).isSubsetOf("OutboxDeadLetters", "OutboxDeadLettersUnresolved");

            // With a limit no slot fills the disk, and nothing is foretold of it.
            limitSlotsTo("-1");
            keepBusy(monitor, 8);
            assertThat(firing(monitor))
                    .isSubsetOf("OutboxDeadLetters", "OutboxDeadLettersUnresolved", "OutboxPreflight");
        } finally {
            watched.execute("ALTER SYSTEM RESET max_slot_wal_keep_size");
            watched.execute("SELECT pg_reload_conf()");
        }
        await().atMost(SOON).until(() -> watched.status("health/ready") == 200);
    }

    private static void limitSlotsTo(String size) {
        watched.execute("ALTER SYSTEM SET max_slot_wal_keep_size = '" + size + "'");
        watched.execute("SELECT pg_reload_conf()");
    }

    /** Writes events, and more beside them, for so many samples. An alert that has begun meanwhile is still there after them. */
    private static void keepBusy(SlotMonitor monitor, int samples) throws SQLException {
        double enough = samples(monitor) + samples;
        while (samples(monitor) < enough) {
            watched.outbox().writeElsewhere();
            watched.outbox()
                    .insertAll(IntStream.range(0, 20)
                            .boxed()
                            .collect(Collectors.toMap(
                                    row -> UUID.randomUUID(),
                                    row -> OutboxRow.of("busy").key("k" + row))));
            // Lets go of WAL. The server does so four times while a usual monitor takes the samples of its shortest
            // forecast.
            watched.execute("SELECT pg_log_standby_snapshot()");
            assertThat(slot(monitor).path("state").asText()).isIn("OK", "CATCHING_UP");
        }
    }

    @Test
    @Tag("ci")
    void theStatusHasTheFormThatOthersRelyOn() {
        JsonNode status = watched.get(watched.monitor().url() + "api/status");

        assertThat(names(status)).containsExactly("slots", "connectors", "verdict", "pipelines", "conditions");
        assertThat(names(watched.slot()))
                .containsExactly(
                        "database",
                        "slot",
                        "state",
                        "cause",
                        "retained_bytes",
                        "unconfirmed_bytes",
                        "lag_seconds",
                        "eta_seconds");
        assertThat(status.path("connectors").path(0).path("state").asText()).isEqualTo("RUNNING");
    }

    @Test
    @Tag("ci")
    void aStoppedConnectorIsTheCauseOfAnInactiveSlot() {
        watched.connect().stop(OutboxPipeline.CONNECTOR);
        try {
            isSeenAtOnce(SlotMonitorIT::nobodyReads, "INACTIVE", "connector main/outbox is STOPPED");
            awaitTold("firing OutboxSlotInactive");
        } finally {
            watched.connect().resume(OutboxPipeline.CONNECTOR);
        }
        awaitTold("resolved OutboxSlotInactive");
        assertThat(watched.everythingTold()).doesNotContain("monitor-secret");
    }

    @Test
    void aPausedConnectorKeepsTheSlotAndDeliversNothing() throws SQLException {
        watched.connect().pause(OutboxPipeline.CONNECTOR);
        try {
            await().atMost(SOON).until(() -> taskState().equals("PAUSED"));
            watched.outbox().insert(OutboxRow.of("paused"));
            isSeenAtOnce(() -> true, "STALLED_DOWNSTREAM", "is PAUSED");
            awaitTold("firing OutboxStalledDownstream");
        } finally {
            watched.connect().resume(OutboxPipeline.CONNECTOR);
        }
    }

    @Test
    void aPausedTaskThatHasReleasedItsSlotIsStillTheCause() {
        watched.connect().pause(OutboxPipeline.CONNECTOR);
        try {
            await().atMost(SOON).until(() -> taskState().equals("PAUSED"));
            await().atMost(SOON).pollInterval(Duration.ofSeconds(2)).until(() -> {
                watched.outbox()
                        .insertAll(IntStream.range(0, 4000)
                                .boxed()
                                .collect(Collectors.toMap(row -> UUID.randomUUID(), row -> OutboxRow.of("paused"))));
                return nobodyReads();
            });

            await().atMost(SOON).until(() -> metric(watched.monitor(), "active.*") == 0);
            awaitState("STALLED_DOWNSTREAM", "is PAUSED");
        } finally {
            watched.connect().resume(OutboxPipeline.CONNECTOR);
        }
    }

    /** The connector tries again without end, while a login that is refused for good would fail its task. */
    @Test
    void aDeadTaskIsDetectedAlthoughConnectReportsRunning() {
        watched.execute("ALTER ROLE outbox_cdc CONNECTION LIMIT 0");
        try {
            watched.execute("SELECT pg_terminate_backend(active_pid) FROM pg_replication_slots WHERE active");
            isSeenAtOnce(SlotMonitorIT::nobodyReads, "INACTIVE", "reports RUNNING, but its task has no connection");
            awaitTold("firing OutboxReaderMissing");
        } finally {
            watched.execute("ALTER ROLE outbox_cdc CONNECTION LIMIT -1");
            watched.connect().restart(OutboxPipeline.CONNECTOR, false);
        }
    }

    @Test
    void aFailedTaskIsTheCauseAndItsOwnAlert() throws SQLException {
        ObjectNode good = watched.connectorConfig();
        ObjectNode strict = good.deepCopy().put("transforms.outbox.on.invalid.event", "fail");
        watched.reconfigure(strict);
        try {
            awaitState("OK", "");
            watched.outbox().insertUnchecked(OutboxRow.of("not a topic/").key(" "));
            isSeenAtOnce(
                    () -> nobodyReads() && taskState().equals("FAILED"),
                    "INACTIVE",
                    "task 0 of connector main/outbox has FAILED");
            awaitTold("firing OutboxTaskFailed");
        } finally {
            watched.reconfigure(good);
        }
        awaitTold("resolved OutboxTaskFailed");
        awaitTold("firing OutboxDeadLetters");
    }

    @Test
    void aFrozenWorkerIsAHungClientAndThenDisconnects() throws Exception {
        watched.pipeline().stack().connectProcess().freeze();
        try {
            // By the monitor's own clock, which begins with the sample that sees the last answer first.
            isSeenAtOnce(
                    () -> metric(watched.monitor(), "reply_age_seconds.*") > 10,
                    "HUNG_CLIENT",
                    "has not responded for");
            awaitTold("firing OutboxHungClient");
            awaitState("INACTIVE", "cannot be queried");
            assertThat(watched.status("health/ready")).isEqualTo(503);
        } finally {
            watched.pipeline().stack().connectProcess().thaw();
        }
    }

    @Test
    void aFrozenBrokerStallsThePipeline() throws SQLException {
        StackProcess broker = watched.pipeline().stack().kafkaProcess();
        withoutBroker(broker::freeze, broker::thaw, "Kafka does not answer");
    }

    @Test
    void anUnavailableBrokerStallsThePipeline() throws SQLException {
        StackProcess broker = watched.pipeline().stack().kafkaProcess();
        withoutBroker(broker::kill, broker::start, "Kafka refuses connections");
    }

    /** Kafka Connect takes its tasks down then, and still says that they run. */
    @Test
    void aBrokerThatIsFrozenForLongIsTheCauseAndNotTheConnector() throws SQLException {
        StackProcess broker = watched.pipeline().stack().kafkaProcess();
        broker.freeze();
        try {
            watched.outbox().insert(OutboxRow.of("frozen"));
            await().atMost(SOON.multipliedBy(3)).until(SlotMonitorIT::nobodyReads);
            awaitState("INACTIVE", "no connector runs without Kafka: Kafka does not answer");
            awaitTold("firing OutboxKafkaUnreadable");
            awaitTold("firing OutboxSlotInactive");
            assertThat(watched.get(watched.monitor().url() + "api/detail")
                            .at("/slots/0/next")
                            .asText())
                    .startsWith("Check the Kafka brokers first");
        } finally {
            broker.thaw();
        }
        assertThat(watched.told()).doesNotContain("firing OutboxReaderMissing");
        assertThat(watched.everythingTold()).doesNotContain("Get the connector running");
        watched.connect().restart(OutboxPipeline.CONNECTOR, false);
    }

    private static void withoutBroker(Runnable end, Runnable begin, String cause) throws SQLException {
        watched.outbox().insert(OutboxRow.of("invoice"));
        watched.commitFirst("billing", "outbox.event.invoice");
        await().atMost(SOON)
                .until(() -> showsConsumerLag() && metric(watched.monitor(), "heartbeat_age_seconds.*") < 5);
        end.run();
        try {
            watched.outbox().insert(OutboxRow.of("stalled"));
            isSeenAtOnce(standstill(), "STALLED_DOWNSTREAM", cause);
            awaitTold("firing OutboxStalledDownstream");
            await().atMost(SOON).until(() -> metric(watched.monitor(), "heartbeat_age_seconds.*") > 5);
            // An old lag would look like one of now.
            await().atMost(SOON).until(() -> !showsConsumerLag());
        } finally {
            begin.run();
        }
    }

    @Test
    void aPublicationWithoutTheTableIsSeenAtOnce() {
        String columns = publishedColumns();
        watched.execute(PublicationGuard.anyway("ALTER PUBLICATION outbox DROP TABLE public.outbox"));
        try {
            isSeenAtOnce(() -> true, "PUBLICATION_BROKEN", "does not contain table public.outbox");
            awaitTold("firing OutboxPublicationBroken");
        } finally {
            watched.execute("ALTER PUBLICATION outbox ADD TABLE public.outbox (" + columns + ")");
        }
    }

    @Test
    void aPublicationThatOnlyTheConnectorNamesIsWell(@TempDir Path own) throws Exception {
        try (SlotMonitor monitor = usualMonitor(own, "database.shop.slot.outbox.publication=none")) {
            await().atMost(SOON)
                    .until(() -> slot(monitor).path("state").asText().equals("OK"));
            await().during(Duration.ofSeconds(3))
                    .atMost(SOON)
                    .untilAsserted(() ->
                            assertThat(firing(monitor)).isSubsetOf("OutboxDeadLetters", "OutboxDeadLettersUnresolved"));
        }
    }

    /** The task refuses these settings, with which Debezium's class would skip events and still confirm their WAL. */
    @Test
    void aConnectorReconfiguredToReadSomethingElseIsDetected() {
        ObjectNode good = watched.connectorConfig();
        watched.execute("CREATE TABLE public.orders (id int); CREATE PUBLICATION orders FOR TABLE public.orders");
        String made = watched.one("SELECT pg_current_wal_lsn()");
        // PostgreSQL looks a publication up as it was when a row was written.
        await().atMost(SOON)
                .until(() -> watched.one("SELECT confirmed_flush_lsn >= '" + made + "' FROM pg_replication_slots")
                        .equals("t"));
        try {
            assertRefused(good, "publication.name", "orders");
            awaitState("PUBLICATION_BROKEN", "reads publication orders, not outbox");
            awaitTold("firing OutboxPublicationBroken");

            assertRefused(good, "table.include.list", "public.orders");
            awaitState("PUBLICATION_BROKEN", "has table.include.list=public.orders");
        } finally {
            watched.reconfigure(good);
            watched.execute("DROP PUBLICATION orders; DROP TABLE public.orders");
        }
    }

    /** The rows go out under the names of partitions, which the connector leaves out. */
    @Test
    void aPartitionedOutboxThatIsNotPublishedThroughItsRootIsSeenAtOnce() {
        String published = publishedColumns();
        watched.connect().stop(OutboxPipeline.CONNECTOR);
        await().atMost(SOON).until(SlotMonitorIT::nobodyReads);
        watched.execute("""
                ALTER TABLE public.outbox RENAME TO plain;
                CREATE TABLE public.outbox (LIKE public.plain) PARTITION BY RANGE (created_at);
                CREATE TABLE public.rest PARTITION OF public.outbox DEFAULT;
                ALTER PUBLICATION outbox SET TABLE public.outbox;
                ALTER PUBLICATION outbox SET (publish_via_partition_root = false)""");
        try {
            isSeenAtOnce(() -> true, "PUBLICATION_BROKEN", "has publish_via_partition_root off");
            awaitTold("firing OutboxPublicationBroken");
        } finally {
            watched.execute("""
                    ALTER PUBLICATION outbox SET (publish_via_partition_root = true);
                    DROP TABLE public.outbox;
                    ALTER TABLE public.plain RENAME TO outbox;
                    ALTER PUBLICATION outbox SET TABLE public.outbox (%s)""".formatted(published));
            watched.connect().resume(OutboxPipeline.CONNECTOR);
        }
    }

    /** The slot is marked for failover, so the server sends nothing that this standby does not have. */
    @Test
    @Tag("faults")
    void aStandbyThatIsUnavailableIsTheCauseAndNotTheConnector() throws SQLException {
        watched.execute("SELECT pg_create_physical_replication_slot('standby', true)");
        watched.execute("ALTER SYSTEM SET synchronized_standby_slots = 'standby'");
        watched.execute("SELECT pg_reload_conf()");
        try {
            watched.outbox().insert(OutboxRow.of("blocked"));
            isSeenAtOnce(
                    () -> watched.one("SHOW synchronized_standby_slots").equals("standby"),
                    "BLOCKED_BY_STANDBY",
                    "standby slot standby is inactive");
            awaitTold("firing OutboxBlockedByStandby");
        } finally {
            watched.execute("ALTER SYSTEM RESET synchronized_standby_slots");
            watched.execute("SELECT pg_reload_conf()");
            watched.execute("SELECT pg_drop_replication_slot('standby')");
        }
    }

    @Test
    void aSlotThatWasDroppedIsMissing() {
        watched.connect().stop(OutboxPipeline.CONNECTOR);
        await().atMost(SOON).until(SlotMonitorIT::nobodyReads);
        try {
            watched.execute("SELECT pg_drop_replication_slot('outbox')");
            isSeenAtOnce(() -> true, "MISSING", "there is no logical slot outbox");
            awaitTold("firing OutboxSlotMissing");
        } finally {
            watched.beginAnew();
        }
        awaitTold("resolved OutboxSlotMissing");
    }

    /** The events that the old slot had not delivered are in no topic, so the alert must stay. */
    @Test
    void aSlotCreatedInPlaceOfAMissingOneLeavesAGap() throws SQLException {
        watched.connect().stop(OutboxPipeline.CONNECTOR);
        await().atMost(SOON).until(SlotMonitorIT::nobodyReads);
        try {
            watched.outbox().insert(OutboxRow.of("missed"));
            watched.execute("SELECT pg_drop_replication_slot('outbox')");
            isSeenAtOnce(() -> true, "MISSING", "there is no logical slot outbox");
            watched.connect().deleteOffsets(OutboxPipeline.CONNECTOR);

            // As Debezium's own class does when it has no offset.
            watched.execute("SELECT pg_create_logical_replication_slot('outbox', 'pgoutput')");

            isSeenAtOnce(() -> true, "OFFSET_GAP", "dropped and recreated");
        } finally {
            watched.beginAnew();
        }
        watched.awaitHealthy(SOON);
    }

    @Test
    void aSlotPastTheServersLimitIsLost() {
        watched.connect().stop(OutboxPipeline.CONNECTOR);
        await().atMost(SOON).until(SlotMonitorIT::nobodyReads);
        watched.execute("ALTER SYSTEM SET max_slot_wal_keep_size = '1MB'");
        watched.execute("SELECT pg_reload_conf()");
        try {
            isSeenAtOnce(
                    () -> {
                        watched.execute("SELECT pg_logical_emit_message(false, 'x', 'x'), pg_switch_wal()");
                        watched.execute("CHECKPOINT");
                        return watched.one("SELECT wal_status FROM pg_replication_slots")
                                .equals("lost");
                    },
                    "LOST",
                    "can never be read again");
            awaitTold("firing OutboxSlotLost");
        } finally {
            watched.execute("ALTER SYSTEM RESET max_slot_wal_keep_size");
            watched.execute("SELECT pg_reload_conf()");
            watched.beginAnew();
        }
    }

    @Test
    @Tag("faults")
    void aLongTransactionIsNamedInPlaceOfTheConnector(@TempDir Path own) throws Exception {
        try (SlotMonitor monitor = usualMonitor(own, "state.writer.age=1s", "state.held.by.transaction.size=2MB");
                Connection writer = watched.pipeline().stack().postgres().connect();
                Statement statement = writer.createStatement()) {
            writer.setAutoCommit(false);
            statement.execute("SET application_name = 'nightly-report'");
            statement.execute("CREATE TABLE public.business ()");
            watched.outbox().writeElsewhere();
            isSeenAtOnce(
                    monitor,
                    () -> watched.one("SELECT confirmed_flush_lsn - restart_lsn > 2 * 1024 * 1024"
                                    + " AND clock_timestamp() - xact_start > '1s' FROM pg_replication_slots, pg_stat_activity"
                                    + " WHERE application_name = 'nightly-report'")
                            .equals("t"),
                    "HELD_BY_TRANSACTION",
                    "nightly-report");
            assertThat(slot(monitor).path("cause").asText()).contains("the connector is up to date");
            assertThat(firing(monitor)).doesNotContain("OutboxStalledDownstream", "OutboxLagHigh");
            writer.rollback();
        }
        watched.execute("CHECKPOINT");
    }

    @Test
    @Tag("faults")
    void aQuietOutboxBesideABusyTableWithoutHeartbeatsGetsOnlyAdvice() throws SQLException {
        ObjectNode good = watched.connectorConfig();
        ObjectNode without = good.deepCopy();
        ConnectorVariant.debeziumsClass(Map.of()).forEach(without::put);
        without.remove("heartbeat.action.query");
        watched.reconfigure(without);
        try {
            watched.outbox().writeElsewhere();
            watched.outbox().insert(OutboxRow.of("quiet"));
            await().atMost(SOON).pollInterval(Duration.ofSeconds(1)).untilAsserted(() -> {
                watched.execute("INSERT INTO public.elsewhere VALUES (1, 'x')");
                assertThat(is(watched.slot(), "OK", "has no heartbeat.action.query"))
                        .as(watched.cause())
                        .isTrue();
                assertThat(watched.slot().path("lag_seconds").asDouble()).isZero();
                assertThat(firing(watched.monitor())).isSubsetOf("OutboxDeadLetters", "OutboxDeadLettersUnresolved");
            });
        } finally {
            watched.reconfigure(good);
        }
    }

    @Test
    @Tag("faults")
    void aSlotThatWasAdvancedAndAnOffsetAheadAreDistinguished() throws SQLException {
        watched.connect().stop(OutboxPipeline.CONNECTOR);
        try {
            awaitState("INACTIVE", "STOPPED");
            watched.outbox().insert(OutboxRow.of("skipped"));
            watched.outbox().writeElsewhere();
            watched.execute("SELECT pg_replication_slot_advance('outbox', pg_current_wal_lsn())");
            isSeenAtOnce(() -> true, "OFFSET_GAP", "will never be delivered");
            awaitTold("firing OutboxOffsetGap");
            await().atMost(SOON).until(() -> watched.one("SELECT owes_events FROM outbox_slot"), "t"::equals);

            String far = watched.one("SELECT (pg_current_wal_lsn() - '0/0' + 1000000000)::bigint::text");
            ConnectCalls.setOffsets(watched.connect(), OutboxPipeline.CONNECTOR, """
                    {"offsets": [{"partition": {"server": "outbox"}, "offset": {"lsn": %1$s, "lsn_proc": %1$s,
                     "lsn_commit": %1$s, "ts_usec": 1, "txId": 1}}]}""".formatted(far));
            isSeenAtOnce(() -> true, "OFFSET_AHEAD", "and the server's WAL ends at");
            awaitTold("firing OutboxOffsetAhead");
        } finally {
            watched.beginAnew();
        }
    }

    /** Advice to start the connector would make the loss permanent. */
    @Test
    void aGapSurvivesAMonitorRestartWhileConnectIsUnavailable(@TempDir Path own) throws Exception {
        watched.connect().stop(OutboxPipeline.CONNECTOR);
        try {
            await().atMost(SOON).until(SlotMonitorIT::nobodyReads);
            watched.outbox().insert(OutboxRow.of("skipped"));
            watched.outbox().writeElsewhere();
            watched.execute("SELECT pg_replication_slot_advance('outbox', pg_current_wal_lsn())");
            try (SlotMonitor monitor = usualMonitor(own)) {
                await().atMost(SOON).until(() -> is(slot(monitor), "OFFSET_GAP", "has stored"));
            }
            watched.pipeline().stack().connectProcess().freeze();
            try (SlotMonitor monitor = usualMonitor(own)) {
                JsonNode first = await().atMost(SOON).until(() -> slot(monitor), found -> !found.isMissingNode());

                assertThat(first.path("state").asText()).isEqualTo("OFFSET_GAP");
                assertThat(first.path("cause").asText()).contains("as last seen");
                assertThat(firing(monitor)).contains("OutboxOffsetGap");
            }
        } finally {
            watched.pipeline().stack().connectProcess().thaw();
            watched.beginAnew();
        }
    }

    @Test
    void anUnavailableDatabaseIsAStateAndKeepsItsMetrics() throws Exception {
        watched.pipeline().stack().postgresProcess().orElseThrow().freeze();
        try {
            awaitState("UNKNOWN", "cannot be read");
            assertThat(watched.status("health/ready")).isEqualTo(503);
            assertThat(watched.text(watched.monitor().url() + "metrics"))
                    .contains("outbox_slot_retained_bytes{database=\"shop\",slot=\"outbox\"}")
                    .contains("state=\"UNKNOWN\"} 1.0")
                    .doesNotContain("NaN");
        } finally {
            watched.pipeline().stack().postgresProcess().orElseThrow().thaw();
        }
    }

    /**
     * Waits until a fault can be seen, and says that the second sample that begins then shows it at the latest. The sample
     * that is being taken at that moment does not count.
     */
    private static void isSeenAtOnce(SlotMonitor monitor, Callable<Boolean> canBeSeen, String state, String cause) {
        await().atMost(SOON).pollInterval(Duration.ofMillis(50)).until(canBeSeen);
        double enough = samples(monitor) + 3;
        JsonNode seen = await().atMost(SOON)
                .pollInterval(Duration.ofMillis(50))
                .until(
                        () -> {
                            boolean last = samples(monitor) >= enough;
                            return Optional.of(slot(monitor)).filter(slot -> last || is(slot, state, cause));
                        },
                        Optional::isPresent)
                .orElseThrow();
        assertThat(is(seen, state, cause)).as("%s %s: %s", state, cause, seen).isTrue();
    }

    private static void isSeenAtOnce(Callable<Boolean> canBeSeen, String state, String cause) {
        isSeenAtOnce(watched.monitor(), canBeSeen, state, cause);
    }

    private static boolean is(JsonNode slot, String state, String cause) {
        return slot.path("state").asText().equals(state)
                && slot.path("cause").asText().contains(cause);
    }

    private static double samples(SlotMonitor monitor) {
        return metric(monitor, "samples_total");
    }

    /** The value of the only series whose name and labels match. */
    private static double metric(SlotMonitor monitor, String series) {
        Matcher line = Pattern.compile("(?m)^outbox_slot_" + series + " (\\S+)$")
                .matcher(watched.text(monitor.url() + "metrics"));
        return line.find() ? Double.parseDouble(line.group(1)) : 0;
    }

    private static boolean showsConsumerLag() {
        return watched.text(watched.monitor().url() + "metrics").contains("\noutbox_slot_consumer_lag_records{");
    }

    private static boolean nobodyReads() {
        return watched.one("SELECT active FROM pg_replication_slots").equals("f");
    }

    private static String taskState() {
        return watched.get(watched.pipeline().stack().connectUrl() + "/connectors/outbox/status")
                .at("/tasks/0/state")
                .asText();
    }

    /** Whether the slot has stood still for as long as the settings ask for. */
    private static Callable<Boolean> standstill() {
        String[] position = {""};
        long[] since = {0};
        return () -> {
            String now = watched.one("SELECT confirmed_flush_lsn FROM pg_replication_slots");
            if (!now.equals(position[0])) {
                position[0] = now;
                since[0] = System.nanoTime();
            }
            return Duration.ofNanos(System.nanoTime() - since[0]).toMillis() >= 3500;
        };
    }

    private static String publishedColumns() {
        return watched.one("SELECT string_agg(quote_ident(a.attname), ', ' ORDER BY a.attnum)"
                + " FROM pg_publication_rel r JOIN pg_attribute a"
                + " ON a.attrelid = r.prrelid AND a.attnum = ANY (r.prattrs)");
    }

    private static void awaitState(String state, String cause) {
        await().atMost(SOON).untilAsserted(() -> {
            JsonNode slot = watched.slot();
            assertThat(slot.path("state").asText())
                    .as(slot.path("cause").asText())
                    .isEqualTo(state);
            assertThat(slot.path("cause").asText()).contains(cause);
        });
    }

    private static void assertRefused(ObjectNode config, String setting, String value) {
        watched.connect()
                .put(
                        OutboxPipeline.CONNECTOR,
                        config.deepCopy().put(setting, value).toString());
        await().atMost(SOON)
                .untilAsserted(() -> assertThat(watched.connect()
                                .status(OutboxPipeline.CONNECTOR)
                                .orElseThrow()
                                .tasks())
                        .anyMatch(task -> task.trace().contains(setting)));
    }

    private static void awaitTold(String what) {
        await().atMost(SOON).untilAsserted(() -> assertThat(watched.told()).contains(what));
    }

    /**
     * One more monitor, with the thresholds and the patience that users have: with those of the other tests a machine that
     * halts for a moment is a fault.
     */
    private static SlotMonitor usualMonitor(Path own, String... settings) throws Exception {
        List<String> lines = new ArrayList<>(Files.readAllLines(folder.resolve("monitor.properties")));
        lines.removeIf(line -> line.startsWith("state.") || line.startsWith("alert."));
        lines.add("state.file=" + own.resolve("state.json"));
        lines.add("connect.main.consumer.groups=");
        lines.addAll(List.of(settings));
        return WatchedPipeline.monitor(
                Files.write(own.resolve("monitor.properties"), WatchedPipeline.lastOfEach(lines)));
    }

    private static JsonNode slot(SlotMonitor monitor) {
        return watched.get(monitor.url() + "api/status").path("slots").path(0);
    }

    private static List<String> firing(SlotMonitor monitor) {
        List<String> names = new ArrayList<>();
        watched.get(monitor.url() + "api/detail")
                .path("alerts")
                .forEach(alert -> names.add(alert.path("name").asText()));
        return names;
    }

    private static List<String> names(JsonNode json) {
        List<String> names = new ArrayList<>();
        json.fieldNames().forEachRemaining(names::add);
        return names;
    }
}
