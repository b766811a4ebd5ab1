package io.outboxcdc.it.routing;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.outboxcdc.it.fixture.Releases;
import io.outboxcdc.it.fixture.ReservedPorts;
import io.outboxcdc.it.fixture.TestHome;
import io.outboxcdc.stack.StackOptions;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;

/** The real registry, in memory, behind a gateway that a test can take down without losing the schemas. */
public final class ApicurioRegistry implements AutoCloseable {

    private static final String VERSION = "2.3.1.Final";
    private static final String API = "/apis/registry/v2";

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final int port = ReservedPorts.next();
    private final int gatewayPort = ReservedPorts.next();
    private final Process process;
    private HttpServer gateway;

    public ApicurioRegistry(Path folder) throws IOException, InterruptedException {
        String app = Releases.fetch(
                "apicurio-registry-" + VERSION,
                "unpack",
                "artifact=io.apicurio:apicurio-registry-app:" + VERSION + ":tar.gz:all");
        resume();
        process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx384m",
                        "-XX:TieredStopAtLevel=1",
                        "-Dquarkus.http.host=127.0.0.1",
                        "-Dquarkus.http.port=" + port,
                        "-jar",
                        app + "/apicurio-registry-app-" + VERSION + "-runner.jar")
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve("registry.log").toFile())
                .start();
        Runtime.getRuntime().addShutdownHook(new Thread(process::destroyForcibly));
    }

    /** The options of a stack whose worker has the registry's converter. */
    public static StackOptions withConverter(Path home) throws Exception {
        Path plugins = Files.createDirectory(home.resolve("plugins"));
        Files.createSymbolicLink(plugins.resolve("apicurio"), AvroClient.plugin());
        Map<String, String> worker = Map.of(
                "plugin.discovery",
                "hybrid_warn",
                "plugin.path",
                TestHome.path().resolve("demo/local-stack/target/runtime/plugins") + "," + plugins);
        return TestHome.options().withWorkerSettings(worker);
    }

    public String url() {
        return "http://127.0.0.1:" + gatewayPort + API;
    }

    public void awaitReady() {
        await().atMost(Duration.ofMinutes(2))
                .ignoreExceptions()
                .until(() -> call("GET", "/admin/rules", "").isArray());
    }

    JsonNode call(String method, String path, String json) throws IOException, InterruptedException {
        HttpResponse<String> response = http.send(
                request(method, API + path, json.getBytes(UTF_8))
                        .header("Content-Type", "application/json")
                        .build(),
                HttpResponse.BodyHandlers.ofString());
        if (response.statusCode() >= 300) {
            throw new IOException(response + ": " + response.body());
        }
        return new ObjectMapper().readTree(response.body());
    }

    public void refuseConnections() {
        gateway.stop(0);
    }

    public void resume() throws IOException {
        gateway = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), gatewayPort), 0);
        gateway.createContext("/", this::forward);
        gateway.start();
    }

    @Override
    public void close() {
        refuseConnections();
        process.destroyForcibly().onExit().join();
    }

    private void forward(HttpExchange exchange) throws IOException {
        try (exchange) {
            HttpRequest.Builder request = request(
                    exchange.getRequestMethod(),
                    exchange.getRequestURI().toString(),
                    exchange.getRequestBody().readAllBytes());
            exchange.getRequestHeaders().forEach((name, values) -> {
                if (name.matches("(?i)x-.*|content-type|accept")) {
                    request.header(name, values.get(0));
                }
            });
            HttpResponse<byte[]> response = http.send(request.build(), HttpResponse.BodyHandlers.ofByteArray());
            exchange.sendResponseHeaders(
                    response.statusCode(), response.body().length == 0 ? -1 : response.body().length);
            exchange.getResponseBody().write(response.body());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private HttpRequest.Builder request(String method, String path, byte[] body) {
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                .method(method, HttpRequest.BodyPublishers.ofByteArray(body));
    }
}
