package io.outboxcdc.pipeline.postgres.table;

import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.sql.TableName;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The parked messages of every inbox in a database. Reading them needs {@code pg_monitor} or the inbox's consumer role.
 *
 * @param counts one entry per consumer that has parked messages
 * @param unreadable message tables that this role may not read; see {@link #UNREADABLE_FIX}
 * @param waits by inbox, how long its oldest message that is not parked has been stored
 */
public record ParkedMessages(List<Count> counts, List<TableName> unreadable, Map<TableName, Duration> waits) {

    /** A longer wait is reported. The client's {@code WaitingMessages} has the same limit. */
    public static final Duration OVERDUE_AFTER = Duration.ofMinutes(15);

    public static final String UNREADABLE_FIX =
            "Apply 70_inbox.sql again, and grant the role pg_monitor and USAGE on the schema.";

    /** Finds the inboxes' message tables by a constraint that has the same name in every installation. */
    private static final String TABLES = """
            SELECT nspname, relname, has_schema_privilege(n.oid, 'USAGE') AND has_column_privilege(c.oid, 'state', 'SELECT')
            FROM pg_constraint JOIN pg_class c ON c.oid = conrelid JOIN pg_namespace n ON n.oid = relnamespace
            WHERE conname = 'inbox_message_state' AND right(relname, 8) = '_message' ORDER BY 1, 2""";

    /** Follows the primary key, so that a backlog is not scanned. */
    private static final String LONGEST_WAIT =
            "SELECT extract(epoch FROM now() - stored_at)::bigint FROM %s WHERE state = 'waiting' ORDER BY seq LIMIT 1";

    /** {@code inbox} is the name that {@code outboxctl inbox --table} takes. */
    public record Count(TableName inbox, String consumer, long messages) {}

    public static ParkedMessages read(Connection connection) throws SQLException {
        List<Count> counts = new ArrayList<>();
        List<TableName> unreadable = new ArrayList<>();
        Map<TableName, Duration> waits = new HashMap<>();
        for (Map.Entry<TableName, Boolean> entry : tables(connection)) {
            TableName table = entry.getKey();
            if (entry.getValue()) {
                counts.addAll(Sql.list(
                        connection,
                        "SELECT consumer, count(*) FROM " + table.sql()
                                + " WHERE state = 'parked' GROUP BY 1 ORDER BY 1",
                        row -> new Count(inboxOf(table), row.getString(1), row.getLong(2))));
                // The monitor's role gets these columns when the inbox is upgraded.
                if (Sql.isTrue(connection, "SELECT has_column_privilege(?, 'stored_at', 'SELECT')", table.sql())) {
                    Sql.first(
                                    connection,
                                    LONGEST_WAIT.formatted(table.sql()),
                                    row -> Duration.ofSeconds(row.getLong(1)))
                            .ifPresent(wait -> waits.put(inboxOf(table), wait));
                }
            } else {
                unreadable.add(table);
            }
        }
        return new ParkedMessages(List.copyOf(counts), List.copyOf(unreadable), Map.copyOf(waits));
    }

    public static List<TableName> inboxes(Connection connection) throws SQLException {
        return tables(connection).stream().map(table -> inboxOf(table.getKey())).toList();
    }

    /** The longest wait in the inboxes outside these schemas, or zero. */
    public Duration longestWait(Set<String> ignoredSchemas) {
        return waits.entrySet().stream()
                .filter(wait -> !ignoredSchemas.contains(wait.getKey().schema()))
                .map(Map.Entry::getValue)
                .max(Comparator.naturalOrder())
                .orElse(Duration.ZERO);
    }

    /** Whether no inbox has anything to report. */
    public boolean isEmpty() {
        return counts.isEmpty() && unreadable.isEmpty() && waits.isEmpty();
    }

    public long total() {
        return counts.stream().mapToLong(Count::messages).sum();
    }

    private static List<Map.Entry<TableName, Boolean>> tables(Connection connection) throws SQLException {
        return Sql.list(
                connection,
                TABLES,
                row -> Map.entry(new TableName(row.getString(1), row.getString(2)), row.getBoolean(3)));
    }

    private static TableName inboxOf(TableName messages) {
        return new TableName(messages.schema(), messages.table().replaceFirst("_message$", ""));
    }
}
