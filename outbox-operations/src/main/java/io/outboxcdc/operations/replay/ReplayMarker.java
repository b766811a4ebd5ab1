package io.outboxcdc.operations.replay;

import io.outboxcdc.admin.internal.jdbc.Sql;
import io.outboxcdc.admin.model.ColumnRole;
import io.outboxcdc.operations.table.MappedTable;
import io.outboxcdc.operations.topic.HeaderText;
import org.apache.kafka.clients.consumer.ConsumerRecord;

import java.util.Optional;
import java.util.Set;

/** The header that names a replay. It stays in the row's headers column, where it also records the replay's progress. */
public record ReplayMarker(String name) {
    /** From an event's second replay on, so that a recovery can tell whether the latest one has arrived. */
    private static final String COUNT = "outbox-replay-count";

    /** Before PostgreSQL 16, only catching the error tests text for JSON. */
    static final String CREATE_PARSER = """
            CREATE OR REPLACE FUNCTION pg_temp.parsed_headers(text) RETURNS jsonb LANGUAGE plpgsql STRICT AS $$
            BEGIN
                RETURN nullif(btrim($1), '')::jsonb;
            EXCEPTION WHEN data_exception OR program_limit_exceeded THEN
                RETURN '[]';
            END $$""";

    private static final Set<String> JSON_TYPES = Set.of("json", "jsonb", "text", "character varying");

    static boolean fits(MappedTable table) {
        return table.find(ColumnRole.HEADERS)
                .filter(column -> JSON_TYPES.contains(column.type()))
                .isPresent();
    }

    /** How often a row was replayed. A text search, because the column may hold invalid JSON. */
    static String count(MappedTable table) {
        return fits(table)
                ? "CASE WHEN strpos(%1$s, '\"%2$s\":') > 0 THEN coalesce(substring(%1$s FROM '\"%3$s\": *\"([0-9]{1,9})\"')::int, 1) ELSE 0 END"
                        .formatted(table.text(ColumnRole.HEADERS), HeaderText.REPLAY, COUNT)
                : "0";
    }

    /** The condition that a row has a marker. It runs on every retained row, so it avoids converting {@code jsonb} to text. */
    static String isPresent(MappedTable table) {
        return fits(table) && table.column(ColumnRole.HEADERS).type().equals("jsonb")
                ? "jsonb_exists(%s, '%s')".formatted(table.sql(ColumnRole.HEADERS), HeaderText.REPLAY)
                : count(table) + " > 0";
    }

    /** Which replay of its event a record is; 0 for the original. */
    public static int count(ConsumerRecord<?, ?> record) {
        return record.headers().lastHeader(HeaderText.REPLAY) == null
                ? 0
                : HeaderText.of(record.headers(), COUNT)
                        .filter(text -> text.matches("[0-9]{1,9}"))
                        .map(Integer::parseInt)
                        .orElse(1);
    }

    public boolean isOn(ConsumerRecord<?, ?> record) {
        return HeaderText.of(record.headers(), HeaderText.REPLAY).equals(Optional.of(name));
    }

    /** The {@link Skipped.Reason} why a row does not get this marker, or NULL. */
    String refusal(MappedTable table) {
        return "CASE WHEN jsonb_typeof(%1$s) <> 'object' THEN 'HEADERS_INVALID' WHEN %1$s ->> '%2$s' = %3$s THEN 'ALREADY_REPLAYED' END"
                .formatted(headers(table), HeaderText.REPLAY, Sql.literal(name));
    }

    String addedTo(MappedTable table) {
        return "%s || jsonb_strip_nulls(jsonb_build_object('%s', %s, '%s', (nullif(%s, 0) + 1)::text))"
                .formatted(headers(table), HeaderText.REPLAY, Sql.literal(name), COUNT, count(table));
    }

    private static String headers(MappedTable table) {
        String json = table.column(ColumnRole.HEADERS).type().equals("jsonb")
                ? table.sql(ColumnRole.HEADERS)
                : "pg_temp.parsed_headers(" + table.text(ColumnRole.HEADERS) + ")";
        return "coalesce(nullif(" + json + ", 'null'), '{}')";
    }
}
