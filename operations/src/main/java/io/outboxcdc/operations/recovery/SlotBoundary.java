package io.outboxcdc.operations.recovery;

import io.outboxcdc.delivery.table.MappedTable;
import io.outboxcdc.delivery.table.Transactions;
import io.outboxcdc.operations.replay.ReplayQueue;
import io.outboxcdc.operations.slot.SlotStream;
import io.outboxcdc.pipeline.model.ColumnRole;
import io.outboxcdc.pipeline.postgres.DatabaseAddress;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.sql.TableName;
import io.outboxcdc.sql.internal.task.Lsn;
import io.outboxcdc.sql.internal.task.ReplicationMessage;
import io.outboxcdc.sql.internal.task.SqlTransactions;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Separates the rows that precede a new slot from those that it contains. An exported snapshot would do that too, but PostgreSQL
 * refuses to export one while many subtransactions are open anywhere on the server. So this takes a later snapshot, and removes
 * what the slot has decoded. Not thread-safe.
 */
public final class SlotBoundary implements SlotStream.Listener {

    private static final int BATCH = 10_000;
    private static final Duration LIMIT = Duration.ofHours(1);

    private static final String CREATE = """
            DROP TABLE IF EXISTS pg_temp.slot_insert;
            CREATE TEMPORARY TABLE slot_insert (target int, id text, xact xid)""";

    /** Keeps the inserts that the snapshot saw. */
    private static final String INSERT = """
            INSERT INTO slot_insert SELECT ?, (SELECT %s FROM (SELECT decoded.raw::%s AS %s) AS event), xact
            FROM unnest(?::text[], ?::text[]::xid[]) AS decoded (raw, xact)
            WHERE pg_visible_in_snapshot(%s::text::xid8, ?::pg_snapshot)""";

    /**
     * Removes one row for each insert, because the rows of a partitioned outbox can share an id. The slot does not name the
     * transaction of a savepoint, so among such rows the newest is taken.
     */
    private static final String REMOVE = """
            DELETE FROM %1$s WHERE ctid = ANY (ARRAY(
                SELECT at FROM (
                    SELECT queued.ctid AS at, inserts,
                        row_number() OVER (PARTITION BY target, id ORDER BY row_xact = ANY (xacts) DESC, commit_time DESC, age(row_xact)) AS n
                    FROM %1$s AS queued
                    JOIN (SELECT target, id, count(*) AS inserts, array_agg(xact) AS xacts FROM slot_insert GROUP BY target, id) AS slot USING (target, id)
                ) AS matched WHERE n <= inserts))""";

    private record Insert(TableName table, String id, String transaction) {}

    private final Connection connection;
    private final List<MappedTable> tables;
    private final String snapshot;
    private final List<Insert> batch = new ArrayList<>();

    private SlotBoundary(Connection connection, List<MappedTable> tables, String snapshot) {
        this.connection = connection;
        this.tables = tables;
        this.snapshot = snapshot;
    }

    /** Begins a transaction that sees every row that precedes the slot. Call it in auto-commit mode, once the slot exists. */
    public static SlotBoundary begin(Connection connection, List<MappedTable> tables, Consumer<String> progress)
            throws SQLException, InterruptedException {
        // A commit is in the WAL before its rows are visible, especially while it waits for a synchronous standby.
        OpenTransactions.awaitWriters(connection, MappedTable.ids(tables), progress);
        SqlTransactions.begin(connection);
        Sql.execute(connection, "SET TRANSACTION ISOLATION LEVEL REPEATABLE READ");
        return new SlotBoundary(connection, tables, Sql.text(connection, "SELECT pg_current_snapshot()"));
    }

    /** Commits that transaction, and in a new one removes the slot's rows from those that it has selected. */
    public void removeRowsOfSlot(ReplayQueue rows, DatabaseAddress address, String slot, String publication)
            throws SQLException {
        // Only flushed WAL is decoded. This commit writes to the catalog, so it flushes any asynchronous commit that
        // the snapshot saw.
        Sql.execute(connection, "SET LOCAL synchronous_commit = local; " + CREATE);
        connection.commit();
        Lsn end = Lsn.parse(Sql.text(connection, "SELECT pg_current_wal_flush_lsn()::text"));
        try (SlotStream stream = SlotStream.open(address, connection, slot, publication)) {
            stream.readTo(end, LIMIT, this);
        }
        flush();
        Sql.execute(connection, "ANALYZE slot_insert; " + REMOVE.formatted(rows.table()));
    }

    @Override
    public Optional<String> idColumn(TableName table) {
        return tables.stream()
                .filter(outbox -> outbox.id().equals(table))
                .map(outbox -> outbox.column(ColumnRole.ID).name())
                .findFirst();
    }

    @Override
    public void changed(SlotStream.Change change, long transaction) throws SQLException {
        TableName table = change.table();
        if (change.kind() != ReplicationMessage.Kind.INSERT
                || table == null
                || idColumn(table).isEmpty()) {
            return;
        }
        if (change.text() == null) {
            throw new SQLException(
                    "the publication omits the event id of " + table.unquoted() + ". Run outboxctl doctor.");
        }
        batch.add(new Insert(table, change.text(), Long.toString(transaction)));
        if (batch.size() >= BATCH) {
            flush();
        }
    }

    private void flush() throws SQLException {
        for (MappedTable table : tables) {
            List<Insert> inserts = batch.stream()
                    .filter(insert -> insert.table().equals(table.id()))
                    .toList();
            // Of the types that a list allows, only bytea is spelled differently in the queue.
            String type = table.column(ColumnRole.ID).type().equals("bytea") ? "bytea" : "text";
            Sql.execute(
                    connection,
                    INSERT.formatted(table.idText(), type, table.sql(ColumnRole.ID), Transactions.full("xact")),
                    tables.indexOf(table),
                    inserts.stream().map(Insert::id).toArray(String[]::new),
                    inserts.stream().map(Insert::transaction).toArray(String[]::new),
                    snapshot);
        }
        batch.clear();
    }
}
