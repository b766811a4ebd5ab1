package io.outboxcdc.it.recovery;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

import static java.nio.charset.StandardCharsets.UTF_8;

/** Forwards requests to a Connect worker, one at a time. */
final class ConnectProxy implements AutoCloseable {
    private final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final URI worker;
    private final Predicate<String> admitsPath;
    private final UnaryOperator<String> rewriteResponse;
    private final HttpServer server;

    /** A request whose path is not admitted fails with status 500. */
    ConnectProxy(URI worker, Predicate<String> admitsPath, UnaryOperator<String> rewriteResponse) throws IOException {
        this.worker = worker;
        this.admitsPath = admitsPath;
        this.rewriteResponse = rewriteResponse;
        server = HttpServer.create(new InetSocketAddress("localhost", 0), 0);
        server.createContext("/", this::forward);
        server.start();
    }

    String url() {
        return "http://localhost:" + server.getAddress().getPort();
    }

    @Override
    public void close() {
        server.stop(0);
    }

    private void forward(HttpExchange exchange) throws IOException {
        try (exchange) {
            if (!admitsPath.test(exchange.getRequestURI().getPath())) {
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
            String body = rewriteResponse.apply(response.body());
            exchange.sendResponseHeaders(response.statusCode(), body.isEmpty() ? -1 : 0);
            if (!body.isEmpty()) {
                exchange.getResponseBody().write(body.getBytes(UTF_8));
            }
        }
    }
}
