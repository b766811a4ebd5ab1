package io.outboxcdc.admin.internal.read;

import io.outboxcdc.admin.catalog.Queries;
import io.outboxcdc.admin.internal.state.InsertCount;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;

/** Reads the insert statistics of tables and their partitions, without locking them. */
public final class InsertCounts {
    private static final String SQL = """
    WITH RECURSIVE tree AS (
      SELECT c.oid FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace
      WHERE ARRAY[n.nspname::text, c.relname::text] = parse_ident(?)
      UNION ALL SELECT inhrelid FROM pg_inherits JOIN tree ON inhparent = tree.oid)
    SELECT sum(pg_stat_get_tuples_inserted(oid)) FROM tree""";

    private InsertCounts() {}

    /** Takes schema-qualified SQL names. Empty if the server refuses its statistics. */
    public static Optional<InsertCount> read(Connection connection, List<String> tables) {
        try {
            long rows = 0;
            for (String table : tables) {
                rows += new Queries(connection)
                        .first(SQL, row -> row.getLong(1), table)
                        .orElse(0L);
            }
            return Optional.of(new InsertCount(rows, System.currentTimeMillis()));
        } catch (SQLException e) {
            return Optional.empty();
        }
    }
}
