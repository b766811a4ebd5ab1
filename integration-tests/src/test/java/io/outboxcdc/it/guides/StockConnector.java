package io.outboxcdc.it.guides;

import io.outboxcdc.it.fixture.ConnectorVariant;
import io.outboxcdc.it.fixture.DocumentedBlocks;
import io.outboxcdc.it.fixture.OutboxTable;
import io.outboxcdc.it.fixture.Outboxctl;
import io.outboxcdc.it.fixture.TestStacks;
import io.outboxcdc.stack.LocalStack;
import io.outboxcdc.stack.PostgresAddress;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;

/** A team's connector {@code shop} with Debezium's defaults and its own table, and the settings that the team is editing. */
record StockConnector(LocalStack stack, Path home, Map<String, String> settings) {
    static final String GUIDE = "docs/how-to/switch-from-the-stock-router.md";
    static final String TOPIC = "outbox.event.Order";
    private static final String STOCK = """
            {
              "connector.class": "io.debezium.connector.postgresql.PostgresConnector",
              "database.hostname": "%s", "database.port": "%d", "database.dbname": "%s",
              "database.user": "%s", "database.password": "%s",
              "topic.prefix": "shop", "plugin.name": "pgoutput", "table.include.list": "public.events",
              "key.converter": "org.apache.kafka.connect.storage.StringConverter",
              "value.converter": "org.apache.kafka.connect.json.JsonConverter", "value.converter.schemas.enable": "false",
              "topic.creation.default.replication.factor": "1", "topic.creation.default.partitions": "1",
              "transforms": "outbox,copy", "transforms.outbox.type": "io.debezium.transforms.outbox.EventRouter",
              "transforms.outbox.table.fields.additional.placement": "id:header:id,type:envelope",
              "transforms.copy.type": "org.apache.kafka.connect.transforms.HeaderFrom$Value",
              "transforms.copy.fields": "type", "transforms.copy.headers": "type", "transforms.copy.operation": "copy"
            }""";
    private static final String INSERT =
            "INSERT INTO events VALUES (gen_random_uuid(), '%s', %s, 'Placed', %s) RETURNING id";

    static StockConnector start(LocalStack stack, Path home) throws IOException, SQLException {
        return start(stack, home, Map.of());
    }

    static StockConnector start(LocalStack stack, Path home, Map<String, String> changes)
            throws IOException, SQLException {
        PostgresAddress db = stack.postgres();
        OutboxTable database = new OutboxTable(db);
        database.execute(
                "CREATE TABLE events (id uuid PRIMARY KEY, aggregatetype text, aggregateid text NOT NULL, type text, payload text)");
        Map<String, String> settings = new HashMap<>(ConnectorVariant.settings(
                STOCK.formatted(db.host(), db.port(), db.database(), db.user(), db.password())));
        settings.putAll(changes);
        stack.connect().put("shop", ConnectorVariant.json(settings));
        return new StockConnector(stack, home, settings);
    }

    /** The payload is an SQL expression. */
    UUID insert(String payload) throws SQLException {
        return insert("Order", "'1'", payload);
    }

    /** Inserts a row that would stop the stock router, because its topic name is invalid. */
    UUID insertInvalid() throws SQLException {
        return insert("no topic", "'1'", "'a'");
    }

    /** The key and the payload are SQL expressions. */
    UUID insert(String type, String key, String payload) throws SQLException {
        return UUID.fromString(new OutboxTable(stack.postgres()).text(INSERT.formatted(type, key, payload)));
    }

    /** Adds the settings that a section of the switch guide shows. */
    void follow(String section) throws IOException {
        settings.putAll(ConnectorVariant.settings(
                "{" + DocumentedBlocks.in(GUIDE, section, "json").get(0) + "}"));
    }

    /** The guide's choice for invalid rows that needs no tables. */
    void chooseDeadLetters() {
        settings.putAll(ConnectorVariant.DEAD_LETTERS);
    }

    String deploy(int exitCode, String... flags) throws IOException {
        Path file = Files.writeString(home.resolve("shop.json"), ConnectorVariant.json(settings));
        Stream<String> line = Stream.concat(Stream.of("deploy", file.toString(), "--connector=shop"), Stream.of(flags));
        return Outboxctl.run(TestStacks.environment(stack), line.toArray(String[]::new))
                .expect(exitCode)
                .text();
    }
}
