package io.outboxcdc.it.security;

import com.fasterxml.jackson.databind.JsonNode;
import io.outboxcdc.delivery.audit.Audit;
import io.outboxcdc.delivery.verify.KafkaTopicLog;
import io.outboxcdc.it.fixture.ConnectCalls;
import io.outboxcdc.it.fixture.ConnectorVariant;
import io.outboxcdc.it.fixture.KafkaScripts;
import io.outboxcdc.it.fixture.MonitorProcess;
import io.outboxcdc.it.fixture.OutboxRow;
import io.outboxcdc.it.fixture.OutboxTable;
import io.outboxcdc.it.fixture.Outboxctl;
import io.outboxcdc.it.fixture.RelayProcess;
import io.outboxcdc.it.fixture.RelayStack;
import io.outboxcdc.it.fixture.RequiresProgram;
import io.outboxcdc.it.fixture.SecuredPipeline;
import io.outboxcdc.it.fixture.TestMonitors;
import io.outboxcdc.it.fixture.Topics;
import io.outboxcdc.pipeline.connect.ReportedState;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.pipeline.postgres.DatabaseAddress;
import io.outboxcdc.service.PostgresUrl;
import io.outboxcdc.stack.OutboxPipeline;
import org.apache.kafka.common.KafkaException;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;

import static io.outboxcdc.it.fixture.TestStacks.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

/** Runs every program on a cluster with TLS, logins and only the privileges that the security guide lists. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@RequiresProgram("openssl")
@Tag("full")
class SecuredPipelineIT {

    private static final String PASSWORD = "monitor-of-a-test";

    @TempDir
    private static Path folder;

    @AutoClose
    private static SecuredPipeline secured;

    private static OutboxTable outbox;

    @BeforeAll
    static void start() throws Exception {
        secured = SecuredPipeline.start(folder);
        outbox = new OutboxTable(secured.postgres());
        outbox.execute("ALTER ROLE outbox_monitor PASSWORD '" + PASSWORD + "'");
        deploy(secured.connector());
    }

    /** In place of the connector that is there: its offset stays, and its task does nothing more. */
    private static void put(Map<String, String> settings) {
        secured.stack().connect().delete(OutboxPipeline.CONNECTOR);
        secured.stack().connect().put(OutboxPipeline.CONNECTOR, ConnectorVariant.json(settings));
    }

    private static void deploy(Map<String, String> settings) {
        put(settings);
        ConnectCalls.awaitRunning(secured.stack().connect(), OutboxPipeline.CONNECTOR, SOON);
    }

    @Test
    @Order(1)
    @Tag("ci")
    void anEventFlowsToAConsumerThatMayReadItsTopicAndNoOther() throws Exception {
        UUID invoice = outbox.insert(OutboxRow.of("invoice"));
        outbox.insert(OutboxRow.of("salary"));

        try (Topics topics = topics("billing")) {
            topics.await("outbox.event.invoice", invoice, SOON);
            assertThat(topics.names()).containsExactly("outbox.event.invoice");
        }
    }

    @Test
    @Order(1)
    @Tag("ci")
    void verifyFindsTheEventsOfAClusterThatAsksForALogin() throws Exception {
        UUID event = outbox.insert(OutboxRow.of("verified"));
        try (Topics topics = topics("outbox-operator")) {
            topics.await("outbox.event.verified", event, SOON);
        }

        verify(secured.clientFile("outbox-operator")).expect(0, SOON);
    }

    @Test
    @Order(Integer.MAX_VALUE)
    @Tag("ci")
    void theAdministratorsScriptKeepsPasswordsWhoseFilesWereMoved(@TempDir Path empty) throws Exception {
        KafkaScripts.run(
                folder,
                List.of("bash \"$SCRIPT\" \"$KAFKA\" admin.properties --relay"),
                Map.of(
                        "SCRIPT", secured.generated().resolve("kafka-admin.sh").toString(),
                        "KAFKA", secured.stack().bootstrapServers(),
                        "SECRETS_DIR", empty.toString()));

        assertThat(empty).isEmptyDirectory();
        try (Topics topics = topics("outbox-operator")) {
            assertThat(topics.names()).isNotNull();
        }
    }

    private static MonitorProcess startMonitor(String login) throws Exception {
        Map<String, String> settings = new TreeMap<>(Map.of(
                "sample.interval", "500ms",
                "http.port", "0",
                "state.file", folder.resolve(login + "-state.json").toString(),
                "databases", "shop",
                "database.shop.jdbc.url", secured.jdbcUrl(),
                "database.shop.password", PASSWORD,
                "database.shop.slots", "outbox",
                "database.shop.slot.outbox.connector", "main/outbox",
                "connect.clusters", "main",
                "connect.main.url", secured.stack().connectUrl().toString()));
        secured.client(login).forEach((name, value) -> settings.put("connect.main.kafka." + name, value));
        Path file = Files.writeString(folder.resolve("monitor.properties"), SecuredPipeline.text(settings));

        return MonitorProcess.start(file, folder.resolve(login + ".log"));
    }

    @Test
    @Order(1)
    @Tag("ci")
    void theMonitorSeesHeartbeatsWithItsOwnLogin() throws Exception {
        try (MonitorProcess monitor = startMonitor("outbox-monitor")) {
            // Without heartbeats the age only grows, from the first sample on.
            AtomicReference<Double> before = new AtomicReference<>(0.0);
            await().atMost(SOON).until(() -> {
                double age = slot(monitor).path("heartbeat_age_seconds").asDouble();
                return age < before.getAndSet(age);
            });
            await().atMost(SOON)
                    .until(() -> slot(monitor).path("state").asText().equals("OK"));
        }
    }

    @Test
    @Order(1)
    void theAuditWorksWithTheMonitorsAclsAndReportsNoLossWithFewer() throws Exception {
        Audit audit = new Audit(
                new DatabaseAddress(
                        PostgresUrl.parse(secured.jdbcUrl() + "&user=outbox_monitor", Map.of("PGPASSWORD", PASSWORD))),
                "outbox",
                Audit.SMALL_TABLE_BYTES);
        // The first start would compare the events of the other tests.
        outbox.execute("DELETE FROM outbox");
        auditUntil(audit, "outbox-monitor", "verified = 0");
        outbox.insert(OutboxRow.of("audited"));

        // The connector may describe the topic but not read it, and billing cannot see it.
        assertThatThrownBy(() -> auditUntil(audit, "outbox-connector", "verified = 1"))
                .isInstanceOf(KafkaException.class);
        assertThat(outbox.text("SELECT obstacle FROM outbox_audit_state"))
                .contains("outbox.event.", "--operation Read");
        auditUntil(audit, "outbox-monitor", "verified = 1");
        // The first event stays verified, so it takes a new one to meet the hidden topic.
        outbox.insert(OutboxRow.of("audited"));
        auditUntil(audit, "billing", "unverified = 1");

        assertThat(outbox.text("SELECT count(*) FROM outbox_audit_event")).isEqualTo("0");
    }

    private static void auditUntil(Audit audit, String login, String checkpoint) throws IOException {
        Pipeline pipeline = Pipeline.of(secured.connector());
        await().atMost(SOON).pollInterval(Duration.ofSeconds(1)).until(() -> {
            audit.round(pipeline, () -> new KafkaTopicLog(secured.client(login), pipeline));
            return !outbox.text("SELECT count(*) FROM outbox_audit_mark WHERE " + checkpoint)
                    .equals("0");
        });
    }

    @Test
    @Order(1)
    void aLoginThatSeesNoTopicIsShownItsAclsAndRaisesNoAlert() throws Exception {
        assertThat(doctor(0, "outbox-operator")).doesNotContain("KAFKA_ACL");
        assertThat(doctor(0, "outbox-worker"))
                .contains(
                        "WARNING [KAFKA_ACL]",
                        "User:outbox-worker --operation Read",
                        "--topic outbox.event.",
                        "--topic __debezium-heartbeat.outbox");
        assertThat(run(1, "deadletters", "list", "--kafka-config=" + secured.clientFile("outbox-worker")))
                .contains("User:outbox-worker --operation Read", "--topic outbox.dead-letter");

        try (MonitorProcess monitor = startMonitor("outbox-worker")) {
            await().atMost(SOON)
                    .untilAsserted(() -> assertThat(TestMonitors.detail(monitor.url())
                                    .at("/databases/0/preflight")
                                    .toString())
                            .contains("KAFKA_ACL"));
            await().atMost(SOON)
                    .until(() -> slot(monitor).path("state").asText().equals("OK")
                            && !slot(monitor).has("heartbeat_age_seconds"));
            assertThat(TestMonitors.detail(monitor.url()).path("alerts")).isEmpty();
        }
    }

    @Test
    @Order(1)
    void deploySuggestsTlsIfTheBrokerRequiresIt() throws Exception {
        Path file = Files.writeString(folder.resolve("connector.json"), ConnectorVariant.json(secured.connector()));

        // A process, because the client's reaction depends on the launcher's heap.
        Outboxctl deploy = Outboxctl.spawn(
                Map.of(),
                "deploy",
                file.toString(),
                "--dry-run",
                "--connect-url=" + secured.stack().connectUrl(),
                "--bootstrap-servers=" + secured.stack().bootstrapServers());

        assertThat(deploy.awaitExit(SOON)).isOne();
        assertThat(deploy.errors()).contains("[KAFKA]", "TLS (--kafka-config)").doesNotContain("AdminClient thread");
    }

    private static String doctor(int exitCode, String login) throws Exception {
        return run(exitCode, "doctor", "--kafka-config=" + secured.clientFile(login));
    }

    private static String run(int exitCode, String... arguments) throws Exception {
        return Outboxctl.startWith(
                        Map.of(
                                "JDBC_URL",
                                secured.postgres().jdbcUrl(),
                                "CONNECT_URL",
                                secured.stack().connectUrl().toString()),
                        arguments)
                .expect(exitCode, SOON)
                .everything();
    }

    @Test
    @Order(1)
    void aWrongPasswordIsCalledOneByEveryProgram() throws Exception {
        Path wrong = Files.writeString(
                folder.resolve("wrong.properties"),
                Files.readString(secured.clientFile("outbox-operator"))
                        .replaceAll("password=\"[^\"]*\"", "password=\"wrong\""));

        Outboxctl verify = verify(wrong);

        assertThat(verify.awaitExit(SOON)).isEqualTo(1);
        assertThat(verify.errorLines())
                .singleElement()
                .asString()
                .contains("Kafka cannot be read at", "invalid credentials with SASL mechanism SCRAM-SHA-512");
    }

    @Test
    @Order(1)
    @Tag("ci")
    void aDatabaseConnectionThatIsNotEncryptedIsRefused() {
        assertThatThrownBy(() -> DriverManager.getConnection(
                        secured.jdbcUrl().replace("verify-full", "disable"), "outbox_monitor", PASSWORD))
                .hasMessageContaining("no pg_hba.conf entry")
                .hasMessageContaining("no encryption");
    }

    @Test
    @Order(2)
    void aTopicThatTheConnectorMayNotWriteIsNamedAndItsEventIsNotLost() throws Exception {
        Map<String, String> elsewhere = secured.connector();
        elsewhere.put(ConnectorVariant.ROUTER + "route.topic.replacement", "elsewhere.${routedByValue}");
        put(elsewhere);

        UUID event = outbox.insert(OutboxRow.of("invoice"));

        awaitFailure("Not authorized to access topics: [elsewhere.invoice]");
        assertThat(doctor(3, "outbox-operator"))
                .contains("User:outbox-connector --operation Write", "--topic elsewhere.");
        deploy(secured.connector());
        try (Topics topics = topics("billing")) {
            topics.await("outbox.event.invoice", event, SOON);
        }
    }

    @Test
    @Order(2)
    void aConnectorWithAWrongPasswordSaysSo() throws Exception {
        Map<String, String> wrong = secured.connector();
        wrong.put(
                "producer.override.sasl.jaas.config",
                "org.apache.kafka.common.security.scram.ScramLoginModule required username=\"outbox-connector\""
                        + " password=\"wrong\";");

        put(wrong);

        awaitFailure("invalid credentials with SASL mechanism");

        deploy(secured.connector());
    }

    @Test
    @Order(3)
    void theRelayPublishesWithItsOwnLoginInTheConnectorsPlace() throws Exception {
        secured.stack().connect().delete(OutboxPipeline.CONNECTOR);
        RelayStack.addTo(secured.postgres());
        RelayStack.letRelayPublish(secured.postgres());
        Map<String, String> settings = new HashMap<>();
        secured.client("outbox-relay").forEach((name, value) -> settings.put("kafka." + name, value));

        UUID event = outbox.insert(OutboxRow.of("invoice"));

        try (RelayProcess relay = RelayProcess.start(
                        folder, "relay", secured.jdbcUrl(), secured.stack().bootstrapServers(), settings);
                Topics topics = topics("billing")) {
            relay.awaitReady();
            topics.await("outbox.event.invoice", event, SOON);
        }
    }

    private static void awaitFailure(String words) {
        await().atMost(SOON)
                .untilAsserted(() -> assertThatThrownBy(SecuredPipelineIT::throwIfConnectorFailed)
                        .hasMessageContaining(words));
    }

    private static void throwIfConnectorFailed() {
        secured.stack().connect().status(OutboxPipeline.CONNECTOR).ifPresent(ReportedState::throwIfFailed);
    }

    private static Topics topics(String login) {
        return new Topics(secured.client(login), SecuredPipelineIT::throwIfConnectorFailed);
    }

    private static Outboxctl verify(Path client) throws IOException {
        return Outboxctl.startWith(
                Map.of("PGPASSWORD", PASSWORD),
                "verify",
                "--jdbc-url",
                secured.jdbcUrl() + "&user=outbox_monitor",
                "--kafka-config",
                client.toString());
    }

    private static JsonNode slot(MonitorProcess monitor) throws IOException {
        return TestMonitors.detail(monitor.url()).path("slots").path(0);
    }
}
