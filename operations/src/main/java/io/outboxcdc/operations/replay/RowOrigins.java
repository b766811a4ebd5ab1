package io.outboxcdc.operations.replay;

import io.outboxcdc.delivery.table.MappedTable;
import io.outboxcdc.delivery.table.OutboxTables;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.pipeline.postgres.SqlErrors;
import io.outboxcdc.sql.TableName;
import io.outboxcdc.sql.internal.task.SqlTransactions;
import io.outboxcdc.sql.internal.task.store.OutboxStore;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;

import static io.outboxcdc.sql.internal.task.store.SupportingTable.ORIGIN;

/**
 * The table {@code <outbox>_origin}. Reinserting a row replaces its transaction, command number and physical position, and even a
 * deletion that is rolled back overwrites the command number. This table keeps the values by which the row was first ordered.
 */
public record RowOrigins(TableName table) {
    private static final String CREATE = Sql.script("runtime/row_origin.sql");
    private static final String COLUMNS = "first_xact, written, nth, first_place";

    /**
     * Restores the recorded order. The transaction id of an entry that is older than its table is ignored, because it comes from
     * another server's dump.
     */
    private static final String RESTORE = """
            UPDATE %1$s AS queued SET (first_xact, written, nth, first_place, committed, serial, restored) = (
                SELECT xact, event.written, event.nth, event.first_place, %3$s, %4$s, true
                FROM %2$s AS event, LATERAL (SELECT CASE WHEN (%5$s) IS NOT TRUE THEN event.first_xact END AS xact) AS original
                WHERE event.row_key = queued.row_key)
            WHERE target = ? AND restored IS NULL AND (SELECT true FROM %2$s WHERE row_key = queued.row_key)""";

    private static final String SAVE = """
            INSERT INTO %s (row_key, %s) %s ON CONFLICT (row_key) DO UPDATE SET first_xact = excluded.first_xact,
                written = excluded.written, nth = excluded.nth, first_place = excluded.first_place, moved_at = excluded.moved_at""";

    private static final String DUE = " WHERE checked_at < now() - interval '7 days'";

    /** The outbox's origin table; empty before the first repair, or if the role may not write it. */
    static Optional<RowOrigins> of(Connection connection, MappedTable outbox) throws SQLException {
        return OutboxStore.probe(connection, outbox.id(), ORIGIN).allows("UPDATE")
                ? Optional.of(new RowOrigins(name(connection, outbox)))
                : Optional.empty();
    }

    public static void prepare(Connection connection, OutboxTables tables, Consumer<String> progress)
            throws SQLException {
        prepare(connection, tables, true, progress);
    }

    /** Creates or prunes the tables, and leaves auto-commit off. A failure is only reported, because delivery comes before order. */
    public static void prepare(Connection connection, OutboxTables tables, boolean prune, Consumer<String> progress)
            throws SQLException {
        SqlTransactions.begin(connection);
        for (MappedTable outbox : tables.selected(connection)) {
            try {
                Sql.execute(connection, "SET LOCAL lock_timeout = '2s'; SET LOCAL row_security = off");
                RowOrigins origins = new RowOrigins(name(connection, outbox));
                if (!OutboxStore.probe(connection, outbox.id(), ORIGIN).exists()) {
                    origins.create(connection, outbox, tables);
                } else if (prune) {
                    origins.prune(connection, outbox);
                }
                connection.commit();
            } catch (SQLException e) {
                connection.rollback();
                if (of(connection, outbox).isEmpty()) {
                    progress.accept("warning: cannot record the events' positions in "
                            + name(connection, outbox).unquoted() + ", so a later replay may reorder them: "
                            + SqlErrors.firstLine(e));
                }
            }
        }
    }

    /** Gives the outbox's queued rows their original order. */
    void restore(Connection connection, String queue, int target, RowOrder order, InsertOrder inserts)
            throws SQLException {
        Sql.execute(
                connection,
                RESTORE.formatted(
                        queue,
                        table.sql(),
                        order.committed("xact", "event.written"),
                        inserts.isNumbered() ? "queued.serial" : order.serial("queued.serial", "xact", "event.written"),
                        order.predatesTable("moved_at")),
                target);
    }

    /** The statement that saves the position of a queued row, which is named {@code event}, under a key. */
    String save(String key, String from) {
        return SAVE.formatted(
                table.sql(), COLUMNS, "SELECT " + key + ", event." + COLUMNS.replace(", ", ", event.") + from);
    }

    String lastMove() {
        return "(SELECT coalesce(max(moved_at), '-infinity') FROM " + table.sql() + ")";
    }

    String movedSince(String key, Instant time) {
        return "EXISTS (SELECT FROM (SELECT row_key AS moved_row_key FROM %s WHERE moved_at >= %s) AS moved WHERE moved_row_key = %s)"
                .formatted(table.sql(), Sql.timestamp(time), key);
    }

    private void create(Connection connection, MappedTable outbox, OutboxTables tables) throws SQLException {
        SideTable.create(connection, CREATE.replace(":table", table.sql()), table, outbox.id());
        SideTable.keepUnpublished(connection, table, tables);
    }

    /** Deletes the entries of rows that are gone. It runs at most weekly, because it reads the whole outbox. */
    private void prune(Connection connection, MappedTable outbox) throws SQLException {
        if (Sql.isTrue(connection, "EXISTS (SELECT FROM " + table.sql() + DUE + ")")) {
            String keys = EventTable.all(connection, List.of(outbox)).stream()
                    .map(source -> "SELECT " + RowOrder.key(outbox, "xmin") + " AS row_key FROM " + source.name())
                    .collect(Collectors.joining(" UNION ALL "));
            Sql.execute(
                    connection,
                    "DELETE FROM %s AS origin WHERE NOT EXISTS (SELECT FROM (%s) AS event WHERE event.row_key = origin.row_key)"
                            .formatted(table.sql(), keys));
            Sql.execute(connection, "UPDATE " + table.sql() + " SET checked_at = now()");
        }
    }

    private static TableName name(Connection connection, MappedTable outbox) throws SQLException {
        return outbox.id().related(connection, ORIGIN);
    }
}
