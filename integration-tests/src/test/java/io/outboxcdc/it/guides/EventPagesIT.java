package io.outboxcdc.it.guides;

import io.outboxcdc.it.fixture.ConnectorVariant;
import io.outboxcdc.it.fixture.DocumentedBlocks;
import io.outboxcdc.it.fixture.OperatedPipeline;
import io.outboxcdc.it.fixture.OutboxRow;
import io.outboxcdc.it.fixture.Topics;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.util.Map;
import java.util.UUID;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Runs the SQL of the pages about tracing and erasing events. */
@Tag("full")
class EventPagesIT extends OperatedPipeline {

    /** Searches for the text and for its bytes, which a bytea column shows in hexadecimal. */
    private static final String TABLES_WITH_PAYLOAD = """
            SELECT coalesce(string_agg(tablename, ',' ORDER BY tablename), '') FROM pg_tables
            WHERE CASE WHEN schemaname ~ '^public$|_cdc' THEN
                query_to_xml(format('SELECT t::text FROM %I.%I t', schemaname, tablename), false, false, '')::text
                    ~ ('personal|' || encode('personal', 'hex')) END""";

    @BeforeAll
    static void deployWithHolds() {
        Map<String, String> settings = ConnectorVariant.shipped("outbox-connector.json");
        settings.put(ConnectorVariant.ROUTER + "on.invalid.event", "hold");
        connect().put("outbox", ConnectorVariant.json(settings));
    }

    @Test
    void theInsertedTraceReachesTheRecord() throws Exception {
        String insert = DocumentedBlocks.of("docs/how-to/write-events.md#trace-events", "sql")
                .get(0);

        UUID id = UUID.fromString(outbox.text(insert.replace(";", " RETURNING id")));

        assertThat(Topics.header(topics.await("outbox.event.parcel", id, SOON), "traceparent"))
                .hasSize(55)
                .isSubstringOf(insert)
                .isSubstringOf(run(0, "find " + id).output());
    }

    @Test
    void erasingAHeldAggregateLeavesItsPayloadInNoTable() throws Exception {
        OutboxRow row = OutboxRow.of("customer").key("42").payload("{\"name\": \"personal\"}");
        UUID invalid = outbox.insertUnchecked(row.headers("[]"));
        UUID held = outbox.insert(row);
        topics.await("outbox.dead-letter", invalid, SOON);
        await().atMost(SOON)
                .untilAsserted(
                        () -> assertThat(outbox.text(TABLES_WITH_PAYLOAD)).isEqualTo("outbox,outbox_held"));

        run(0, "deadletters discard --yes " + invalid);
        topics.await("outbox.event.customer", held, SOON);
        outbox.execute("SET ROLE outbox_owner; "
                + DocumentedBlocks.of("docs/how-to/maintain.md#erase-an-aggregates-payloads", "sql")
                        .get(0));

        await().atMost(SOON)
                .untilAsserted(
                        () -> assertThat(outbox.text(TABLES_WITH_PAYLOAD)).isEmpty());
        assertThat(topics.idsOf("outbox.event.customer")).containsExactly(held);
    }
}
