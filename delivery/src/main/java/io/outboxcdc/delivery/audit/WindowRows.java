package io.outboxcdc.delivery.audit;

import io.outboxcdc.delivery.checkpoint.AuditEvidence;
import io.outboxcdc.delivery.checkpoint.AuditEvidence.Reader;
import io.outboxcdc.delivery.checkpoint.LogLoss;
import io.outboxcdc.delivery.rule.Fact;
import io.outboxcdc.delivery.table.MappedTable;
import io.outboxcdc.delivery.table.ReplayCount;
import io.outboxcdc.delivery.table.Transactions;
import io.outboxcdc.delivery.verify.WindowComparison;
import io.outboxcdc.delivery.verify.WindowComparison.Rows;
import io.outboxcdc.pipeline.model.TableId;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.pipeline.postgres.catalog.CatalogReader;
import io.outboxcdc.pipeline.postgres.table.HoldTables;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Selects the rows that a {@link WindowAudit} compares. They are in three disjoint groups: the window's own rows, older rows of
 * released events, and other older rows whose records Kafka may have lost. A <em>released</em> event was held when its own window
 * was compared. A release does not change its row, so the event is assigned to a later window. Its entry outlasts that window, in
 * case Kafka loses its records. Only the thread that owns the store's connection calls this class.
 */
record WindowRows(AuditStore store, AuditScope scope, Window window, LogLoss loss, long routedSince) {

    private static final String DETACHED = """
            SELECT name FROM %s, format('%%I.%%I', ?, partition_name) AS name
            WHERE dropped_at IS NULL AND NOT EXISTS (SELECT FROM pg_inherits WHERE inhrelid = to_regclass(name) AND NOT inhdetachpending)
                AND ?::text[] <@ ARRAY(SELECT attname::text FROM pg_attribute
                    WHERE attrelid = to_regclass(name) AND has_column_privilege(attrelid, attnum, 'SELECT'))""";

    /** Assigns the events that no longer wait to this window. Call it before Kafka is read. */
    void assignReleased() throws SQLException {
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
                window.previous().xid(),
                store.pipeline()));
    }

    /** Reads the rows in one transaction. Returns the size of the third group, which earlier checkpoints have counted. */
    long addTo(WindowComparison comparison, boolean exhaustive) throws SQLException {
        Connection connection = store.connection();
        store.beginScan();
        // An ordinary round finds every record, and needs no explanations.
        AuditEvidence evidence = exhaustive || !loss.isEmpty()
                ? AuditEvidence.ofFindings(connection, store.findings())
                        .withCheckpoints(
                                connection, scope.pipeline(), scope.tables(), store.findings(), loss, Reader.AUDIT)
                : AuditEvidence.none();
        long firstXid = Math.min(window.beforeAllRows().xid(), loss.isEmpty() ? Long.MAX_VALUE : loss.since());
        long comparedAgain = 0;
        for (MappedTable table : scope.tables()) {
            Map<Fact, String> facts = evidence.about(AuditEvidence.Row.of(table));
            table.rowFilter().ifPresent(filter -> facts.put(Fact.EXCLUDED, filter.excludes()));
            String replays = ReplayCount.ofRepaired(connection, table, Transactions.since("xmin", firstXid));
            String own = window.rows(table);
            comparison.addRows(connection, new Rows(table, own, facts, replays, Optional.empty()));
            // A sweep's own rows include some of earlier transactions.
            String older = window.earlierTransactions() + " AND (" + own + ") IS NOT TRUE";
            addReleased(comparison, table, older);
            if (!loss.isEmpty()) {
                String lost = facts.get(Fact.LOST_BY_KAFKA) + " OR " + facts.getOrDefault(Fact.LETTERS_LOST, "false");
                String released = store.findings().lists(table.idText(), assigned());
                String affected = "(" + lost + ") AND " + older + " AND NOT " + released;
                Rows rows = new Rows(table, affected, facts, replays, Optional.empty());
                comparedAgain += comparison.addRows(connection, rows);
            }
        }
        connection.setAutoCommit(true); // Ends the scan's transaction.
        return comparedAgain;
    }

    /** Adds the rows of the assigned events. Those that are still in the outbox itself must meet a condition. */
    private void addReleased(WindowComparison comparison, MappedTable outbox, String condition) throws SQLException {
        if (!store.findings().has(store.connection(), assigned())) {
            return;
        }
        String isAssigned = outbox.idAmong(store.findings().ids(assigned()));
        Map<Fact, String> facts =
                Map.of(Fact.REROUTED, Boolean.toString(window.previous().xid() < routedSince));
        // They were published in this window, however old they are.
        Optional<Instant> time = Optional.of(window.previous().time().plusMillis(1));
        List<String> detached = detachedPartitions(outbox);
        comparison.addRows(store.connection(), new Rows(outbox, isAssigned + " AND " + condition, facts, "0", time));
        for (String name : detached) {
            MappedTable partition = new MappedTable(outbox.id(), name, outbox.router(), outbox.columns());
            comparison.addRows(store.connection(), new Rows(partition, isAssigned, facts, "0", time));
        }
    }

    private String assigned() {
        return window.isEmpty()
                ? "false"
                : "state = 'held' AND released_xid >= " + window.previous().xid();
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
