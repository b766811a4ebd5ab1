package io.outboxcdc.pipeline.connect.reader;

import com.sun.net.httpserver.HttpServer;
import io.outboxcdc.pipeline.connect.ConnectClient;
import io.outboxcdc.pipeline.connect.ConnectRestException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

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

/** Which tasks are started one by one when a worker refuses to restart their connector. That it helps is tested on a real worker. */
class RefusedRestartTest {

    private static final String FENCED = "Failed to perform fencable send to config topic";
    private static final String TASKS = "/connectors/outbox/tasks/";

    private final HttpServer worker;
    private final List<String> requests = new CopyOnWriteArrayList<>();

    RefusedRestartTest() throws IOException {
        worker = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    }

    @AfterEach
    void stop() {
        worker.stop(0);
    }

    @ParameterizedTest
    @ValueSource(strings = {FENCED, "Cannot produce to config topic without claiming write privileges first"})
    void aFencedLeaderGetsOneRestartRequestPerTask(String reason) {
        refusing(reason, "FAILED").restart("outbox", false);

        assertThat(requests).endsWith(TASKS + "0/restart", TASKS + "1/restart");
    }

    @Test
    void aTaskThatRunsIsLeftAloneWhenOnlyFailedOnesAreMeant() {
        refusing(FENCED, "FAILED").restart("outbox", true);

        assertThat(requests).contains(TASKS + "1/restart").doesNotContain(TASKS + "0/restart");
    }

    @Test
    void whereNoTaskIsMeantTheRefusalIsReported() {
        ConnectClient connect = refusing(FENCED, "RUNNING");

        assertThatExceptionOfType(ConnectRestException.class)
                .isThrownBy(() -> connect.restart("outbox", true))
                .withMessageContaining(FENCED);
    }

    /** The worker may still come to the first request. */
    @Test
    void anotherRefusalStartsNoTask() {
        ConnectClient connect = refusing("Request timed out", "FAILED");

        assertThatExceptionOfType(ConnectRestException.class).isThrownBy(() -> connect.restart("outbox", false));
        assertThat(requests).hasSize(1);
    }

    private ConnectClient refusing(String reason, String stateOfSecondTask) {
        answer("/connectors/outbox/restart", 500, "{\"message\": \"" + reason + "\"}");
        answer("/connectors/outbox/status", 200, """
                {"tasks": [{"id": 0, "state": "RUNNING"}, {"id": 1, "state": "%s"}]}""".formatted(stateOfSecondTask));
        answer(TASKS, 200, "{}");
        worker.start();
        URI url = URI.create("http://127.0.0.1:" + worker.getAddress().getPort());
        return new ConnectClient(url, Optional.empty(), Optional.empty(), ConnectReader.TIMEOUT);
    }

    private void answer(String path, int status, String json) {
        worker.createContext(path, exchange -> {
            requests.add(exchange.getRequestURI().getPath());
            byte[] body = json.getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(status, body.length);
            exchange.getResponseBody().write(body);
            exchange.close();
        });
    }
}
