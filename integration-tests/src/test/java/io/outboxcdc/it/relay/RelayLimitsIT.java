package io.outboxcdc.it.relay;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.outboxcdc.it.fixture.RelayProcess;
import io.outboxcdc.it.fixture.RelayStack;
import io.outboxcdc.it.fixture.Topics;
import io.outboxcdc.sql.PipelineNames;
import io.outboxcdc.sql.SqlScripts;
import io.outboxcdc.sql.TableName;
import io.outboxcdc.sql.internal.task.store.Home;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.Map;
import java.util.UUID;

import static io.outboxcdc.it.fixture.TestStacks.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** A relay with a 256 MB heap, on a table with its own names and without the size check. */
@Tag("full")
@SuppressWarnings("NullAway.Init") // before all tests
class RelayLimitsIT extends OnRelayStack {

    private static final TableName TABLE = new TableName("Billing EU", "Events");

    private static RelayProcess relay;

    @BeforeAll
    static void start() throws Exception {
        try (Connection connection = stack.parts().postgres().connect()) {
            SqlScripts.bundled()
                    .named(PipelineNames.of("billing").withOutbox(TABLE))
                    .withoutSlot()
                    .with("outbox.polling", "on")
                    .applyTo(connection);
        }
        outbox.execute("DROP SCHEMA public CASCADE; ALTER TABLE " + TABLE.sql() + " DROP CONSTRAINT outbox_event_legal;"
                + " ALTER ROLE billing_outbox_relay PASSWORD '" + RelayStack.PASSWORD + "'");
        relay = stack.relay(
                        "billing",
                        Map.of(
                                "table",
                                TABLE.toString(),
                                "jdbc.user",
                                "billing_outbox_relay",
                                "router.route.topic.replacement",
                                "outbox.event.$1",
                                "router.on.invalid.event",
                                "dead-letter"))
                .awaitReady();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            payload      | 200000002 | '7'                  | to_jsonb(repeat('x', 200000000))
            payload      | 2000002   | '7'                  | to_jsonb(repeat('x', 2000000))
            aggregate_id | 9000000   | repeat('k', 9000000) | '{}'
            """)
    void aHugeValueBecomesADeadLetterAndTheNextEventFlows(String column, long bytes, String key, String payload)
            throws Exception {
        UUID huge = insert(key, payload);
        UUID next = insert("'7'", "'{}'");

        ConsumerRecord<byte[], byte[]> letter = topics.await("outbox.dead-letter", huge, SOON);

        JsonNode row = new ObjectMapper().readTree(letter.value());
        assertThat(Topics.header(letter, "outbox.error.reason")).isEqualTo("RECORD_TOO_LARGE");
        assertThat(Topics.header(letter, "outbox.error.message")).contains(" of table Billing EU.Events");
        assertThat(stack.number("SELECT count(*) FROM %s WHERE event_id = '%s'"
                        .formatted(Home.own(TABLE).sql("kept_row"), huge)))
                .isOne();
        assertThat(row.path(column + "_omitted_bytes").asLong()).isEqualTo(bytes);
        assertThat(row.path("aggregate_type").asText()).isEqualTo("Invoice");
        topics.await("outbox.event.Invoice", next, SOON);
    }

    @Test
    void theRelayIsNotReadyWhileAShardKeepsFailing() throws Exception {
        await().atMost(SOON).until(() -> relay.get("health/ready").statusCode() == 200);
        outbox.execute("REVOKE UPDATE ON " + TABLE.sql() + " FROM billing_outbox_relay");
        UUID event = insert("'7'", "'{}'");

        await().atMost(SOON).until(() -> relay.get("health/ready").statusCode() == 503);
        assertThat(relay.get("health/ready").body()).contains("shards");

        outbox.execute("GRANT UPDATE (published_at, attempts) ON " + TABLE.sql() + " TO billing_outbox_relay");
        await().atMost(SOON).until(() -> relay.get("health/ready").statusCode() == 200);
        topics.await("outbox.event.Invoice", event, SOON);
    }

    private static UUID insert(String key, String payload) throws SQLException {
        UUID id = UUID.randomUUID();
        outbox.execute("INSERT INTO %s (id, aggregate_type, aggregate_id, payload) VALUES ('%s', 'Invoice', %s, %s)"
                .formatted(TABLE.sql(), id, key, payload));
        return id;
    }
}
