package io.outboxcdc.it.recovery;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.concurrent.atomic.AtomicBoolean;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * A proxy for Connect that simulates a worker's departure at the first resume request. That request fails, and stopped connectors
 * are reported as unassigned until {@link #rejoin}.
 */
final class LeavingWorker implements AutoCloseable {
    private final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final AtomicBoolean hasLeft = new AtomicBoolean();
    private final URI worker;
    private final HttpServer server;
    private volatile boolean absent;

    LeavingWorker(URI worker) throws IOException {
        this.worker = worker;
        server = HttpServer.create(new InetSocketAddress("localhost", 0), 0);
        server.createContext("/", this::forward);
        server.start();
    }

    String url() {
        return "http://localhost:" + server.getAddress().getPort();
    }

    void rejoin() {
        absent = false;
    }

    @Override
    public void close() {
        server.stop(0);
    }

    private void forward(HttpExchange exchange) throws IOException {
        try (exchange) {
            if (exchange.getRequestURI().getPath().endsWith("/resume") && !hasLeft.getAndSet(true)) {
                absent = true;
                exchange.sendResponseHeaders(500, -1);
                return;
            }
            byte[] sent = exchange.getRequestBody().readAllBytes();
            HttpRequest request = HttpRequest.newBuilder(worker.resolve(exchange.getRequestURI()))
                    .header("Content-Type", "application/json")
                    .method(exchange.getRequestMethod(), HttpRequest.BodyPublishers.ofByteArray(sent))
                    .build();
            HttpResponse<String> response = client.sendAsync(request, HttpResponse.BodyHandlers.ofString())
                    .join();
            String body = absent ? response.body().replace("\"STOPPED\"", "\"UNASSIGNED\"") : response.body();
            exchange.sendResponseHeaders(response.statusCode(), body.isEmpty() ? -1 : 0);
            if (!body.isEmpty()) {
                exchange.getResponseBody().write(body.getBytes(UTF_8));
            }
        }
    }
}
