package io.outboxcdc.router;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;

import static java.nio.charset.StandardCharsets.UTF_8;

/** Gives Apicurio's real client one chosen response to every request. AvroRegistryIT runs the real registry. */
final class StubRegistry implements AutoCloseable {

    static final int DISCONNECT = 0;

    private final HttpServer server;
    private volatile int status;
    private volatile String body = "";

    StubRegistry() {
        try {
            server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        accept();
        server.createContext("/", this::respond);
        server.start();
    }

    String url() {
        return "http://localhost:" + server.getAddress().getPort() + "/apis/registry/v2";
    }

    void accept() {
        status = 200;
        body = "{\"id\": \"a\", \"version\": \"1\", \"globalId\": 1, \"contentId\": 1}";
    }

    /** Without an error name, it answers as a proxy would. */
    void refuse(int code, String error) {
        status = code;
        body = error.isEmpty()
                ? "<html>"
                : "{\"error_code\": %d, \"name\": \"%s\", \"message\": \"confidential\"}".formatted(code, error);
    }

    private void respond(HttpExchange exchange) throws IOException {
        try (exchange) {
            exchange.getRequestBody().readAllBytes();
            if (status != DISCONNECT) {
                exchange.getResponseHeaders().add("Connection", "close");
                exchange.sendResponseHeaders(status, 0);
                exchange.getResponseBody().write(body.getBytes(UTF_8));
            }
        }
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
