package io.outboxcdc.operations.replay;

import io.outboxcdc.delivery.table.MappedTable;
import io.outboxcdc.pipeline.Words;
import io.outboxcdc.pipeline.model.ColumnRole;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.pipeline.postgres.catalog.CatalogTable;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;

/**
 * What orders an aggregate's rows where the server has no commit timestamps. Only a value that is taken at the INSERT follows the
 * writers' lock. {@code now()} and the transaction id are taken earlier, and a savepoint has a higher id than the statements after it.
 *
 * @param column empty text for {@link Basis#TRANSACTION}
 * @param writersLock whether the user has stated that writers lock the aggregate before they insert
 */
public record InsertOrder(String table, Basis basis, String column, boolean writersLock) {

    public static final String FIX =
            "Set track_commit_timestamp=on, or give the table a column created_at timestamptz DEFAULT clock_timestamp(). Both apply only to later rows.";

    public enum Basis {
        /** A column that a sequence fills one by one. */
        SEQUENCE,
        /** A creation time that is taken at the INSERT. */
        CLOCK,
        /** The start of the transaction, or a time that the application sets. */
        OTHER_TIME,
        TRANSACTION
    }

    /** A cache, or an increment for a framework's pool, gives each writer a range of its own. */
    private static final String SEQUENCE_COLUMNS = """
            SELECT attname FROM pg_attribute LEFT JOIN pg_attrdef d ON (adrelid, adnum) = (attrelid, attnum)
            JOIN pg_sequence ON seqrelid IN (
                SELECT refobjid FROM pg_depend WHERE (classid, objid, refclassid) = ('pg_attrdef'::regclass, d.oid, 'pg_class'::regclass)
                    AND pg_get_expr(adbin, adrelid) LIKE 'nextval(%'
                UNION ALL
                SELECT objid FROM pg_depend WHERE (refclassid, refobjid, refobjsubid) = ('pg_class'::regclass, attrelid, attnum)
                    AND classid = refclassid AND deptype = 'i')
            WHERE attrelid = ?::regclass AND attnotnull AND atttypid = ANY ('{int2, int4, int8}'::regtype[])
                AND seqincrement = 1 AND seqcache = 1 AND NOT seqcycle
            ORDER BY attnum""";

    public InsertOrder(String table, Basis basis, String column) {
        this(table, basis, column, false);
    }

    public static InsertOrder of(Connection connection, MappedTable table) throws SQLException {
        List<String> sequences =
                Sql.texts(connection, SEQUENCE_COLUMNS, table.id().sql());
        String id = table.column(ColumnRole.ID).name();
        if (sequences.contains(id)) {
            return new InsertOrder(table.name(), Basis.SEQUENCE, id);
        }
        String time = table.timeColumn().map(CatalogTable.Column::name).orElse("");
        if (EventTable.defaultOf(connection, table, time).stream()
                .anyMatch(value -> value.contains("clock_timestamp()"))) {
            return new InsertOrder(table.name(), Basis.CLOCK, time);
        }
        // A detached partition may lack the column.
        boolean complete = !sequences.isEmpty()
                && EventTable.all(connection, List.of(table)).size() == 1;
        return EventTable.preserved(table).stream()
                .map(CatalogTable.Column::name)
                .filter(name -> complete && sequences.contains(name))
                .findFirst()
                .map(name -> new InsertOrder(table.name(), Basis.SEQUENCE, name))
                .orElse(new InsertOrder(table.name(), time.isEmpty() ? Basis.TRANSACTION : Basis.OTHER_TIME, time));
    }

    public InsertOrder assuming(boolean lock) {
        return new InsertOrder(table, basis, column, lock);
    }

    /** Whether this is the commit order. */
    public boolean isProven() {
        return writersLock && (basis == Basis.SEQUENCE || basis == Basis.CLOCK);
    }

    /** Whether {@link #column} is a number that overrules the rows' times. */
    public boolean isNumbered() {
        return basis == Basis.SEQUENCE;
    }

    /** Why a replay in these orders may reorder an aggregate's events; empty if it cannot. */
    public static Optional<String> doubt(List<InsertOrder> orders) {
        return orders.stream()
                .filter(order -> !order.isProven())
                .map(order -> "[RECOVERY_ORDER] " + Words.sentence(order.describe()))
                .reduce((first, second) -> first + " " + second);
    }

    public String describe() {
        return "without commit timestamps, the rows of " + table + " are ordered by "
                + switch (basis) {
                    case SEQUENCE, CLOCK ->
                        column
                                + ", which is the commit order only if writers lock the aggregate first and leave that column to its default";
                    case OTHER_TIME ->
                        column
                                + ", which can precede a writer's lock, so an aggregate's events may be replayed out of order";
                    case TRANSACTION ->
                        "transaction id, which follows neither locks nor savepoints, so an aggregate's events may be replayed out of order";
                };
    }
}
