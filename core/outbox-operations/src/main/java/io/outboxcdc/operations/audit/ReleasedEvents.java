package io.outboxcdc.operations.audit;

import io.outboxcdc.admin.catalog.CatalogReader;
import io.outboxcdc.admin.catalog.CatalogTable;
import io.outboxcdc.admin.internal.jdbc.Sql;
import io.outboxcdc.admin.internal.read.HoldTables;
import io.outboxcdc.admin.model.ColumnRole;
import io.outboxcdc.admin.model.TableId;
import io.outboxcdc.operations.table.MappedTable;
import io.outboxcdc.operations.verify.WindowComparison.Rows;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Events that were held when their own window was compared. A release does not change their rows, so they are added to a later window.
 * Their entries outlast that window, in case Kafka loses its records.
 */
record ReleasedEvents(AuditStore store, AuditScope scope, Window window) {

    private static final String DETACHED = """
            SELECT name FROM %s, format('%%I.%%I', ?, partition_name) AS name
            WHERE dropped_at IS NULL AND NOT EXISTS (SELECT FROM pg_inherits WHERE inhrelid = to_regclass(name) AND NOT inhdetachpending)
                AND ?::text[] <@ ARRAY(SELECT attname::text FROM pg_attribute
                    WHERE attrelid = to_regclass(name) AND has_column_privilege(attrelid, attnum, 'SELECT'))""";

    /** Assigns the events that no longer wait to this window, and returns their rows. Call it before Kafka is read. */
    List<Rows> rows(long routedSince) throws SQLException {
        String table = store.table("event");
        String held = " WHERE pipeline = " + Sql.literal(store.pipeline()) + " AND state = 'held'";
        if (!Sql.isTrue(store.connection(), "EXISTS (SELECT FROM " + table + held + ")")) {
            return List.of();
        }
        HoldTables holds = HoldTables.of(store.connection(), scope.ids()::contains, true);
        String released = holds.isEmpty()
                ? ""
                : " AND NOT EXISTS (SELECT FROM " + holds.waiting(List.of(store.pipeline()))
                        + " AS waiting WHERE reason IS NULL AND waiting.event_id = event.event_id)";
        long xid = window.start().xid();
        store.write(() -> Sql.execute(
                store.connection(),
                "UPDATE " + table + " AS event SET released_xid = ?, found_at = now()" + held
                        + " AND released_xid IS NULL" + released,
                xid));
        String due = " FROM " + table + held + " AND released_xid >= " + xid;
        if (!Sql.isTrue(store.connection(), "EXISTS (SELECT" + due + ")")) {
            return List.of();
        }
        String routed = Boolean.toString(xid >= routedSince);
        List<Rows> rows = new ArrayList<>();
        for (MappedTable outbox : scope.tables()) {
            rows.add(new Rows(outbox, hasId(outbox, due) + " AND " + window.earlierRows(outbox), routed, true));
            for (String name : detachedPartitions(outbox)) {
                MappedTable partition = new MappedTable(outbox.id(), name, outbox.router(), outbox.columns());
                rows.add(new Rows(partition, hasId(outbox, due), routed, true));
            }
        }
        return rows;
    }

    /** The detached partitions that this role can read. They matter because a hold can outlast the retention period. */
    private List<String> detachedPartitions(MappedTable outbox) throws SQLException {
        TableId partitions = Sql.related(outbox.id(), "partition");
        if (!Sql.exists(store.connection(), partitions, "sealed_lsn")
                || !new CatalogReader(store.connection()).isReadable(partitions)) {
            return List.of();
        }
        String[] columns = Stream.concat(
                        Stream.of(ColumnRole.ID, ColumnRole.AGGREGATE_TYPE, ColumnRole.KEY)
                                .map(outbox::column),
                        outbox.timeColumn().stream())
                .map(CatalogTable.Column::name)
                .toArray(String[]::new);
        return Sql.texts(
                store.connection(),
                DETACHED.formatted(partitions.sql()),
                outbox.id().schema(),
                columns);
    }

    /**
     * The SQL condition that a row's id is an {@code event_id} of {@code entries}, a FROM clause. For UUIDs it uses the primary
     * key's index.
     */
    private static String hasId(MappedTable outbox, String entries) {
        return outbox.hasUuids()
                ? outbox.sql(ColumnRole.ID)
                        + " IN (SELECT CASE WHEN event_id ~ '^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$' THEN event_id::uuid END"
                        + entries + ")"
                : outbox.idText() + " IN (SELECT event_id" + entries + ")";
    }
}
