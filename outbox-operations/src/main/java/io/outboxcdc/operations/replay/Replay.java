package io.outboxcdc.operations.replay;

import io.outboxcdc.admin.catalog.ShardReader;
import io.outboxcdc.admin.internal.jdbc.AdvisoryLock;
import io.outboxcdc.admin.internal.jdbc.Sql;
import io.outboxcdc.operations.OperationException;
import io.outboxcdc.operations.table.MappedTable;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Replays a fixed list of rows through the running pipeline, one short transaction at a time. Writers are not blocked. */
public record Replay(Connection connection, List<MappedTable> tables, ReplayMarker marker) {

    private static final String PLAN =
            "CREATE TEMPORARY TABLE planned AS SELECT row_number() OVER (ORDER BY %s) AS number, queued::text AS entry FROM %s AS queued";
    private static final String BATCH =
            "SELECT queued.* FROM planned, CAST(entry AS %s) AS queued WHERE number > %s AND number <= %s";

    /** Locks out other replays, and lists the selected rows in this session. Fails if the plan has a blocker. */
    public ReplayPlan plan(ReplaySelection selection, int rate, List<String> slots)
            throws SQLException, InterruptedException {
        ReplayPlan plan = ReplayPlan.of(selection, rate, tables, new ShardReader(connection).lostSlots(slots));
        if (!plan.blockers().isEmpty()) {
            throw new OperationException(String.join("\n", plan.blockers()));
        }
        AdvisoryLock.REPLAY.acquire(connection);
        connection.setAutoCommit(false);
        ReplayQueue queue = new ReplayQueue(connection, tables);
        queue.select(order -> selection.condition(order.table()) + " AND " + marker.isMissing(order.table()));
        Sql.execute(connection, PLAN.formatted(RowOrder.COLUMNS, queue.table()));
        Sql.execute(connection, "CREATE INDEX ON planned (number)");
        long events = queue.size();
        connection.commit();
        return plan.withEvents(events);
    }

    /** Returns the number of replayed events, which excludes rejected rows and those updated or deleted since the plan. */
    public long apply(ReplayPlan plan, Consumer<String> progress) throws SQLException, InterruptedException {
        long replayed = 0;
        long next = System.nanoTime();
        for (long batch = 0; batch < plan.batches(); batch++) {
            TimeUnit.NANOSECONDS.sleep(next - System.nanoTime());
            next = System.nanoTime() + plan.interval().toNanos();
            ReplayQueue queue = new ReplayQueue(connection, tables);
            queue.insert(BATCH.formatted(queue.table(), batch * plan.batchSize(), (batch + 1) * plan.batchSize()));
            List<ReplayQueue.Refusal> refused = queue.load(Optional.of(marker));
            queue.move();
            replayed += queue.size();
            connection.commit();
            refused.forEach(event -> progress.accept("  Rejected " + event.id() + ": " + event.reason()));
            progress.accept("Replayed " + replayed + " of " + plan.events() + " events.");
        }
        return replayed;
    }
}
