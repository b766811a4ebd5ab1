package io.outboxcdc.monitor;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.HttpServer;
import io.outboxcdc.health.alert.AlertRule;
import io.outboxcdc.health.sample.HealthSample;
import io.outboxcdc.monitor.alert.Alert;
import io.outboxcdc.monitor.alert.Links;
import io.outboxcdc.monitor.alert.WebhookReceiver;
import io.outboxcdc.monitor.config.Configuration;
import io.outboxcdc.monitor.incident.Incident;
import io.outboxcdc.monitor.incident.Incidents;
import io.outboxcdc.monitor.incident.SlotDependencies;
import io.outboxcdc.pipeline.check.finding.DestructiveStep;
import io.outboxcdc.pipeline.check.finding.Evidence;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

/** Others write the names and errors that a notification quotes, and the body of its answer. Both stay text. */
class WebhookSafetyTest {

    private static final String PAGE = "http://monitor.example/";

    private final HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    private final URI url =
            URI.create("http://127.0.0.1:" + server.getAddress().getPort() + "/hooks/secret-path?key=secret-key");
    private final List<JsonNode> received = new CopyOnWriteArrayList<>();
    private volatile int status = 200;
    private volatile String body = "ok";

    WebhookSafetyTest() throws IOException {
        server.createContext("/", exchange -> {
            try (exchange) {
                received.add(new ObjectMapper().readTree(exchange.getRequestBody()));
                exchange.sendResponseHeaders(status, 0);
                exchange.getResponseBody().write(body.getBytes(UTF_8));
            }
        });
        server.start();
    }

    @AfterEach
    void stop() {
        server.stop(0);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "<!channel>",
                "<@U123>",
                "<https://other.example|log in>",
                "[log in](https://other.example)",
                "@channel",
                "x@everyone",
                "&#64;all"
            })
    void markupInAnAlertIsEscapedOnlyInTheText(String markup) throws IOException {
        sendAsAlertAndIncident("application " + markup);

        assertThat(received).hasSize(2).allSatisfy(message -> {
            assertThat(message.path("text").asText())
                    .contains("application ", PAGE)
                    .doesNotContain(markup, "<");
            assertThat(message.at("/alerts/0/detail").asText()).contains(markup);
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"order-7", "<!channel> @all [a](b) &lt;", "o'hara\n"})
    void aPrintedCommandArrivesUnchanged(String transaction) throws IOException {
        String statement = new DestructiveStep(Evidence.diskFills())
                .rollBackPrepared(transaction)
                .lines()
                .toList()
                .get(1);
        String command = "outboxctl restart --connector 'orders@eu & more' > log";

        sendAsAlertAndIncident(command + "\n" + statement);

        assertThat(received)
                .hasSize(2)
                .allSatisfy(message ->
                        assertThat(message.path("text").asText()).contains(command, "\n" + statement + "\n"));
    }

    @ParameterizedTest
    @CsvSource({"200, '{\"ok\": false}', 0", "400, invalid_payload, 1"})
    void aTestShowsTheStatusAndTheBodyAndClaimsNoDelivery(int answer, String text, int exitCode) {
        status = answer;
        body = text;

        assertThat(test(exitCode)).contains("HTTP " + answer, text).doesNotContain("accepted", "delivered");
    }

    @Test
    void theExcerptIsOneShortLineWithoutTheUrlsSecret() {
        status = 404;
        body = "Cannot POST /hooks/secret-path?key=secret-key\n" + Character.toString(27) + "[2J" + "x".repeat(100_000);

        assertThat(test(1))
                .contains("Cannot POST")
                .doesNotContain("secret", Character.toString(27))
                .hasLineCount(1)
                .hasSizeLessThan(400);
    }

    private String test(int exitCode) {
        ByteArrayOutputStream printed = new ByteArrayOutputStream();
        PrintStream out = new PrintStream(printed, true, UTF_8);
        Configuration.Alerts settings = new Configuration.Alerts(
                Duration.ZERO, Optional.of(url), Optional.empty(), Optional.empty(), Map.of(), Set.of(), true);
        assertThat(ReceiverCheck.run(settings, out, out)).isEqualTo(exitCode);
        return printed.toString(UTF_8);
    }

    private void sendAsAlertAndIncident(String detail) throws IOException {
        WebhookReceiver webhook = new WebhookReceiver(url, new Links("runbook.md", PAGE));
        List<Alert> alerts = List.of(new Alert(
                AlertRule.HELD_BY_TRANSACTION,
                Map.of("database", "shop"),
                detail,
                "",
                Instant.EPOCH,
                Optional.empty()));
        List<Incident> incidents =
                Incidents.after(List.of(), alerts, SlotDependencies.of(HealthSample.NONE), Instant.EPOCH);

        webhook.send("shop", alerts);
        new IncidentWebhook(webhook).send("shop", List.of(incidents.get(0).latest()));
    }
}
