package io.outboxcdc.it.guides;

import io.outboxcdc.it.fixture.ConnectorVariant;
import io.outboxcdc.it.fixture.OnSharedPipeline;
import io.outboxcdc.stack.PostgresAddress;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.Map;
import java.util.UUID;

import static io.outboxcdc.it.fixture.ConnectorVariant.ROUTER;
import static io.outboxcdc.it.fixture.TestStacks.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** What a stock connector publishes still arrives after the steps of the switch guide. */
@Tag("full")
class SwitchedRecordsIT extends OnSharedPipeline {

    private static final String STOCK = """
            {
              "connector.class": "io.debezium.connector.postgresql.PostgresConnector",
              "database.hostname": "%s", "database.port": "%d", "database.dbname": "%s",
              "database.user": "%s", "database.password": "%s",
              "topic.prefix": "%6$s", "plugin.name": "pgoutput", "table.include.list": "public.events",
              "slot.name": "shop", "publication.name": "shop", "extended.headers.enabled": "false",
              "key.converter": "org.apache.kafka.connect.storage.StringConverter",
              "value.converter": "org.apache.kafka.connect.storage.StringConverter",
              "transforms": "outbox", "transforms.outbox.type": "io.debezium.transforms.outbox.EventRouter"
            }""";

    private static final String PASSWORD = "--accept=database.password";

    private final String prefix = "shop" + UUID.randomUUID();

    @SuppressWarnings("NullAway.Init") // before each test
    private StockConnector connector;

    @BeforeEach
    void createTable(@TempDir Path home) throws Exception {
        outbox.execute(
                "CREATE TABLE events (id uuid PRIMARY KEY, aggregatetype text, aggregateid text, type text, payload text)");
        outbox.execute("CREATE PUBLICATION shop FOR TABLE events");
        outbox.execute("SELECT pg_create_logical_replication_slot('shop', 'pgoutput')");
        PostgresAddress db = pipeline.stack().postgres();
        Map<String, String> settings = ConnectorVariant.settings(
                STOCK.formatted(db.host(), db.port(), db.database(), db.user(), db.password(), prefix));
        connector = new StockConnector(pipeline.stack(), home, settings);
    }

    @AfterEach
    void removeConnector() throws Exception {
        connect().names().forEach(connect()::delete);
        await().atMost(SOON).until(() -> !outbox.slotIsRead("shop"));
        outbox.execute("SELECT pg_drop_replication_slot('shop'); DROP PUBLICATION shop; DROP TABLE events");
    }

    @Test
    void logicalMessagesKeepArriving() throws Exception {
        startStock();
        assertMessagesArrive(50);

        connector.follow("Switch");
        connector.deploy(0);

        // The monitor and a recovery emit these.
        outbox.execute("SELECT pg_logical_emit_message(true, unnest('{heartbeat,outbox-operator}'::text[]), '')");
        assertMessagesArrive(100);
    }

    @Test
    void aSwitchWithoutTheGuideIsToldOfItsMessages() throws Exception {
        startStock();
        connector.settings().put("connector.class", "io.outboxcdc.router.OutboxConnector");

        assertThat(connector.deploy(0, "--dry-run")).contains("[message.prefix.include.list]");

        connector.settings().put("message.prefix.include.list", "audit");
        assertThat(connector.deploy(0)).doesNotContain("[message.prefix.include.list]");
        assertMessagesArrive(50);
    }

    @Test
    void anEventThatFitsKafkasDefaultsKeepsArriving() throws Exception {
        String payload = "repeat('x', 1048400)";
        startStock();
        topics.await("outbox.event.Large", connector.insert("Large", "'1'", payload), SOON);

        connector.follow("Switch");
        connector.deploy(0);
        UUID large = connector.insert("Large", "'1'", payload);

        await().atMost(SOON).until(() -> {
            connect().status("shop").orElseThrow().throwIfFailed();
            return topics.idsOf("outbox.event.Large").contains(large);
        });
    }

    @Test
    void aRouteThatCouldNameTheDeadLetterTopicNeedsNoFurtherSetting() throws Exception {
        connector.settings().put(ROUTER + "route.topic.replacement", "outbox.${routedByValue}");
        startStock();

        connector.follow("Switch");
        connector.chooseDeadLetters();
        connector.deploy(0);
        UUID invalid = connector.insertInvalid();
        UUID valid = connector.insert("'a'");

        topics.await("outbox.Order", valid, SOON);
        topics.await("outbox.dead-letter", invalid, SOON);
        assertThat(topics.idsOf("outbox.dead-letter")).containsExactly(invalid);
    }

    @Test
    void aNewConnectorOfDebeziumsClassMustChooseItsUnsafeDefaults() throws Exception {
        Map<String, String> safe = Map.of(
                "snapshot.mode", "no_data",
                "event.converting.failure.handling.mode", "fail",
                "publication.autocreate.mode", "disabled");
        connector.settings().put(ROUTER + "type", "io.outboxcdc.router.OutboxRouter");
        for (String omitted : safe.keySet()) {
            connector.settings().putAll(safe);
            connector.settings().remove(omitted);
            assertThat(connector.deploy(1, "--dry-run", PASSWORD)).contains("[" + omitted + "]");
        }

        connector.settings().putAll(safe);
        connector.settings().put("snapshot.mode", "initial");
        connector.deploy(0, "--dry-run", PASSWORD);
    }

    @Test
    void aRunningConnectorOfDebeziumsClassMayKeepItsDefaults() throws Exception {
        startStock();

        connector.settings().put(ROUTER + "type", "io.outboxcdc.router.OutboxRouter");

        assertThat(connector.deploy(0, "--dry-run")).contains("[publication.autocreate.mode]");
    }

    private void startStock() throws Exception {
        connect().put("shop", ConnectorVariant.json(connector.settings()));
        await().atMost(SOON).until(() -> outbox.slotIsRead("shop"));
        String type = "Started" + prefix;
        String route =
                connector.settings().containsKey(ROUTER + "route.topic.replacement") ? "outbox." : "outbox.event.";
        topics.await(route + type, connector.insert(type, "'1'", "'a'"), SOON);
    }

    /** Emits 50 messages. The event after them shows that the task has passed them. */
    private void assertMessagesArrive(int total) throws Exception {
        outbox.execute("SELECT pg_logical_emit_message(true, 'audit', n::text) FROM generate_series(1, 50) n");
        topics.await(StockConnector.TOPIC, connector.insert("'a'"), SOON);
        await().untilAsserted(
                        () -> assertThat(topics.records(prefix + ".message")).hasSize(total));
    }
}
