package io.outboxcdc.it.compat;

import com.fasterxml.jackson.databind.JsonNode;
import io.outboxcdc.it.faults.WorkerInstallation;
import io.outboxcdc.it.fixture.ConnectCalls;
import io.outboxcdc.it.fixture.ConnectorVariant;
import io.outboxcdc.it.fixture.ConvertedOutbox;
import io.outboxcdc.it.fixture.DocumentedBlocks;
import io.outboxcdc.it.fixture.LoggedProcess;
import io.outboxcdc.it.fixture.OutboxRow;
import io.outboxcdc.it.fixture.OutboxTable;
import io.outboxcdc.it.fixture.Outboxctl;
import io.outboxcdc.it.fixture.Prerequisite;
import io.outboxcdc.it.fixture.Releases;
import io.outboxcdc.it.fixture.RequiresProgram;
import io.outboxcdc.it.fixture.SecuredPipeline;
import io.outboxcdc.it.fixture.SharedPipeline;
import io.outboxcdc.it.fixture.TestHome;
import io.outboxcdc.it.fixture.TestStacks;
import io.outboxcdc.it.fixture.Topics;
import io.outboxcdc.it.fixture.WorkerMetrics;
import io.outboxcdc.pipeline.connect.ConnectClient;
import io.outboxcdc.pipeline.connect.ReportedState;
import io.outboxcdc.pipeline.connect.file.ShippedConnector;
import io.outboxcdc.router.SecretFileProvider;
import io.outboxcdc.stack.LocalStack;
import io.outboxcdc.stack.OutboxPipeline;
import io.outboxcdc.stack.StackOptions;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.postgresql.PGConnection;

import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.Connection;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import static io.outboxcdc.it.fixture.ConnectorVariant.ROUTER;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** The supported versions of Connect and Debezium, on real workers that share one broker and one PostgreSQL. */
@RequiresProgram("mvn")
class SupportedVersionsIT {

    private static final Duration SOON = Duration.ofSeconds(90);
    private static final String PROVIDER = "config.providers.file.class";
    private static final String DEBIANS_JAVA_17 =
            "/usr/lib/jvm/java-17-openjdk-" + (System.getProperty("os.arch").equals("amd64") ? "amd64" : "arm64");
    private static final int INVALID_ROW = 550;
    private static final List<String> EVENTS = IntStream.rangeClosed(0, 1_000)
            .filter(row -> row != INVALID_ROW)
            .mapToObj(String::valueOf)
            .toList();

    @TempDir
    static Path home;

    private static OutboxPipeline pipeline;
    private static WorkerInstallation installation;

    private String name = "";

    @AfterEach
    void stopWorker() {
        if (pipeline != null && pipeline.stack().connectProcess().isAlive()) {
            try {
                connect().delete(name);
            } finally {
                pipeline.stack().connectProcess().stop();
            }
        }
    }

    @AfterAll
    static void stop() {
        if (pipeline != null) {
            pipeline.close();
        }
    }

    @Test
    @Tag("full")
    void theArchiveRunsOnTheOldestConnect() throws Exception {
        theConnectorResumesInsideATransaction("3.7.2", Releases.CURRENT);
    }

    @Test
    @Tag("ci")
    void aWorkerOnJava17DeliversAndHolds() throws Exception {
        Path java = Path.of(System.getenv().getOrDefault("JAVA17_HOME", DEBIANS_JAVA_17), "bin", "java");
        Prerequisite.require(Files.isExecutable(java), "There is no " + java + ". Set JAVA17_HOME.");
        prepare("4.4.0", Releases.CURRENT);
        LocalStack stack = pipeline.stack();
        OutboxTable outbox = new OutboxTable(stack.postgres());
        stack.connectProcess().stop();

        try (LoggedProcess worker = LoggedProcess.start(
                        home,
                        Map.of(
                                "OUTBOX_DB_HOST", stack.postgres().host(),
                                "OUTBOX_DB_PORT",
                                        Integer.toString(stack.postgres().port()),
                                "OUTBOX_DB_NAME", stack.postgres().database(),
                                "OUTBOX_DB_USER", LocalStack.CDC_USER,
                                "OUTBOX_DB_PASSWORD", stack.cdcPassword()),
                        java.toString(),
                        "-Xmx512m",
                        "-cp",
                        installation.connectClassPath(),
                        "org.apache.kafka.connect.cli.ConnectDistributed",
                        stack.workFolder().resolve("connect/worker.properties").toString());
                Topics topics = new Topics(stack.bootstrapServers())) {
            worker.awaitUntil(connect()::isReady);
            connect().put("outbox", ConnectorVariant.json(ShippedConnector.withVariables(TestHome.path(), "OUTBOX_")));
            UUID letter = outbox.insertUnchecked(OutboxRow.of("order").headers("[]"));
            outbox.insert(OutboxRow.of("order"));

            topics.await("outbox.event.invoice", outbox.insert(OutboxRow.of("invoice")), SOON);

            assertThat(topics.idsOf("outbox.dead-letter")).contains(letter);
            assertThat(outbox.number("SELECT count(*) FROM outbox_waiting WHERE aggregate_type = 'order'"))
                    .isEqualTo(2);
            connect().delete("outbox");
        }
    }

    @Test
    @Tag("full")
    void theJarRunsOnTheOldestDebezium() throws Exception {
        theConnectorResumesInsideATransaction("3.9.2", "3.2.2.Final");
    }

    @ParameterizedTest(name = "Connect {0}, Debezium {1}")
    @Tag("full")
    @CsvSource({
        "3.8.1, current",
        "3.9.2, current",
        "4.0.2, current",
        "4.1.1, current",
        "4.3.2, current",
        "4.4.0, current",
        "4.2.2, 3.4.3.Final",
        "4.2.2, 3.7.1.Final"
    })
    void theConnectorResumesInsideATransaction(String connect, String debezium) throws Exception {
        ConnectorVariant connector = prepare(connect, debezium).withDeadLetters();
        connect().put(name, connector.with(ROUTER + "on.invalid.event", "fail").json());
        assertThat(awaitFailure()).contains("PAYLOAD_MISSING");

        Path log = pipeline.stack().connectProcess().log();
        int logged = Files.readString(log).length();
        connect().put(name, connector.json());

        assertDeliveredOnce();
        assertThat(Files.readString(log).substring(logged))
                .contains("Reading slot ")
                .doesNotContain("Cannot access the task", "Cannot read topic settings", "Cannot tune");
        assertARejectedEventBecomesALetter();
        assertOnlyTheSecretsFolderIsRead(connector);
    }

    @ParameterizedTest(name = "Connect {0}, Debezium {1}")
    @Tag("full")
    @CsvSource({"3.7.2, 2.7.4.Final", "3.9.2, 3.1.2.Final"})
    void withAnOlderDebeziumTheConnectorRefusesToStartAndTheTransformWorks(String connect, String debezium)
            throws Exception {
        ConnectorVariant connector = prepare(connect, debezium).withDeadLetters();
        String stock = "io.debezium.connector.postgresql.PostgresConnector";
        connect().put(name, connector.json());
        assertThat(awaitFailure()).contains(debezium, "connector.class", stock);

        connect().put(name, connector.withDebeziumsClass().json());

        assertDeliveredOnce();
    }

    @Test
    @Tag("full")
    void deployRefusesAnOlderDebeziumOnTheNewestConnectUntilItIsUpgraded() throws Exception {
        ConnectorVariant connector = prepare("4.4.0", "3.6.4.Final").withDeadLetters();
        Path file = Files.writeString(home.resolve("connector.json"), connector.json());
        String[] deploy = {"deploy", file.toString(), "--connector", name, "--dry-run"};
        Map<String, String> environment = TestStacks.environment(pipeline.stack());

        assertThat(Outboxctl.run(environment, deploy).expect(1).everything()).contains("[DEBEZIUM_VERSION]");

        pipeline.stack().connectProcess().stop();
        Releases.install(installation, "4.4.0", "3.7.1.Final");
        pipeline.stack().connectProcess().start();
        assertThat(Outboxctl.run(environment, deploy).everything()).doesNotContain("[DEBEZIUM_VERSION]");
        connect().put(name, connector.json());
        assertDeliveredOnce();
    }

    /** Starts a worker, and writes one transaction with an invalid row in the middle. */
    private ConnectorVariant prepare(String connect, String debezium) throws Exception {
        name = ("v" + connect + "_" + debezium.replace(".Final", "")).replace('.', '_');
        if (installation == null) {
            installation = WorkerInstallation.in(home);
        }
        Releases.install(installation, connect, debezium);
        if (pipeline == null) {
            SharedPipeline.stopIdle();
            pipeline = TestStacks.startWithoutConnector(
                    StackOptions.of(home).withWorkerSettings(Map.of(PROVIDER, documentedProvider(connect))));
        } else {
            Files.writeString(
                    pipeline.stack().workFolder().resolve("connect/worker.properties"),
                    "\n" + PROVIDER + "=" + documentedProvider(connect) + "\n",
                    StandardOpenOption.APPEND);
            pipeline.stack().connectProcess().start();
        }
        assertThat(ConnectCalls.plugins(connect()))
                .anyMatch(plugin -> plugin.version().equals(connect));

        OutboxTable database = new OutboxTable(pipeline.stack().postgres());
        ConnectorVariant connector = ConnectorVariant.named(name).with("max.batch.size", "100");
        connector.createTable(database, "jsonb");
        String rows = IntStream.rangeClosed(0, 1_000)
                .mapToObj(row ->
                        "%s,%s,1,Happened,now,%s%n".formatted(UUID.randomUUID(), name, row == INVALID_ROW ? "" : row))
                .collect(Collectors.joining());
        // Without a volatile default to evaluate, COPY gives the rows of a page one WAL position.
        try (Connection connection = database.connect()) {
            connection
                    .unwrap(PGConnection.class)
                    .getCopyAPI()
                    .copyIn(
                            "COPY public." + name
                                    + " (id, aggregate_type, aggregate_id, event_type, created_at, payload) FROM STDIN CSV",
                            new StringReader(rows));
        }
        return connector;
    }

    private static String documentedProvider(String connect) {
        return connect.startsWith("3.7.")
                ? SecretFileProvider.class.getName()
                : SecuredPipeline.properties(
                                DocumentedBlocks.of("README.md", "properties").get(0))
                        .getOrDefault(PROVIDER, "");
    }

    private void assertARejectedEventBecomesALetter() throws Exception {
        try (Topics topics = new Topics(pipeline.stack().bootstrapServers())) {
            ConvertedOutbox outbox = new ConvertedOutbox(pipeline.stack(), topics, name).withDeadLetters();
            outbox.connector("""
                    value.converter=IntegerConverter transforms=outbox,cast transforms.cast.spec=int32
                    transforms.cast.type=org.apache.kafka.connect.transforms.Cast$Value""").deploy(connect());

            UUID rejected = outbox.insert("1", "{}");

            assertThat(outbox.await(outbox.events(), outbox.insert("1", "7")).value())
                    .containsExactly(0, 0, 0, 7);
            assertThat(Topics.headers(outbox.await(outbox.letters(), rejected)))
                    .contains("outbox.error.reason=TRANSFORM_FAILED");
        }
    }

    /** An unresolved reference is no number, so validation shows whether the documented provider has read the file. */
    private void assertOnlyTheSecretsFolderIsRead(ConnectorVariant connector) throws Exception {
        Path secrets = pipeline.stack().workFolder().resolve("connect");
        Path inside = Files.writeString(secrets.resolve("inside"), "key=1000");
        Path outside = Files.writeString(secrets.resolveSibling("connect-outside"), "key=1000");

        assertThat(errorsOfANumberFrom(inside, connector)).isEmpty();
        for (Path file : List.of(outside, secrets.resolve("../connect-outside"))) {
            assertThat(errorsOfANumberFrom(file, connector)).isNotEmpty();
        }
    }

    private JsonNode errorsOfANumberFrom(Path file, ConnectorVariant connector) throws Exception {
        String number = "errors.retry.timeout";
        Map<String, String> settings = ConnectorVariant.settings(connector.json());
        settings.put(number, "${file:" + file + ":key}");
        return new ConnectClient(pipeline.stack().connectUrl(), Optional.empty(), Optional.empty(), SOON)
                .validate(name, settings)
                .valueStream()
                .filter(setting -> setting.at("/value/name").asText().equals(number))
                .findFirst()
                .orElseThrow()
                .requiredAt("/value/errors");
    }

    private String awaitFailure() {
        return await().atMost(SOON)
                .until(
                        () -> connect().status(name),
                        status -> status.filter(ReportedState::hasFailed).isPresent())
                .toString();
    }

    private void assertDeliveredOnce() throws Exception {
        try (Topics topics = new Topics(pipeline.stack().bootstrapServers());
                WorkerMetrics metrics = WorkerMetrics.of(pipeline.stack().connectProcess())) {
            await().atMost(SOON)
                    .untilAsserted(() -> assertThat(topics.records("outbox.event." + name))
                            .as(() -> connect().status(name).toString())
                            .extracting(record -> new String(record.value(), UTF_8))
                            .isEqualTo(EVENTS));
            assertThat(metrics.ofTransform(name, ",reason=PAYLOAD_MISSING", "dead-letter-total"))
                    .contains(1L);

            connect().delete(name);
            await().atMost(SOON)
                    .until(() ->
                            metrics.ofTransform(name, "", "published-total").isEmpty());
        }
    }

    private static ConnectClient connect() {
        return pipeline.stack().connect();
    }
}
