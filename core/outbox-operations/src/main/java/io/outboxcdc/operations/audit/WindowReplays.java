package io.outboxcdc.operations.audit;

import io.outboxcdc.admin.catalog.CatalogReader;
import io.outboxcdc.admin.deadletter.DeadLetterJournal;
import io.outboxcdc.admin.internal.jdbc.Sql;
import io.outboxcdc.admin.model.ColumnRole;
import io.outboxcdc.admin.model.TableId;
import io.outboxcdc.operations.table.MappedTable;
import io.outboxcdc.operations.table.ReplayCount;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;

/** SQL for how often a row was replayed. A record carries the same count in its headers. */
final class WindowReplays {

    static final String NONE = "0";

    private static final String HAS_FUNCTION = """
            EXISTS (SELECT FROM pg_proc WHERE oid = to_regprocedure(? || '(uuid)') AND has_function_privilege(oid, 'EXECUTE')
                AND proowner = (SELECT relowner FROM pg_class WHERE oid = ?::regclass))""";

    private WindowReplays() {}

    /**
     * SQL for a row's replay count, which reads the headers only of rows that a repair has reinserted. Returns {@link #NONE} if
     * the window has no such row, or the headers are unreadable.
     */
    static String of(Connection connection, MappedTable table, Window window) throws SQLException {
        TableId origins = DeadLetterJournal.beside(table.id(), "_origin");
        String repairs = " FROM " + origins.sql() + " WHERE " + window.rowXid() + " >= "
                + window.first().xid();
        if (table.find(ColumnRole.HEADERS).isEmpty()
                || !Sql.exists(connection, origins, "first_xact")
                || !new CatalogReader(connection).isReadable(origins)
                || !Sql.isTrue(connection, "EXISTS (SELECT" + repairs + ")")) {
            return NONE;
        }
        List<String> transactions = Sql.texts(connection, "SELECT DISTINCT xmin::text" + repairs);
        return count(connection, table)
                .map(count ->
                        "CASE WHEN xmin::text" + Sql.isAnyOf(transactions, "text") + " THEN " + count + " ELSE 0 END")
                .orElse(NONE);
    }

    private static Optional<String> count(Connection connection, MappedTable table) throws SQLException {
        String headers = table.column(ColumnRole.HEADERS).name();
        if (Sql.isTrue(
                connection, "has_column_privilege(?, ?, 'SELECT')", table.id().sql(), headers)) {
            return Optional.of(ReplayCount.of(table));
        }
        String function = Sql.related(table.id(), "replay_count").sql();
        return headers.equals("headers")
                        && table.column(ColumnRole.ID).name().equals("id")
                        && table.hasUuids()
                        && Sql.isTrue(
                                connection, HAS_FUNCTION, function, table.id().sql())
                ? Optional.of(function + "(id)")
                : Optional.empty();
    }
}
