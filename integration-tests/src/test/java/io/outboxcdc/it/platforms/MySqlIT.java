package io.outboxcdc.it.platforms;

import io.outboxcdc.it.fixture.ConnectorVariant;
import io.outboxcdc.it.fixture.RequiresProgram;
import io.outboxcdc.it.platforms.MySqlPipeline.Message;
import io.outboxcdc.it.platforms.MySqlServer.Flavor;
import io.outboxcdc.stack.JvmProfile;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import static io.outboxcdc.it.platforms.MySqlPipeline.EVENTS;
import static io.outboxcdc.it.platforms.MySqlPipeline.LETTERS;
import static io.outboxcdc.it.platforms.MySqlPipeline.documentedSql;
import static io.outboxcdc.it.platforms.MySqlPipeline.insert;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

/** Follows the manual's page for MySQL and MariaDB. */
@Tag("full")
@RequiresProgram({"mariadbd", "mariadb"})
class MySqlIT {

    private static final String TRACE = "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01";

    /** The binlog omits the trailing zeros of a BINARY column. */
    private static final String BINARY_ID = "f72590bf-ef2d-4814-b4bf-ddc6f5f80000";

    @TempDir
    private Path folder;

    @Test
    void mariaDbDeliversBesideAConnectorThatUsesNothingOfOurs() throws Exception {
        try (MySqlPipeline pipeline = new MySqlPipeline(Flavor.MARIADB, folder)) {

            followThePage(pipeline);

            Map<String, String> plain = new HashMap<>(pipeline.settings);
            plain.keySet().removeIf(key -> key.matches("transforms.*|.*converters?|reconnect.type"));
            plain.putAll(Map.of(
                    "topic.prefix",
                    "plain",
                    "database.server.id",
                    "7",
                    "schema.history.internal.kafka.topic",
                    "plain-history"));
            pipeline.stack().connect().put("plain", ConnectorVariant.json(plain));
            // Debezium loads our signal provider between the snapshot and streaming.
            await().atMost(Duration.ofMinutes(1))
                    .pollInterval(Duration.ofSeconds(1))
                    .until(() -> {
                        pipeline.server.sql(documentedSql("Install", 0));
                        return pipeline.read("plain.shop-eu.outbox").stream()
                                .anyMatch(change -> change.value().contains("\"op\":\"c\""));
                    });

            assertThatThrownBy(() -> pipeline.server.sql("SET GLOBAL log_bin_compress = ON;" + insert(0, 1)))
                    .hasMessageContaining("log_bin_compress=OFF");
        }
    }

    @Test
    void mySqlDelivers() throws Exception {
        try (MySqlPipeline pipeline = new MySqlPipeline(Flavor.MYSQL, folder)) {
            followThePage(pipeline);

            pipeline.server.sql("SET binlog_transaction_compression = ON;" + insert(10, 20));
            assertThat(pipeline.awaitIds(EVENTS, 16)).hasSize(16);
            pipeline.server.sql("SET GLOBAL binlog_error_action = IGNORE_ERROR");
            assertThatThrownBy(pipeline::applyScript).hasMessageContaining("binlog_error_action");
        }
    }

    private static void followThePage(MySqlPipeline pipeline) throws Exception {
        pipeline.start(JvmProfile.QUICK_START);
        installsCompletelyOrNotAtAll(pipeline.server);
        rejectsWhatWouldBeLost(pipeline);
        pipeline.server.sql(documentedSql("Install", 0));
        pipeline.settings.putAll(
                Map.of("schema.name.adjustment.mode", "avro", "transforms.outbox.cloudevents.headers", "true"));

        assertThat(pipeline.deploy()).doesNotContain("unknown setting", "slot", "WAL", "OutboxConnector", "--jdbc-url");
        assertThat(pipeline.awaitIds(EVENTS, 1).get(0).value()).isEqualToIgnoringWhitespace("{\"total\": 30}");

        pipeline.applyScript();
        routesCloudEvents(pipeline);
        redrivesALetter(pipeline);
        formatsABinaryId(pipeline);
        assertThat(pipeline.outboxctl(1, "doctor")).contains("needs PostgreSQL");
        assertThat(pipeline.outboxctl(2, "deadletters", "list")).contains("needs PostgreSQL");
        assertThat(pipeline.outboxctl(2, "status", "--jdbc-url", "jdbc:mariadb://localhost/shop"))
                .contains("needs PostgreSQL");
    }

    private static void installsCompletelyOrNotAtAll(MySqlServer server) throws Exception {
        server.sql("CREATE DATABASE hosted; CREATE USER admin@'127.0.0.1'; GRANT ALL ON hosted.* TO admin@'127.0.0.1'");

        assertThatThrownBy(() -> server.sql("admin", "hosted", MySqlPipeline.script()))
                .hasMessageContaining("log_bin_trust_function_creators");
        assertThat(server.sql("hosted", "SHOW TABLES; SHOW PROCEDURE STATUS WHERE Db = 'hosted'"))
                .isEmpty();

        server.sql("SET GLOBAL log_bin_trust_function_creators = ON");
        server.sql("admin", "hosted", MySqlPipeline.script());
        assertThat(server.sql("hosted", "SHOW TRIGGERS")).contains("outbox_check_session");
        server.sql("DROP DATABASE hosted");
    }

    private static void rejectsWhatWouldBeLost(MySqlPipeline pipeline) throws Exception {
        for (String setting : List.of("sql_log_bin = 0", "binlog_format = MIXED", "binlog_row_image = MINIMAL")) {
            assertThatThrownBy(() -> pipeline.server.sql("SET " + setting + ";" + insert(0, 1)))
                    .hasMessageContaining("45000");
        }
        assertThatThrownBy(() -> pipeline.server.sql(insert(0, 1).replace("228", "1000000")))
                .hasMessageContaining("outbox_event_size");
        pipeline.server.sql("SET GLOBAL sync_binlog = 0");
        assertThatThrownBy(pipeline::applyScript).hasMessageContaining("sync_binlog=1");
        pipeline.server.sql("SET GLOBAL sync_binlog = 1");
    }

    private static void routesCloudEvents(MySqlPipeline pipeline) throws Exception {
        pipeline.server.sql("""
                INSERT INTO outbox (id, aggregate_type, aggregate_id, event_type, payload, headers)
                VALUES ('a', 'Order', 'Zoë', 'Paid', '["🙂"]', JSON_OBJECT('traceparent', '%s')),
                       ('b', 'Order', 'Zoë', 'Packed', '{}', NULL);
                FLUSH BINARY LOGS;
                INSERT INTO outbox (id, aggregate_type, aggregate_id, event_type, payload) VALUES ('c', 'Order', 'Zoë', 'Sent', '{}');
                """.formatted(TRACE));

        List<Message> events = pipeline.awaitIds(EVENTS, 4).stream()
                .filter(event -> event.key().equals("Zoë"))
                .toList();
        assertThat(events).extracting(Message::id).containsExactly("a", "b", "c");
        assertThat(events)
                .extracting(event -> event.headers().get("ce_sequence"))
                .isSorted()
                .doesNotHaveDuplicates();
        assertThat(events.get(0).value()).isEqualTo("[\"🙂\"]");
        assertThat(events.get(0).headers())
                .containsAllEntriesOf(Map.of(
                        "traceparent", TRACE, "eventType", "Paid", "ce_id", "a", "content-type", "application/json"));
    }

    private static void redrivesALetter(MySqlPipeline pipeline) throws Exception {
        pipeline.server.sql(insert(99, 100));

        String[] position = pipeline.awaitIds(LETTERS, 1)
                .get(0)
                .headers()
                .get("outbox.source.binlog")
                .split(":", -1);
        assertThat(pipeline.server.sql(
                        "SHOW BINLOG EVENTS IN '%s' FROM %s LIMIT 1".formatted(position[0], position[1])))
                .contains("Write_rows");
        assertThat(pipeline.outboxctl(0, "tail", "--exit")).contains("OrderPlaced", "TOPIC_ILLEGAL");

        pipeline.server.sql(documentedSql("Redrive a dead letter", 0).replace("EVENT_ID", "99"));
        assertThat(pipeline.awaitIds(EVENTS, 5)).extracting(Message::id).containsOnlyOnce("99");
    }

    private static void formatsABinaryId(MySqlPipeline pipeline) throws Exception {
        pipeline.server.sql("DELETE FROM outbox; ALTER TABLE outbox MODIFY id BINARY(16);"
                + insert(77, 78).replace("'77'", "0x" + BINARY_ID.replace("-", "")));

        assertThat(pipeline.awaitIds(EVENTS, 6))
                .anySatisfy(event -> assertThat(event.headers())
                        .containsEntry("id", BINARY_ID)
                        .containsEntry("ce_id", BINARY_ID));
    }
}
