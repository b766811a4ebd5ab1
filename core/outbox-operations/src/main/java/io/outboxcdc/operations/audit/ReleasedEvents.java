package io.outboxcdc.operations.audit;

import io.outboxcdc.admin.catalog.CatalogReader;
import io.outboxcdc.admin.internal.jdbc.Sql;
import io.outboxcdc.admin.internal.read.HoldTables;
import io.outboxcdc.admin.model.TableId;
import io.outboxcdc.operations.delivery.Fact;
import io.outboxcdc.operations.table.MappedTable;
import io.outboxcdc.operations.verify.WindowComparison.Rows;

import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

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

    /** Assigns the events that no longer wait to this window. Call it before Kafka is read. */
    void assign() throws SQLException {
        if (window.isEmpty() || !store.findings().has(store.connection(), "state = 'held'")) {
            return;
        }
        HoldTables holds = HoldTables.of(store.connection(), scope.ids(), true);
        String released = holds.isEmpty()
                ? ""
                : " AND NOT EXISTS (SELECT FROM " + holds.waiting(List.of(store.pipeline()))
                        + " AS waiting WHERE reason IS NULL AND waiting.event_id = event.event_id)";
        store.write(() -> Sql.execute(
                store.connection(),
                "UPDATE " + store.table("event") + " AS event SET released_xid = ?, found_at = now()"
                        + " WHERE pipeline = ? AND state = 'held' AND released_xid IS NULL" + released,
                window.start().xid(),
                store.pipeline()));
    }

    /** The rows of the assigned events. Those that are still in the outbox itself must meet a condition. */
    List<Rows> rows(MappedTable outbox, String condition, boolean rerouted) throws SQLException {
        if (!store.findings().has(store.connection(), assigned())) {
            return List.of();
        }
        String isAssigned = outbox.idAmong(store.findings().ids(assigned()));
        Map<Fact, String> facts = Map.of(Fact.REROUTED, Boolean.toString(rerouted));
        // They were published in this window, however old they are.
        Optional<Instant> time = Optional.of(window.start().time().plusMillis(1));
        List<Rows> rows =
                new ArrayList<>(List.of(new Rows(outbox, isAssigned + " AND " + condition, facts, "0", time)));
        for (String name : detachedPartitions(outbox)) {
            MappedTable partition = new MappedTable(outbox.id(), name, outbox.router(), outbox.columns());
            rows.add(new Rows(partition, isAssigned, facts, "0", time));
        }
        return rows;
    }

    /** The SQL condition that a row's event is assigned to this window. */
    String contains(MappedTable outbox) {
        return store.findings().lists(outbox.idText(), assigned());
    }

    private String assigned() {
        return window.isEmpty()
                ? "false"
                : "state = 'held' AND released_xid >= " + window.start().xid();
    }

    /** The detached partitions that this role can read. They matter because a hold can outlast the retention period. */
    private List<String> detachedPartitions(MappedTable outbox) throws SQLException {
        TableId partitions = Sql.related(outbox.id(), "partition");
        if (!Sql.exists(store.connection(), partitions, "sealed_lsn")
                || !new CatalogReader(store.connection()).isReadable(partitions)) {
            return List.of();
        }
        String[] columns = outbox.comparedColumns().toArray(String[]::new);
        return Sql.texts(
                store.connection(),
                DETACHED.formatted(partitions.sql()),
                outbox.id().schema(),
                columns);
    }
}
