package io.outboxcdc.delivery.audit;

import io.outboxcdc.delivery.checkpoint.AuditEvidence;
import io.outboxcdc.delivery.checkpoint.AuditEvidence.Reader;
import io.outboxcdc.delivery.checkpoint.LogLoss;
import io.outboxcdc.delivery.rule.Fact;
import io.outboxcdc.delivery.table.MappedTable;
import io.outboxcdc.delivery.table.ReplayCount;
import io.outboxcdc.delivery.table.Transactions;
import io.outboxcdc.delivery.verify.WindowComparison.Rows;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.sql.internal.task.store.OutboxStore;
import io.outboxcdc.sql.internal.task.store.StoredTable;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import static io.outboxcdc.sql.internal.task.store.SupportingTable.PARTITION;

/**
 * Selects the rows that a {@link WindowAudit} compares. They are in three disjoint groups: the window's own rows, older rows of
 * released events, and other older rows whose records Kafka may have lost. A <em>released</em> event was held when its own window
 * was compared. A release does not change its row, so the event is assigned to a later window. Its entry outlasts that window, in
 * case Kafka loses its records. This class writes nothing, and only the thread that owns the store's connection calls it.
 */
record WindowRows(AuditStore store, AuditScope scope, Window window, LogLoss loss, long routedSince) {

    private static final String DETACHED = """
            SELECT name FROM %s, format('%%I.%%I', ?, partition_name) AS name
            WHERE dropped_at IS NULL AND NOT EXISTS (SELECT FROM pg_inherits WHERE inhrelid = to_regclass(name) AND NOT inhdetachpending)
                AND ?::text[] <@ ARRAY(SELECT attname::text FROM pg_attribute
                    WHERE attrelid = to_regclass(name) AND has_column_privilege(attrelid, attnum, 'SELECT'))""";

    /** @param counted whether earlier checkpoints have counted these rows already */
    record Group(Rows rows, boolean counted) {}

    /** Call it in the transaction that reads the rows. */
    List<Group> select(SearchDepth depth) throws SQLException {
        Connection connection = store.connection();
        // An ordinary round finds every record, and needs no explanations.
        AuditEvidence evidence = depth == SearchDepth.EXHAUSTIVE || !loss.isEmpty()
                ? AuditEvidence.ofFindings(connection, store.findings())
                        .withCheckpoints(
                                connection, scope.pipeline(), scope.tables(), store.findings(), loss, Reader.AUDIT)
                : AuditEvidence.none();
        long firstXid = Math.min(window.beforeAllRows().xid(), loss.isEmpty() ? Long.MAX_VALUE : loss.since());
        List<Group> groups = new ArrayList<>();
        for (MappedTable table : scope.tables()) {
            Map<Fact, String> facts = evidence.about(AuditEvidence.Row.of(table));
            table.rowFilter().ifPresent(filter -> facts.put(Fact.EXCLUDED, filter.excludes()));
            String replays = ReplayCount.ofRepaired(connection, table, Transactions.since("xmin", firstXid));
            String own = window.rows(table);
            groups.add(new Group(new Rows(table, own, facts, replays, Optional.empty()), /* counted= */ false));
            // A sweep's own rows include some of earlier transactions.
            String older = window.earlierTransactions() + " AND (" + own + ") IS NOT TRUE";
            released(table, older).forEach(rows -> groups.add(new Group(rows, /* counted= */ false)));
            if (!loss.isEmpty()) {
                String lost = facts.get(Fact.LOST_BY_KAFKA) + " OR " + facts.getOrDefault(Fact.LETTERS_LOST, "false");
                String released = store.findings().lists(table.idText(), assigned());
                String affected = "(" + lost + ") AND " + older + " AND NOT " + released;
                groups.add(new Group(new Rows(table, affected, facts, replays, Optional.empty()), /* counted= */ true));
            }
        }
        return groups;
    }

    /** The rows of the assigned events. Those that are still in the outbox itself must meet a condition. */
    private List<Rows> released(MappedTable outbox, String condition) throws SQLException {
        if (!store.findings().has(store.connection(), assigned())) {
            return List.of();
        }
        String isAssigned = outbox.idAmong(store.findings().ids(assigned()));
        Map<Fact, String> facts =
                Map.of(Fact.REROUTED, Boolean.toString(window.previous().xid() < routedSince));
        // They were published in this window, however old they are.
        Optional<Instant> time = Optional.of(window.previous().time().plusMillis(1));
        List<Rows> rows = new ArrayList<>();
        rows.add(new Rows(outbox, isAssigned + " AND " + condition, facts, "0", time));
        for (String name : detachedPartitions(outbox)) {
            MappedTable partition = new MappedTable(outbox.id(), name, outbox.router(), outbox.columns());
            rows.add(new Rows(partition, isAssigned, facts, "0", time));
        }
        return rows;
    }

    private String assigned() {
        return window.isEmpty()
                ? "false"
                : "state = 'held' AND released_xid >= " + window.previous().xid();
    }

    /** The detached partitions that this role can read. They matter because a hold can outlast the retention period. */
    private List<String> detachedPartitions(MappedTable outbox) throws SQLException {
        StoredTable partitions = OutboxStore.probe(store.connection(), outbox.id(), PARTITION);
        if (!partitions.isReadable()) {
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
