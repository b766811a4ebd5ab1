package io.outboxcdc.operations.replay;

import io.outboxcdc.delivery.table.MappedTable;
import io.outboxcdc.delivery.table.OutboxTables;
import io.outboxcdc.pipeline.Words;
import io.outboxcdc.pipeline.deadletter.DeadLetterReader;
import io.outboxcdc.pipeline.deadletter.KeptRows;
import io.outboxcdc.pipeline.model.TableId;
import io.outboxcdc.pipeline.operation.OperationException;
import io.outboxcdc.pipeline.postgres.AdvisoryLock;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.pipeline.postgres.catalog.ShardReader;
import io.outboxcdc.pipeline.postgres.table.HoldTables;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Replays a fixed set of rows through the running pipeline, by deleting and reinserting them in short transactions. Writers are not
 * blocked.
 *
 * <p>One thread calls {@link #plan} and then {@link #apply}, once each. The state is in the database session: {@code plan} fills the
 * temporary table {@code planned}, and {@code apply} fills {@code reinserted}. Both turn auto-commit off. Closing the connection
 * drops the tables, and releases the lock that keeps other replays out.
 */
public record Replay(Connection connection, OutboxTables outbox, List<MappedTable> tables, ReplayMarker marker) {
    /** A query for the aggregate types of the planned events. */
    public static final String TYPES = "SELECT DISTINCT aggregate_type FROM planned";

    /** A query for the ids of the replayed events. */
    public static final String IDS = "SELECT id FROM reinserted";

    /** Numbers the queued rows. Each is copied as one text {@code entry}, from which {@link #BATCH} restores all its columns. */
    private static final String PLAN =
            "CREATE TEMPORARY TABLE planned AS SELECT row_number() OVER (ORDER BY %s) AS number, aggregate_type, queued::text AS entry FROM %s AS queued";

    /** Marks the rows of held aggregates. A hold stores 255 characters of the type, and an empty type matches every type. */
    private static final String MARK_HELD = """
            UPDATE %s AS queued SET refusal = 'HELD' FROM (SELECT DISTINCT aggregate_type, aggregate_id FROM %s AS waiting) AS held
            WHERE held.aggregate_id = queued.aggregate_id AND held.aggregate_type IN ('', left(queued.aggregate_type, 255))""";

    private static final String MARK_UNRESOLVED =
            "UPDATE %s SET refusal = 'DEAD_LETTER' WHERE (target, id) IN (TABLE unresolved)";
    private static final String BATCH =
            "SELECT queued.* FROM planned, CAST(entry AS %s) AS queued WHERE number > %s AND number <= %s";

    /** Locks out other replays, and stores the selected rows that are not skipped. Fails if the plan has a blocker. */
    public ReplayPlan plan(ReplaySelection selection, int rate, List<String> slots, Arrivals arrivals)
            throws SQLException, InterruptedException {
        ReplayPlan plan = ReplayPlan.of(selection, rate, tables, new ShardReader(connection).lostSlots(slots));
        if (!plan.blockers().isEmpty()) {
            throw new OperationException(String.join("\n", plan.blockers()));
        }
        AdvisoryLock.REPLAY.acquire(connection);
        listUnresolved(arrivals);
        Sql.execute(connection, ReplayMarker.CREATE_PARSER);
        connection.setAutoCommit(false);
        ReplayQueue queue = new ReplayQueue(connection, tables);
        queue.select(
                order -> selection.condition(order.table()) + " AND "
                        + order.table().published(),
                marker::refusal);
        queue.analyze();
        HoldTables holds = HoldTables.of(connection, MappedTable.ids(tables), false);
        if (!holds.isEmpty()) {
            Sql.execute(connection, MARK_HELD.formatted(queue.table(), holds.waiting(slots)));
        }
        Sql.execute(connection, MARK_UNRESOLVED.formatted(queue.table()));
        queue.markDiscarded();
        List<Skipped> skipped = Skipped.remove(connection, queue);
        WalEstimate.requireRoom(connection, queue.table(), plan.batchSize(), slots);
        Sql.execute(connection, PLAN.formatted(RowOrder.COLUMNS, queue.table()));
        Sql.execute(connection, "CREATE INDEX ON planned (number)");
        long events = queue.size();
        connection.commit();
        return plan.withEvents(events, skipped);
    }

    /** Returns the number of replayed events, which excludes rejected rows and those updated or deleted since the plan. */
    public long apply(ReplayPlan plan, Consumer<String> progress) throws SQLException, InterruptedException {
        RowOrigins.prepare(connection, outbox, progress);
        Sql.execute(connection, "CREATE TEMPORARY TABLE reinserted (id text)");
        long replayed = 0;
        long next = System.nanoTime();
        for (long batch = 0; batch < plan.batches(); batch++) {
            TimeUnit.NANOSECONDS.sleep(next - System.nanoTime());
            next = System.nanoTime() + plan.interval().toNanos();
            // Commit the positions first, since even a failed move damages them. That commit drops the first queue.
            queueBatch(plan, batch).savePositions();
            connection.commit();
            ReplayQueue queue = queueBatch(plan, batch);
            List<ReplayQueue.Refusal> refused = queue.loadReplacing(marker::markedHeaders);
            queue.move();
            Sql.execute(connection, "INSERT INTO reinserted SELECT id FROM " + queue.table());
            replayed += queue.size();
            connection.commit();
            refused.forEach(event -> progress.accept("  Rejected " + event.id() + ": " + event.reason()));
            progress.accept("Replayed " + replayed + " of " + Words.count(plan.events(), "event") + ".");
        }
        return replayed;
    }

    private ReplayQueue queueBatch(ReplayPlan plan, long batch) throws SQLException {
        ReplayQueue queue = new ReplayQueue(connection, tables);
        queue.insert(BATCH.formatted(queue.table(), batch * plan.batchSize(), (batch + 1) * plan.batchSize()));
        return queue;
    }

    /**
     * Fills the table {@code unresolved} with the dead letters whose rows are skipped. Replaying one would bypass a redrive's order
     * checks, or produce a second dead letter that remains after the first is discarded.
     */
    private void listUnresolved(Arrivals arrivals) throws SQLException {
        Sql.execute(connection, "CREATE TEMPORARY TABLE unresolved (target int, id text)");
        List<TableId> names = MappedTable.ids(tables);
        boolean kafkaWasRead = arrivals.unresolvedLetters(names, letters -> addUnresolved(names, letters));
        if (!kafkaWasRead) {
            // Fall back on the rows that retention keeps for dead letters.
            for (TableId table : names) {
                Optional<KeptRows> kept = KeptRows.of(connection, table, outbox.connector());
                if (kept.isPresent()) {
                    String query = "SELECT ?, event_id FROM " + kept.get().table();
                    Sql.execute(connection, "INSERT INTO unresolved " + query, names.indexOf(table));
                }
            }
        }
        Sql.execute(connection, "ANALYZE unresolved");
    }

    private void addUnresolved(List<TableId> names, List<DeadLetterReader.Entry> letters) throws SQLException {
        Sql.execute(
                connection,
                "INSERT INTO unresolved SELECT * FROM unnest(?::int[], ?::text[])",
                letters.stream()
                        .mapToInt(entry -> names.indexOf(entry.outbox()))
                        .toArray(),
                letters.stream()
                        .map(entry -> entry.letter().id().replace("\0", "\\0"))
                        .toArray(String[]::new));
    }
}
