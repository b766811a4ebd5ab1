package io.outboxcdc.pipeline.connect;

import com.sun.net.httpserver.HttpServer;
import io.outboxcdc.pipeline.connect.WorkerAnswer.Demand;
import io.outboxcdc.sql.internal.task.ServerIdentity;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;

import static org.assertj.core.api.Assertions.assertThat;

/** What a failed validation request says about a connector's login. */
class WorkerAnswerTest {

    private static final String OURS = "io.outboxcdc.router.OutboxConnector";
    private static final String DEBEZIUM = "io.debezium.connector.postgresql.PostgresConnector";
    private static final ServerIdentity OWN = new ServerIdentity(Instant.EPOCH, false, "shop");

    private final HttpServer worker;

    WorkerAnswerTest() throws IOException {
        worker = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        worker.start();
    }

    @AfterEach
    void stop() {
        worker.stop(0);
    }

    /** A login that hangs ends this way when the worker or its proxy gives up first. */
    @ParameterizedTest
    @ValueSource(ints = {500, 502, 504})
    void aServerErrorIsNoEvidenceOfALogin(int status) {
        answer(OURS, status, "{\"message\": \"Request timed out\"}");

        WorkerAnswer answer = ask(OURS);

        assertThat(answer.objection(OWN, Demand.A_LOGIN)).get().asString().contains("--connector");
        assertThat(answer.objection(OWN, Demand.NO_OTHER_SERVER)).isEmpty();
    }

    @Test
    void aProxyThatForbidsValidationBlocksNothing() {
        answer(OURS, 403, "{\"message\": \"Forbidden\"}");

        assertThat(ask(OURS).objection(OWN, Demand.A_LOGIN)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {400, 500})
    void debeziumsClassAnswersOnAWorkerThatLacksOurs(int status) {
        answer(OURS, status, "{\"message\": \"Failed to find any class that implements Connector\"}");
        answer(DEBEZIUM, 200, """
                {"configs": [{"value": {"name": "database.hostname", "errors": []}}]}""");

        assertThat(ask(DEBEZIUM).objection(OWN, Demand.A_LOGIN)).isEmpty();
    }

    private WorkerAnswer ask(String connectorClass) {
        URI url = URI.create("http://127.0.0.1:" + worker.getAddress().getPort());
        ConnectClient connect = new ConnectClient(url, Optional.empty(), Optional.empty(), Duration.ofSeconds(5));
        Map<String, String> settings = Map.of(
                "connector.class", connectorClass,
                "transforms", "outbox",
                "transforms.outbox.type", "io.outboxcdc.router.OutboxRouter");
        return WorkerAnswer.ask(connect, "outbox", settings);
    }

    private void answer(String connectorClass, int status, String json) {
        worker.createContext("/connector-plugins/" + connectorClass, exchange -> {
            byte[] body = json.getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(status, body.length);
            exchange.getResponseBody().write(body);
            exchange.close();
        });
    }
}
