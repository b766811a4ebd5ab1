package io.outboxcdc.monitor.alert;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.HttpServer;
import io.outboxcdc.health.alert.AlertRule;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** On a real HTTP server, which refuses when a test tells it to. */
class NotificationQueueTest {

    private static final Links LINKS = new Links("runbook.md", "http://monitor.example/");
    private static final Instant NOW = Instant.parse("2026-03-01T12:00:00Z");
    private static final ObjectMapper JSON = new ObjectMapper();

    private final List<JsonNode> received = new CopyOnWriteArrayList<>();
    private HttpServer server;
    private Instant time = NOW;
    private volatile int answer = 200;
    private volatile String refused = "nothing is refused";
    private volatile boolean endless;

    @BeforeEach
    void start() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            String body = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
            if (endless) {
                exchange.sendResponseHeaders(200, 1000);
                exchange.getResponseBody().write(new byte[10]);
                exchange.getResponseBody().flush();
                return;
            }
            int status = body.contains(refused) ? 400 : answer;
            if (status == 200) {
                received.add(JSON.readTree(body));
            }
            exchange.sendResponseHeaders(status, -1);
            exchange.close();
        });
        server.start();
    }

    @AfterEach
    void stop() {
        server.stop(0);
    }

    @Test
    void anAlertAndItsResolutionAreEachSentOnce() {
        NotificationQueue<Alert> queue = webhook();

        deliver(queue, NOW, List.of(alert(AlertRule.SLOT_MISSING)));
        deliver(queue, NOW.plusSeconds(5), List.of(alert(AlertRule.SLOT_MISSING)));
        deliver(queue, NOW.plusSeconds(10), List.of(ended(AlertRule.SLOT_MISSING)));
        deliver(queue, NOW.plusSeconds(15), List.of());

        assertThat(received).hasSize(2);
        assertThat(received.get(0).path("alerts").get(0).path("status").asText())
                .isEqualTo("firing");
        assertThat(received.get(0).path("alerts").get(0).path("runbook_url").asText())
                .isEqualTo("runbook.md#outboxslotmissing");
        assertThat(received.get(1).path("alerts").get(0).path("status").asText())
                .isEqualTo("resolved");
    }

    /** For example, Kafka is available again, but the connector has been stopped meanwhile. */
    @Test
    void anAlertIsResentWhenItsReasonChanges() {
        NotificationQueue<Alert> queue = webhook();

        for (String reason : List.of("no Kafka", "no Kafka", "connector stopped", "connector stopped")) {
            deliver(
                    queue,
                    NOW,
                    List.of(new Alert(
                            AlertRule.SLOT_INACTIVE,
                            Map.of("database", "shop"),
                            reason,
                            reason,
                            NOW,
                            Optional.empty())));
        }

        assertThat(received)
                .extracting(message -> message.at("/alerts/0/detail").asText())
                .containsExactly("no Kafka", "connector stopped");
    }

    @Test
    void alertsOfOneDatabaseFormOneMessageWithTheWorstFirst() {
        deliver(webhook(), NOW, List.of(alert(AlertRule.LAG_HIGH), alert(AlertRule.SLOT_LOST)));

        assertThat(received).singleElement().satisfies(message -> {
            assertThat(message.path("group").asText()).isEqualTo("shop");
            assertThat(message.path("alerts").get(0).path("name").asText()).isEqualTo("OutboxSlotLost");
        });
    }

    @Test
    void aFailedDeliveryIsRetriedUntilItSucceedsOnce() {
        NotificationQueue<Alert> queue = webhook();
        answer = 503;
        assertThat(deliver(queue, NOW, List.of(alert(AlertRule.SLOT_LOST)))).isFalse();
        answer = 200;

        deliver(queue, NOW.plusSeconds(1), List.of(alert(AlertRule.SLOT_LOST)));
        assertThat(received).isEmpty();
        deliver(queue, NOW.plusSeconds(6), List.of(alert(AlertRule.SLOT_LOST)));
        deliver(queue, NOW.plusSeconds(12), List.of(alert(AlertRule.SLOT_LOST)));

        assertThat(received).hasSize(1);
    }

    @Test
    void anEndThatWasNotTakenIsNotForgotten() {
        NotificationQueue<Alert> queue = webhook();
        deliver(queue, NOW, List.of(alert(AlertRule.SLOT_LOST)));
        answer = 503;
        deliver(queue, NOW.plusSeconds(10), List.of(ended(AlertRule.SLOT_LOST)));
        answer = 200;

        deliver(queue, NOW.plusSeconds(20), List.of());

        assertThat(received).hasSize(2);
    }

    @Test
    void anAlertThatResolvedBeforeDeliveryIsSentOnceWithItsResolution() {
        NotificationQueue<Alert> queue = webhook();
        answer = 503;
        deliver(queue, NOW, List.of(alert(AlertRule.SLOT_LOST)));
        deliver(queue, NOW.plusSeconds(1), List.of(alert(AlertRule.SLOT_LOST), alert(AlertRule.LAG_HIGH)));
        deliver(queue, NOW.plusSeconds(2), List.of(ended(AlertRule.SLOT_LOST), ended(AlertRule.LAG_HIGH)));
        deliver(queue, NOW.plusSeconds(3), List.of());
        answer = 200;

        deliver(queue, NOW.plusSeconds(10), List.of());
        deliver(queue, NOW.plusSeconds(100), List.of());

        assertThat(received)
                .singleElement()
                .satisfies(message -> assertThat(message.path("alerts"))
                        .extracting(one -> one.path("status").asText() + " "
                                + one.path("name").asText())
                        .containsExactly(
                                "firing OutboxSlotLost",
                                "firing OutboxLagHigh",
                                "resolved OutboxSlotLost",
                                "resolved OutboxLagHigh"));
        assertThat(queue.save()).isEqualTo(NotificationQueue.Saved.none());
    }

    @Test
    void undeliveredAlertsSurviveARestart() {
        NotificationQueue<Alert> before = webhook();
        answer = 503;
        deliver(before, NOW, List.of(alert(AlertRule.SLOT_LOST)));
        deliver(before, NOW.plusSeconds(1), List.of(ended(AlertRule.SLOT_LOST)));
        answer = 200;
        NotificationQueue<Alert> after = webhook();
        after.restore(before.save());

        deliver(after, NOW.plusSeconds(2), List.of());

        assertThat(received.get(0).path("alerts")).hasSize(2);
    }

    @Test
    void aNewAlertWaitsHalfAMinuteAtMostHoweverLongNothingWasTaken() {
        NotificationQueue<Alert> queue = webhook();
        answer = 503;
        int second = 0;
        for (; second < 3600; second++) {
            deliver(queue, NOW.plusSeconds(second), List.of(alert(AlertRule.LAG_HIGH)));
        }
        answer = 200;

        deliver(queue, NOW.plusSeconds(second + 30), List.of(alert(AlertRule.SLOT_LOST)));

        assertThat(received).hasSize(1);
    }

    @Test
    void aMessageThatIsRefusedForGoodDoesNotHoldUpThoseAboutOtherDatabases() {
        NotificationQueue<Alert> queue = webhook();
        refused = "poison";
        List<Alert> alerts = Stream.of("a", "poison", "b", "z")
                .map(NotificationQueueTest::unreadable)
                .toList();

        for (int minute = 0; minute < 5; minute++) {
            deliver(queue, NOW.plusSeconds(60L * minute), alerts);
        }

        assertThat(received)
                .extracting(message -> message.path("group").asText())
                .containsExactlyInAnyOrder("a", "b", "z");
    }

    /** Frozen between the headers of its answer and the end: the monitor would take no sample any more. */
    @Test
    @Tag("ci")
    void aReceiverThatDoesNotEndItsAnswerIsGivenUp() {
        endless = true;

        assertThat(deliver(webhook(), NOW, List.of(alert(AlertRule.SLOT_LOST)))).isFalse();
    }

    @Test
    void aRestartResendsNothing() {
        NotificationQueue<Alert> before = webhook();
        deliver(before, NOW, List.of(alert(AlertRule.SLOT_LOST)));
        NotificationQueue<Alert> after = webhook();
        after.restore(before.save());

        deliver(after, NOW.plusSeconds(60), List.of(alert(AlertRule.SLOT_LOST)));
        deliver(after, NOW.plusSeconds(65), List.of(ended(AlertRule.SLOT_LOST)));

        assertThat(received).hasSize(2);
    }

    @Test
    void aFiringAlertIsResentToAlertmanager() {
        NotificationQueue<Alert> queue = new NotificationQueue<>(
                new AlertmanagerReceiver(url(), LINKS, Clock.fixed(NOW, ZoneOffset.UTC)), () -> time);

        deliver(queue, NOW, List.of(alert(AlertRule.SLOT_LOST)));
        deliver(queue, NOW.plusSeconds(5), List.of(alert(AlertRule.SLOT_LOST)));
        deliver(queue, NOW.plusSeconds(61), List.of(alert(AlertRule.SLOT_LOST)));
        deliver(queue, NOW.plusSeconds(66), List.of(ended(AlertRule.SLOT_LOST)));

        assertThat(received).hasSize(3);
        JsonNode first = received.get(0).get(0);
        assertThat(first.path("labels").path("alertname").asText()).isEqualTo("OutboxSlotLost");
        assertThat(first.path("labels").path("slot").asText()).isEqualTo("outbox");
        assertThat(first.has("endsAt")).isFalse();
        assertThat(received.get(2).get(0).path("endsAt").asText()).isEqualTo("2026-03-01T12:01:00Z");
    }

    /** Else it would end, in the middle of a disaster, what it does not hear of. */
    @Test
    void anAlertIsResentToAlertmanagerAfterTheClockIsSetBack() {
        NotificationQueue<Alert> queue = new NotificationQueue<>(
                new AlertmanagerReceiver(url(), LINKS, Clock.fixed(NOW, ZoneOffset.UTC)), () -> time);
        deliver(queue, NOW, List.of(alert(AlertRule.SLOT_LOST)));

        deliver(queue, NOW.minusSeconds(3600), List.of(alert(AlertRule.SLOT_LOST)));

        assertThat(received).hasSize(2);
    }

    /** The JDK's client throws then, with the whole URL, and nothing after it would be done in any sample. */
    @Test
    void aUrlThatCannotBeCalledIsAReceiverThatDoesNotAnswer() {
        WebhookReceiver receiver = new WebhookReceiver(URI.create("http://web_hook/secret"), LINKS);

        assertThatThrownBy(() -> receiver.send("shop", List.of(alert(AlertRule.SLOT_LOST))))
                .isInstanceOf(IOException.class)
                .hasMessageNotContaining("secret");
    }

    /** It tells nobody of an alert that is over when it hears of it. */
    @Test
    void alertmanagerTakesALateAlertForOneThatLastsAMomentLonger() {
        NotificationQueue<Alert> queue = new NotificationQueue<>(
                new AlertmanagerReceiver(url(), LINKS, Clock.fixed(NOW.plusSeconds(600), ZoneOffset.UTC)), () -> time);
        answer = 503;
        deliver(queue, NOW, List.of(alert(AlertRule.SLOT_LOST)));
        deliver(queue, NOW.plusSeconds(1), List.of(ended(AlertRule.SLOT_LOST)));
        answer = 200;

        deliver(queue, NOW.plusSeconds(600), List.of());

        assertThat(received.get(0)).singleElement().satisfies(one -> {
            assertThat(one.path("endsAt").asText()).isEqualTo("2026-03-01T12:12:00Z");
            assertThat(one.at("/annotations/description").asText()).startsWith("found It ended at");
        });
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 4, 200})
    void manyLongAlertsFitDiscordsLimit(int slots) {
        String statement = "ALTER SYSTEM SET max_slot_wal_keep_size = '10240MB';";
        String detail = "The slot has been invalidated <here>. ".repeat(10) + ("\n" + statement).repeat(40);
        List<Alert> alerts = IntStream.range(0, slots)
                .mapToObj(slot -> new Alert(
                        AlertRule.SLOT_LOST,
                        Map.of("database", "shop", "slot", "slot_" + slot),
                        detail,
                        "",
                        NOW,
                        Optional.empty()))
                .toList();

        deliver(webhook(), NOW, alerts);

        assertThat(received).hasSize(1);
        assertThat(received.get(0).path("alerts")).hasSize(slots);
        String text = received.get(0).path("text").asText();
        assertThat(text).hasSizeLessThanOrEqualTo(2000).endsWith(LINKS.page());
        IntStream.range(0, Math.min(slots, 4)).forEach(slot -> assertThat(text).contains("slot_" + slot));
        assertThat(text.lines().filter(line -> line.startsWith("ALTER"))).allMatch(line -> line.startsWith(statement));
    }

    @Test
    void aRejectedAlertBlocksNoOtherOfItsGroupEvenAfterARestart() {
        refused = "OutboxSlotLost";
        List<Alert> alerts = List.of(alert(AlertRule.SLOT_LOST), alert(AlertRule.TASK_FAILED));
        NotificationQueue<Alert> before = webhook();
        deliver(before, NOW, alerts);
        NotificationQueue<Alert> queue = webhook();
        queue.restore(before.save());

        for (int minute = 1; minute <= 3; minute++) {
            deliver(queue, NOW.plusSeconds(60L * minute), alerts);
        }
        deliver(queue, NOW.plusSeconds(240), List.of(alerts.get(0), alerts.get(1), alert(AlertRule.OFFSET_GAP)));

        assertThat(received)
                .extracting(message -> message.findValuesAsText("name"))
                .containsExactly(List.of("OutboxTaskFailed"), List.of("OutboxOffsetGap"));
        assertThat(queue.failure()).isPresent();
    }

    private NotificationQueue<Alert> webhook() {
        return new NotificationQueue<>(new WebhookReceiver(url(), LINKS), () -> time);
    }

    /** Whether anything was taken. */
    private boolean deliver(NotificationQueue<Alert> queue, Instant at, List<Alert> alerts) {
        time = at;
        queue.take(alerts);
        boolean taken = false;
        while (queue.sendNext()) {
            taken = true;
        }
        return taken;
    }

    private URI url() {
        return URI.create("http://127.0.0.1:" + server.getAddress().getPort() + "/hook");
    }

    private static Alert alert(AlertRule rule) {
        return new Alert(rule, Map.of("database", "shop", "slot", "outbox"), "found", "", NOW, Optional.empty());
    }

    private static Alert unreadable(String database) {
        return new Alert(AlertRule.DATABASE_UNREADABLE, Map.of("database", database), "", "", NOW, Optional.empty());
    }

    private static Alert ended(AlertRule rule) {
        return new Alert(
                rule, Map.of("database", "shop", "slot", "outbox"), "", "", NOW, Optional.of(NOW.plusSeconds(60)));
    }
}
