package io.outboxcdc.operations.replay;

import io.outboxcdc.admin.internal.jdbc.Sql;
import io.outboxcdc.admin.model.ColumnRole;
import io.outboxcdc.operations.table.MappedTable;
import io.outboxcdc.operations.topic.HeaderText;

import java.util.Set;

/** The header that names a replay. It stays in the row's headers column, where it also records the replay's progress. */
public record ReplayMarker(String name) {
    private static final Set<String> JSON_TYPES = Set.of("json", "jsonb", "text", "character varying");

    static boolean fits(MappedTable table) {
        return table.find(ColumnRole.HEADERS)
                .filter(column -> JSON_TYPES.contains(column.type()))
                .isPresent();
    }

    /** Whether a row has any marker. A text search, because the column may hold invalid JSON. */
    static String isOnRow(MappedTable table) {
        return fits(table)
                ? "strpos(%s, '\"%s\":') > 0".formatted(table.text(ColumnRole.HEADERS), HeaderText.REPLAY)
                : "false";
    }

    /** Selects rows that still need this marker. Rows whose headers are not an object cannot take it, and are dead letters anyway. */
    String isMissing(MappedTable table) {
        return "jsonb_typeof(%1$s) = 'object' AND %1$s ->> '%2$s' IS DISTINCT FROM %3$s"
                .formatted(headers(table), HeaderText.REPLAY, Sql.literal(name));
    }

    String addedTo(MappedTable table) {
        return "%s || jsonb_build_object('%s', %s)".formatted(headers(table), HeaderText.REPLAY, Sql.literal(name));
    }

    private static String headers(MappedTable table) {
        return "coalesce(nullif(nullif(%s, '')::jsonb, 'null'), '{}')".formatted(table.text(ColumnRole.HEADERS));
    }
}
