package io.outboxcdc.operations.table;

import io.outboxcdc.admin.model.ColumnRole;
import io.outboxcdc.operations.topic.HeaderText;
import org.apache.kafka.clients.consumer.ConsumerRecord;

import java.util.Set;

/** How often an event was replayed, according to its row or a record. */
public final class ReplayCount {

    /** The header with the count, set from the second replay on, so that a recovery can tell whether the latest has arrived. */
    public static final String HEADER = "outbox-replay-count";

    private static final Set<String> JSON_TYPES = Set.of("json", "jsonb", "text", "character varying");

    private ReplayCount() {}

    /** Whether the table has a headers column that can store the count. */
    public static boolean fits(MappedTable table) {
        return table.find(ColumnRole.HEADERS)
                .filter(column -> JSON_TYPES.contains(column.type()))
                .isPresent();
    }

    /** How often a row was replayed. A text search, because the column may hold invalid JSON. */
    public static String of(MappedTable table) {
        return fits(table)
                ? "CASE WHEN strpos(%1$s, '\"%2$s\":') > 0 THEN coalesce(substring(%1$s FROM '\"%3$s\": *\"([0-9]{1,9})\"')::int, 1) ELSE 0 END"
                        .formatted(table.text(ColumnRole.HEADERS), HeaderText.REPLAY, HEADER)
                : "0";
    }

    /** The condition that a row has a marker. It runs on every retained row, so it avoids converting {@code jsonb} to text. */
    public static String isPresent(MappedTable table) {
        return fits(table) && table.column(ColumnRole.HEADERS).type().equals("jsonb")
                ? "jsonb_exists(%s, '%s')".formatted(table.sql(ColumnRole.HEADERS), HeaderText.REPLAY)
                : of(table) + " > 0";
    }

    /** Which replay of its event a record is; 0 for the original. */
    public static int of(ConsumerRecord<?, ?> record) {
        return record.headers().lastHeader(HeaderText.REPLAY) == null
                ? 0
                : HeaderText.of(record.headers(), HEADER)
                        .filter(text -> text.matches("[0-9]{1,9}"))
                        .map(Integer::parseInt)
                        .orElse(1);
    }
}
