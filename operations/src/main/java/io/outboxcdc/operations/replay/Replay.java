package io.outboxcdc.operations.replay;

import io.outboxcdc.delivery.table.MappedTable;
import io.outboxcdc.delivery.table.OutboxTables;
import io.outboxcdc.pipeline.Poll;
import io.outboxcdc.pipeline.Words;
import io.outboxcdc.pipeline.deadletter.DeadLetterReader;
import io.outboxcdc.pipeline.deadletter.KeptRows;
import io.outboxcdc.pipeline.operation.OperationException;
import io.outboxcdc.pipeline.postgres.AdvisoryLock;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.pipeline.postgres.catalog.ShardReader;
import io.outboxcdc.pipeline.postgres.table.HoldTables;
import io.outboxcdc.sql.TableName;
import io.outboxcdc.sql.internal.task.SqlTransactions;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Replays a selection of rows, and their {@link LaterEvents}, through the running pipeline, by deleting and reinserting them in short transactions. Writers are not
 * blocked.
 *
 * <p>One thread calls {@link #plan}, {@link #apply} and {@link #catchUp}, once each. The state is in the database session: {@code plan} fills the
 * temporary table {@code planned}, and {@code apply} fills {@code reinserted}. Both turn auto-commit off. Closing the connection
 * drops the tables, and releases the lock that keeps other replays out.
 */
public record Replay(Connection connection, OutboxTables outbox, List<MappedTable> tables, ReplayMarker marker) {
    /** A query for the ids of the replayed events. */
    public static final String IDS = "SELECT id FROM reinserted";

    /** Numbers the queued rows. Each is copied as one text {@code entry}, from which {@link #BATCH} restores all its columns. */
    private static final String PLAN =
            "INSERT INTO planned SELECT ? + row_number() OVER (ORDER BY %s), id, aggregate_type, aggregate_id, queued::text FROM %s AS queued";

    private static final String CREATE_PLANNED =
            "CREATE TEMPORARY TABLE planned (number bigint PRIMARY KEY, id text, aggregate_type text, aggregate_id text, entry text)";

    /** Each round concerns only the aggregates that got an event during the last one, so few need more. */
    private static final int MAX_ROUNDS = 10;

    private static final String MARK_UNRESOLVED =
            "UPDATE %s SET refusal = 'DEAD_LETTER' WHERE (target, id) IN (TABLE unresolved)";
    private static final String BATCH =
            "SELECT queued.* FROM planned, CAST(entry AS %s) AS queued WHERE number > %s AND number <= %s";

    /**
     * Locks out other replays, and stores the selected rows that are not skipped. Fails if the plan has a blocker. It first allows
     * {@code wait} for holds that are ending.
     */
    public ReplayPlan plan(
            ReplaySelection selection,
            int rate,
            List<String> slots,
            Arrivals arrivals,
            Duration wait,
            Consumer<String> progress)
            throws SQLException, InterruptedException {
        ReplayPlan plan = ReplayPlan.of(selection, rate, tables, new ShardReader(connection).lostSlots(slots));
        if (!plan.blockers().isEmpty()) {
            throw new OperationException(String.join("\n", plan.blockers()));
        }
        AdvisoryLock.REPLAY.acquire(connection);
        listUnresolved(arrivals);
        Sql.execute(connection, ReplayMarker.CREATE_PARSER);
        LaterEvents later = new LaterEvents(connection);
        later.choose(tables, selection);
        Optional<List<String>> compacted = arrivals.watch(LaterEvents.TYPES);
        boolean follows = later.exempt(arrivals.uncompactedTypes());
        holds(slots).awaitReleases(LaterEvents.KEYS, wait, progress);
        Sql.execute(connection, CREATE_PLANNED);
        SqlTransactions.begin(connection);
        ReplayQueue queue = select(follows ? LaterEvents::condition : selection::condition, slots);
        if (follows) {
            later.trim(queue);
        }
        List<Skipped> skipped = Skipped.remove(connection, queue);
        WalEstimate.requireRoom(connection, queue.table(), plan.batchSize(), slots);
        List<InsertOrder> orders = queue.ordersWithoutCommitTime();
        long events = store(queue, 0);
        return plan.withEvents(events, follows ? later.count() : 0, compacted, skipped)
                .withOrders(orders);
    }

    /** Returns the number of replayed events, which excludes rejected rows and those updated or deleted since the plan. */
    public long apply(ReplayPlan plan, Consumer<String> progress) throws SQLException, InterruptedException {
        RowOrigins.prepare(connection, outbox, progress);
        Sql.execute(connection, "CREATE TEMPORARY TABLE reinserted (id text)");
        return reinsert(plan, 0, progress);
    }

    /**
     * Replays the later events that were written during the replay, and that it may have overtaken. Returns false if some aggregate
     * never paused, or still waits for the relay.
     */
    public boolean catchUp(ReplayPlan plan, List<String> slots, Consumer<String> progress)
            throws SQLException, InterruptedException {
        LaterEvents later = new LaterEvents(connection);
        long before = 0;
        long planned = plan.events();
        for (int round = 0; later.narrowToPlannedAfter(before); round++) {
            if (round == MAX_ROUNDS || !later.awaitRelay(tables)) {
                return false;
            }
            ReplayQueue queue = select(LaterEvents::condition, slots);
            later.trim(queue);
            queue.removeIf(
                    "refusal IS NOT NULL OR EXISTS (SELECT FROM planned WHERE planned.id = " + queue.table() + ".id)");
            long events = store(queue, planned);
            reinsert(plan.withEvents(events, events, plan.compacted(), List.of()), planned, progress);
            before = planned;
            planned += events;
        }
        return true;
    }

    public long reinserted() throws SQLException {
        return Sql.number(connection, "SELECT count(*) FROM reinserted");
    }

    /** Queues the published rows that meet a condition, and marks those to skip. */
    private ReplayQueue select(Function<MappedTable, String> condition, List<String> slots) throws SQLException {
        ReplayQueue queue = new ReplayQueue(connection, tables);
        queue.select(order -> condition.apply(order.table()) + " AND " + published(order.table()), marker::refusal);
        queue.analyze();
        holds(slots).mark(queue);
        Sql.execute(connection, MARK_UNRESOLVED.formatted(queue.table()));
        queue.markDiscarded();
        return queue;
    }

    private ReplayHolds holds(List<String> slots) throws SQLException {
        return new ReplayHolds(connection, HoldTables.of(connection, MappedTable.ids(tables), false), slots);
    }

    /** A row that waits for the relay must stay, or its aggregate's later events could overtake its first copy. */
    private static String published(MappedTable table) {
        return table.isRelayed() ? "published_at IS NOT NULL" : table.published();
    }

    /** Appends the queue to the {@code earlier} planned events, commits, and returns its size. */
    private long store(ReplayQueue queue, long earlier) throws SQLException {
        Sql.execute(connection, PLAN.formatted(RowOrder.COLUMNS, queue.table()), earlier);
        Sql.execute(connection, "ANALYZE planned");
        long events = queue.size();
        connection.commit();
        return events;
    }

    private long reinsert(ReplayPlan plan, long earlier, Consumer<String> progress)
            throws SQLException, InterruptedException {
        long replayed = 0;
        long next = System.nanoTime();
        for (long batch = 0; batch < plan.batches(); batch++) {
            long after = earlier + batch * plan.batchSize();
            TimeUnit.NANOSECONDS.sleep(next - System.nanoTime());
            next = System.nanoTime() + plan.interval().toNanos();
            // Commit the positions first, since even a failed move damages them. That commit drops the first queue.
            queueBatch(plan, after).savePositions();
            connection.commit();
            ReplayQueue queue = queueBatch(plan, after);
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

    private ReplayQueue queueBatch(ReplayPlan plan, long after) throws SQLException {
        ReplayQueue queue = new ReplayQueue(connection, tables);
        queue.insert(BATCH.formatted(queue.table(), after, after + plan.batchSize()));
        return queue;
    }

    /**
     * Fills the table {@code unresolved} with the dead letters whose rows are skipped. Replaying one would bypass a redrive's order
     * checks, or produce a second dead letter that remains after the first is discarded.
     */
    private void listUnresolved(Arrivals arrivals) throws SQLException {
        Sql.execute(connection, "CREATE TEMPORARY TABLE unresolved (target int, id text)");
        List<TableName> names = MappedTable.ids(tables);
        boolean kafkaWasRead = arrivals.unresolvedLetters(names, letters -> addUnresolved(names, letters));
        if (!kafkaWasRead) {
            // Fall back on the rows that retention keeps for dead letters.
            for (TableName table : names) {
                Optional<KeptRows> kept = KeptRows.of(connection, table, outbox.connector());
                if (kept.isPresent()) {
                    String query = "SELECT ?, event_id FROM " + kept.get().table();
                    Sql.execute(connection, "INSERT INTO unresolved " + query, names.indexOf(table));
                }
            }
        }
        Sql.execute(connection, "ANALYZE unresolved");
    }

    private void addUnresolved(List<TableName> names, List<DeadLetterReader.Entry> letters) throws SQLException {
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

    /** The holds of a replay's aggregates. A replayed row would be held too, or be taken for the redrive of a dead letter. */
    record ReplayHolds(Connection connection, HoldTables tables, List<String> slots) {

        /** An aggregate that has held events but no dead letter. Its rows go once the task has committed their release. */
        private static final String RELEASING = """
                EXISTS (SELECT FROM %s AS waiting WHERE aggregate_id IN (%s) GROUP BY slot_name, aggregate_id, held_type HAVING count(reason) = 0)""";

        /** A hold stores 255 characters of the type, and an empty type matches every type. */
        private static final String MARK = """
                UPDATE %s AS queued SET refusal = 'HELD' FROM (SELECT DISTINCT aggregate_type, aggregate_id FROM %s AS waiting) AS held
                WHERE held.aggregate_id = queued.aggregate_id AND held.aggregate_type IN ('', left(queued.aggregate_type, 255))""";

        private static final Duration PAUSE = Duration.ofMillis(200);

        /** Waits for the holds that end by themselves, as after a redrive. {@code keys} is a query. It needs auto-commit mode. */
        void awaitReleases(String keys, Duration atMost, Consumer<String> progress)
                throws SQLException, InterruptedException {
            if (isReleasing(keys)) {
                progress.accept("Waiting for the release of held events.");
                Poll.until(() -> isReleasing(keys), releasing -> !releasing, atMost, PAUSE);
            }
        }

        /** Marks the queued rows of held aggregates. */
        void mark(ReplayQueue queue) throws SQLException {
            if (!tables.isEmpty()) {
                Sql.execute(connection, MARK.formatted(queue.table(), tables.waiting(slots)));
            }
        }

        private boolean isReleasing(String keys) throws SQLException {
            return !tables.isEmpty() && Sql.isTrue(connection, RELEASING.formatted(tables.byAggregate(slots), keys));
        }
    }
}
