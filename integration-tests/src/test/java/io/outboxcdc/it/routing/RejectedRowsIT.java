package io.outboxcdc.it.routing;

import io.outboxcdc.it.fixture.ConnectorVariant;
import io.outboxcdc.it.fixture.OnSharedPipeline;
import io.outboxcdc.it.fixture.Topics;
import io.outboxcdc.pipeline.connect.ConnectClient;
import io.outboxcdc.pipeline.connect.ReportedState;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;

import static io.outboxcdc.it.fixture.ConnectorVariant.ROUTER;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Rows that Kafka rejects or Debezium cannot decode. Each task starts after they were written, as it does after a restart. */
@Tag("ci")
class RejectedRowsIT extends OnSharedPipeline {

    private static final Duration SOON = Duration.ofSeconds(60);

    private String name = "";

    @BeforeAll
    static void start() {
        topics.close();
        topics = new Topics(Map.of("bootstrap.servers", pipeline.stack().bootstrapServers()), () -> {
            ConnectClient connect = pipeline.stack().connect();
            connect.names().forEach(connector -> connect.status(connector).ifPresent(ReportedState::throwIfFailed));
        });
    }

    @AfterEach
    void deleteConnector() {
        pipeline.stack().connect().delete(name);
    }

    @ParameterizedTest
    @CsvSource({"true, aggregate_type, true", "true, payload, false", "false, aggregate_type, true"})
    void aDroppedEnumDoesNotBlockLaterRows(boolean ourConnector, String column, boolean delivered) throws Exception {
        ConnectorVariant connector =
                create("enum_" + ourConnector + "_" + column).with("include.unknown.datatypes", "true");
        outbox.execute("ALTER TABLE " + name + " ALTER payload DROP DEFAULT");
        String migrate = "CREATE TYPE %1$s_%2$d AS ENUM ('Order', '{}');"
                + " ALTER TABLE %1$s ALTER %3$s TYPE %1$s_%2$d USING %3$s::text::%1$s_%2$d";
        outbox.execute(migrate.formatted(name, 1, column));
        UUID before = insert("Order");
        outbox.execute(migrate.formatted(name, 2, column) + "; DROP TYPE " + name + "_1");
        UUID after = insert("Order");

        deliver(
                ourConnector
                        ? connector
                        : connector
                                .withDebeziumsClass()
                                .with("converters", "dropped")
                                .with("dropped.type", "io.outboxcdc.router.DroppedTypeConverter"),
                "Order",
                after);

        if (delivered) {
            assertThat(topics.idsOf(name + ".Order")).containsExactly(before, after);
        } else {
            assertThat(reason(before)).isEqualTo("COLUMN_UNDECODABLE");
        }
    }

    @Test
    void rowsThatExistingTopicsRejectBecomeDeadLetters() throws Exception {
        ConnectorVariant connector = create("strict")
                .with(ROUTER + "on.incomplete.dead.letter", "send")
                .with(ROUTER + "table.field.event.timestamp", "created_at")
                .with(ROUTER + "table.fields.additional.placement", "shard:partition");
        outbox.execute("ALTER TABLE strict ADD shard int");
        kafka().createTopic(
                        "strict.we_ird",
                        Map.of("max.message.bytes", "65536", "message.timestamp.before.max.ms", "3600000"));
        kafka().createTopic("strict-dead", Map.of("max.message.bytes", "65536", "cleanup.policy", "compact"));
        UUID colliding = insert("we.ird");
        UUID large = insert(
                "we_ird", "payload", "(SELECT to_jsonb(string_agg(md5(n::text), '')) FROM generate_series(1, 6000) n)");
        UUID noSuchPartition = insert("we_ird", "shard", "1");
        UUID keyless = insert("we_ird", "aggregate_id", "''");
        UUID old = insert("we_ird", "created_at", "now() - interval '1 day'");

        deliver(connector, "we_ird", old);

        assertThat(List.of(colliding, large, noSuchPartition, keyless))
                .extracting(this::reason)
                .containsExactly("TOPIC_COLLIDES", "RECORD_TOO_LARGE", "PARTITION_INVALID", "KEY_MISSING");
    }

    @Test
    void twoThousandTypesCreateNoMoreTopicsThanTheCap() throws Exception {
        ConnectorVariant connector = create("flood").with(ROUTER + "route.topic.max.count", "3");
        kafka().createTopic("flood.Order", Map.of());
        outbox.execute(
                "INSERT INTO flood (id, aggregate_type) SELECT gen_random_uuid(), 't' || n FROM generate_series(1, 2000) n");

        deliver(connector, "Order", insert("Order"));

        assertThat(topics.names())
                .filteredOn(topic -> topic.startsWith("flood."))
                .containsExactlyInAnyOrder("flood.Order", "flood.t1", "flood.t2", "flood.t3");
        await().atMost(SOON)
                .untilAsserted(() -> assertThat(topics.records("flood-dead"))
                        .extracting(letter -> Topics.header(letter, "outbox.error.reason"))
                        .hasSize(1_997)
                        .containsOnly("TOO_MANY_TOPICS"));
    }

    private ConnectorVariant create(String table) throws SQLException {
        name = table;
        ConnectorVariant connector = ConnectorVariant.named(name)
                .withDeadLetters()
                .with(ROUTER + "route.topic.replacement", name + ".${routedByValue}")
                .with(ROUTER + "dead.letter.topic", name + "-dead");
        connector.createTable(outbox, "jsonb DEFAULT '{}'");
        outbox.execute(
                "ALTER TABLE " + name + " ALTER aggregate_id SET DEFAULT '1', ALTER event_type SET DEFAULT 'Happened'");
        return connector;
    }

    private UUID insert(String type) throws SQLException {
        return insert(type, "payload", "'{}'");
    }

    private UUID insert(String type, String column, String value) throws SQLException {
        return UUID.fromString(
                outbox.text("INSERT INTO %s (id, aggregate_type, %s) VALUES (gen_random_uuid(), '%s', %s) RETURNING id"
                        .formatted(name, column, type, value)));
    }

    private void deliver(ConnectorVariant connector, String type, UUID last) {
        connector.deploy(pipeline.stack().connect());
        topics.await(
                name + "." + type,
                last,
                SOON,
                () -> pipeline.stack().connect().status(name).toString());
    }

    private String reason(UUID id) {
        return Topics.header(topics.await(name + "-dead", id, SOON), "outbox.error.reason");
    }
}
