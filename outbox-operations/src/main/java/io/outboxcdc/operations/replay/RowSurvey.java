package io.outboxcdc.operations.replay;

import io.outboxcdc.admin.internal.jdbc.Sql;
import io.outboxcdc.admin.model.ColumnRole;
import io.outboxcdc.operations.checkpoint.VerifiedHistory;
import io.outboxcdc.operations.table.MappedTable;
import io.outboxcdc.operations.table.Transactions;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.function.Function;

/** The ids and times of outbox rows in a temporary table, so that a recovery need not scan the outbox at each step. Not thread-safe. */
public final class RowSurvey {

    /** For queries. Rows that are not {@code own} matter only because they may share an id. */
    public static final String TABLE = "pg_temp.surveyed";

    private static final String CREATE = """
            DROP TABLE IF EXISTS pg_temp.surveyed;
            CREATE TEMPORARY TABLE surveyed (written timestamptz, committed timestamptz, xact xid, target int, replays int, own boolean,
                id text, aggregate_type text, aggregate_id text)""";

    private static final String UNIQUE_ID = """
            EXISTS (SELECT FROM pg_index JOIN pg_attribute ON attrelid = indrelid AND attnum = indkey[0]
                WHERE indrelid = ?::regclass AND attname = ? AND indisunique AND indisvalid AND indnkeyatts = 1 AND indpred IS NULL)""";

    private final Connection connection;
    private final List<MappedTable> outboxes;
    private final Function<RowOrder, String> own;
    private long oldestOpen;

    /** Uses a connection in auto-commit mode. */
    public RowSurvey(Connection connection, List<MappedTable> outboxes, Function<RowOrder, String> own) {
        this.connection = connection;
        this.outboxes = outboxes;
        this.own = own;
    }

    /** Scans the outboxes for the rows that are not verified. That includes detached partitions, which the audit does not read. */
    public void scan(VerifiedHistory verified) throws SQLException {
        oldestOpen = Sql.number(connection, "SELECT pg_snapshot_xmin(pg_current_snapshot())");
        replace(CREATE, source -> source.detached() ? "true" : verified.lacks("event.xmin"));
        if (!verified.checkpoints().isEmpty() && !hasUniqueIds()) {
            // The record of a verified row could pass for that of a newer row with the same id.
            insert(
                    EventTable.all(connection, outboxes),
                    source -> source.detached()
                            ? "false"
                            : "NOT " + verified.lacks("event.xmin") + " AND "
                                    + source.outbox().idAmong("SELECT id FROM " + TABLE));
        }
    }

    /** Scans for the rows that have committed since, by transaction id, because writers can set any creation time. */
    public void addNewRows() throws SQLException {
        replace(
                "DELETE FROM " + TABLE + " WHERE " + Transactions.since("xact", oldestOpen),
                source -> Transactions.since("event.xmin", oldestOpen));
    }

    /** A query for the aggregate types of a table. */
    public String types(MappedTable table) {
        return outboxes.contains(table)
                ? "SELECT DISTINCT aggregate_type FROM " + TABLE + " WHERE target = " + outboxes.indexOf(table)
                : table.types("true");
    }

    /** Repeats if maintenance has detached a partition meanwhile, since neither query may have seen its rows. */
    private void replace(String removal, Function<EventTable, String> condition) throws SQLException {
        List<EventTable> sources;
        do {
            sources = EventTable.all(connection, outboxes);
            Sql.execute(connection, removal);
            insert(sources, condition);
        } while (!sources.containsAll(EventTable.all(connection, outboxes)));
    }

    private void insert(List<EventTable> sources, Function<EventTable, String> condition) throws SQLException {
        for (EventTable source : sources) {
            MappedTable outbox = source.outbox();
            RowOrder order = new RowOrder(
                    outbox,
                    Sql.tracksCommitTimes(connection),
                    source.reduced(),
                    RowOrigins.of(connection, outbox),
                    RowOrder.NO_REGISTRATIONS);
            Sql.execute(
                    connection,
                    "INSERT INTO %s SELECT %s, event.xmin, %s, %s, %s, %s, %s, %s FROM %s AS event WHERE %s"
                            .formatted(
                                    TABLE,
                                    order.times(),
                                    outboxes.indexOf(outbox),
                                    ReplayMarker.count(outbox),
                                    own.apply(order),
                                    outbox.idText(),
                                    outbox.text(ColumnRole.AGGREGATE_TYPE),
                                    outbox.text(ColumnRole.KEY),
                                    source.name(),
                                    condition.apply(source)));
        }
        Sql.execute(connection, "ANALYZE " + TABLE);
    }

    private boolean hasUniqueIds() throws SQLException {
        MappedTable first = outboxes.get(0);
        return outboxes.size() == 1
                && Sql.isTrue(
                        connection,
                        UNIQUE_ID,
                        first.id().sql(),
                        first.column(ColumnRole.ID).name());
    }
}
