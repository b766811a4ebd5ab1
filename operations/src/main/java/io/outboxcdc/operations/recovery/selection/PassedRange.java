package io.outboxcdc.operations.recovery.selection;

import io.outboxcdc.delivery.table.MappedTable;
import io.outboxcdc.delivery.table.Transactions;
import io.outboxcdc.operations.recovery.selection.Selection.PassedEvidence;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.pipeline.postgres.slot.PublicationChange;
import io.outboxcdc.sql.internal.task.PassedTransactions;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;

/**
 * {@link PassedEvidence} as conditions on rows, narrowed by what the database knows.
 *
 * @param xmax see {@link PassedTransactions#xmax}
 * @param earliest an older row may have been skipped, and got a passed transaction id from an UPDATE
 * @param latest a newer row has a transaction id that a restore has handed out again
 * @param recent an older row with a transaction id after the range was more likely updated than inserted
 * @param needsTime whether only a row's time can show that it belongs to the range
 * @param rewrites transactions that may have rewritten a table, which publishes no row
 */
record PassedRange(
        long from,
        long until,
        long xmax,
        Instant earliest,
        Instant latest,
        Instant recent,
        boolean needsTime,
        List<String> rewrites) {

    private static final Duration LONG_TRANSACTION = Duration.ofHours(1);

    private static final String TABLES = """
            WITH outbox AS (SELECT unnest(?::text[])::regclass AS root),
            relation AS (SELECT root AS relid FROM outbox UNION SELECT relid FROM outbox, pg_partition_tree(root))
            """;

    private static final String REWRITES =
            TABLES + "SELECT DISTINCT c.xmin::text FROM pg_class c JOIN relation ON relid = c.oid";

    /** Empty if the evidence is void. */
    static Optional<PassedRange> of(SelectionScope scope, PassedEvidence evidence) throws SQLException {
        Connection connection = scope.connection();
        PassedTransactions.Bound first = evidence.transactions().from();
        PassedTransactions.Bound end = evidence.transactions().until();
        Registrations registrations = new Registrations(scope);
        long next = Sql.number(connection, "SELECT pg_snapshot_xmax(pg_current_snapshot())");
        long oldest = Math.max(3, next - Transactions.MAX_AGE);
        // A restored disk looks like a restart.
        boolean mayBeRestored = evidence.promoted()
                || Sql.isTrue(
                        connection, "pg_postmaster_start_time() > ?", end.time().atOffset(ZoneOffset.UTC));
        if (end.xid() < oldest || end.xid() > next || registrations.lostByKafka()) {
            return Optional.empty();
        }
        Optional<Instant> registered = registrations.completeSince(first.lsn()).filter(first.time()::isAfter);

        Duration margin = MappedTable.clockMargin(scope.tables());
        return Optional.of(new PassedRange(
                Math.max(firstPublished(scope), registered.isPresent() ? 0 : first.xid()),
                end.xid(),
                Math.min(evidence.transactions().xmax(), next),
                registered.orElse(first.time()).minus(margin),
                mayBeRestored ? end.time().minus(margin) : end.time().plus(margin),
                end.time().minus(margin).minus(LONG_TRANSACTION),
                mayBeRestored || registered.isPresent(),
                Sql.texts(connection, REWRITES, tables(scope))));
    }

    /** The first transaction whose rows the publication has included in its present form. */
    static long firstPublished(SelectionScope scope) throws SQLException {
        String publication = scope.outbox().pipeline().publication().orElse("");
        PublicationChange change =
                PublicationChange.read(scope.connection(), publication, MappedTable.ids(scope.tables()));
        long oldest = Math.max(2, change.next() - Transactions.MAX_AGE);
        return Math.max(oldest, Math.max(change.last(), change.attached())) + 1;
    }

    private static Object tables(SelectionScope scope) {
        return scope.tables().stream().map(table -> table.id().sql()).toArray(String[]::new);
    }

    /** The condition that the connector has delivered a row, unless it held it. */
    String contains(String xact, String created) {
        return "%s AND NOT %s AND NOT %s%s AND coalesce(%s BETWEEN %s AND %s, %s)"
                .formatted(
                        Transactions.since(xact, from),
                        Transactions.since(xact, until),
                        xact,
                        Sql.isAnyOf(rewrites, "xid"),
                        created,
                        Sql.timestamp(earliest),
                        Sql.timestamp(latest),
                        !needsTime);
    }

    /** The condition that a row is so new that the connector can have delivered it only in its last seconds. */
    String isTooRecent(String xact, String created) {
        return "%s AND (%s < %s) IS NOT TRUE".formatted(Transactions.since(xact, xmax), created, Sql.timestamp(recent));
    }
}
