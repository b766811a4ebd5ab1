package io.outboxcdc.it.compat;

import com.fasterxml.jackson.databind.JsonNode;
import io.outboxcdc.it.fixture.CommandResult;
import io.outboxcdc.it.fixture.ConnectorVariant;
import io.outboxcdc.it.fixture.MonitorProcess;
import io.outboxcdc.it.fixture.NumberedLoad;
import io.outboxcdc.it.fixture.OutboxRow;
import io.outboxcdc.it.fixture.OutboxTable;
import io.outboxcdc.it.fixture.RelayProcess;
import io.outboxcdc.it.fixture.RelayStack;
import io.outboxcdc.it.fixture.RequiresProgram;
import io.outboxcdc.it.fixture.StackReset;
import io.outboxcdc.it.fixture.TestHome;
import io.outboxcdc.it.fixture.TestMonitors;
import io.outboxcdc.it.fixture.TestWebhook;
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

import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

import static io.outboxcdc.it.fixture.TestStacks.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** The last release's pipeline, with a dead letter and the aggregate that it holds, is upgraded in the order of the tests. */
@Tag("ci")
@RequiresProgram({"git", "tar", "mvn"})
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ReleaseUpgradeIT {

    private static final Path CURRENT = TestHome.path();
    private static final String ORDERS = "outbox.event.order";
    private static final String LETTERS = "outbox.dead-letter";
    private static final String SQL_OBJECTS = """
            SELECT string_agg(name, E'\\n') FROM (
                SELECT format('%s.%s %s', table_name, column_name, data_type) FROM information_schema.columns
                WHERE table_schema IN ('public', 'outbox_cdc') AND table_name !~ '\\d{6}'
                UNION SELECT format('%s(%s) %s', proname, pg_get_function_identity_arguments(oid), pg_get_function_result(oid))
                FROM pg_proc WHERE pronamespace::regnamespace::text IN ('public', 'outbox_cdc')
                UNION SELECT 'publication ' || pubname FROM pg_publication) objects(name)""";

    /** The dead letter, and the later events of its aggregate. */
    private static final List<UUID> held = new ArrayList<>();

    private static ReleasedPipeline pipeline;
    private static Path connectorFile;
    private static OutboxTable outbox;
    private static List<String> releasedObjects;
    private static UUID delivered;

    @BeforeAll
    static void runTheRelease(@TempDir Path folder) throws Exception {
        pipeline = new ReleasedPipeline(folder);
        outbox = pipeline.outbox;
        connectorFile = pipeline.install();
        releasedObjects = outbox.text(SQL_OBJECTS).lines().toList();
        outbox.execute("""
                INSERT INTO inbox_message (consumer, message_id, lane, topic, record_partition, record_offset, record_time,
                                           header_names, header_values, state, attempts)
                VALUES ('billing', 'm1', gen_random_uuid(), 'orders', 0, 0, now(), '{}', '{}', 'parked', 1)""");
        held.add(outbox.insertUnchecked(OutboxRow.of("order").headers("[]")));
        holdAnotherEvent();
        delivered = pipeline.assertDelivers();
    }

    @AfterAll
    static void stop() {
        if (pipeline != null) {
            pipeline.close();
        }
    }

    @ParameterizedTest
    @Order(1)
    @ValueSource(
            strings = {
                "status --output=json",
                "doctor --output=json",
                "verify --json=-",
                "find EVENT --output=json",
                "find LETTER --output=json",
                "holds list --output=json",
                "deadletters list --output=json",
                "deadletters show LETTER --payload --output=json",
                "deadletters redrive --all --set-null headers --dry-run --output=json",
                "replay --aggregate-type=invoice --dry-run --output=json",
                "inbox list --output=json"
            })
    void onTheReleasedSchemaACommandKeepsItsJsonKeysAndExitCode(String template) throws Exception {
        assertSameContract(template.replace("EVENT", delivered.toString())
                .replace("LETTER", held.get(0).toString()));
    }

    @Test
    @Order(2)
    void theReleasesFileNeedsNoStepBeforeTheUpgrade() throws Exception {
        assertThat(doctor()).isSubsetOf("RECOVERY_LOGIN", "SCHEMA_VERSION");

        pipeline.run("deploy " + connectorFile).expect(0);

        pipeline.assertDelivers();
    }

    @Test
    @Order(3)
    void beforeTheSchemaIsUpgradedTheReleasedPluginTakesTheTaskBack() throws Exception {
        pipeline.runInstaller();
        pipeline.restartWorker();
        pipeline.assertDelivers();
        Path log = pipeline.stack.connectProcess().log();
        int logged = Files.readString(log).length();

        try (NumberedLoad load = new NumberedLoad(pipeline.stack.postgres(), "return")) {
            pipeline.runInstallerWithTheReleasesJar();
            load.awaitProgress();
            pipeline.restartWorker();
            pipeline.assertDelivers();
            load.assertDelivered(pipeline.topics);
        }

        assertThat(pipeline.routerVersion()).isEqualTo("0.12.0");
        // The released connector would replace a configuration on which its task has failed.
        assertThat(Files.readString(log).substring(logged))
                .doesNotContain("ClassNotFoundException", "Unable to find class");
    }

    @Test
    @Order(4)
    void theDocumentedUpgradeUnderLoadKeepsTheHoldAndItsIncident() throws Exception {
        try (TestWebhook webhook = new TestWebhook();
                NumberedLoad load = new NumberedLoad(pipeline.stack.postgres(), "load")) {
            List<String> statusKeys;
            try (MonitorProcess monitor = pipeline.startMonitor(pipeline.release, webhook.url(), "1h")) {
                awaitAlert(monitor, webhook, "OutboxDeadLetters");
                statusKeys = JsonKeys.of(TestMonitors.json(monitor.url(), "api/status"));
                assertThat(pipeline.run("schema apply").expect(1).everything()).contains("upgrade.md#from-0120");
                upgradeThePlugin(load);
                awaitAudit();
                monitor.stop();
            }
            upgradeTheSchema(load);

            // The hold's alert makes the new monitor update the incident that the dead letter has opened.
            try (MonitorProcess monitor = pipeline.startMonitor(CURRENT, webhook.url(), "1s")) {
                awaitAlert(monitor, webhook, "OutboxAggregatesHeld");
                load.awaitProgress();
                load.assertDelivered(pipeline.topics);
                awaitAudit();
                assertThat(JsonKeys.of(TestMonitors.json(monitor.url(), "api/status")))
                        .containsAll(statusKeys);
                assertThat(doctor()).doesNotContain("SCHEMA_VERSION");

                assertRedriveReleasesTheHold();

                List<JsonNode> notifications = notifications(webhook, "OutboxDeadLetters");
                assertThat(notifications)
                        .extracting(body -> body.at("/incident/sequence").asInt())
                        .containsExactly(1, 2);
                assertThat(notifications.get(1).at("/incident/id"))
                        .isEqualTo(notifications.get(0).required("incident").required("id"));
                assertThat(webhook.received().toString())
                        .doesNotContain("OutboxEventsMissing", "OutboxEventsDuplicated");
            }
        }
    }

    @Test
    @Order(5)
    void onTheNewSchemaTheReleasedPluginStopsInsteadOfPassingAHold() throws Exception {
        pipeline.run("deploy " + ConnectorVariant.file("outbox-connector.json")).expect(0);
        pipeline.assertDelivers();
        List<UUID> published = pipeline.topics.idsOf(ORDERS);
        held.clear();
        held.add(outbox.insertUnchecked(OutboxRow.of("order").headers("[]")));
        holdAnotherEvent();

        pipeline.runInstallerWithTheReleasesJar();
        pipeline.restartWorker();
        held.add(outbox.insert(OutboxRow.of("order")));
        await().atMost(SOON).until(ReleaseUpgradeIT::lacksHoldTables);

        pipeline.runInstaller();
        pipeline.restartWorker();
        await().atMost(SOON).until(() -> !lacksHoldTables());
        pipeline.assertDelivers();
        assertThat(pipeline.topics.idsOf(ORDERS)).isEqualTo(published);
        assertThat(outbox.text(
                                "SELECT string_agg(event_id, ' ' ORDER BY place) FROM outbox_waiting WHERE NOT releasing")
                        .split(" "))
                .extracting(UUID::fromString)
                .isEqualTo(held);
    }

    @Test
    @Order(2)
    void aSlotIsRecoveredOnTheReleasedSchema() throws Exception {
        pipeline.stack.connect().stop("outbox");
        await().atMost(SOON).until(outbox::slotIsFree);
        pipeline.writeInvoice();
        outbox.execute("SELECT pg_drop_replication_slot('outbox')");

        assertSameContract("slot recover --dry-run --output=json");
        // That schema records no deletions, so the recovery cannot rule out a loss.
        pipeline.run("slot recover --yes --accept-loss").expect(3);

        pipeline.assertDelivers();
    }

    @Test
    @Order(6)
    void theRelayRecoversTheReleasedRelaysBatchFromItsNote() throws Exception {
        StackReset.removeConnectors(pipeline.stack.connect());
        pipeline.reinstallTheRelease();
        RelayStack.letRelayLogIn(pipeline.stack.postgres());
        RelayStack.letRelayPublish(pipeline.stack.postgres());
        UUID unmarked = pipeline.writeInvoice();
        try (Connection blocker = pipeline.stack.postgres().connect();
                Statement statement = blocker.createStatement()) {
            // The lock holds the relay between its commit in Kafka and its commit in the database.
            blocker.setAutoCommit(false);
            statement.execute("SELECT FROM outbox WHERE published_at IS NULL FOR UPDATE");
            try (RelayProcess relay = pipeline.startRelay(pipeline.release, "old-relay")) {
                pipeline.topics.await(ReleasedPipeline.INVOICES, unmarked, SOON, relay::log);
            }
            outbox.execute(
                    "SELECT pg_terminate_backend(pid, 10000) FROM pg_stat_activity WHERE usename = 'outbox_relay'");
        }

        pipeline.run("schema apply").expect(0);
        try (RelayProcess relay = pipeline.startRelay(CURRENT, "new-relay")) {
            relay.awaitMetric("outbox_relay_recovered_total", 1);
            pipeline.assertDelivers();
        }
    }

    @Test
    @Order(7)
    void aNewInstallationHasEveryReleasedSqlObject() throws Exception {
        StackReset.removeConnectors(pipeline.stack.connect());
        StackReset.apply(pipeline.stack);

        pipeline.applySql(CURRENT);

        assertThat(outbox.text(SQL_OBJECTS).lines()).containsAll(releasedObjects);
    }

    private static boolean lacksHoldTables() {
        return pipeline.stack.connect().status("outbox").toString().contains("HOLD_TABLES_MISSING");
    }

    private static List<String> doctor() throws Exception {
        return pipeline.run("doctor --output=json")
                .expect(0)
                .json()
                .required("findings")
                .findValuesAsText("code");
    }

    private static void upgradeTheSchema(NumberedLoad load) throws Exception {
        load.awaitProgress();
        pipeline.run("schema status").expect(3);
        pipeline.run("schema apply").expect(0);
        pipeline.run("schema status").expect(0);

        assertThat(outbox.text(SQL_OBJECTS).lines()).containsAll(releasedObjects);
        pipeline.assertDelivers();
        holdAnotherEvent();
    }

    private static void upgradeThePlugin(NumberedLoad load) throws Exception {
        pipeline.runInstaller();
        // A new task makes Debezium reopen the jar that the worker has loaded.
        pipeline.run("restart").expect(0);
        pipeline.assertDelivers();
        assertThat(pipeline.routerVersion()).isEqualTo("0.12.0");

        load.awaitProgress();
        pipeline.restartWorker();
        pipeline.assertDelivers();
        assertThat(pipeline.routerVersion()).isEqualTo(TestHome.productVersion());
        holdAnotherEvent();
    }

    private static void holdAnotherEvent() throws SQLException {
        held.add(outbox.insert(OutboxRow.of("order")));
        await().atMost(SOON).until(() -> outbox.number("SELECT count(*) FROM outbox_waiting") == held.size());
    }

    private static void assertRedriveReleasesTheHold() throws Exception {
        assertThat(pipeline.topics.idsOf(ORDERS)).isEmpty();

        pipeline.run("deadletters redrive --all --set-null headers --yes").expect(0);

        pipeline.topics.await(ORDERS, held.get(held.size() - 1), SOON);
        assertThat(pipeline.topics.idsOf(ORDERS)).isEqualTo(held);
        assertThat(pipeline.topics.idsOf(LETTERS)).containsExactly(held.get(0));
    }

    private static void awaitAudit() throws SQLException {
        String audited = "SELECT max(before_xid) > %s FROM outbox_audit_mark"
                .formatted(outbox.text("SELECT pg_current_xact_id()"));
        await().atMost(SOON).until(() -> outbox.text(audited), "t"::equals);
    }

    private static void awaitAlert(MonitorProcess monitor, TestWebhook webhook, String name) {
        monitor.awaitUntil(() -> !notifications(webhook, name).isEmpty());
    }

    private static List<JsonNode> notifications(TestWebhook webhook, String alert) {
        return webhook.received().stream()
                .filter(body -> body.path("alerts").findValuesAsText("name").contains(alert))
                .toList();
    }

    private static void assertSameContract(String line) throws Exception {
        CommandResult released = pipeline.runReleased(line);
        assertThat(released.exitCode()).as(released.everything()).isNotIn(1, 2);
        List<String> keys = JsonKeys.of(released.json());

        JsonNode current = pipeline.run(line).expect(released.exitCode()).json();

        assertThat(keys).isNotEmpty();
        assertThat(JsonKeys.of(current)).containsAll(keys);
    }
}
