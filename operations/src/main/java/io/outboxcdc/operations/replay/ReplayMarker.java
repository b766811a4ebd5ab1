package io.outboxcdc.operations.replay;

import io.outboxcdc.delivery.table.MappedTable;
import io.outboxcdc.delivery.table.ReplayCount;
import io.outboxcdc.delivery.topic.HeaderText;
import io.outboxcdc.pipeline.model.ColumnRole;
import io.outboxcdc.pipeline.postgres.Sql;
import org.apache.kafka.clients.consumer.ConsumerRecord;

import java.util.Map;
import java.util.Optional;

/** The header that names a replay. It stays in the row's headers column, where it also records the replay's progress. */
public record ReplayMarker(String name) {
    /** Creates a function that parses JSON. Before PostgreSQL 16, invalid JSON can be detected only by catching the error. */
    static final String CREATE_PARSER = """
            CREATE OR REPLACE FUNCTION pg_temp.parsed_headers(text) RETURNS jsonb LANGUAGE plpgsql STRICT AS $$
            BEGIN
                RETURN nullif(btrim($1), '')::jsonb;
            EXCEPTION WHEN data_exception OR program_limit_exceeded THEN
                RETURN '[]';
            END $$""";

    public boolean isOn(ConsumerRecord<?, ?> record) {
        return HeaderText.of(record.headers(), HeaderText.REPLAY).equals(Optional.of(name));
    }

    /** The {@link Skipped.Reason} why a row does not get this marker, or NULL. */
    String refusal(MappedTable table) {
        return "CASE WHEN jsonb_typeof(%1$s) <> 'object' THEN 'HEADERS_INVALID' WHEN %1$s ->> '%2$s' = %3$s THEN 'ALREADY_REPLAYED' END"
                .formatted(headers(table), HeaderText.REPLAY, Sql.literal(name));
    }

    /** The name of the headers column, and SQL for its value with this marker. */
    Map<String, String> markedHeaders(MappedTable table) {
        String value = "%s || jsonb_strip_nulls(jsonb_build_object('%s', %s, '%s', (nullif(%s, 0) + 1)::text))"
                .formatted(
                        headers(table),
                        HeaderText.REPLAY,
                        Sql.literal(name),
                        ReplayCount.HEADER,
                        ReplayCount.of(table));
        return Map.of(table.column(ColumnRole.HEADERS).name(), value);
    }

    private static String headers(MappedTable table) {
        String json = table.column(ColumnRole.HEADERS).type().equals("jsonb")
                ? table.sql(ColumnRole.HEADERS)
                : "pg_temp.parsed_headers(" + table.text(ColumnRole.HEADERS) + ")";
        return "coalesce(nullif(" + json + ", 'null'), '{}')";
    }
}
