package io.outboxcdc.it.sql.monitor;

import com.fasterxml.jackson.databind.JsonNode;
import io.outboxcdc.health.alert.AlertRule;
import io.outboxcdc.it.fixture.LoggedProcess;
import io.outboxcdc.it.fixture.RequiresProgram;
import io.outboxcdc.it.fixture.ShippedAlertmanager;
import io.outboxcdc.it.fixture.TestHome;
import io.outboxcdc.it.fixture.TestMonitors;
import io.outboxcdc.it.fixture.TestWebhook;
import io.outboxcdc.monitor.alert.Alert;
import io.outboxcdc.monitor.alert.AlertmanagerReceiver;
import io.outboxcdc.monitor.alert.Links;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Files;
import java.sql.Connection;
import java.time.Clock;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

import static io.outboxcdc.it.fixture.TestStacks.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

@Tag("full")
class ReceiversIT extends WatchedDatabase {

    @Test
    void aRefusingWebhookIsVisibleAndGetsTheIncidentOnceAcrossRestarts() throws Exception {
        create(Map.of());
        try (TestWebhook webhook = new TestWebhook()) {
            String[] settings = {"database.main.slots=etl", "alert.incidents=on", "alert.webhook.url=" + webhook.url()};
            webhook.answerWith(404);
            watch("dba", settings);
            awaitWebhookUp(0);
            assertThat(detail().path("receiver_failures").toString())
                    .contains("HTTP 404")
                    .doesNotContain("secret-path");
            String id = detail().at("/incidents/0/id").asText();

            webhook.answerWith(200);
            awaitWebhookUp(1);
            watch("dba", settings);
            awaitSample();

            // A slot is active while it is created, which a sample would take for a client.
            stopMonitor();
            database.run("CREATE PUBLICATION etl");
            createSlot("etl");
            watch("dba", settings);
            awaitStates(Map.of("etl", "INACTIVE"));
            awaitSample();
            assertThat(detail().at("/incidents/0/id").asText()).isEqualTo(id);

            try (Connection _ = read("etl", "etl")) {
                await().atMost(SOON)
                        .until(() -> webhook.values("/incident/status").contains("resolved"));
            }
            assertThat(webhook.values("/incident/id")).containsExactly(id, id);
            assertThat(webhook.received().toString())
                    .contains("#outboxslotmissing")
                    .doesNotContain("http://127.0.0.1");
        }
    }

    @Test
    @RequiresProgram(ShippedAlertmanager.PROGRAM)
    void aTestNotificationReportsEachReceiversAnswer() throws Exception {
        create(Map.of());
        try (TestWebhook webhook = new TestWebhook();
                ShippedAlertmanager alertmanager = ShippedAlertmanager.start(folder)) {
            Files.writeString(folder.resolve("test.properties"), "alert.alertmanager.url=" + alertmanager.url());

            assertThat(testAlert(webhook, 0)).contains("HTTP 200");
            assertThat(webhook.values("/group")).containsExactly("test");
            assertThat(uninhibited(alertmanager).findValuesAsText("alertname"))
                    .containsExactly("OutboxTestNotification");

            webhook.answerWith(404);
            assertThat(testAlert(webhook, 1)).contains("HTTP 404", "HTTP 200").doesNotContain("secret-path");
        }
    }

    @Test
    @RequiresProgram(ShippedAlertmanager.PROGRAM)
    void alertmanagerInhibitsOnlyTheSymptomsOfACause() throws Exception {
        try (ShippedAlertmanager alertmanager = ShippedAlertmanager.start(folder)) {
            fire(
                    alertmanager,
                    Map.of("database", "shop", "slot", "a"),
                    AlertRule.SLOT_LOST,
                    AlertRule.SLOT_LOST_SOON,
                    AlertRule.HEARTBEAT_DEAD);
            fire(
                    alertmanager,
                    Map.of("database", "shop", "slot", "b"),
                    AlertRule.READER_MISSING,
                    AlertRule.SLOT_INACTIVE_LONG,
                    AlertRule.LAG_HIGH);
            awaitUninhibited(alertmanager, "OutboxSlotLost", "OutboxReaderMissing");

            fire(alertmanager, Map.of("cluster", "main"), AlertRule.KAFKA_UNREADABLE, AlertRule.CONNECT_UNREADABLE);
            fire(
                    alertmanager,
                    Map.of("database", "shop"),
                    AlertRule.DISK_FULL_IN_HOURS,
                    AlertRule.DISK_FULL_IN_MINUTES);
            awaitUninhibited(alertmanager, "OutboxSlotLost", "OutboxKafkaUnreadable", "OutboxDiskFullInMinutes");
        }
    }

    private static void fire(ShippedAlertmanager alertmanager, Map<String, String> labels, AlertRule... rules)
            throws IOException {
        new AlertmanagerReceiver(alertmanager.url(), Links.NONE, Clock.systemUTC())
                .send(
                        "",
                        Stream.of(rules)
                                .map(rule -> new Alert(rule, labels, "", "", Instant.now(), Optional.empty()))
                                .toList());
    }

    private static void awaitUninhibited(ShippedAlertmanager alertmanager, String... names) {
        await().untilAsserted(() -> assertThat(uninhibited(alertmanager).findValuesAsText("alertname"))
                .containsExactlyInAnyOrder(names));
    }

    private static JsonNode uninhibited(ShippedAlertmanager alertmanager) throws IOException {
        return TestMonitors.json(alertmanager.url(), "/api/v2/alerts?inhibited=false");
    }

    private String testAlert(TestWebhook webhook, int exitCode) throws Exception {
        try (LoggedProcess process = LoggedProcess.start(
                folder,
                Map.of("JDBC_URL", database.url("dba")),
                LoggedProcess.JAVA,
                "-jar",
                TestHome.path() + "/monitoring/target/slot-monitor.jar",
                "test.properties",
                "--incidents",
                "--test-alert",
                "--webhook-url",
                webhook.url())) {
            return process.awaitExit(exitCode);
        }
    }

    private void awaitWebhookUp(int value) {
        await().atMost(SOON)
                .untilAsserted(() -> assertThat(TestMonitors.page(monitor.url(), "metrics"))
                        .contains("outbox_slot_receiver_up{receiver=\"webhook\"} " + value));
    }
}
