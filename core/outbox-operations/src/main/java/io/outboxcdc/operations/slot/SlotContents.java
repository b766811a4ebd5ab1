package io.outboxcdc.operations.slot;

import io.outboxcdc.admin.internal.jdbc.Sql;
import io.outboxcdc.admin.internal.state.Lsn;
import io.outboxcdc.admin.model.ColumnRole;
import io.outboxcdc.admin.model.Pipeline;
import io.outboxcdc.admin.model.TableId;
import io.outboxcdc.operations.replay.ReplayQueue;
import io.outboxcdc.operations.table.MappedTable;

import java.nio.ByteBuffer;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import static java.nio.charset.StandardCharsets.UTF_8;

/** The ids of the rows that a slot holds, in the temporary table {@code held}. They find new rows without scanning the outbox. */
final class SlotContents implements SlotStream.Listener {
    /** The table's name, for queries. */
    static final String TABLE = "pg_temp.held";

    private static final int BATCH = 10_000;

    private static final String INSERT = """
            INSERT INTO held SELECT %s, raw, (SELECT %s FROM (SELECT decoded.raw::%s AS %s) AS event), xact
            FROM unnest(?::text[], ?::text[]::xid[]) AS decoded (raw, xact)""";

    /**
     * Waits until the decoded rows are visible. A commit is decoded before its rows are visible, especially while it waits for a
     * synchronous standby.
     */
    private static final String AWAIT_VISIBILITY = """
            DO $$ BEGIN
                WHILE EXISTS (SELECT FROM pg_locks WHERE mode = 'ExclusiveLock' AND transactionid IN (SELECT xact FROM held)) LOOP
                    IF clock_timestamp() > statement_timestamp() + interval '1 minute' THEN
                        RAISE EXCEPTION 'a writer has waited a minute for its commit; check synchronous_standby_names';
                    END IF;
                    PERFORM pg_sleep(0.01);
                END LOOP;
            END $$""";

    private record Row(MappedTable table, String id, long transaction) {}

    private final Connection connection;
    private final List<MappedTable> tables;
    private final Optional<OtherChanges> others;
    private final Map<TableId, String> idTypes = new HashMap<>();
    private final Map<TableId, Optional<MappedTable>> outboxes = new HashMap<>();
    private final List<Row> batch = new ArrayList<>();
    private boolean otherChanges;

    SlotContents(Connection connection, List<MappedTable> tables, Optional<Pipeline> pipeline) throws SQLException {
        this.connection = connection;
        this.tables = tables;
        this.others = pipeline.map(OtherChanges::new);
        Sql.execute(connection, "CREATE TEMPORARY TABLE held (target int, raw text, id text, xact xid) ON COMMIT DROP");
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

    /** Replaces the ids with those that were committed since the last call, and returns the position reached. */
    Lsn readNext(SlotStream stream) throws SQLException {
        Sql.execute(connection, "TRUNCATE held");
        Lsn position = stream.readToEnd(this);
        flush();
        Sql.execute(connection, "ANALYZE held");
        Sql.execute(connection, AWAIT_VISIBILITY);
        return position;
    }

    /**
     * The SQL condition for the table's rows that the slot holds, except those replayed by this transaction. It uses the id
     * index.
     */
    String condition(MappedTable table) {
        return "event.%s = ANY (ARRAY(SELECT raw::%s FROM held WHERE target = %s)) AND event.xmin <> pg_current_xact_id()::xid"
                .formatted(table.sql(ColumnRole.ID), idTypes.get(table.id()), tables.indexOf(table));
    }

    /**
     * Whether the slot holds something that the queue cannot replace: a deleted row, a table-free event, or another captured change.
     *
     * @param exceptArrived whether to disregard deleted rows that Kafka has
     */
    boolean exceedsQueue(ReplayQueue queue, boolean exceptArrived) throws SQLException {
        boolean uniqueIds = tables.size() == 1 || tables.stream().allMatch(MappedTable::hasUuids);
        return otherChanges
                || Sql.isTrue(
                        connection,
                        "SELECT count(*) > 0 FROM held WHERE NOT EXISTS (SELECT FROM " + queue.table()
                                + " WHERE (target, id) = (held.target, held.id))"
                                + (exceptArrived && uniqueIds
                                        ? " AND NOT EXISTS (SELECT FROM " + PublishedIdTable.TABLE
                                                + " WHERE id = held.id AND delivered)"
                                        : ""));
    }

    @Override
    public void inserted(TableId table, Map<String, ByteBuffer> row, long transaction) throws SQLException {
        Optional<MappedTable> outbox = outboxOf(table);
        ByteBuffer id =
                outbox.map(each -> row.get(each.column(ColumnRole.ID).name())).orElse(null);
        if (id == null) {
            otherChanges |= outbox.isPresent() || isCaptured(table);
            return;
        }
        batch.add(new Row(outbox.orElseThrow(), UTF_8.decode(id).toString(), transaction));
        if (batch.size() == BATCH) {
            flush();
        }
    }

    @Override
    public void updatedOrDeleted(TableId table) throws SQLException {
        otherChanges |= outboxOf(table).isEmpty() && isCaptured(table);
    }

    @Override
    public void message(String prefix) {
        otherChanges |= others.filter(each -> each.capturesMessage(prefix)).isPresent();
    }

    private boolean isCaptured(TableId table) {
        return others.filter(each -> each.captures(table)).isPresent();
    }

    /** The outbox that a changed table belongs to. Without {@code publish_via_partition_root}, a change names the partition. */
    private Optional<MappedTable> outboxOf(TableId table) throws SQLException {
        Optional<MappedTable> known = outboxes.get(table);
        if (known != null) {
            return known;
        }
        List<String> ancestors = Sql.texts(
                connection,
                "SELECT relid::text FROM pg_partition_ancestors("
                        + "(SELECT c.oid FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace WHERE nspname = ? AND relname = ?))",
                table.schema(),
                table.name());
        Optional<MappedTable> found = tables.stream()
                .filter(each -> each.id().equals(table) || ancestors.contains(each.name()))
                .findFirst();
        outboxes.put(table, found);
        return found;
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
