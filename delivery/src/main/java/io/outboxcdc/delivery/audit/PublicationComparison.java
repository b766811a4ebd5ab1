package io.outboxcdc.delivery.audit;

import io.outboxcdc.delivery.ledger.Finding.Kind;
import io.outboxcdc.delivery.table.MappedTable;
import io.outboxcdc.delivery.table.OutboxTables;
import io.outboxcdc.delivery.table.Transactions;
import io.outboxcdc.delivery.topic.EventTopics;
import io.outboxcdc.delivery.verify.AddressCheck;
import io.outboxcdc.delivery.verify.OrderSource;
import io.outboxcdc.delivery.verify.Verification;
import io.outboxcdc.delivery.verify.VerifyOptions;
import io.outboxcdc.delivery.verify.VerifyResult;
import io.outboxcdc.pipeline.Poll;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.pipeline.operation.ProgressLog;
import io.outboxcdc.pipeline.postgres.DatabaseAddress;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.pipeline.postgres.slot.ComparisonMark;
import io.outboxcdc.pipeline.postgres.slot.ComparisonResult;
import io.outboxcdc.pipeline.postgres.slot.PublicationChange;
import io.outboxcdc.sql.TableName;

import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;

/**
 * Finds out whether a change of the publication has skipped events. Unlike the {@link Audit}, it needs no table of its own, and
 * covers rows from before its first run.
 *
 * @param kafka client settings
 */
public record PublicationComparison(
        DatabaseAddress database, Pipeline pipeline, String slot, Map<?, ?> kafka, ProgressLog progress) {

    /** Longer than a default worker's offset flush, which the slot waits for. */
    private static final Duration SLOT_WAIT = Duration.ofSeconds(90);

    private static final Duration WRITER_WAIT = Duration.ofSeconds(10);
    private static final Duration PAUSE = Duration.ofMillis(200);

    /** Covers clock skew. If a record is older still, the verification reads all records. */
    private static final Duration MARGIN = Duration.ofHours(1);

    private static final String IS_EMPTIED =
            "pg_stat_get_tuples_deleted(?::regclass) > 0 AND NOT EXISTS (SELECT FROM %s)";

    /** Compares the rows of this transaction and all later ones. It changes nothing, and a failure gives an undecided result. */
    public ComparisonResult since(long xid) throws InterruptedException {
        try (Connection connection = database.connect(Audit.SESSION)) {
            AuditStore.configure(connection);
            List<MappedTable> tables = OutboxTables.of(Optional.of(pipeline)).selected(connection);
            try {
                return compare(connection, tables, xid);
            } catch (SQLException | RuntimeException e) {
                return new ComparisonResult.Undecided(Audit.describe(e) + AuditGrants.missing(connection, tables, e));
            }
        } catch (SQLException | RuntimeException e) {
            return new ComparisonResult.Undecided(Audit.describe(e));
        }
    }

    /** Records a complete comparison, which lets retention resume and saves other programs the work. */
    public void record(ComparisonResult.Complete result) throws SQLException {
        try (Connection connection = database.connect(Duration.ofSeconds(30))) {
            for (TableName outbox : OutboxTables.of(Optional.of(pipeline)).routed(connection)) {
                new ComparisonMark(connection, slot).writeCompared(outbox, result.before());
            }
        }
    }

    private ComparisonResult compare(Connection connection, List<MappedTable> tables, long since)
            throws SQLException, InterruptedException {
        OutboxTables outboxes = OutboxTables.of(Optional.of(pipeline));
        AddressCheck.refuse(new AddressCheck(database).ofKafka(outboxes, List.of(slot), kafka));
        String publication = pipeline.publication().orElse(slot);
        long change = PublicationChange.read(connection, publication, MappedTable.ids(tables))
                .last();

        // A transaction that is still open may have written before the change.
        Mark taken = Mark.take(connection);
        Mark end = Poll.until(
                () -> taken.tryToClose(connection), mark -> mark.closedAt().isPresent(), WRITER_WAIT, PAUSE);
        if (end.closedAt().isEmpty()) {
            return new ComparisonResult.Undecided("a write transaction is still open");
        }
        if (PublicationChange.read(connection, publication, MappedTable.ids(tables))
                        .last()
                != change) {
            return new ComparisonResult.Undecided("the publication has changed again");
        }

        String rows = "NOT " + Transactions.since("xmin", end.xid())
                + (since > Math.max(2, end.xid() - Transactions.MAX_AGE)
                        ? " AND " + Transactions.since("xmin", since)
                        : "");
        Optional<Instant> oldest = oldest(connection, tables, rows);
        if (oldest.isEmpty()) {
            return withoutRows(connection, MappedTable.ids(tables), end);
        }
        VerifyOptions options = options(outboxes, oldest.filter(Instant.EPOCH::isBefore));
        return evaluate(
                new Verification(options, progress, (finding, id, place) -> {}, false).runOn(table -> rows), end);
    }

    /** When the first of the rows was created; the epoch if that is unknown, and empty if there are no rows. */
    private static Optional<Instant> oldest(Connection connection, List<MappedTable> tables, String rows)
            throws SQLException {
        List<String> times = tables.stream()
                .map(table -> "SELECT %s FROM %s WHERE %s"
                        .formatted(table.time().orElse("NULL::timestamptz"), table.name(), rows))
                .toList();
        return Sql.first(
                connection,
                "SELECT min(greatest(least(coalesce(time, 'epoch'), now()), 'epoch')) FROM (%s) AS selected (time) HAVING count(*) > 0"
                        .formatted(String.join(" UNION ALL ", times)),
                row -> row.getObject(1, OffsetDateTime.class).toInstant());
    }

    /** Some writers delete each row at once. Our own retention deletes none that awaits this comparison. */
    private static ComparisonResult withoutRows(Connection connection, List<TableName> tables, Mark end)
            throws SQLException {
        for (TableName table : tables) {
            if (!OutboxTables.hasMaintenance(connection, table)
                    && Sql.isTrue(connection, IS_EMPTIED.formatted(table.sql()), table.sql())) {
                return new ComparisonResult.Undecided("the rows of " + table.unquoted() + " were deleted");
            }
        }
        return new ComparisonResult.Complete(end.xid());
    }

    private static ComparisonResult evaluate(VerifyResult result, Mark end) {
        if (result.tally().count(Kind.LOST) > 0) {
            return new ComparisonResult.Missing(result.tally().count(Kind.LOST));
        }
        boolean allFound = result.complete()
                && result.tally().count(Kind.NOT_RETAINED) == 0
                && result.tally().count(Kind.ON_THE_WAY) <= result.held();
        return allFound
                ? new ComparisonResult.Complete(end.xid())
                : new ComparisonResult.Undecided(
                        String.join("; ", result.doubts()).replace(" (see the notes)", ""));
    }

    private VerifyOptions options(OutboxTables outboxes, Optional<Instant> oldest) {
        Properties client = new Properties();
        client.putAll(kafka);
        return new VerifyOptions(
                database,
                outboxes,
                Optional.empty(),
                List.of(slot),
                Optional.empty(),
                Optional.empty(),
                oldest.map(time -> time.minus(MARGIN)),
                List.of(),
                Optional.of(new OrderSource.None()),
                client,
                EventTopics.of(outboxes.pipeline()),
                false,
                SLOT_WAIT,
                Path.of(System.getProperty("java.io.tmpdir")));
    }
}
