package io.outboxcdc.it.commands;

import com.fasterxml.jackson.databind.JsonNode;
import io.outboxcdc.it.fixture.ConnectorVariant;
import io.outboxcdc.it.fixture.OperatedPipeline;
import io.outboxcdc.sql.PipelineNames;
import io.outboxcdc.sql.SqlScripts;
import io.outboxcdc.sql.TableName;
import io.outboxcdc.stack.PostgresAddress;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.util.List;
import java.util.Map;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** The commands take tables, columns, slot and topics from the connector. */
@Tag("full")
public class OwnTableCommandsIT extends OperatedPipeline {
    private static final String ROUTER = "transforms.outbox.";

    @Test
    void aStockDebeziumPipelineIsVerifiedFromConnectOrFromAFile(@TempDir Path folder) throws Exception {
        outbox.execute(
                "CREATE TABLE outboxevent (id uuid PRIMARY KEY, aggregatetype varchar(255), aggregateid varchar(255), type varchar(255), payload varchar(4096))");
        Map<String, String> config = deploy(
                "stock",
                "outboxevent",
                "public.outboxevent",
                Map.of(
                        ROUTER + "type",
                        "io.debezium.transforms.outbox.EventRouter",
                        ROUTER + "route.topic.replacement",
                        "${routedByValue}.events",
                        ROUTER + "table.fields.additional.placement",
                        "type:header:kind"));
        String insert = "INSERT INTO outboxevent VALUES (gen_random_uuid(), 'order', '1', 'Placed', '{}')";
        outbox.execute(insert);
        Path file = Files.writeString(folder.resolve("stock.json"), JSON.writeValueAsString(Map.of("config", config)));

        assertThat(json(0, "verify --connector=stock --since=1h")
                        .at("/counts/rows")
                        .asInt())
                .isEqualTo(1);
        assertThat(run(0, "tail --exit --connector-config=" + file).output()).contains("order.events", "Placed");
        assertThat(run(1, "replay --connector=stock --aggregate-id=1 --yes").errors())
                .contains("table.field.event.headers");

        stop("stock", "stock");
        outbox.execute(insert);

        assertThat(json(4, "verify --grace=0s --order-by=none --connector-config=" + file)
                        .at("/counts/on_the_way")
                        .asInt())
                .as("a row without a time is pending, not lost")
                .isEqualTo(1);
    }

    @ParameterizedTest
    @CsvSource({"numbers, bigint, 1, 2, storage.SimpleHeaderConverter", "texts, text, evt-ä, evt\"2, json.JsonConverter"
    })
    void aLostEventIsFoundAndRecoveredUnderItsOwnId(
            String name, String idType, String first, String second, String converter) throws Exception {
        String table = name + ".\"Messages\"";
        outbox.execute(
                "CREATE SCHEMA %s; CREATE TABLE %s (\"Id\" %s PRIMARY KEY, \"Topic\" text, \"Key\" text, body text)"
                        .formatted(name, table, idType));
        deploy(
                name,
                table,
                name + ".Messages",
                Map.of(
                        ROUTER + "table.field.event.id",
                        "Id",
                        ROUTER + "route.by.field",
                        "Topic",
                        ROUTER + "table.field.event.key",
                        "Key",
                        ROUTER + "table.field.event.payload",
                        "body",
                        ROUTER + "route.topic.replacement",
                        "${routedByValue}",
                        "header.converter",
                        "org.apache.kafka.connect." + converter));
        String connector = " --connector=" + name;
        String insert = "INSERT INTO " + table + " VALUES ('%s', '" + name + "', '7', '{}')";
        outbox.execute(insert.formatted(first));
        run(0, "verify" + connector);
        dropSlot(name, name);
        outbox.execute(insert.formatted(second));

        assertThat(json(3, "verify --grace=0s" + connector).findValuesAsText("id"))
                .containsExactly(second);
        assertThat(json(3, "find " + second + connector).path("status").asText())
                .isEqualTo("lost");
        assertThat(run(1, "slot recover --yes" + connector).errors()).contains("--accept-loss");
        assertThat(json(0, "slot recover --yes --accept-loss" + connector)
                        .path("replayed")
                        .asInt())
                .isEqualTo(1);
        assertThat(json(0, "find " + second + connector).at("/records/0/topic").asText())
                .isEqualTo(name);
        assertThat(run(0, "tail --exit" + connector).output())
                .contains(first, second)
                .doesNotContain("connect-");
        stop(name, name);
    }

    @Test
    void allTablesOfAPatternAreComparedAndRecoveredEvenIfTheirIdsOverlap() throws Exception {
        for (String schema : List.of("t1", "t2")) {
            outbox.execute(
                    "CREATE SCHEMA %1$s; CREATE TABLE %1$s.outbox (id serial PRIMARY KEY, aggregate_type text DEFAULT '%1$s', aggregate_id text DEFAULT '7', payload text DEFAULT '{}')"
                            .formatted(schema));
        }
        deploy(
                "tenants",
                "t1.outbox, t2.outbox",
                "t\\d\\.outbox",
                Map.of(
                        "transforms",
                        "outbox,rename",
                        "transforms.rename.type",
                        "org.apache.kafka.connect.transforms.RegexRouter",
                        "transforms.rename.regex",
                        "outbox\\.event\\.(.*)",
                        "transforms.rename.replacement",
                        "tenant-$1"));
        outbox.execute("INSERT INTO t1.outbox DEFAULT VALUES");
        assertThat(json(0, "verify --connector=tenants").path("tables"))
                .extracting(JsonNode::asText)
                .containsExactly("t1.outbox", "t2.outbox");
        dropSlot("tenants", "tenants");
        outbox.execute("INSERT INTO t2.outbox DEFAULT VALUES");

        assertThat(json(3, "verify --connector=tenants --grace=0s")
                        .at("/counts/lost")
                        .asInt())
                .isEqualTo(1);
        run(0, "slot recover --connector=tenants --yes --accept-loss");

        assertThat(topics.records("tenant-t2")).hasSize(1);
        assertThat(json(0, "verify --connector=tenants --table=t2.outbox --at-least-once")
                        .at("/counts/rows")
                        .asInt())
                .isEqualTo(1);
        stop("tenants", "tenants");
    }

    @Test
    void ourOutboxInAnotherSchemaIsRecoveredWithItsOwnRegistry() throws Exception {
        outbox.execute("CREATE SCHEMA billing");
        try (Connection connection = pipeline.stack().postgres().connect()) {
            SqlScripts.bundled()
                    .named(PipelineNames.of("billing")
                            .withOutbox(TableName.parse("billing.events"))
                            .withInbox(TableName.parse("billing.inbox")))
                    .with("outbox.partition_by", "day")
                    .applyTo(connection);
        }
        start("billing_outbox", "billing.events", Map.of());
        dropSlot("billing_outbox", "billing_outbox");
        outbox.execute(
                "INSERT INTO billing.events (aggregate_type, aggregate_id, payload) VALUES ('invoice', '1', '{}')");

        run(0, "slot recover --connector=billing_outbox --yes");

        assertThat(topics.records("outbox.event.invoice")).hasSize(1);
        assertThat(
                        outbox.text(
                                "SELECT action || ' ' || owes_events FROM events_cdc_billing.events_slot_log, events_cdc_billing.events_slot"))
                .isEqualTo("recreate false");
        assertThat(outbox.text("SELECT string_agg(slot_name, ',') FROM outbox_cdc.outbox_slot"))
                .isEqualTo("outbox");
        stop("billing_outbox", "billing_outbox");
    }

    private static Map<String, String> deploy(
            String name, String tables, String includeList, Map<String, String> settings) throws Exception {
        outbox.execute("CREATE PUBLICATION " + name + " FOR TABLE " + tables);
        outbox.execute("SELECT pg_create_logical_replication_slot('" + name + "', 'pgoutput')");
        return start(name, includeList, settings);
    }

    public static Map<String, String> start(String name, String includeList, Map<String, String> settings)
            throws Exception {
        Map<String, String> config = ConnectorVariant.shipped("outbox-connector.json");
        config.keySet().removeIf(key -> key.startsWith(ROUTER) && !key.equals(ROUTER + "type"));
        PostgresAddress database = pipeline.stack().postgres();
        config.putAll(Map.of(
                "slot.name",
                name,
                "publication.name",
                name,
                "topic.prefix",
                name,
                "table.include.list",
                includeList,
                "database.user",
                database.user(),
                "database.password",
                database.password()));
        config.putAll(settings);
        pipeline.stack().connect().put(name, JSON.writeValueAsString(config));
        await().atMost(SOON).until(() -> outbox.slotIsRead(config.get("slot.name")));
        return config;
    }
}
