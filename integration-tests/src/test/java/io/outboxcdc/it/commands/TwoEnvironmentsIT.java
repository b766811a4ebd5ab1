package io.outboxcdc.it.commands;

import io.outboxcdc.it.fixture.CommandResult;
import io.outboxcdc.it.fixture.ConnectorVariant;
import io.outboxcdc.it.fixture.DiscoveredPipelines;
import io.outboxcdc.it.fixture.OutboxRow;
import io.outboxcdc.it.fixture.OutboxTable;
import io.outboxcdc.it.fixture.Outboxctl;
import io.outboxcdc.it.fixture.RelayProcess;
import io.outboxcdc.it.fixture.RelayStack;
import io.outboxcdc.it.fixture.TestHome;
import io.outboxcdc.it.fixture.TestStacks;
import io.outboxcdc.it.fixture.Topics;
import io.outboxcdc.stack.LocalStack;
import io.outboxcdc.stack.OutboxPipeline;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

import static io.outboxcdc.it.fixture.DiscoveredPipelines.eventually;
import static io.outboxcdc.it.fixture.TestStacks.SOON;
import static org.assertj.core.api.Assertions.assertThat;

/** Production and staging have equal names and their own servers. Each program gets production's addresses but one. */
@Tag("full")
@Tag("alone")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class TwoEnvironmentsIT {

    private static final String TOPIC = "outbox.event.order";
    private static final String KAFKA = "KAFKA_BOOTSTRAP_SERVERS";
    private static final String CONNECT = "CONNECT_URL";
    private static final String DATABASE = "JDBC_URL";

    private static final List<String> WITH_KAFKA = List.of(
            "status --wait 1s",
            "doctor --probe order",
            "verify --grace 1s",
            "find " + new UUID(0, 1) + " --grace 1s",
            "deadletters redrive --all --yes",
            "deadletters discard --all --yes",
            "slot recreate outbox --replay-since 1h",
            "replay --since 1h --yes --wait 5s",
            "slot recover --yes --wait 5s");

    private static final List<String> WITHOUT_KAFKA = List.of(
            "audit accept --missing --yes",
            "slot advance outbox",
            "slot drop outbox",
            "resume",
            "restart",
            "pause",
            "stop",
            "stop --delete-offset --yes",
            "stop --delete-connector --yes");

    private static Environment production;
    private static Environment staging;

    @TempDir
    private Path folder;

    private record Environment(OutboxPipeline pipeline, List<UUID> written) {
        static Environment start() {
            return new Environment(TestStacks.start(TestHome.options()), new ArrayList<>());
        }

        LocalStack stack() {
            return pipeline.stack();
        }

        OutboxTable outbox() {
            return new OutboxTable(stack().postgres());
        }

        String address(String variable) {
            return TestStacks.environment(stack()).getOrDefault(variable, "");
        }

        String reader() throws SQLException {
            return outbox().text("SELECT concat(active_pid) FROM pg_replication_slots");
        }

        void assertDeliversEachEventOnce() throws SQLException {
            UUID id = outbox().insert(OutboxRow.of("order"));
            written.add(id);
            try (Topics topics = new Topics(stack())) {
                topics.await(TOPIC, id, SOON);
                assertThat(topics.idsOf(TOPIC)).isEqualTo(written);
            }
            assertThat(outbox().text("SELECT owes_events FROM outbox_slot")).isEqualTo("f");
        }
    }

    @BeforeAll
    static void start() throws SQLException {
        CompletableFuture<Environment> other =
                CompletableFuture.supplyAsync(Environment::start, Thread.ofPlatform()::start);
        try {
            production = Environment.start();
        } finally {
            staging = other.join();
        }
        assertBothDeliver();
    }

    @AfterAll
    static void stop() {
        try (OutboxPipeline first = staging.pipeline) {
            production.pipeline.close();
        }
    }

    @Order(1)
    @ParameterizedTest
    @ValueSource(strings = {KAFKA, CONNECT, DATABASE})
    void theMonitorAndTheRecoveryServiceNameTheAddressAndChangeNothing(String wrong) throws Exception {
        List<String> readers = List.of(production.reader(), staging.reader());
        Outboxctl service = Outboxctl.startWith(mixed(wrong), "slot", "recover", "--watch", "--interval=200ms");
        try (DiscoveredPipelines monitor = DiscoveredPipelines.start(
                folder, mixed(wrong), "action.stop=on", "database.main.audit.interval=200ms")) {
            assertBothDeliver();
            monitor.awaitSamples(15);
            service.awaitLine("WAITING|STREAMING", SOON);

            SoftAssertions.assertSoftly(softly -> {
                softly.assertThat(service.output()).contains(named(wrong)).doesNotContain("STREAMING");
                softly.assertThat(monitor.notices()).contains(named(wrong));
                softly.assertThat(monitor.detail().path("verdict").asText()).isNotEqualTo("HEALTHY");
                softly.assertThat(monitor.alerts()).noneMatch(name -> name.matches(".*(Offset|Missing|Replay).*"));
            });
        } finally {
            service.interrupt();
        }

        assertThat(List.of(production.reader(), staging.reader())).isEqualTo(readers);
        for (Environment each : List.of(production, staging)) {
            assertThat(each.outbox().text("SELECT count(*) FROM outbox_audit_mark"))
                    .isEqualTo("0");
        }
        assertBothDeliver();
    }

    @Order(2)
    @ParameterizedTest
    @ValueSource(strings = {KAFKA, CONNECT, DATABASE})
    void eachCommandNamesTheAddressAndChangesNothing(String wrong) throws Exception {
        List<String> readers = List.of(production.reader(), staging.reader());
        SoftAssertions softly = new SoftAssertions();

        for (String command : Stream.concat(
                        WITH_KAFKA.stream(), wrong.equals(KAFKA) ? Stream.empty() : WITHOUT_KAFKA.stream())
                .toList()) {
            CommandResult result = run(mixed(wrong), command);
            softly.assertThat(result.text()).as(command).contains(named(wrong));
            softly.assertThat(result.exitCode()).as(command).isEqualTo(command.startsWith("doctor") ? 3 : 1);
        }
        softly.assertThat(run(mixed(wrong), "maintain").expect(0).errors()).contains(named(wrong));

        softly.assertAll();
        assertThat(List.of(production.reader(), staging.reader())).isEqualTo(readers);
        assertBothDeliver();
    }

    @Test
    @Order(3)
    void deployDoesNotPointStagingsConnectorAtProduction() throws Exception {
        String reader = staging.reader();

        for (Path file : List.of(productionsFile(), ConnectorVariant.file("outbox-connector.json"))) {
            assertThat(run(mixed(CONNECT), "deploy " + file).expect(1).text())
                    .contains("DATABASE_MISMATCH", staging.address(CONNECT));
        }
        assertThat(staging.reader()).isEqualTo(reader);
        assertBothDeliver();
    }

    @Test
    @Order(4)
    void theRightAddressesPassEveryCheck() throws Exception {
        Map<String, String> own = TestStacks.environment(production.stack());

        for (String command : List.of("status", "doctor", "verify", "slot recover --yes")) {
            run(own, command).expect(0);
        }
        assertBothDeliver();
    }

    /** Staging's Kafka and Connect serve as the new cluster. */
    @Test
    @Order(5)
    void theDocumentedMoveDeliversEveryEventToTheNewCluster() throws Exception {
        run(TestStacks.environment(staging.stack()), "stop --delete-offset --delete-connector --yes")
                .expect(0);
        Map<String, String> moved = TestStacks.environment(staging.stack(), production.address(DATABASE));

        run(TestStacks.environment(production.stack()), "stop --delete-connector --yes")
                .expect(0);
        production
                .outbox()
                .execute("ALTER ROLE outbox_cdc PASSWORD '" + staging.stack().cdcPassword() + "'");
        production.written.add(production.outbox().insert(OutboxRow.of("order")));
        assertThat(run(moved, "deploy " + productionsFile()).text()).contains("OFFSET_GAP");
        assertThat(production.outbox().text("SELECT owes_events FROM outbox_slot"))
                .isEqualTo("f");
        String refusal = run(moved, "slot recover --yes").expect(1).errors();
        production.outbox().execute(refusal.replaceAll("(?s).*(UPDATE .*;).*", "$1"));
        eventually(() -> assertThat(run(moved, "status").text()).contains("OFFSET_GAP"));
        run(moved, "slot recover --yes").expect(0);

        staging.written.addAll(production.written);
        try (Topics topics = new Topics(staging.stack())) {
            assertThat(topics.idsOf(TOPIC)).isEqualTo(staging.written);
        }
        Map<String, String> former = new HashMap<>(moved);
        former.put(KAFKA, production.address(KAFKA));
        assertThat(run(former, "verify").expect(1).errors()).contains(production.address(KAFKA));
    }

    /** The relay returns the pipeline to its first cluster, which no task has tried since. */
    @Test
    @Order(6)
    void theRelayAndTheCommandsRefuseAnotherClusterUntilThePrintedStatementIsRun() throws Exception {
        run(
                        TestStacks.environment(staging.stack(), production.address(DATABASE)),
                        "stop --delete-offset --delete-connector --yes")
                .expect(0);
        RelayStack.addTo(production.stack().postgres());
        RelayStack.letRelayPublish(production.stack().postgres());
        try (RelayProcess relay = relay("first", staging).awaitReady()) {
            relay.stop();
        }
        UUID id = production.outbox().insert(OutboxRow.of("order"));
        Map<String, String> back = Map.of(DATABASE, production.address(DATABASE), KAFKA, production.address(KAFKA));

        try (RelayProcess relay = relay("refused", production)) {
            relay.awaitOutput("kafka_cluster");
        }
        assertThat(production.outbox().text("SELECT count(*) FROM outbox WHERE published_at IS NULL"))
                .isEqualTo("1");
        String error = run(back, "verify").expect(1).errors();
        production.outbox().execute(error.replaceAll("(?s).*(UPDATE .*;).*", "$1"));

        try (RelayProcess relay = relay("moved", production).awaitReady();
                Topics topics = new Topics(production.stack())) {
            topics.await(TOPIC, id, SOON);
            assertThat(topics.idsOf(TOPIC)).doesNotHaveDuplicates();
        }
        run(back, "find " + id).expect(0);
    }

    private RelayProcess relay(String name, Environment kafka) throws IOException {
        return RelayProcess.start(
                folder, name, TestStacks.jdbcUrl(production.stack().postgres()), kafka.address(KAFKA), Map.of());
    }

    private Path productionsFile() throws IOException {
        Map<String, String> settings = ConnectorVariant.shipped("outbox-connector.json");
        settings.putAll(Map.of(
                "database.hostname", production.stack().postgres().host(),
                "database.port", Integer.toString(production.stack().postgres().port())));
        return Files.writeString(folder.resolve("connector.json"), ConnectorVariant.json(settings));
    }

    private static void assertBothDeliver() throws SQLException {
        production.assertDeliversEachEventOnce();
        staging.assertDeliversEachEventOnce();
    }

    private static Map<String, String> mixed(String wrong) {
        Map<String, String> environment = new HashMap<>(TestStacks.environment(production.stack()));
        environment.put(wrong, staging.address(wrong));
        environment.put("OUTBOX_CONNECTOR", "outbox");
        return environment;
    }

    /** The database is the reference, so a wrong one shows as a mismatch of the others. */
    private static String named(String wrong) {
        return wrong.equals(DATABASE) ? "--jdbc-url" : staging.address(wrong);
    }

    private static CommandResult run(Map<String, String> environment, String command) {
        return Outboxctl.run(environment, command.split(" ", -1));
    }
}
