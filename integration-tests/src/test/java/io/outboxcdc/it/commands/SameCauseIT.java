package io.outboxcdc.it.commands;

import io.outboxcdc.it.fixture.ConnectProxy;
import io.outboxcdc.it.fixture.ConnectorVariant;
import io.outboxcdc.it.fixture.MisadvertisedBroker;
import io.outboxcdc.it.fixture.MonitorProcess;
import io.outboxcdc.it.fixture.OperatedPipeline;
import io.outboxcdc.it.fixture.Outboxctl;
import io.outboxcdc.it.fixture.ReservedPorts;
import io.outboxcdc.it.fixture.TestHome;
import io.outboxcdc.it.fixture.TestMonitors;
import io.outboxcdc.it.fixture.TestStacks;
import io.outboxcdc.it.fixture.TestWebhook;
import io.outboxcdc.stack.OutboxPipeline;
import io.outboxcdc.stack.PostgresAddress;
import org.assertj.core.api.SoftAssertions;
import org.awaitility.core.ConditionTimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** The table of faults. Each test causes one, and every program that can see it must name the same cause and the same remedy. */
@Tag("full")
class SameCauseIT extends OperatedPipeline {

    private static final String PASSWORD = "operator-secret";
    private static final Duration NOTIFIED = Duration.ofSeconds(Long.getLong("notified.seconds", 60));

    private enum Program {
        DEPLOY,
        DOCTOR,
        STATUS,
        ONCE,
        WEBHOOK,
        PAGE
    }

    private static Path secret;
    private static Map<String, String> settings;

    @TempDir
    Path folder;

    private final Set<Program> programs = EnumSet.allOf(Program.class);
    private String jdbcUrl = TestStacks.jdbcUrl(pipeline.stack().postgres());
    private String password = PASSWORD;
    private String brokers = pipeline.stack().bootstrapServers();
    private String connectUrl = pipeline.stack().connectUrl().toString();
    private String timeZone = "UTC";

    @BeforeAll
    static void deploy() throws Exception {
        outbox.execute("CREATE ROLE on_call LOGIN PASSWORD '" + PASSWORD + "' IN ROLE outbox_monitor, pg_monitor");
        PostgresAddress postgres = pipeline.stack().postgres();
        secret = Files.writeString(
                pipeline.stack().workFolder().resolve("connect/same-cause.password"),
                "password=" + pipeline.stack().cdcPassword());
        settings = ConnectorVariant.theFile();
        settings.putAll(Map.of(
                "database.hostname", postgres.host(),
                "database.port", Integer.toString(postgres.port()),
                "database.dbname", postgres.database(),
                "database.sslmode", "disable",
                "database.password", "${file:" + secret + ":password}"));
        pipeline.pipeline().deployConnector(settings);
    }

    @AfterEach
    void repair() throws Exception {
        outbox.execute("ALTER ROLE on_call CONNECTION LIMIT -1; ALTER ROLE outbox_cdc CONNECTION LIMIT -1");
        if (!outbox.slotIsRead("outbox")) {
            stop(OutboxPipeline.CONNECTOR, "outbox");
            OutboxPipeline.startTask(pipeline.stack(), () -> connect().resume(OutboxPipeline.CONNECTOR), SOON);
        }
    }

    @Test
    void postgresRefusesConnections() throws Exception {
        jdbcUrl = "jdbc:postgresql://127.0.0.1:" + ReservedPorts.next() + "/shop";

        assertAllSay("refused.*Start PostgreSQL");
    }

    @Test
    void postgresRejectsThePassword() throws Exception {
        password = "former-secret";

        assertAllSay("password authentication failed.*Correct the user and password");
    }

    @Test
    void theProgramsRoleIsAtItsConnectionLimit() throws Exception {
        outbox.execute("ALTER ROLE on_call CONNECTION LIMIT 0");

        assertAllSay("too many connections for role.*CONNECTION LIMIT");
    }

    /** Java knows this name, and no PostgreSQL does. */
    @Test
    void postgresLacksJavasTimeZone() throws Exception {
        timeZone = "IST";

        assertAllSay("IST.*Java's time zone.*pg_timezone_names");
        assertThat(text(command(variables(), "schema", "apply"))).contains("Java's time zone");
    }

    @Test
    void theConnectorsRoleIsAtItsConnectionLimit() throws Exception {
        outbox.execute("ALTER ROLE outbox_cdc CONNECTION LIMIT 0");
        restartTask();

        assertAllSay("outbox_cdc.*CONNECTION LIMIT");
    }

    /** A provider leaves the placeholder as it is if it lacks the key, and so does a worker that lacks the provider. */
    @Test
    void theWorkerDoesNotResolveThePasswordsPlaceholder() throws Exception {
        String content = Files.readString(secret);
        try {
            Files.writeString(secret, "");
            restartTask();

            assertAllSay("did not resolve the placeholder in database.password.*config.providers");
        } finally {
            Files.writeString(secret, content);
        }
    }

    @Test
    void kafkaRefusesConnections() throws Exception {
        brokers = "127.0.0.1:" + ReservedPorts.next();

        assertAllSay("Kafka refuses connections at " + brokers);
    }

    @Test
    void theBrokerAdvertisesAPortThatRefusesConnections() throws Exception {
        int closed = ReservedPorts.next();
        try (MisadvertisedBroker broker = new MisadvertisedBroker(closed)) {
            brokers = broker.address();

            assertAllSay("advertise 127.0.0.1:" + closed + ".*advertised.listeners");
        }
    }

    @Test
    void connectRefusesConnections() throws Exception {
        connectUrl = "http://127.0.0.1:" + ReservedPorts.next();

        assertAllSay("connection refused.*Start the worker");
    }

    /** The proxy shows what a worker reports while it cannot send the task's configuration to its leader. */
    @Test
    void theWorkersCannotReachEachOther() throws Exception {
        // It would wait two minutes for the task.
        programs.remove(Program.DEPLOY);
        stop(OutboxPipeline.CONNECTOR, "outbox");
        try (ConnectProxy proxy =
                new ConnectProxy(URI.create(connectUrl), _ -> true, body -> body.replace("STOPPED", "RUNNING"))) {
            connectUrl = proxy.url();

            assertAllSay("has no task.*rest.advertised.host.name");
        }
    }

    private static void restartTask() {
        stop(OutboxPipeline.CONNECTOR, "outbox");
        connect().resume(OutboxPipeline.CONNECTOR);
    }

    private void assertAllSay(String regex) throws Exception {
        Pattern expected = Pattern.compile(regex, Pattern.DOTALL);
        Map<String, String> environment = variables();
        Path file = Files.writeString(folder.resolve("connector.json"), ConnectorVariant.json(settings));
        Map<Program, String> said = new EnumMap<>(Program.class);
        try (TestWebhook webhook = new TestWebhook()) {
            Path configuration = configure(webhook);
            try (MonitorProcess monitor =
                    MonitorProcess.start(TestHome.path(), configuration, folder.resolve("log"), environment)) {
                URI url = monitor.url();
                said.put(Program.WEBHOOK, awaitText(() -> webhook.received().toString(), expected));
                said.put(Program.PAGE, awaitText(() -> TestMonitors.page(url, "api/detail"), expected));
            }
            Path script = TestHome.path().resolve("slot-monitor");
            said.put(
                    Program.ONCE, text(Outboxctl.startScript(script, environment, configuration.toString(), "--once")));
        }
        said.put(Program.DEPLOY, text(command(environment, "deploy", "--dry-run", file.toString())));
        said.put(Program.DOCTOR, text(command(environment, "doctor")));
        said.put(Program.STATUS, text(command(environment, "status")));

        SoftAssertions.assertSoftly(softly -> programs.forEach(program -> {
            System.out.println(program + ": " + said.get(program));
            softly.assertThat(expected.matcher(said.get(program)).find())
                    .as("%s says %s", program, regex)
                    .isTrue();
        }));
    }

    private Map<String, String> variables() {
        return Map.of(
                "JDBC_URL", jdbcUrl,
                "PGUSER", "on_call",
                "PGPASSWORD", password,
                "KAFKA_BOOTSTRAP_SERVERS", brokers,
                "CONNECT_URL", connectUrl,
                "OUTBOX_CONNECTOR", OutboxPipeline.CONNECTOR,
                "JAVA_TOOL_OPTIONS", "-Duser.timezone=" + timeZone);
    }

    private Path configure(TestWebhook webhook) throws IOException {
        List<String> lines = new ArrayList<>(List.of(
                "sample.interval=500ms",
                "http.port=0",
                "state.file=" + folder.resolve("state.json"),
                "databases=shop",
                "database.shop.jdbc.url=" + jdbcUrl,
                "database.shop.user=on_call",
                "database.shop.password=${env:PGPASSWORD}",
                "database.shop.slots=outbox",
                "database.shop.slot.outbox.connector=main/outbox",
                "database.shop.audit.enabled=off",
                "connect.clusters=main",
                "connect.main.url=" + connectUrl,
                "connect.main.kafka.bootstrap.servers=" + brokers,
                "alert.webhook.url=" + webhook.url()));
        Stream.of("DatabaseUnreadable", "KafkaUnreadable", "ConnectUnreadable", "SlotInactive")
                .forEach(rule -> lines.add("alert.Outbox" + rule + ".for=1s"));
        return Files.write(folder.resolve("monitor.properties"), lines);
    }

    /** Another time zone needs a process. */
    private Outboxctl command(Map<String, String> environment, String... arguments) throws IOException {
        return timeZone.equals("UTC")
                ? Outboxctl.startWith(environment, arguments)
                : Outboxctl.spawn(environment, arguments);
    }

    private static String text(Outboxctl command) throws InterruptedException {
        command.awaitExit(Duration.ofMinutes(3));
        return command.everything();
    }

    /** Returns the last text even if it does not match, so that one run shows every program that disagrees. */
    private static String awaitText(Callable<String> text, Pattern expected) throws Exception {
        try {
            return await().atMost(NOTIFIED).ignoreExceptions().until(text, expected.asPredicate());
        } catch (ConditionTimeoutException _) {
            return text.call();
        }
    }
}
