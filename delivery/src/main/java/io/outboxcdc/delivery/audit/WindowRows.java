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
 * Selects the rows that a {@link WindowAudit} compares with Kafka, in three disjoint groups:
 *
 * <ol>
 *   <li>The <em>window's</em> own rows: those of the transactions since the previous checkpoint. A <em>sweep</em> is a window that
 *       also has the backdated rows which earlier windows skipped.
 *   <li>Older rows of <em>released</em> events. Such an event waited for a dead letter when its own window was compared, so the audit
 *       stored a finding with the state {@code held}. A release does not change the row, so {@link AuditFindings#assignReleased}
 *       assigns the event to a later window by setting the finding's {@code released_xid}. The state remains {@code held}, and the
 *       finding outlasts that window, in case Kafka loses the record.
 *   <li>Other older rows whose records or dead letters Kafka may have lost.
 * </ol>
 *
 * <p>It writes nothing, and only the thread that owns the store's connection calls it.
 *
 * @param loss the records that Kafka has lost after the audit had read them; usually empty
 * @param routedSince the first transaction to which the connector's current routing is known to apply
 */
record WindowRows(AuditStore store, AuditScope scope, Window window, LogLoss loss, long routedSince) {

    /** SQL for the number of a row's replays. */
    private static final String NO_REPLAYS = "0";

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
            String inWindow = window.rows(table);
            // A sweep has rows of earlier transactions too, which must not be selected twice.
            String isOlder = window.earlierTransactions() + " AND (" + inWindow + ") IS NOT TRUE";

            Rows ownRows = new Rows(table, inWindow, facts, replays, Optional.empty());
            groups.add(new Group(ownRows, /* counted= */ false));
            for (Rows releasedRows : releasedRows(table, isOlder)) {
                groups.add(new Group(releasedRows, /* counted= */ false));
            }
            if (!loss.isEmpty()) {
                Rows lostRows = new Rows(table, mayBeLost(table, facts, isOlder), facts, replays, Optional.empty());
                groups.add(new Group(lostRows, /* counted= */ true));
            }
        }
        return groups;
    }

    /** The SQL condition for the third group. {@code facts} has an SQL condition for each fact that can hold for a row. */
    private String mayBeLost(MappedTable table, Map<Fact, String> facts, String isOlder) {
        String recordLost = facts.get(Fact.LOST_BY_KAFKA);
        // Kafka has lost dead letters that the audit had read, and this row may have had one of them.
        String deadLetterLost = facts.getOrDefault(Fact.LETTERS_LOST, "false");
        String isReleased = store.findings().lists(table.idText(), releasedInWindow()); // its id has such a finding
        return "(" + recordLost + " OR " + deadLetterLost + ") AND " + isOlder + " AND NOT " + isReleased;
    }

    /** The second group: the released events' older rows in the outbox, and their rows in its detached partitions. */
    private List<Rows> releasedRows(MappedTable outbox, String isOlder) throws SQLException {
        if (!store.findings().has(store.connection(), releasedInWindow())) {
            return List.of();
        }
        String isReleased = outbox.idAmong(store.findings().ids(releasedInWindow()));
        boolean routingMayHaveChanged = window.previous().xid() < routedSince;
        Map<Fact, String> facts = Map.of(Fact.REROUTED, Boolean.toString(routingMayHaveChanged));
        // Replaces the rows' creation time: however old they are, they were published after the previous checkpoint.
        Optional<Instant> publishedAt = Optional.of(window.previous().time().plusMillis(1));
        List<Rows> rows = new ArrayList<>();
        rows.add(new Rows(outbox, isReleased + " AND " + isOlder, facts, NO_REPLAYS, publishedAt));
        for (String name : detachedPartitions(outbox)) {
            MappedTable partition = new MappedTable(outbox.id(), name, outbox.router(), outbox.columns());
            rows.add(new Rows(partition, isReleased, facts, NO_REPLAYS, publishedAt));
        }
        return List.copyOf(rows);
    }

    /** The SQL condition on a finding that its event was released, and assigned to this window. */
    private String releasedInWindow() {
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
