package io.outboxcdc.service;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

import static org.assertj.core.api.Assertions.assertThat;

class ReadOnlyServerTest {

    private static final int SLOW = 20;

    /** An unanswered liveness probe would get a healthy program restarted. */
    @Test
    void clientsThatSendHalfARequestDoNotKeepOthersOut() throws Exception {
        List<Socket> slow = new ArrayList<>();
        try (ReadOnlyServer server =
                ReadOnlyServer.start("127.0.0.1", 0, Optional.empty(), request -> Answer.notFound())) {
            for (int i = 0; i < SLOW; i++) {
                slow.add(halfRequest(server.url()));
            }
            HttpRequest whole = HttpRequest.newBuilder(server.url())
                    .timeout(Duration.ofMinutes(1))
                    .POST(BodyPublishers.noBody())
                    .build();

            int status = HttpClient.newHttpClient()
                    .send(whole, BodyHandlers.discarding())
                    .statusCode();

            assertThat(status).isEqualTo(405);
        } finally {
            for (Socket socket : slow) {
                socket.close();
            }
        }
    }

    /** The JDK's server waits for ever for a client that does not read, unless it is told before the first one is made. */
    @Test
    void anUnreadResponseIsAbandoned() throws IOException {
        try (ReadOnlyServer server =
                ReadOnlyServer.start("127.0.0.1", 0, Optional.empty(), request -> Answer.notFound())) {
            assertThat(server.url()).isNotNull();
            assertThat(System.getProperty("sun.net.httpserver.maxRspTime")).isEqualTo("30");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "localhost:8090, 404",
        "LOCALHOST, 404",
        "127.0.0.1:8090, 404",
        "[::1]:8090, 404",
        "monitor.example, 404",
        "other.example:8090, 421",
        "localhost.other.example, 421",
        "127.0.0.1.other.example, 421"
    })
    void onLoopbackItAnswersOnlyUnderItsOwnNames(String host, int status) throws IOException {
        try (ReadOnlyServer server = ReadOnlyServer.start(
                        "127.0.0.1", 0, Optional.of("monitor.example"), request -> Answer.notFound());
                Socket socket = halfRequest(server.url())) {
            socket.getOutputStream()
                    .write(("Host: " + host + "\r\nConnection: close\r\n\r\n").getBytes(StandardCharsets.US_ASCII));

            assertThat(socket.getInputStream())
                    .asString(StandardCharsets.US_ASCII)
                    .startsWith("HTTP/1.1 " + status);
        }
    }

    private static Socket halfRequest(URI url) throws IOException {
        Socket socket = new Socket(url.getHost(), url.getPort());
        socket.getOutputStream().write("GET / HTTP/1.1\r\n".getBytes(StandardCharsets.US_ASCII));
        socket.getOutputStream().flush();
        return socket;
    }
}
