package io.outboxcdc.it;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.sun.net.httpserver.HttpServer;
import io.outboxcdc.monitor.SlotMonitor;
import io.outboxcdc.stack.ConnectRest;
import io.outboxcdc.stack.ConnectorStatus;
import io.outboxcdc.stack.OutboxPipeline;
import io.outboxcdc.stack.PostgresAddress;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URL;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** A pipeline, the monitor that watches it as outbox_monitor, and a webhook that takes its alerts. */
final class WatchedPipeline implements AutoCloseable {

    static final String PASSWORD = "OUTBOX_MONITOR_PASSWORD";
    static final String SECRET = "monitor-secret-4711";
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final int FIRST_REFUSAL = 400;

    private final OutboxPipeline pipeline;
    private final Runnable release;
    private final HttpServer webhook;
    private final List<JsonNode> messages;
    private final HttpClient client = HttpClient.newHttpClient();
    private final SlotMonitor monitor;

    private WatchedPipeline(
            OutboxPipeline pipeline,
            Runnable release,
            HttpServer webhook,
            List<JsonNode> messages,
            SlotMonitor monitor) {
        this.pipeline = pipeline;
        this.release = release;
        this.webhook = webhook;
        this.messages = messages;
        this.monitor = monitor;
    }

    static WatchedPipeline start(Path folder, Map<String, String> settings) throws Exception {
        SharedPipeline shared = SharedPipeline.start();
        return watch(shared.pipeline(), shared::close, folder, settings);
    }

    /** On a stack of its own, for tests that freeze the broker or change the worker. */
    static WatchedPipeline startOwn(Path folder, Map<String, String> settings) throws Exception {
        // For so long a task that Kafka has left alone keeps its slot. By the stack's 10 s it could be gone before its
        // alert was told.
        Map<String, String> worker = Map.of("task.shutdown.graceful.timeout.ms", "60000");
        OutboxPipeline pipeline = TestStacks.start(TestHome.options().withWorkerSettings(worker));
        return watch(pipeline, pipeline::close, folder, settings);
    }

    static WatchedPipeline watch(OutboxPipeline pipeline, Runnable release, Path folder, Map<String, String> settings)
            throws Exception {
        HttpServer webhook = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        List<JsonNode> messages = new CopyOnWriteArrayList<>();
        webhook.createContext("/", exchange -> {
            messages.add(JSON.readTree(exchange.getRequestBody().readAllBytes()));
            exchange.sendResponseHeaders(200, -1);
            exchange.close();
        });
        webhook.start();
        new OutboxTable(pipeline.stack().postgres()).execute("ALTER ROLE outbox_monitor PASSWORD '" + SECRET + "'");
        Path configuration = configure(folder, settings, pipeline, webhook);
        return new WatchedPipeline(pipeline, release, webhook, messages, monitor(configuration));
    }

    /** Starts a monitor by such a file. Returns when it has taken a sample. */
    static SlotMonitor monitor(Path configuration) throws Exception {
        SlotMonitor monitor = TestMonitors.start(configuration, Map.of(PASSWORD, SECRET));
        URL status = monitor.url().resolve("api/status").toURL();
        await().atMost(Duration.ofMinutes(2))
                .until(() -> ((HttpURLConnection) status.openConnection()).getResponseCode() == 200);
        return monitor;
    }

    /** The lines of a configuration in which a later one counts in place of a former one: each option may be named once. */
    static Collection<String> lastOfEach(List<String> lines) {
        Map<String, String> last = new LinkedHashMap<>();
        lines.forEach(line -> last.put(line.substring(0, line.indexOf('=')), line));
        return last.values();
    }

    private static Path configure(
            Path folder, Map<String, String> settings, OutboxPipeline pipeline, HttpServer webhook) throws IOException {
        PostgresAddress postgres = pipeline.stack().postgres();
        List<String> lines = new ArrayList<>(List.of(
                "sample.interval=500ms",
                "http.port=0",
                "state.file=" + folder.resolve("state.json"),
                "databases=shop",
                "database.shop.jdbc.url=jdbc:postgresql://127.0.0.1:" + postgres.port() + "/" + postgres.database(),
                "database.shop.password=${env:" + PASSWORD + "}",
                "database.shop.slots=outbox",
                "database.shop.slot.outbox.connector=main/outbox",
                "connect.clusters=main",
                "connect.main.url=" + pipeline.stack().connectUrl(),
                "connect.main.kafka.bootstrap.servers=" + pipeline.stack().bootstrapServers(),
                "alert.webhook.url=http://127.0.0.1:" + webhook.getAddress().getPort() + "/",
                "alert.resolve.after=1s"));
        settings.forEach((key, value) -> lines.add(key + "=" + value));
        return Files.write(folder.resolve("monitor.properties"), lastOfEach(lines));
    }

    SlotMonitor monitor() {
        return monitor;
    }

    OutboxPipeline pipeline() {
        return pipeline;
    }

    OutboxTable outbox() {
        return new OutboxTable(pipeline.stack().postgres());
    }

    /** The only slot as {@code /api/status} shows it. */
    JsonNode slot() {
        return get(monitor.url() + "api/status").path("slots").path(0);
    }

    String state() {
        return slot().path("state").asText();
    }

    String cause() {
        return slot().path("cause").asText();
    }

    JsonNode get(String url) {
        try {
            return JSON.readTree(text(url));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    String text(String url) {
        return send(HttpRequest.newBuilder(URI.create(url)).build());
    }

    int status(String path) throws Exception {
        return client.send(
                        HttpRequest.newBuilder(URI.create(monitor.url() + path)).build(), BodyHandlers.discarding())
                .statusCode();
    }

    /** Commits the first event of a topic for a group of consumers, as soon as the topic is there. */
    void commitFirst(String group, String topic) {
        TopicPartition first = new TopicPartition(topic, 0);
        try (Admin admin = TestStacks.admin(pipeline.stack().bootstrapServers())) {
            await().atMost(Duration.ofMinutes(2))
                    .until(() -> admin.listTopics().names().get().contains(topic));
            admin.alterConsumerGroupOffsets(group, Map.of(first, new OffsetAndMetadata(1)))
                    .all()
                    .get();
        } catch (InterruptedException | ExecutionException e) {
            throw new IllegalStateException("No offset could be committed for " + group + " in " + topic, e);
        }
    }

    /** The worker's REST interface. */
    ConnectRest connect() {
        return pipeline.stack().connect();
    }

    /** Changes the connector's configuration, and returns when its new task reads the slot. */
    void reconfigure(ObjectNode config) {
        if (!connect()
                .status(OutboxPipeline.CONNECTOR)
                .map(ConnectorStatus::isRunning)
                .orElse(false)) {
            // The failure of the old task could pass for one of the new.
            connect().stop(OutboxPipeline.CONNECTOR);
        }
        TestStacks.connectorStart(pipeline.stack())
                .by(
                        () -> {
                            connect().put(OutboxPipeline.CONNECTOR, config.toString());
                            connect().resume(OutboxPipeline.CONNECTOR);
                        },
                        Duration.ofMinutes(3));
    }

    /** A new slot and no stored offset, for a connector whose slot was lost or dropped by a test. */
    void beginAnew() {
        connect().stop(OutboxPipeline.CONNECTOR);
        connect().deleteOffsets(OutboxPipeline.CONNECTOR);
        // Its reader lives a moment longer than the task.
        await().atMost(Duration.ofMinutes(3))
                .until(() -> one("SELECT count(*) FROM pg_replication_slots WHERE active")
                        .equals("0"));
        execute("SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots");
        execute("SELECT pg_create_logical_replication_slot('outbox', 'pgoutput', failover => true)");
        execute(
                "UPDATE public.outbox_slot SET registered_lsn = (SELECT confirmed_flush_lsn FROM pg_replication_slots)");
        connect().resume(OutboxPipeline.CONNECTOR);
    }

    /** Waits until all is well. A task that has failed is started again: Connect leaves it as it is. */
    void awaitHealthy(Duration atMost) {
        await().atMost(atMost).untilAsserted(() -> {
            if (connect()
                    .status(OutboxPipeline.CONNECTOR)
                    .map(ConnectorStatus::hasFailed)
                    .orElse(false)) {
                connect().restart(OutboxPipeline.CONNECTOR);
            }
            assertThat(state()).as(cause()).isEqualTo("OK");
        });
    }

    /** The connector's configuration as it is now. */
    ObjectNode connectorConfig() {
        // Refused while the workers' group settles.
        return await().atMost(Duration.ofMinutes(3))
                .ignoreExceptionsInstanceOf(IllegalStateException.class)
                .until(
                        () -> (ObjectNode) get(pipeline.stack().connectUrl() + "/connectors/outbox/config"),
                        config -> !config.isEmpty());
    }

    private String send(HttpRequest request) {
        try {
            var response = client.send(request, BodyHandlers.ofString(StandardCharsets.UTF_8));
            if (response.statusCode() >= FIRST_REFUSAL) {
                throw new IllegalStateException(
                        request.uri() + " answers " + response.statusCode() + ": " + response.body());
            }
            return response.body();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    /** What the webhook was told, as status and name. */
    List<String> told() {
        List<String> told = new ArrayList<>();
        for (JsonNode message : messages) {
            message.path("alerts")
                    .forEach(alert -> told.add(alert.path("status").asText() + " "
                            + alert.path("name").asText()));
        }
        return told;
    }

    String everythingTold() {
        return messages.toString();
    }

    void forgetTold() {
        messages.clear();
    }

    void execute(String sql) {
        try {
            outbox().execute(sql);
        } catch (SQLException e) {
            throw new IllegalStateException(sql, e);
        }
    }

    String one(String sql) {
        try {
            return outbox().text(sql);
        } catch (SQLException e) {
            throw new IllegalStateException(sql, e);
        }
    }

    @Override
    public void close() {
        monitor.close();
        webhook.stop(0);
        release.run();
    }
}
