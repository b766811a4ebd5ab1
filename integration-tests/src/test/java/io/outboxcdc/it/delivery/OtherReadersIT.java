package io.outboxcdc.it.delivery;

import io.outboxcdc.it.fixture.ConnectorVariant;
import io.outboxcdc.it.fixture.OutboxRow;
import io.outboxcdc.it.fixture.OutboxTable;
import io.outboxcdc.it.fixture.WatchedRecovery;
import io.outboxcdc.stack.PostgresAddress;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.UUID;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Other readers of the database notice nothing of a pipeline, and the commands warn about settings that would disturb them. */
@Tag("full")
class OtherReadersIT extends WatchedRecovery {

    private static final String MESSAGES = """
            SELECT count(*) FROM pg_logical_slot_peek_binary_changes(
                'witness', NULL, NULL, 'proto_version', '1', 'publication_names', 'crm', 'messages', 'true')""";

    @TempDir
    private Path folder;

    @Test
    void aStockConnectorAndASubscriptionReceiveNothing() throws Exception {
        ConnectorVariant stock = ConnectorVariant.named("crm")
                .with("connector.class", "io.debezium.connector.postgresql.PostgresConnector")
                .with("transforms.outbox.type", "io.debezium.transforms.outbox.EventRouter")
                .with("transforms.outbox.route.by.field", "aggregate_type")
                .with("transforms.outbox.table.field.event.key", "aggregate_id")
                .with("value.converter", "io.debezium.converters.BinaryDataConverter")
                .without("message.prefix.include.list")
                .without("heartbeat.interval.ms");
        stock.createTable(outbox, "bytea");
        stock.deploy(connect());
        outbox.execute("SELECT pg_create_logical_replication_slot('witness', 'pgoutput')");
        OutboxTable subscriber = subscribe();
        try {
            assertThat(run(0, "deploy --accept=database.password " + file(Map.of()))
                            .everything())
                    .doesNotContain("MESSAGES_SHARED");
            delivered(OutboxRow.of("order"));
            int heartbeats = Integer.getInteger("quiet.heartbeats", 5);
            await().atMost(SOON)
                    .until(() -> topics.records("__debezium-heartbeat.outbox").size() > heartbeats);
            assertThat(run(0, "doctor --connector=outbox").everything()).doesNotContain("heartbeat.action.query");
            assertRecoversBy("list");
            // A connector whose slot may lead cannot publish a list.
            deploy(Map.of("lsn.flush.mode", "connector_and_driver", "accept.unsafe.settings", "lsn.flush.mode"));
            assertRecoversBy("reinsert");

            assertThat(outbox.number(MESSAGES)).isZero();
            UUID own = UUID.fromString(outbox.text(
                    "INSERT INTO crm (aggregate_type, aggregate_id, payload) VALUES ('crm', '1', 'x') RETURNING id"));
            topics.await("outbox.event.crm", own, SOON);
            assertThat(topics.names()).doesNotContain("crm.message");
            await().atMost(SOON).until(() -> subscriber.number("SELECT count(*) FROM crm") == 1);
        } finally {
            subscriber.execute("DROP SUBSCRIPTION subscriber");
        }

        Path withQuery = file(Map.of("heartbeat.action.query", "SELECT pg_logical_emit_message(false, 'beat', '')"));
        for (String command : List.of("deploy --accept=database.password " + withQuery, "doctor --connector=outbox")) {
            assertThat(run(0, command).everything())
                    .contains("MESSAGES_SHARED", "crm, witness", "message.prefix.exclude.list=beat");
        }
        await().atMost(SOON).until(() -> connect().status("crm").orElseThrow().hasFailed());
    }

    private static void assertRecoversBy(String method) throws Exception {
        dropSlot(NAME, NAME);
        UUID missing = outbox.insert(OutboxRow.of("order"));
        assertThat(json(0, "slot recover --yes --connector=outbox")
                        .path("method")
                        .asText())
                .startsWith(method);
        topics.await("outbox.event.order", missing, SOON);
    }

    private Path file(Map<String, String> others) throws IOException {
        PostgresAddress database = pipeline.stack().postgres();
        Map<String, String> settings = ConnectorVariant.shipped("minimal/outbox-connector.json");
        settings.put("database.port", String.valueOf(database.port()));
        settings.put("database.dbname", database.database());
        settings.put("database.password", pipeline.stack().cdcPassword());
        settings.putAll(others);
        return Files.writeString(folder.resolve("outbox.json"), ConnectorVariant.json(settings));
    }

    private static OutboxTable subscribe() throws SQLException {
        PostgresAddress source = pipeline.stack().postgres();
        outbox.execute("CREATE DATABASE subscriber");
        outbox.execute("SELECT pg_create_logical_replication_slot('subscriber', 'pgoutput')");
        OutboxTable subscriber = new OutboxTable(
                new PostgresAddress(source.host(), source.port(), "subscriber", source.user(), source.password()));
        subscriber.execute(
                outbox.text(
                        "SELECT 'CREATE TABLE crm (' || string_agg(column_name || ' text', ', ') || ')' FROM information_schema.columns WHERE table_name = 'crm'"));
        subscriber.execute(
                "CREATE SUBSCRIPTION subscriber CONNECTION 'host=%s port=%d dbname=%s user=%s password=%s' PUBLICATION crm WITH (create_slot = false, copy_data = false)"
                        .formatted(source.host(), source.port(), source.database(), source.user(), source.password()));
        return subscriber;
    }
}
