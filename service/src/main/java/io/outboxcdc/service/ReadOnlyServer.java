package io.outboxcdc.service;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.regex.Pattern;

/** An HTTP server that accepts only GET and HEAD requests. */
public final class ReadOnlyServer implements AutoCloseable {

    /** The timeout in seconds for receiving a request. The JDK reads this property when it creates its first server. */
    private static final String REQUEST_BOUND = "sun.net.httpserver.maxReqTime";

    private static final String REQUEST_SECONDS = "5";

    /** The timeout in seconds for sending a response, which the JDK reads at the same time. */
    private static final String ANSWER_BOUND = "sun.net.httpserver.maxRspTime";

    private static final String ANSWER_SECONDS = "30";
    private static final int NOT_ALLOWED = 405;
    private static final int MISDIRECTED = 421;
    private static final Pattern IP_ADDRESS = Pattern.compile("[\\d.]+|\\[.*]");

    private final HttpServer server;
    private final ExecutorService threads;
    private final Site site;
    private final List<String> names;

    /** Handles requests. Implementations must be thread-safe. */
    @FunctionalInterface
    public interface Site {

        /**
         * Returns the response to a request.
         *
         * @throws IOException when a page cannot be read; the client then gets no response
         */
        Answer at(Request request) throws IOException;
    }

    private ReadOnlyServer(HttpServer server, Site site, List<String> names) {
        this.names = names;
        this.server = server;
        this.site = site;
        this.threads = Executors.newCachedThreadPool(Daemons.named("http"));
    }

    /**
     * Starts the server.
     *
     * @param address the bind address, from the option {@code http.address}
     * @param port    the option {@code http.port}; 0 for a free one
     * @param proxy   the host name under which a proxy forwards requests to loopback
     * @throws IOException when the port cannot be used
     */
    public static ReadOnlyServer start(String address, int port, Optional<String> proxy, Site site) throws IOException {
        // Without these timeouts, a client that stalls during a request or response occupies a thread indefinitely.
        bound(REQUEST_BOUND, REQUEST_SECONDS);
        bound(ANSWER_BOUND, ANSWER_SECONDS);
        HttpServer server;
        try {
            server = HttpServer.create(new InetSocketAddress(address, port), 0);
        } catch (IOException e) {
            throw new IOException(
                    "http.address " + address + " and http.port " + port + " cannot be used: " + e.getMessage(), e);
        }
        ReadOnlyServer started = new ReadOnlyServer(server, site, List.of("localhost", address, proxy.orElse(address)));
        server.createContext("/", started::handle);
        server.setExecutor(started.threads);
        server.start();
        return started;
    }

    private static void bound(String property, String seconds) {
        if (System.getProperty(property) == null) {
            System.setProperty(property, seconds);
        }
    }

    /** The server's root URL. */
    public URI url() {
        InetSocketAddress bound = server.getAddress();
        String host = bound.getAddress().isAnyLocalAddress()
                ? "localhost"
                : bound.getAddress().getHostAddress();
        return URI.create("http://" + (host.contains(":") ? "[" + host + "]" : host) + ":" + bound.getPort() + "/");
    }

    @Override
    public void close() {
        server.stop(0);
        threads.shutdownNow();
    }

    private Answer answer(HttpExchange exchange) throws IOException {
        if (!List.of("GET", "HEAD").contains(exchange.getRequestMethod())) {
            return Answer.text(NOT_ALLOWED, "Only GET and HEAD are supported.\n");
        }
        if (hasForeignHost(exchange)) {
            return Answer.text(
                    MISDIRECTED,
                    "This server listens on loopback, and refuses other host names. Open it as localhost, or let your proxy"
                            + " send the header Host: localhost.\n");
        }
        return site.at(Request.of(exchange));
    }

    /** Any web page can point a name of its own at loopback, and would then be allowed to read the answers. */
    private boolean hasForeignHost(HttpExchange exchange) {
        String host = Objects.toString(exchange.getRequestHeaders().getFirst("Host"), "localhost")
                .replaceFirst(":\\d+$", "");
        return server.getAddress().getAddress().isLoopbackAddress()
                && !IP_ADDRESS.matcher(host).matches()
                && names.stream().noneMatch(host::equalsIgnoreCase);
    }

    private void handle(HttpExchange exchange) throws IOException {
        try (exchange) {
            String method = exchange.getRequestMethod();
            Answer answer = answer(exchange);
            Headers headers = exchange.getResponseHeaders();
            headers.set("Content-Type", answer.contentType());
            headers.set("Cache-Control", "no-store");
            headers.set("X-Content-Type-Options", "nosniff");
            headers.set(
                    "Content-Security-Policy",
                    "default-src 'self'; style-src 'self' 'unsafe-inline'; img-src 'self' data:");
            if (method.equals("HEAD")) {
                exchange.sendResponseHeaders(answer.status(), -1);
                return;
            }
            byte[] body = answer.body().getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(answer.status(), body.length == 0 ? -1 : body.length);
            exchange.getResponseBody().write(body);
        }
    }
}
