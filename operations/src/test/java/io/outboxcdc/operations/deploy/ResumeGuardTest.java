package io.outboxcdc.operations.deploy;

import com.sun.net.httpserver.HttpServer;
import io.outboxcdc.pipeline.connect.ConnectClient;
import io.outboxcdc.pipeline.operation.OperationException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** A failed deployment resumes the connector that it stopped, or reports that it could not. The worker is a stub. */
class ResumeGuardTest {

    private final List<String> requests = new CopyOnWriteArrayList<>();
    private volatile int answerToResume = 202;
    private HttpServer worker;
    private ConnectClient connect;

    @BeforeEach
    void start() throws IOException {
        worker = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        worker.createContext("/", exchange -> {
            String path = exchange.getRequestURI().getPath();
            requests.add(path);
            if (path.endsWith("/status")) {
                exchange.sendResponseHeaders(404, 0);
                exchange.getResponseBody().write("{\"message\": \"No status found\"}".getBytes(StandardCharsets.UTF_8));
            } else {
                exchange.sendResponseHeaders(path.endsWith("/resume") ? answerToResume : 204, -1);
            }
            exchange.close();
        });
        worker.start();
        connect = new ConnectClient(
                URI.create("http://127.0.0.1:" + worker.getAddress().getPort()),
                Optional.empty(),
                Optional.empty(),
                ConnectClient.CHANGE_TIMEOUT);
    }

    @AfterEach
    void stop() {
        worker.stop(0);
    }

    @Test
    void aConnectorThatWasStoppedIsStartedWhenTheChangeFails() {
        assertThatThrownBy(() -> change("offsets cannot be read")).hasMessage("offsets cannot be read");

        assertThat(requests).last().isEqualTo("/connectors/orders/resume");
    }

    @Test
    void oneThatCannotBeStartedIsNamedBesideWhatFailed() {
        answerToResume = 500;

        assertThatThrownBy(() -> change("offsets cannot be read"))
                .hasMessage("offsets cannot be read")
                .satisfies(failure -> assertThat(failure.getSuppressed())
                        .singleElement()
                        .asString()
                        .contains("connector orders is stopped", "outboxctl resume --connector orders"));
    }

    @Test
    void aResumedConnectorIsLeftAlone() {
        try (ResumeGuard connector = new ResumeGuard(connect, "orders", true)) {
            connector.resume();
        }

        assertThat(requests).containsExactly("/connectors/orders/resume");
    }

    private void change(String failure) {
        try (ResumeGuard connector = new ResumeGuard(connect, "orders", false)) {
            connector.stop();
            throw new OperationException(failure);
        }
    }
}
