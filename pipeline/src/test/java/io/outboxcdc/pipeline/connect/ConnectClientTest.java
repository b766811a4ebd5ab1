package io.outboxcdc.pipeline.connect;

import com.sun.net.httpserver.HttpServer;
import io.outboxcdc.pipeline.operation.OperationException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Tests the client against canned responses that a real worker gives only rarely. */
class ConnectClientTest {

    private record Answer(int status, String body) {}

    private final Deque<Answer> answers = new ArrayDeque<>();
    private final List<String> requests = new CopyOnWriteArrayList<>();
    private final List<String> logins = new CopyOnWriteArrayList<>();
    private HttpServer server;
    private ConnectClient rest;

    @BeforeEach
    void start() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            requests.add(exchange.getRequestMethod() + " " + exchange.getRequestURI());
            logins.addAll(exchange.getRequestHeaders().getOrDefault("Authorization", List.of()));
            Answer answer = answers.size() > 1 ? answers.remove() : answers.element();
            byte[] body = answer.body().getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(answer.status(), body.length == 0 ? -1 : body.length);
            exchange.getResponseBody().write(body);
            exchange.close();
        });
        server.start();
        rest = new ConnectClient(
                URI.create("http://127.0.0.1:" + server.getAddress().getPort() + "/"));
    }

    @AfterEach
    void stop() {
        server.stop(0);
    }

    @Test
    void retriesARequestDuringARebalance() {
        answers.add(new Answer(409, "{\"message\": \"rebalance in progress\"}"));
        answers.add(new Answer(409, "{\"message\": \"rebalance in progress\"}"));
        answers.add(new Answer(201, "{}"));

        rest.put("orders", "{\"tasks.max\": \"1\"}");

        assertThat(requests).hasSize(3).containsOnly("PUT /connectors/orders/config");
    }

    @Test
    void aFailedOffsetWriteIsRetriedUntilTheWorkerGivesAnotherAnswer() {
        answers.add(new Answer(500, "{\"message\": \"Failed to perform zombie fencing for source connector\"}"));
        answers.add(new Answer(500, "{\"message\": \"Failed to modify offsets for source connector orders\"}"));
        answers.add(new Answer(200, "{}"));
        answers.add(new Answer(500, "{\"message\": \"Request timed out\"}"));

        rest.send("PATCH", "/connectors/orders/offsets", Map.of());
        assertThat(requests).hasSize(3).containsOnly("PATCH /connectors/orders/offsets");

        assertThatThrownBy(() -> rest.deleteOffsets("orders")).hasMessageContaining("HTTP 500");
        assertThat(requests).containsOnlyOnce("DELETE /connectors/orders/offsets");
    }

    @Test
    void aNameThatIsTakenIsRefusedAtOnce() {
        answers.add(new Answer(409, "{\"message\": \"Connector orders already exists\"}"));

        assertThatThrownBy(() -> rest.createStopped("orders", Map.of()))
                .isInstanceOf(ConnectRestException.class)
                .hasMessageContaining("Connector orders already exists");
        assertThat(requests).containsExactly("POST /connectors");
    }

    @Test
    void aLoginGoesWithEachRequestAndARefusedOneIsNamed() {
        answers.add(new Answer(401, ""));
        ConnectClient other = new ConnectClient(
                URI.create("http://127.0.0.1:" + server.getAddress().getPort()),
                Optional.of("deployer"),
                Optional.of("secret"),
                ConnectClient.CHANGE_TIMEOUT);

        assertThatThrownBy(other::names)
                .isInstanceOf(ConnectRestException.class)
                .hasMessageContaining("authentication failed");
        assertThat(logins).containsExactly("Basic ZGVwbG95ZXI6c2VjcmV0");
    }

    @Test
    void aConnectorIsStoppedWhenItHasNoTaskLeft() {
        answers.add(new Answer(202, ""));
        answers.add(new Answer(200, status("RUNNING")));
        answers.add(new Answer(200, "{\"name\": \"orders\", \"connector\": {\"state\": \"STOPPED\"}, \"tasks\": []}"));

        rest.stop("orders");

        assertThat(requests)
                .containsExactly(
                        "PUT /connectors/orders/stop",
                        "GET /connectors/orders/status",
                        "GET /connectors/orders/status");
    }

    @Test
    void aRefusalCarriesTheWorkersReason() {
        answers.add(new Answer(400, "{\"error_code\": 400, \"message\": \"slot.name is missing\"}"));

        assertThatThrownBy(() -> rest.put("orders", "{}"))
                .isInstanceOf(ConnectRestException.class)
                .hasMessageContaining("refused PUT /connectors/orders/config (HTTP 400): slot.name is missing");
    }

    @Test
    void aRefusalWithoutABodyIsStillASentence() {
        answers.add(new Answer(500, ""));

        assertThatThrownBy(() -> rest.put("orders", "{}"))
                .isInstanceOf(ConnectRestException.class)
                .hasMessageContaining("(HTTP 500): no reason given");
    }

    @Test
    void waitsWhileTheWorkerKnowsNoStatus() {
        answers.add(new Answer(404, "{\"message\": \"No status found\"}"));
        answers.add(new Answer(200, status("UNASSIGNED")));
        answers.add(new Answer(200, status("RUNNING")));

        new TaskWait(rest, "orders", Duration.ofSeconds(10)).untilRunning();

        assertThat(requests).hasSize(3);
    }

    @Test
    void aTimeoutReportsTheLastStatus() {
        answers.add(new Answer(200, status("UNASSIGNED")));

        assertThatThrownBy(new TaskWait(rest, "orders", Duration.ofSeconds(1))::untilRunning)
                .isInstanceOf(OperationException.class)
                .hasMessage("Connector orders is not running after 1 s: connector RUNNING, task 0 UNASSIGNED.");
    }

    @Test
    void aRedirectOrALoginPageIsNotAnAcceptedChange() {
        answers.add(new Answer(302, ""));
        answers.add(new Answer(200, "<html>Sign in</html>"));

        assertThatThrownBy(() -> rest.put("orders", "{}")).hasMessageContaining("HTTP 302");
        assertThatThrownBy(() -> rest.resume("orders")).hasMessageContaining("not from Kafka Connect");
    }

    @Test
    void aRejectedSecretIsRedacted() {
        answers.add(new Answer(400, "{\"message\": \"Invalid value hush for configuration database.password\"}"));

        assertThatThrownBy(() -> rest.put("orders", "{}"))
                .hasMessageContaining("database.password")
                .hasMessageNotContaining("hush");
    }

    @Test
    void aWorkerWithoutAHealthEndpointIsReadyWhenItListsConnectors() {
        answers.addAll(List.of(new Answer(404, ""), new Answer(200, "[]"), new Answer(404, "")));

        assertThat(rest.isReady()).isTrue();
        assertThat(rest.isReady()).as("404 for everything, as during startup").isFalse();
    }

    @Test
    void encodesNames() {
        answers.add(new Answer(404, "{\"message\": \"No status found\"}"));

        assertThat(rest.status("a b/c")).isEmpty();
        assertThat(requests).containsExactly("GET /connectors/a%20b%2Fc/status");
    }

    @Test
    void aWorkerThatIsNotThereIsNamed() {
        server.stop(0);

        assertThat(rest.isReady()).isFalse();
        assertThatThrownBy(rest::names)
                .isInstanceOf(ConnectRestException.class)
                .hasMessageContaining("does not answer: connection refused")
                .hasMessageContaining("127.0.0.1:" + server.getAddress().getPort());
    }

    @Test
    void aConfigurationThatIsNotJsonIsRefusedWithoutQuotingIt() {
        assertThatThrownBy(() -> rest.put("orders", "{\"database.password\": secret}"))
                .isInstanceOf(OperationException.class)
                .hasMessageStartingWith("The configuration is not JSON")
                .hasMessageNotContaining("secret");
        assertThatThrownBy(() -> rest.put("orders", "[]")).hasMessage("The configuration is not a JSON object.");
    }

    private static String status(String taskState) {
        return """
                {"name": "orders", "connector": {"state": "RUNNING", "worker_id": "w:1"},
                 "tasks": [{"id": 0, "state": "%s", "worker_id": "w:1"}]}
                """.formatted(taskState);
    }
}
