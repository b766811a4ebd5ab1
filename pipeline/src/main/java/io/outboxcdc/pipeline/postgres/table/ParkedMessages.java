package io.outboxcdc.pipeline.postgres.table;

import io.outboxcdc.pipeline.model.TableId;
import io.outboxcdc.pipeline.postgres.Sql;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * The parked messages of every inbox in a database. Reading them needs {@code pg_monitor} or the inbox's consumer role.
 *
 * @param counts one entry per consumer that has parked messages
 * @param unreadable message tables that this role may not read; see {@link #UNREADABLE_FIX}
 */
public record ParkedMessages(List<Count> counts, List<TableId> unreadable) {

    public static final String UNREADABLE_FIX =
            "Apply 70_inbox.sql again, and grant the role pg_monitor and USAGE on the schema.";

    /** Finds the inboxes' message tables by a constraint that has the same name in every installation. */
    private static final String TABLES = """
            SELECT nspname, relname, has_schema_privilege(n.oid, 'USAGE') AND has_column_privilege(c.oid, 'state', 'SELECT')
            FROM pg_constraint JOIN pg_class c ON c.oid = conrelid JOIN pg_namespace n ON n.oid = relnamespace
            WHERE conname = 'inbox_message_state' AND right(relname, 8) = '_message' ORDER BY 1, 2""";

    /** {@code inbox} is the name that {@code outboxctl inbox --table} takes. */
    public record Count(TableId inbox, String consumer, long messages) {}

    public static ParkedMessages read(Connection connection) throws SQLException {
        List<Count> counts = new ArrayList<>();
        List<TableId> unreadable = new ArrayList<>();
        for (Map.Entry<TableId, Boolean> entry : tables(connection)) {
            TableId table = entry.getKey();
            if (entry.getValue()) {
                counts.addAll(Sql.list(
                        connection,
                        "SELECT consumer, count(*) FROM " + table.sql()
                                + " WHERE state = 'parked' GROUP BY 1 ORDER BY 1",
                        row -> new Count(inboxOf(table), row.getString(1), row.getLong(2))));
            } else {
                unreadable.add(table);
            }
        }
        return new ParkedMessages(List.copyOf(counts), List.copyOf(unreadable));
    }

    public static List<TableId> inboxes(Connection connection) throws SQLException {
        return tables(connection).stream().map(table -> inboxOf(table.getKey())).toList();
    }

    public long total() {
        return counts.stream().mapToLong(Count::messages).sum();
    }

    private static List<Map.Entry<TableId, Boolean>> tables(Connection connection) throws SQLException {
        return Sql.list(
                connection,
                TABLES,
                row -> Map.entry(new TableId(row.getString(1), row.getString(2)), row.getBoolean(3)));
    }

    private static TableId inboxOf(TableId messages) {
        return new TableId(messages.schema(), messages.name().replaceFirst("_message$", ""));
    }
}
