package io.outboxcdc.it.delivery;

import io.outboxcdc.it.faults.WorkerInstallation;
import io.outboxcdc.it.fixture.ConnectCalls;
import io.outboxcdc.it.fixture.ConnectorVariant;
import io.outboxcdc.it.fixture.FailedTask;
import io.outboxcdc.it.fixture.OutboxRow;
import io.outboxcdc.it.fixture.OutboxTable;
import io.outboxcdc.it.fixture.RelayProcess;
import io.outboxcdc.it.fixture.RelayStack;
import io.outboxcdc.it.fixture.Releases;
import io.outboxcdc.it.fixture.RequiresProgram;
import io.outboxcdc.it.fixture.SequencedEvents;
import io.outboxcdc.it.fixture.SharedPipeline;
import io.outboxcdc.it.fixture.StackReset;
import io.outboxcdc.it.fixture.TestKafka;
import io.outboxcdc.it.fixture.TestStacks;
import io.outboxcdc.it.fixture.Topics;
import io.outboxcdc.pipeline.connect.ReportedState;
import io.outboxcdc.stack.LocalStack;
import io.outboxcdc.stack.OutboxPipeline;
import io.outboxcdc.stack.StackOptions;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;

import static io.outboxcdc.it.fixture.TestStacks.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

/** No event overtakes one that Kafka refused. The connector has the README's file, and the worker is at-least-once. */
@Tag("full")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@SuppressWarnings("JUnitMethodInvoked") // Some cases run again on another worker.
class FailedWriteIT {

    private static final String NAME = "outbox";
    private static final String TOPIC = "outbox.event.order";
    private static final String DENIED = "TopicAuthorizationException";
    private static final String IN_FLIGHT = "max.in.flight.requests.per.connection";
    private static final int BACKLOG = 20_000;

    private static WorkerInstallation installation;
    private static OutboxPipeline pipeline;
    private static LocalStack stack;
    private static TestKafka kafka;

    @BeforeAll
    static void start(@TempDir Path home) throws IOException {
        installation = WorkerInstallation.in(home);
        Map<String, String> acls = Map.of(
                "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                "allow.everyone.if.no.acl.found", "true");
        SharedPipeline.stopIdle();
        pipeline = TestStacks.startWithoutConnector(StackOptions.of(home)
                .withBrokerSettings(acls, Map.of())
                .withWorkerSettings(Map.of("exactly.once.source.support", "disabled")));
        stack = pipeline.stack();
        kafka = TestKafka.of(stack);
    }

    @AfterEach
    void reset() throws Exception {
        allowEverything();
        StackReset.removeConnectors(stack.connect());
        StackReset.apply(stack);
    }

    @AfterAll
    static void stop() {
        if (pipeline != null) {
            pipeline.close();
        }
    }

    @Test
    @Tag("ci")
    void aDrainKeepsItsOrderWhenTheWriteAclIsBrieflyAbsent() throws Exception {
        kafka.createTopic(TOPIC, Map.of());
        try (SequencedEvents events = new SequencedEvents(stack, stack.postgres(), TOPIC, 10, 256)) {
            events.write(BACKLOG);
            // The quota keeps records waiting in the producer, where they outlast the denial.
            kafka.throttle(NAME, 200_000.0);
            deploy(Map.of());
            events.awaitArrived(BACKLOG / 8, SOON);

            deny(TOPIC, AclOperation.WRITE);
            Path log = stack.connectProcess().log();
            await().atMost(SOON).until(() -> Files.readString(log).contains(DENIED));
            allowEverything();
            kafka.throttle(NAME, null);
            assertThat(FailedTask.awaitCause(stack.connect(), NAME)).startsWith(DENIED);
            stack.connect().restart(NAME, false);

            events.awaitAll();
        }
    }

    /** The smaller event shares its batch with others, so the producer splits that first. */
    @ParameterizedTest
    @Tag("ci")
    @CsvSource({"dead-letter, 100000, 50000", "hold, 100000, 50000", "dead-letter, 8000, 5000"})
    void anEventThatItsTopicRefusesKeepsItsPlaceOnceTheLimitIsRaised(String onInvalid, int bytes, String limit)
            throws Exception {
        List<UUID> written = writeFiftyWithALargeFifth(bytes, limit);
        deploy(Map.of(ConnectorVariant.ROUTER + "on.invalid.event", onInvalid));
        assertThat(FailedTask.awaitCause(stack.connect(), NAME)).startsWith("RECORD_TOO_LARGE_FOR_KAFKA");

        kafka.configure(TOPIC, "max.message.bytes", "1000000");
        stack.connect().restart(NAME, false);

        assertFirstCopies(written);
    }

    @Test
    void debeziumsOwnConnectorClassKeepsTheOrderToo() throws Exception {
        List<UUID> written = writeFiftyWithALargeFifth(100_000, "50000");
        deploy(Map.of("connector.class", "io.debezium.connector.postgresql.PostgresConnector"));
        assertThat(FailedTask.awaitCause(stack.connect(), NAME)).contains("RecordTooLargeException");

        kafka.configure(TOPIC, "max.message.bytes", "1000000");
        stack.connect().restart(NAME, false);

        assertFirstCopies(written);
    }

    @Test
    void aConnectorThatToleratesErrorsSkipsTheRefusedEventAndContinues() throws Exception {
        List<UUID> written = writeFiftyWithALargeFifth(100_000, "50000");
        written.remove(4);

        deploy(Map.of(
                "errors.tolerance",
                "all",
                "accept.unsafe.settings",
                "errors.tolerance",
                ConnectorVariant.ROUTER + "on.invalid.event",
                "dead-letter"));

        assertFirstCopies(written);
        assertThat(hasFailed()).isFalse();
    }

    @Test
    void theRelayKeepsItsOrderWhenTheWriteAclIsBrieflyAbsent(@TempDir Path folder) throws Exception {
        RelayStack.addTo(stack.postgres());
        RelayStack.letRelayPublish(stack.postgres());
        kafka.createTopic(TOPIC, Map.of());
        String database = TestStacks.jdbcUrl(stack.postgres());
        try (SequencedEvents events = new SequencedEvents(stack, stack.postgres(), TOPIC, 10, 256);
                RelayProcess relay =
                        RelayProcess.start(folder, "relay", database, stack.bootstrapServers(), Map.of())) {
            events.keepWriting(500);
            events.awaitArrived(1_000, SOON);

            deny(TOPIC, AclOperation.WRITE);
            await().atMost(SOON).until(() -> relay.metric("outbox_relay_failed_attempts_total") > 0);
            allowEverything();

            events.assertAllArriveOnce();
        }
    }

    @Test
    void connectRefusesAFileWithSeveralRequestsInFlight() {
        String override = "producer.override." + IN_FLIGHT;
        String file = file(Map.of(override, "5", "producer.override.enable.idempotence", "true"));

        assertThat(ConnectCalls.validate(stack.connect(), NAME, file).problems())
                .containsOnlyKeys(override);
        assertThatThrownBy(() -> stack.connect().put(NAME, file)).hasMessageContaining(override);
        assertThat(stack.connect().names()).isEmpty();
    }

    /** This test and the next three run last, because they change the worker. */
    @ParameterizedTest
    @ValueSource(strings = {"3.7.2", "4.4.0"})
    @RequiresProgram("mvn")
    @Order(Integer.MAX_VALUE - 2)
    void theOldestAndTheNewestConnectKeepTheOrderToo(String version) throws Exception {
        stack.connectProcess().stop();
        Releases.install(installation, version, Releases.CURRENT);
        stack.connectProcess().start();
        assertThat(ConnectCalls.plugins(stack.connect()))
                .anyMatch(plugin -> plugin.version().equals(version));

        anEventThatItsTopicRefusesKeepsItsPlaceOnceTheLimitIsRaised("dead-letter", 100_000, "50000");
    }

    @ParameterizedTest
    @ValueSource(strings = {"2.7.4.Final", "3.3.2.Final"})
    @RequiresProgram("mvn")
    @Order(Integer.MAX_VALUE - 3)
    void olderReleasesOfDebeziumsClassKeepTheOrderToo(String version) throws Exception {
        stack.connectProcess().stop();
        Releases.install(installation, "3.7.2", version);
        stack.connectProcess().start();
        assertThat(ConnectCalls.plugins(stack.connect()))
                .anyMatch(plugin -> plugin.version().equals(version));

        debeziumsOwnConnectorClassKeepsTheOrderToo();
    }

    @Test
    @Order(Integer.MAX_VALUE - 1)
    void exactlyOnceKeepsTheOrderToo() throws Exception {
        restartWorkerWith("exactly.once.source.support=enabled");

        anEventThatItsTopicRefusesKeepsItsPlaceOnceTheLimitIsRaised("dead-letter", 100_000, "50000");
        assertThat(idsInKafka()).doesNotHaveDuplicates();
    }

    @Test
    void anOnlyCopyWaitsUntilTheTaskMayReadTheRetentionOfDeadLetters() throws Exception {
        String letters = "hidden.letters";
        kafka.createTopic(letters, Map.of());
        deny(letters, AclOperation.DESCRIBE_CONFIGS);
        OutboxTable outbox = new OutboxTable(stack.postgres());
        UUID invalid = outbox.insertUnchecked(OutboxRow.of("no topic!"));
        outbox.execute("DELETE FROM outbox");

        deploy(Map.of(ConnectorVariant.ROUTER + "dead.letter.topic", letters));

        assertThat(FailedTask.awaitCause(stack.connect(), NAME)).startsWith("DEAD_LETTERS_EXPIRE:");
        allowEverything();
        stack.connect().restart(NAME, false);
        try (Topics topics = new Topics(stack.bootstrapServers())) {
            topics.await(letters, invalid, SOON);
        }
        assertThat(kafka.setting(letters, "retention.ms")).isEqualTo("-1");
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void aWorkerWithSeveralRequestsInFlightNeedsTheConnectorsOverride() throws Exception {
        restartWorkerWith("producer." + IN_FLIGHT + "=5");
        List<UUID> written = writeFifty("{}");

        deploy(Map.of());
        await().atMost(SOON).until(() -> hasFailed() || !idsInKafka().isEmpty());
        assertThat(idsInKafka()).isEmpty();
        assertThat(FailedTask.awaitCause(stack.connect(), NAME)).startsWith("REQUESTS_IN_FLIGHT");

        deploy(Map.of("producer.override." + IN_FLIGHT, "1"));
        assertFirstCopies(written);
    }

    private static boolean hasFailed() {
        return stack.connect().status(NAME).filter(ReportedState::hasFailed).isPresent();
    }

    /** Also hides the topic's limit, since the router would otherwise make a dead letter. */
    private static List<UUID> writeFiftyWithALargeFifth(int bytes, String limit) throws Exception {
        kafka.createTopic(TOPIC, Map.of("max.message.bytes", limit));
        deny(TOPIC, AclOperation.DESCRIBE_CONFIGS);
        return writeFifty('"' + "x".repeat(bytes) + '"');
    }

    private static List<UUID> writeFifty(String fifthPayload) throws SQLException {
        Map<UUID, OutboxRow> rows = new LinkedHashMap<>();
        for (int number = 1; number <= 50; number++) {
            rows.put(UUID.randomUUID(), OutboxRow.of("order").key("a").payload(number == 5 ? fifthPayload : "{}"));
        }
        new OutboxTable(stack.postgres()).insertAll(rows);
        return new ArrayList<>(rows.keySet());
    }

    private static void assertFirstCopies(List<UUID> expected) {
        await().atMost(SOON).until(() -> idsInKafka().containsAll(expected));
        assertThat(idsInKafka().stream().distinct().map(expected::indexOf))
                .as("the positions of the first copies")
                .doesNotContain(-1)
                .isSorted();
    }

    private static List<UUID> idsInKafka() {
        try (Topics topics = new Topics(stack.bootstrapServers())) {
            return topics.idsOf(TOPIC);
        }
    }

    private static void deploy(Map<String, String> changes) {
        stack.connect().put(NAME, file(changes));
    }

    private static String file(Map<String, String> changes) {
        Map<String, String> settings = ConnectorVariant.shipped(WrongFile.FILE);
        settings.put("database.port", String.valueOf(stack.postgres().port()));
        settings.put("database.dbname", stack.postgres().database());
        settings.put("database.password", stack.cdcPassword());
        settings.putAll(changes);
        return ConnectorVariant.json(settings);
    }

    private static void restartWorkerWith(String setting) throws IOException {
        stack.connectProcess().stop();
        Path file = stack.workFolder().resolve("connect/worker.properties");
        Files.writeString(file, "\n" + setting + "\n", StandardOpenOption.APPEND);
        stack.connectProcess().start();
    }

    /** A topic's first ACL would deny everything else too, so all other operations are allowed by name. */
    private static void deny(String topic, AclOperation operation) throws Exception {
        try (Admin admin = kafka.admin()) {
            admin.createAcls(List.of(
                            acl(topic, AclOperation.ALL, AclPermissionType.ALLOW),
                            acl(topic, operation, AclPermissionType.DENY)))
                    .all()
                    .get();
        }
    }

    private static AclBinding acl(String topic, AclOperation operation, AclPermissionType permission) {
        return new AclBinding(
                new ResourcePattern(ResourceType.TOPIC, topic, PatternType.LITERAL),
                new AccessControlEntry("User:*", "*", operation, permission));
    }

    private static void allowEverything() throws Exception {
        try (Admin admin = kafka.admin()) {
            admin.deleteAcls(List.of(AclBindingFilter.ANY)).all().get();
        }
    }
}
