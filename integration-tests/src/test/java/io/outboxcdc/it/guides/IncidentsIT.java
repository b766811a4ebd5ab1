package io.outboxcdc.it.guides;

import com.fasterxml.jackson.databind.JsonNode;
import io.outboxcdc.it.fixture.ConnectorVariant;
import io.outboxcdc.it.fixture.LoggedProcess;
import io.outboxcdc.it.fixture.OutboxRow;
import io.outboxcdc.it.fixture.OutboxTable;
import io.outboxcdc.it.fixture.Outboxctl;
import io.outboxcdc.it.fixture.RequiresProgram;
import io.outboxcdc.it.fixture.ShippedAlertmanager;
import io.outboxcdc.it.fixture.TestHome;
import io.outboxcdc.it.fixture.TestMonitors;
import io.outboxcdc.it.fixture.TestStacks;
import io.outboxcdc.it.fixture.TestWebhook;
import io.outboxcdc.it.fixture.Topics;
import io.outboxcdc.it.fixture.WalLimit;
import io.outboxcdc.monitor.SlotMonitor;
import io.outboxcdc.stack.LocalStack;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;

import static io.outboxcdc.it.fixture.TestStacks.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Three incidents from start to end, with the README's connector, a default worker and the real timers. The notifications and a
 * screenshot of each are left in {@code target/incidents}.
 */
@Tag("full")
@RequiresProgram({ShippedAlertmanager.PROGRAM, "chromium"})
class IncidentsIT {

    private static final String TOPIC = "outbox.event.order";
    private static final Duration PAGES_WITHIN = Duration.ofMinutes(5);

    private final Deque<AutoCloseable> started = new ArrayDeque<>();
    private final List<UUID> written = new ArrayList<>();

    @TempDir
    private Path folder;

    private Path evidence;
    private LocalStack stack;
    private OutboxTable outbox;
    private TestWebhook webhook;
    private ShippedAlertmanager alertmanager;
    private SlotMonitor monitor;
    private Outboxctl recovery;

    @BeforeEach
    void install(TestInfo test) throws Exception {
        evidence = Files.createDirectories(Path.of(
                        "target/incidents", test.getTestMethod().orElseThrow().getName()))
                .toAbsolutePath();
        webhook = closeLater(new TestWebhook());
        alertmanager = closeLater(ShippedAlertmanager.start(folder));
        stack = closeLater(TestStacks.startWithoutConnector(TestHome.options())).stack();
        outbox = new OutboxTable(stack.postgres());
        outbox.execute("ALTER ROLE outbox_monitor PASSWORD 'monitor-secret'");
        outbox.execute("CREATE ROLE outbox_recovery LOGIN REPLICATION PASSWORD 'recovery-secret' IN ROLE outbox_owner");
        outbox.execute("ALTER SYSTEM SET max_slot_wal_keep_size = '10GB'");
        outbox.execute("SELECT pg_reload_conf()");
        MinimalConnectorIT.restartWithDefaults(stack);
        stack.connect().put("outbox", MinimalConnectorIT.readmeJson(stack));
        await().atMost(SOON).until(() -> outbox.slotIsRead("outbox"));
        written.add(outbox.insert(OutboxRow.of("order")));
        recovery = Outboxctl.spawn(login("recovery"), "slot", "recover", "--watch");
        started.push(recovery::kill);
        startMonitor();
        started.push(() -> monitor.close());
        awaitRecoveryService();
    }

    @AfterEach
    void stop() throws Exception {
        Files.write(
                evidence.resolve("webhook.jsonl"),
                webhook.received().stream().map(JsonNode::toString).toList());
        Files.write(
                evidence.resolve("alertmanager.jsonl"),
                alertmanager.pager().received().stream().map(JsonNode::toString).toList());
        for (AutoCloseable each : started) {
            each.close();
        }
    }

    @Test
    void kafkaIsDown() throws Exception {
        stack.kafkaProcess().stop();
        awaitPage("OutboxKafkaUnreadable");
        screenshot();

        stack.kafkaProcess().start();

        assertOneIncident();
    }

    @Test
    void aPauseLosesTheSlot() throws Exception {
        stack.connect().pause("outbox");
        // A lower limit stands in for 10 GB of WAL.
        try (WalLimit limit = WalLimit.of(outbox, 64)) {
            awaitPage("OutboxSlotLostSoon");
            for (int segment = 0; segment < 6; segment++) {
                outbox.writeElsewhere();
                outbox.execute("SELECT pg_switch_wal()");
            }
            limit.enforce("outbox");
        }
        awaitPage("OutboxSlotLost");
        screenshot();
        await().atMost(PAGES_WITHIN)
                .pollInterval(Duration.ofSeconds(2))
                .until(() -> !TestMonitors.alerts(monitor.url()).contains("OutboxSlotLostSoon"));
        assertThat(webhook.values("/incident/status")).containsOnly("firing");

        stack.connect().resume("outbox");

        assertOneIncident();
    }

    @Test
    void thePasswordChangesAndLaterTheRecoveryServiceDies() throws Exception {
        outbox.execute("ALTER ROLE outbox_cdc PASSWORD 'rotated-secret'");
        stack.postgresProcess().orElseThrow().stop();
        stack.postgresProcess().orElseThrow().start();
        awaitPage("OutboxReaderMissing");
        assertThat(webhook.values("/text")).last().asString().contains("database.password");
        screenshot();
        awaitRecoveryService();
        monitor.close();
        startMonitor("alert.OutboxRecoveryServiceGone.for=1s");

        Map<String, String> settings = ConnectorVariant.settings(MinimalConnectorIT.readmeJson(stack));
        settings.put("database.password", "rotated-secret");
        stack.connect().put("outbox", ConnectorVariant.json(settings));

        assertOneIncident();
        recovery.kill();
        await().atMost(SOON).until(() -> webhook.values("/alerts/0/name").contains("OutboxRecoveryServiceGone"));
        assertThat(TestMonitors.detail(monitor.url()).path("verdict").asText()).isEqualTo("DEGRADED");
    }

    /** Writes events and other WAL meanwhile. */
    private void awaitPage(String alert) {
        await(alert).atMost(PAGES_WITHIN).pollInterval(Duration.ofSeconds(1)).until(() -> {
            written.add(outbox.insert(OutboxRow.of("order")));
            outbox.execute("SELECT pg_logical_emit_message(true, 'load', repeat('x', 50000))");
            return webhook.received().stream()
                    .anyMatch(message -> message.at("/incident/page").asBoolean()
                            && message.findValuesAsText("name").contains(alert));
        });
    }

    private void assertOneIncident() {
        await().atMost(Duration.ofMinutes(10))
                .until(() -> webhook.values("/incident/status").contains("resolved"));
        try (Topics topics = new Topics(stack)) {
            assertThat(topics.idsOf(TOPIC))
                    .as("events in Kafka when the incident resolves")
                    .containsAll(written);
        }
        assertThat(webhook.values("/text")).hasSizeLessThanOrEqualTo(4);
        assertThat(Set.copyOf(webhook.values("/incident/id"))).hasSize(1);
        int pages = Collections.frequency(webhook.values("/incident/page"), "true");
        assertThat(pages).isBetween(1, 2);
        await().atMost(SOON).until(() -> alertmanager.pager().values("/status").contains("resolved"));
        assertThat(Collections.frequency(alertmanager.pager().values("/status"), "firing"))
                .isBetween(1, pages);
    }

    private void startMonitor(String... more) throws Exception {
        List<String> settings = new ArrayList<>(List.of(
                "database.main.wal.volume=50GB",
                "alert.webhook.url=" + webhook.url(),
                "alert.alertmanager.url=" + alertmanager.url()));
        settings.addAll(List.of(more));
        monitor = TestMonitors.start(folder, login("monitor"), settings);
    }

    private void awaitRecoveryService() {
        await().atMost(SOON)
                .pollInterval(Duration.ofSeconds(1))
                .until(() -> TestMonitors.page(monitor.url(), "metrics")
                        .contains("outbox_slot_recovery_service_up{database=\"main\",slot=\"outbox\"} 1"));
    }

    private void screenshot() throws Exception {
        try (LoggedProcess browser = LoggedProcess.start(
                folder,
                Map.of(),
                "chromium",
                "--headless",
                "--no-sandbox",
                "--disable-gpu",
                "--disable-background-networking",
                "--user-data-dir=" + folder.resolve("browser"),
                "--virtual-time-budget=1500",
                "--window-size=1200,1100",
                "--screenshot=" + evidence.resolve("page.png"),
                monitor.url().toString())) {
            browser.awaitExit(0);
        }
    }

    private Map<String, String> login(String role) {
        return Map.of(
                "JDBC_URL",
                        "postgresql://localhost:" + stack.postgres().port() + "/"
                                + stack.postgres().database(),
                "PGUSER", "outbox_" + role,
                "PGPASSWORD", role + "-secret",
                "CONNECT_URL", stack.connectUrl().toString(),
                "KAFKA_BOOTSTRAP_SERVERS", stack.bootstrapServers());
    }

    private <T extends AutoCloseable> T closeLater(T resource) {
        started.push(resource);
        return resource;
    }
}
