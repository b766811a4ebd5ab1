package io.outboxcdc.pipeline.connect.reader;

import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import io.outboxcdc.pipeline.Reading;
import io.outboxcdc.pipeline.connect.ConnectClient;
import io.outboxcdc.pipeline.connect.ConnectRestException;
import io.outboxcdc.sql.internal.task.ConnectorOffset;
import io.outboxcdc.sql.internal.task.Lsn;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

/** What a worker answers that is not at work, on a real connection. */
class ConnectReaderAnswersTest {

    private HttpServer server;

    @BeforeEach
    void start() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.start();
    }

    @AfterEach
    void stop() {
        server.stop(0);
    }

    @Test
    void aStartingWorkerIsRetriedAndNeverTakenForAMissingConnector() {
        AtomicInteger requests = new AtomicInteger();
        answer(exchange -> {
            int request = requests.incrementAndGet();
            byte[] body = (request < 4
                            ? "<html>Not Found</html>"
                            : request == 4 ? "{\"slot.name\": \"a\"}" : "{\"message\": \"Connector outbox not found\"}")
                    .getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(request == 4 ? 200 : 404, body.length);
            exchange.getResponseBody().write(body);
            exchange.close();
        });
        URI url = URI.create("http://127.0.0.1:" + server.getAddress().getPort());
        ConnectClient polling = new ConnectClient(url, Optional.empty(), Optional.empty(), Duration.ofSeconds(9));
        ConnectClient retrying = new ConnectClient(url, Optional.empty(), Optional.empty(), Duration.ofMinutes(1));

        assertThatThrownBy(() -> polling.config("outbox")).isInstanceOf(ConnectRestException.class);
        assertThat(retrying.config("outbox")).contains(Map.of("slot.name", "a"));
        assertThat(retrying.config("outbox")).isEmpty();
        assertThat(requests).hasValue(5);
    }

    @Test
    void aWorkerThatDoesNotServeItsInterfaceYetIsStarting() {
        answer(exchange -> {
            byte[] page = "<html>Not Found</html>".getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(404, page.length);
            exchange.getResponseBody().write(page);
            exchange.close();
        });

        assertThat(reason()).hasValueSatisfying(why -> assertThat(why).contains("is starting"));
    }

    /** The unresolved reference matches no offset and no heartbeat topic. */
    @Test
    void aPrefixFromAConfigProviderSelectsTheHighestOffset() {
        answer(exchange -> {
            String json = exchange.getRequestURI().getPath().endsWith("/offsets")
                    ? "{\"offsets\": [{\"partition\": {\"server\": \"former\"}, \"offset\": {\"lsn_proc\": 100}},"
                            + " {\"partition\": {\"server\": \"shop\"}, \"offset\": {\"lsn_proc\": 500}}]}"
                    : "{\"outbox\": {\"info\": {\"config\": {\"topic.prefix\": \"${env:NAME}\"}}, \"status\": {}}}";
            byte[] body = json.getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(200, body.length);
            exchange.getResponseBody().write(body);
            exchange.close();
        });

        ConnectorFacts facts =
                requireNonNull(read(Set.of("outbox")).value().orElseThrow().get("outbox"));

        assertThat(facts.config()).containsEntry("topic.prefix", "shop");
        assertThat(facts.offset().value().orElseThrow().flatMap(ConnectorOffset::processed))
                .contains(new Lsn(500));
    }

    /** A proxy's login page must not count as a worker without connectors, which would resolve alerts. */
    @ParameterizedTest
    @CsvSource({"302,''", "200,''", "200,null", "200,[]"})
    void aResponseFromAnotherServiceIsNotTreatedAsEmpty(int status, String body) {
        answer(exchange -> {
            byte[] bytes = body.getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(status, bytes.length == 0 ? -1 : bytes.length);
            exchange.getResponseBody().write(bytes);
            exchange.close();
        });

        assertThat(reason()).isPresent();
    }

    @Test
    void aRequestJustBeforeARebalanceIsRetried() {
        int[] requests = {0};
        answer(exchange -> {
            boolean first = requests[0]++ == 0;
            String body = first ? "{\"message\": \"because a rebalance is expected\"}" : "{}";
            exchange.sendResponseHeaders(first ? 500 : 200, body.length());
            exchange.getResponseBody().write(body.getBytes(StandardCharsets.UTF_8));
            exchange.close();
        });
        URI url = target(Set.of()).url();
        ConnectClient client = new ConnectClient(url, Optional.empty(), Optional.empty(), Duration.ofMinutes(1));

        assertThat(client.config("outbox")).contains(Map.of());
    }

    @Test
    void aWorkerThatGivesItsReasonIsQuoted() {
        answer(exchange -> {
            byte[] reason = "{\"message\": \"a rebalance is under way\"}".getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(409, reason.length);
            exchange.getResponseBody().write(reason);
            exchange.close();
        });

        assertThat(reason())
                .hasValueSatisfying(why -> assertThat(why).endsWith("(HTTP 409): a rebalance is under way"));
    }

    /** A sample that never ends would silence the monitor. */
    @Test
    @Tag("ci")
    void aWorkerThatFreezesInTheMiddleOfItsAnswerIsGivenUp() {
        answer(exchange -> {
            exchange.sendResponseHeaders(200, 1000);
            exchange.getResponseBody().write('{');
            exchange.getResponseBody().flush();
        });

        assertThat(assertTimeoutPreemptively(Duration.ofSeconds(30), this::reason))
                .hasValueSatisfying(why -> assertThat(why).contains("does not answer"));
    }

    /** A rebalancing cluster responds slowly, which must not fail a repair. */
    @Test
    void aSlowResponseIsAwaitedUntilTheTimeout() {
        answer(exchange -> {
            LockSupport.parkNanos(Duration.ofMillis(500).toNanos());
            exchange.sendResponseHeaders(200, 2);
            exchange.getResponseBody().write("{}".getBytes(StandardCharsets.UTF_8));
            exchange.close();
        });

        assertThat(new ConnectReader(target(Set.of()), Duration.ofMillis(100))
                        .read()
                        .reason())
                .hasValueSatisfying(why -> assertThat(why).contains("does not answer"));
        assertThat(new ConnectReader(target(Set.of()), Duration.ofMinutes(1))
                        .read()
                        .value())
                .isPresent();
    }

    /** One timeout per connector would slow every sample during a Kafka outage. */
    @Test
    @Tag("ci")
    void aSilentKafkaIsWaitedForOnceAndNotForEachConnector() {
        AtomicInteger asked = new AtomicInteger();
        answer(exchange -> {
            if (exchange.getRequestURI().getPath().endsWith("/offsets")) {
                asked.incrementAndGet();
                return;
            }
            byte[] all = "{\"a\": {}, \"b\": {}, \"c\": {}}".getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(200, all.length);
            exchange.getResponseBody().write(all);
            exchange.close();
        });

        Map<String, ConnectorFacts> connectors =
                read(Set.of("a", "b", "c")).value().orElseThrow();

        assertThat(asked).hasValue(1);
        assertThat(connectors.values())
                .allSatisfy(one -> assertThat(one.offset().reason()).isPresent());
    }

    /** Reading all offsets in one sample would delay the sampling of the databases. */
    @Test
    @Tag("ci")
    void offsetsOfASlowWorkerAreReadInTurn() {
        Set<String> names = Set.of("a", "b", "c", "d", "e", "f");
        answer(exchange -> {
            if (exchange.getRequestURI().getPath().endsWith("/offsets")) {
                LockSupport.parkNanos(Duration.ofMillis(800).toNanos());
            }
            byte[] all = "{\"a\": {}, \"b\": {}, \"c\": {}, \"d\": {}, \"e\": {}, \"f\": {}}"
                    .getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(200, all.length);
            exchange.getResponseBody().write(all);
            exchange.close();
        });
        ConnectReader reader = reader(names);

        Set<String> first = told(reader);
        Set<String> second = told(reader);

        assertThat(first).isNotEmpty().hasSizeLessThan(names.size());
        assertThat(second).isNotEmpty().doesNotContainAnyElementsOf(first);
    }

    private static Set<String> told(ConnectReader reader) {
        return reader.read().value().orElseThrow().values().stream()
                .filter(one -> one.offset().value().isPresent())
                .map(ConnectorFacts::name)
                .collect(Collectors.toSet());
    }

    private void answer(HttpHandler handler) {
        server.createContext("/", handler);
    }

    private Optional<String> reason() {
        return read(Set.of("outbox")).reason();
    }

    private Reading<Map<String, ConnectorFacts>> read(Set<String> watched) {
        return reader(watched).read();
    }

    private ConnectReader reader(Set<String> watched) {
        return new ConnectReader(target(watched), ConnectReader.TIMEOUT);
    }

    private ConnectTarget target(Set<String> watched) {
        URI url = URI.create("http://127.0.0.1:" + server.getAddress().getPort());
        return new ConnectTarget("main", url, Optional.empty(), Optional.empty(), watched, Map.of(), List.of());
    }
}
