package io.outboxcdc.operations.deploy;

import com.sun.net.httpserver.HttpServer;
import io.outboxcdc.pipeline.connect.ConnectClient;
import io.outboxcdc.pipeline.operation.OperationException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.fail;

/** A restart stops and resumes the connector, so it must not touch one that an operator has halted. The worker is a stub. */
class ConnectorControlTest {

    @ParameterizedTest
    @CsvSource({"PAUSED, FAILED", "STOPPED, FAILED", "PAUSED, PAUSED", "PAUSED, RUNNING"})
    void aRestartRespectsAPauseOrStop(String connector, String task) throws IOException {
        byte[] connectors = """
                {"orders": {"status": {"connector": {"state": "%s"}, "tasks": [{"id": 0, "state": "%s"}]}}}""".formatted(connector, task).getBytes(StandardCharsets.UTF_8);
        List<String> methods = new CopyOnWriteArrayList<>();
        HttpServer worker = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        worker.createContext("/", exchange -> {
            try (exchange) {
                methods.add(exchange.getRequestMethod());
                exchange.sendResponseHeaders(200, connectors.length);
                exchange.getResponseBody().write(connectors);
            }
        });
        worker.start();
        try {
            URI url = URI.create("http://127.0.0.1:" + worker.getAddress().getPort());
            ConnectorControl control = new ConnectorControl(
                    new ConnectClient(url, Optional.empty(), Optional.empty(), ConnectClient.CHANGE_TIMEOUT),
                    name -> fail("The offset is not needed."),
                    Optional.empty());

            assertThatExceptionOfType(OperationException.class)
                    .isThrownBy(() -> control.restart("orders"))
                    .withMessageContainingAll(connector, "outboxctl resume --connector orders");
            assertThat(methods).containsOnly("GET");
        } finally {
            worker.stop(0);
        }
    }
}
