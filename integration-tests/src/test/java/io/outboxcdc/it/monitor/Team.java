package io.outboxcdc.it.monitor;

import io.outboxcdc.it.fixture.CommandResult;
import io.outboxcdc.it.fixture.ConnectProxy;
import io.outboxcdc.it.fixture.ConnectorVariant;
import io.outboxcdc.it.fixture.DiscoveredPipelines;
import io.outboxcdc.it.fixture.Outboxctl;
import io.outboxcdc.it.fixture.TestStacks;
import io.outboxcdc.it.fixture.Topics;
import io.outboxcdc.it.sql.fixture.PostgresVersion;
import io.outboxcdc.it.sql.fixture.TestServer;
import io.outboxcdc.sql.SqlScripts;
import io.outboxcdc.stack.LocalStack;

import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;

import static io.outboxcdc.it.fixture.DiscoveredPipelines.eventually;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * A team with its own server on a shared worker. All teams have the same database, slot and publication names. The worker and the
 * commands know the server by different addresses, which outlast a restore.
 */
final class Team implements AutoCloseable {
    private static final AtomicInteger TEAMS = new AtomicInteger();

    final String connector;
    final Map<String, String> environment = new HashMap<>();

    /** Also its {@code topic.prefix}, so that it finds no offset of an earlier test. */
    private final String topic = "team" + TEAMS.incrementAndGet();

    private final LocalStack stack;
    private final ConnectProxy connect;
    private final Set<String> changed = ConcurrentHashMap.newKeySet();
    private final List<Outboxctl> services = new ArrayList<>();
    private final int commandPort;
    private volatile TestServer server;
    private volatile boolean validates = true;
    private boolean up = true;

    /** Starts a server on what is in {@code data}, or on a new database. */
    Team(LocalStack stack, String connector, Path data) throws IOException {
        this.stack = stack;
        this.connector = connector;
        this.server = TestServer.start(PostgresVersion.PG18, data);
        this.connect = new ConnectProxy(stack.connectUrl(), this::admit, UnaryOperator.identity());
        this.commandPort = stack.proxy().forward(() -> server.port());
        environment.put("JDBC_URL", "jdbc:postgresql://127.0.0.1:" + commandPort + "/postgres?user=postgres");
        environment.put("CONNECT_URL", connect.url());
    }

    TestServer server() {
        return server;
    }

    int commandPort() {
        return commandPort;
    }

    Team install() throws SQLException {
        return install(SqlScripts.bundled());
    }

    Team install(SqlScripts scripts) throws SQLException {
        try (Connection connection = server.connect()) {
            scripts.applyTo(connection);
        }
        return this;
    }

    Team deploy(Map<String, String> changes) throws SQLException {
        Map<String, String> settings = ConnectorVariant.shipped("minimal/outbox-connector.json");
        settings.putAll(Map.of(
                "database.port", String.valueOf(stack.proxy().forward(() -> server.port())),
                "database.dbname", "postgres",
                "topic.prefix", topic,
                "errors.max.retries", "0",
                "topic.creation.default.partitions", "1",
                "topic.creation.default.replication.factor", "1"));
        settings.putAll(changes);
        stack.connect().put(connector, ConnectorVariant.json(settings));
        assertDelivers();
        return this;
    }

    void stopServer() throws IOException {
        if (up) {
            up = false;
            server.close();
        }
    }

    void startServer(Path data) throws IOException {
        replaceServer(TestServer.start(PostgresVersion.PG18, data));
    }

    void replaceServer(TestServer other) throws IOException {
        stopServer();
        server = other;
        up = true;
    }

    CommandResult run(String command) {
        return Outboxctl.run(withKafka(), command.split(" ", -1));
    }

    /** Ends its earlier recovery service, if there is one. */
    Outboxctl watch() throws IOException, InterruptedException {
        stopServices();
        services.add(Outboxctl.startWith(withKafka(), "slot", "recover", "--watch", "--interval=1s"));
        return services.get(0);
    }

    DiscoveredPipelines monitor(Path folder, String... options) throws Exception {
        return DiscoveredPipelines.start(folder.resolve("monitor-" + topic), environment, options);
    }

    /** From now on, its commands get no answer from the worker, as with an earlier command. */
    void forbidValidation() {
        connect.refuseWith(403);
        validates = false;
    }

    /** From now on, a validation ends as it does when a gateway gives up on the worker's login. */
    void timeOutValidation() {
        connect.refuseWith(504);
        validates = false;
    }

    /** The connectors whose state its commands and services have changed. An offset can change only after a stop. */
    Set<String> changedConnectors() {
        return Set.copyOf(changed);
    }

    String status() {
        return stack.connect().status(connector).orElseThrow().toString();
    }

    boolean hasFailed() {
        return status().contains("FAILED");
    }

    void fail() throws SQLException {
        server.run("SELECT pg_terminate_backend(active_pid) FROM pg_replication_slots");
        eventually(() -> assertThat(hasFailed()).isTrue());
    }

    UUID write() throws SQLException {
        UUID id = UUID.randomUUID();
        server.run(
                "INSERT INTO outbox (id, aggregate_type, aggregate_id, event_type, payload) VALUES ('%s', '%s', '1', 'Placed', '{}')"
                        .formatted(id, topic));
        return id;
    }

    void assertDelivers() throws SQLException {
        assertArrive(List.of(write()));
    }

    void assertArrive(List<UUID> ids) {
        try (Topics topics = new Topics(stack.bootstrapServers())) {
            topics.await("outbox.event." + topic, ids.get(ids.size() - 1), TestStacks.SOON);
            assertThat(topics.idsOf("outbox.event." + topic)).containsSubsequence(ids);
        }
    }

    @Override
    public void close() throws IOException {
        try (connect) {
            stopServices();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            stopServer();
        }
    }

    private void stopServices() throws InterruptedException {
        for (Outboxctl service : services) {
            service.interrupt();
        }
        services.clear();
    }

    private Map<String, String> withKafka() {
        Map<String, String> all = new HashMap<>(environment);
        all.put("KAFKA_BOOTSTRAP_SERVERS", stack.bootstrapServers());
        return all;
    }

    private boolean admit(String path) {
        if (path.matches("/connectors/.*/(pause|stop|resume|restart)")) {
            changed.add(path.split("/", -1)[2]);
        }
        return validates || !path.endsWith("/validate");
    }
}
