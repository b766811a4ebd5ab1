package io.outboxcdc.it.platforms;

import io.outboxcdc.it.faults.WorkerInstallation;
import io.outboxcdc.it.fixture.ConnectorVariant;
import io.outboxcdc.it.fixture.DocumentedBlocks;
import io.outboxcdc.it.fixture.Outboxctl;
import io.outboxcdc.it.fixture.ReleasedBuild;
import io.outboxcdc.it.fixture.Releases;
import io.outboxcdc.it.fixture.SharedPipeline;
import io.outboxcdc.it.fixture.Shell;
import io.outboxcdc.it.fixture.TestHome;
import io.outboxcdc.it.fixture.Topics;
import io.outboxcdc.pipeline.connect.ReportedState;
import io.outboxcdc.stack.JvmProfile;
import io.outboxcdc.stack.LocalStack;
import io.outboxcdc.stack.StackOptions;
import io.outboxcdc.stack.StartupProgress;
import org.apache.commons.io.FileUtils;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;

/** MySQL or MariaDB, a broker and a worker, installed as the manual describes. */
public final class MySqlPipeline implements AutoCloseable {

    public static final String EVENTS = "outbox.event.Order";
    public static final String LETTERS = "outbox.dead-letter";
    private static final String SCRIPT = "connector-configs/mysql/outbox.sql";

    public record Message(String key, String value, Map<String, String> headers, long timestamp) {
        public String id() {
            return headers.get("id");
        }
    }

    public final MySqlServer server;
    public final Map<String, String> settings = new HashMap<>(ConnectorVariant.shipped("mysql/outbox-connector.json"));
    private final Path folder;
    private final Path plugin;
    private final String discovery;
    private final WorkerInstallation worker;
    private Path build;
    private LocalStack stack;
    private Topics topics;

    public MySqlPipeline(MySqlServer.Flavor flavor, Path folder) throws Exception {
        this.folder = folder;
        server = new MySqlServer(flavor, folder);
        worker = WorkerInstallation.in(folder.resolve("home"));
        // Covers Connect's default as well as the shipped mode, which is faster.
        discovery = flavor == MySqlServer.Flavor.MYSQL ? "hybrid_warn" : "service_load";
        plugin = Files.createDirectories(
                folder.resolve("plugins/" + flavor.name().toLowerCase(Locale.ROOT)));
        settings.putAll(ConnectorVariant.DEAD_LETTERS); // every hundredth row of these tests is invalid
        if (flavor == MySqlServer.Flavor.MARIADB) {
            settings.put("connector.class", "io.debezium.connector.mariadb.MariaDbConnector");
        }
        use(TestHome.path(), System.getProperty("debezium.version"));
    }

    /** Takes the router and the table script from a built checkout. The worker must not be running. */
    public void use(Path build, String debezium) throws IOException, InterruptedException {
        this.build = build;
        Releases.install(worker, Releases.newestConnectFor(debezium), Releases.CURRENT);
        Path name = plugin.getFileName();
        FileUtils.cleanDirectory(plugin.toFile());
        String jars = Releases.fetch(
                name + "-" + debezium, "copy-dependencies", "binlog.connector=" + name, "debezium.version=" + debezium);
        FileUtils.copyDirectory(Path.of(jars).toFile(), plugin.toFile());
        Files.copy(ReleasedBuild.routerJar(build), plugin.resolve("router.jar"));
    }

    /** Starts everything but the connector. */
    public void start(JvmProfile jvms) throws Exception {
        server.start();
        server.sql("mysql", "CREATE DATABASE `" + MySqlServer.DATABASE + "`");
        applyScript();
        String account =
                DocumentedBlocks.in("docs/how-to/use-mysql.md", "Install", "sh").get(0);
        String printed = Shell.run("mysql() { cat; }\n" + account + "\necho $OUTBOX_DB_PASSWORD", Map.of())
                .strip();
        String password = printed.substring(printed.lastIndexOf('\n') + 1);
        server.sql(printed.substring(0, printed.lastIndexOf('\n')));
        SharedPipeline.stopIdle();
        stack = LocalStack.start(
                StackOptions.of(worker.home())
                        .withJvms(jvms)
                        .withWorkerSettings(Map.of(
                                "plugin.discovery",
                                discovery,
                                "plugin.path",
                                plugin.getParent().toString(),
                                "exactly.once.source.support",
                                "disabled",
                                "config.providers.file.param.allowed.paths",
                                folder.toString())),
                StartupProgress.SILENT);
        stack.postgresProcess().orElseThrow().stop();
        topics = new Topics(stack.bootstrapServers());
        // The worker's environment names the stack's PostgreSQL.
        Path variables = Files.write(
                folder.resolve("variables"),
                List.of(
                        "OUTBOX_DB_HOST=127.0.0.1",
                        "OUTBOX_DB_PORT=" + server.port,
                        "OUTBOX_DB_NAME=" + MySqlServer.DATABASE,
                        "OUTBOX_DB_USER=outbox_cdc",
                        "OUTBOX_DB_PASSWORD=" + password,
                        "OUTBOX_KAFKA_SERVERS=" + stack.bootstrapServers()));
        settings.replaceAll((key, value) -> value.replace("${env:", "${file:" + variables + ":"));
    }

    public void applyScript() throws Exception {
        server.sql(Files.readString(build.resolve(SCRIPT)));
    }

    public static String script() throws IOException {
        return Files.readString(TestHome.path().resolve(SCRIPT));
    }

    public static String documentedSql(String heading, int block) {
        return DocumentedBlocks.in("docs/how-to/use-mysql.md", heading, "sql").get(block);
    }

    /** One statement for the events with these numbers, over 50 aggregates. Every hundredth has an illegal type. */
    public static String insert(int from, int to) {
        return IntStream.range(from, to)
                .mapToObj(n -> "('%d', '%s', '%d', 'Placed', JSON_OBJECT('text', REPEAT('x', 228)))"
                        .formatted(n, isInvalid(n) ? "no topic" : "Order", n % 50))
                .collect(Collectors.joining(
                        ",",
                        "INSERT INTO outbox (id, aggregate_type, aggregate_id, event_type, payload) VALUES ",
                        ";\n"));
    }

    public static boolean isInvalid(int number) {
        return number % 100 == 99;
    }

    public LocalStack stack() {
        return stack;
    }

    public String deploy() throws Exception {
        return outboxctl(
                0,
                "deploy",
                Files.writeString(folder.resolve("connector.json"), ConnectorVariant.json(settings))
                        .toString());
    }

    public String outboxctl(int exitCode, String... arguments) {
        Map<String, String> environment = Map.of(
                "CONNECT_URL", stack.connectUrl().toString(), "KAFKA_BOOTSTRAP_SERVERS", stack.bootstrapServers());
        return Outboxctl.run(environment, arguments).expect(exitCode).text();
    }

    public List<Message> read(String topic) {
        return topics.records(topic).stream()
                .map(record -> {
                    Map<String, String> headers = new HashMap<>();
                    record.headers().forEach(header -> headers.put(header.key(), new String(header.value(), UTF_8)));
                    return new Message(
                            new String(record.key(), UTF_8),
                            new String(record.value(), UTF_8),
                            headers,
                            record.timestamp());
                })
                .toList();
    }

    /** Returns the whole topic once it has this many distinct ids. */
    public List<Message> awaitIds(String topic, int count) {
        await(topic + " has " + count + " ids")
                .pollInSameThread()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(500))
                .atMost(Duration.ofSeconds(90))
                .until(
                        () -> {
                            stack.connect().status("outbox").ifPresent(ReportedState::throwIfFailed);
                            return read(topic).stream()
                                    .map(Message::id)
                                    .distinct()
                                    .count();
                        },
                        found -> found >= count);
        return read(topic);
    }

    @Override
    public void close() throws IOException {
        try (server;
                LocalStack started = stack;
                Topics reader = topics) {
            if (started != null) {
                Files.copy(
                        started.connectProcess().log(),
                        TestHome.path().resolve("integration-tests/target/mysql-worker-" + server.port + ".log"));
            }
        }
    }
}
