package io.outboxcdc.operations.recovery.listing;

import io.outboxcdc.delivery.table.ListTables;
import io.outboxcdc.delivery.table.MappedTable;
import io.outboxcdc.delivery.table.OutboxTables;
import io.outboxcdc.delivery.table.UnfinishedList;
import io.outboxcdc.operations.replay.ReplayQueue;
import io.outboxcdc.operations.replay.RowOrder;
import io.outboxcdc.pipeline.model.ColumnRole;
import io.outboxcdc.pipeline.operation.ProgressLog;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.pipeline.postgres.catalog.CatalogTable;
import io.outboxcdc.sql.internal.task.ListPosition;
import io.outboxcdc.sql.internal.task.Lsn;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import java.util.UUID;

import static io.outboxcdc.sql.internal.task.store.SupportingTable.SLOT;

/** Writes one recovery list, in the caller's transactions. Not thread-safe. */
public final class ListWriter {

    /**
     * Describes an outbox with the columns that pgoutput sends. PostgreSQL 14 has no {@code attnames}, and before 18 they can
     * include generated columns.
     */
    private static final String DESCRIBE = """
            SELECT jsonb_build_object('relation', relid::oid, 'schema', schemaname, 'table', tablename,
                'registry', (SELECT attrelid FROM pg_attribute WHERE attrelid = registry AND attname = 'listed_at'),
                'id', id, 'id_type', min(typname) FILTER (WHERE attname = id),
                'time', created, 'time_type', min(typname) FILTER (WHERE attname = created),
                'columns', jsonb_agg(jsonb_build_object('name', attname, 'type', atttypid, 'modifier', atttypmod) ORDER BY attnum)
                    FILTER (WHERE jsonb_exists(to_jsonb(p) -> 'attnames', attname) IS NOT FALSE
                        AND (attgenerated = '' OR current_setting('server_version_num')::int >= 180000)))
            FROM (VALUES (?::regclass, to_regclass(?), ?::text, ?::text)) AS outbox (relid, registry, id, created)
            JOIN pg_publication_tables p ON pubname = ? AND schemaname = ? AND tablename = ?
            JOIN pg_attribute ON attrelid = relid AND attnum > 0 AND NOT attisdropped
            JOIN pg_type t ON t.oid = atttypid
            GROUP BY relid, registry, id, created, schemaname, tablename""";

    /** Numbers the rows, and stores them in pages of 10,000. The frame spares the comparison of each row with its predecessor. */
    private static final String APPEND = """
            INSERT INTO %1$s
            SELECT ?::uuid, ? + n / 10000 * 10000, array_agg(target ORDER BY n), array_agg(from_relid ORDER BY n),
                array_agg(uuid ORDER BY n), array_agg(other_id ORDER BY n), array_agg(key_time ORDER BY n)
            FROM (SELECT row_number() OVER (ORDER BY %3$s ROWS UNBOUNDED PRECEDING) - 1 AS n, target, from_relid,
                      CASE WHEN target %4$s THEN id::uuid END AS uuid, CASE WHEN NOT target %4$s THEN id END AS other_id,
                      CASE WHEN target %5$s THEN row_time END AS key_time
                  FROM %2$s) AS event
            GROUP BY n / 10000""";

    private static final String REMOVE_LISTED = """
            DELETE FROM %s AS later USING %s AS listed
            WHERE (later.target, later.id) = (listed.target, listed.id) AND (NOT later.target %s OR later.row_time = listed.row_time)""";

    private final Connection connection;
    private final ListTables tables;
    private final String id = UUID.randomUUID().toString();
    private final List<String> targetsWithUuids = new ArrayList<>();
    private final List<String> targetsWithTimes = new ArrayList<>();
    private long events;

    /** Starts a list, which replaces the slot's earlier one. {@link ListSupport} must have accepted the outboxes. */
    public ListWriter(Connection connection, OutboxTables captured, String slot, String publication)
            throws SQLException {
        List<MappedTable> outboxes = captured.selected(connection);
        this.connection = connection;
        this.tables = ListTables.of(connection, outboxes.get(0).id());
        ListInstaller.install(connection, tables, captured);
        UnfinishedList.discard(connection, MappedTable.ids(outboxes), slot);
        StringJoiner described = new StringJoiner(",", "[", "]");
        for (MappedTable outbox : outboxes) {
            String target = String.valueOf(outboxes.indexOf(outbox));
            if (outbox.hasUuids()) {
                targetsWithUuids.add(target);
            }
            if (ListKey.of(connection, outbox, outbox.id().sql()).orElseThrow() == ListKey.ID_AND_TIME) {
                targetsWithTimes.add(target);
            }
            described.add(describe(outbox, publication));
        }
        Sql.execute(
                connection,
                "INSERT INTO " + tables.lists().sql() + " (slot_name, list_id, outboxes) VALUES (?, ?::uuid, ?::jsonb)",
                slot,
                id,
                described.toString());
    }

    /** Adds the queued rows in their order. */
    public void append(ReplayQueue queue, ProgressLog progress) throws SQLException {
        long total = events + queue.size();
        progress.count("events listed", events, total);
        Sql.execute(
                connection,
                APPEND.formatted(
                        tables.pages().sql(),
                        queue.table(),
                        RowOrder.ORIGINAL,
                        Sql.isAnyOf(targetsWithUuids, "int"),
                        Sql.isAnyOf(targetsWithTimes, "int")),
                id,
                events);
        events = total;
    }

    /** Removes from {@code later} the rows whose keys were appended with {@code listed}. */
    public void removeListedFrom(ReplayQueue later, ReplayQueue listed) throws SQLException {
        Sql.execute(
                connection,
                REMOVE_LISTED.formatted(later.table(), listed.table(), Sql.isAnyOf(targetsWithTimes, "int")));
    }

    /** Records that the list has every missing event before this position, and returns its start. */
    public ListPosition complete(Lsn slotStart) throws SQLException {
        long table = Sql.number(
                connection,
                "UPDATE " + tables.lists().sql()
                        + " SET slot_lsn = ?::pg_lsn WHERE list_id = ?::uuid RETURNING tableoid",
                slotStart.toString(),
                id);
        return new ListPosition(id, table, 0, events, 0);
    }

    private String describe(MappedTable outbox, String publication) throws SQLException {
        return Sql.text(
                connection,
                DESCRIBE,
                outbox.id().sql(),
                SLOT.sql(connection, outbox.id()),
                outbox.column(ColumnRole.ID).name(),
                outbox.timeColumn().map(CatalogTable.Column::name).orElse(null),
                publication,
                outbox.id().schema(),
                outbox.id().table());
    }
}
