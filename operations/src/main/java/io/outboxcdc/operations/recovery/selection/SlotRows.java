package io.outboxcdc.operations.recovery.selection;

import io.outboxcdc.delivery.table.MappedTable;
import io.outboxcdc.delivery.table.Transactions;
import io.outboxcdc.operations.replay.ReplayQueue;
import io.outboxcdc.pipeline.model.ColumnRole;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.sql.TableName;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The ids of the rows that a slot holds. They find new rows without scanning the outbox. Not thread-safe. */
public final class SlotRows {
    private static final int BATCH = 10_000;

    private static final String INSERT = """
            INSERT INTO pg_temp.slot_row SELECT %s, raw, (SELECT %s FROM (SELECT decoded.raw::%s AS %s) AS event), xact
            FROM unnest(?::text[], ?::text[]::xid[]) AS decoded (raw, xact)""";

    /**
     * Waits until the decoded rows are visible. A commit is decoded before its rows are visible, especially while it waits for a
     * synchronous standby.
     */
    private static final String AWAIT_VISIBILITY = """
            DO $$ BEGIN
                WHILE EXISTS (SELECT FROM pg_locks WHERE mode = 'ExclusiveLock' AND transactionid IN (SELECT xact FROM pg_temp.slot_row)) LOOP
                    IF clock_timestamp() > statement_timestamp() + interval '1 minute' THEN
                        RAISE EXCEPTION 'a writer has waited a minute for its commit; check synchronous_standby_names';
                    END IF;
                    PERFORM pg_sleep(0.01);
                END LOOP;
            END $$""";

    /** The table's rows that the slot holds, except those replayed by this transaction. It uses the id index. */
    private static final String IN_SLOT =
            "event.%s = ANY (ARRAY(SELECT raw::%s FROM pg_temp.slot_row WHERE target = %s)) AND event.xmin <> pg_current_xact_id()::xid";

    private static final String NOT_QUEUED =
            " AND NOT EXISTS (SELECT FROM %s AS queued WHERE queued.from_relid = event.tableoid AND queued.place = event.ctid)";
    private static final String UNQUEUED = """
            SELECT count(*) > 0 FROM pg_temp.slot_row WHERE NOT EXISTS (SELECT FROM %s WHERE (target, id) = (slot_row.target, slot_row.id))""";
    private static final String UNDELIVERED = " AND NOT EXISTS (SELECT FROM pg_temp.delivery WHERE id = slot_row.id)";
    private static final String DELIVERED_BY_SLOT = """
            INSERT INTO pg_temp.evidence (id, kind, replays) SELECT id, 'IN_SLOT', 2147483647 FROM pg_temp.slot_row;
            ANALYZE pg_temp.evidence""";

    private record Row(MappedTable table, String id, long transaction) {}

    private final Connection connection;
    private final List<MappedTable> tables;
    private final boolean uniqueIds;
    private final Map<TableName, String> idTypes = new HashMap<>();
    private final List<Row> batch = new ArrayList<>();

    SlotRows(SelectionScope scope, boolean mayHaveReusedIds) throws SQLException {
        this.connection = scope.connection();
        this.tables = scope.tables();
        this.uniqueIds =
                !mayHaveReusedIds && (tables.size() == 1 || tables.stream().allMatch(MappedTable::hasUuids));
        Sql.execute(
                connection, "CREATE TEMPORARY TABLE slot_row (target int, raw text, id text, xact xid) ON COMMIT DROP");
        for (MappedTable table : tables) {
            idTypes.put(
                    table.id(),
                    Sql.text(
                            connection,
                            "SELECT format_type(atttypid, atttypmod) FROM pg_attribute WHERE attrelid = ?::regclass AND attname = ?",
                            table.id().sql(),
                            table.column(ColumnRole.ID).name()));
        }
    }

    public void clear() throws SQLException {
        Sql.execute(connection, "TRUNCATE pg_temp.slot_row");
    }

    /** Adds a decoded insert, whose id is in its column's text form. */
    public void add(MappedTable table, String id, long transaction) throws SQLException {
        batch.add(new Row(table, id, transaction));
        if (batch.size() == BATCH) {
            flush();
        }
    }

    /** Waits until the added rows are visible, and queues those that the queue lacks. */
    public void addTo(ReplayQueue queue) throws SQLException {
        flush();
        Sql.execute(connection, "ANALYZE pg_temp.slot_row");
        Sql.execute(connection, AWAIT_VISIBILITY);
        // The planner would rescan an empty queue for every row while the same statement fills it.
        String unqueued = queue.size() == 0 ? "" : NOT_QUEUED.formatted(queue.table());
        queue.select(order -> IN_SLOT.formatted(
                        order.table().sql(ColumnRole.ID),
                        idTypes.get(order.table().id()),
                        tables.indexOf(order.table()))
                + unqueued);
    }

    /**
     * Whether the slot holds a row that has been deleted, so that the queue cannot replace it.
     *
     * @param exceptArrived whether to disregard the rows that Kafka has
     */
    public boolean exceed(ReplayQueue queue, boolean exceptArrived) throws SQLException {
        return Sql.isTrue(
                connection, UNQUEUED.formatted(queue.table()) + (exceptArrived && uniqueIds ? UNDELIVERED : ""));
    }

    /**
     * Whether a row is older than the publication's present form. The server decodes it with the former one, which may omit columns
     * or name a partition.
     */
    public boolean precedePublication(SelectionScope scope) throws SQLException {
        String since = Transactions.since("xact", PassedRange.firstPublished(scope));
        return Sql.isTrue(connection, "EXISTS (SELECT FROM pg_temp.slot_row WHERE NOT " + since + ")");
    }

    /** Makes these rows evidence. They count as delivered if the slot keeps its position, and otherwise need a record. */
    public void addToEvidence(boolean keepsPosition) throws SQLException {
        if (keepsPosition) {
            Sql.execute(connection, DELIVERED_BY_SLOT);
        } else {
            new EvidenceTables(connection).addPending("SELECT id FROM pg_temp.slot_row");
        }
    }

    private void flush() throws SQLException {
        for (MappedTable table : tables) {
            List<Row> rows = batch.stream()
                    .filter(row -> row.table().id().equals(table.id()))
                    .toList();
            Sql.execute(
                    connection,
                    INSERT.formatted(
                            tables.indexOf(table), table.idText(), idTypes.get(table.id()), table.sql(ColumnRole.ID)),
                    rows.stream().map(Row::id).toArray(String[]::new),
                    rows.stream().map(row -> Long.toString(row.transaction())).toArray(String[]::new));
        }
        batch.clear();
    }
}
