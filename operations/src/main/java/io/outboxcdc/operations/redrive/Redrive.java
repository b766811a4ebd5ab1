package io.outboxcdc.operations.redrive;

import io.outboxcdc.delivery.checkpoint.Checkpoints;
import io.outboxcdc.delivery.table.MappedTable;
import io.outboxcdc.operations.replay.EventTable;
import io.outboxcdc.operations.replay.ReplayPlan;
import io.outboxcdc.operations.replay.ReplayQueue;
import io.outboxcdc.operations.replay.RowOrigins;
import io.outboxcdc.operations.replay.WalEstimate;
import io.outboxcdc.pipeline.deadletter.DeadLetter;
import io.outboxcdc.pipeline.operation.OperationException;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.pipeline.postgres.catalog.ShardReader;

import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Publishes the events of dead letters again, by reinserting their outbox rows. Each batch resolves its letters in the same
 * transaction, so that a rerun duplicates nothing. One thread calls {@link #select}, {@link #plan} and {@link #apply}, in that order.
 *
 * <p>The state is in the temporary table {@code plan}, which {@link RedrivePlanner} creates with a row for each selected event.
 * There, {@code number} is the event's turn, and {@code outcome} is its {@link RedriveOutcome}. {@code target} is the index of its
 * outbox, {@code event} identifies its letters, and {@code event_id} is its id after corrections.
 */
public final class Redrive {
    /** A query for the corrected aggregate types of the planned events. */
    public static final String TYPES = "SELECT DISTINCT aggregate_type FROM plan WHERE outcome = 'REDRIVE'";

    /** A query for the ids of the redriven events. */
    public static final String IDS = "SELECT event_id FROM plan WHERE outcome = 'REDRIVE'";

    private static final String PLANNED_ROWS =
            "(SELECT from_relid, place FROM plan WHERE outcome = 'REDRIVE') AS planned";

    private static final int BATCH_SIZE = 2_000;

    /**
     * Queues the events whose rows exist. {@code entry} is such a row as a {@link ReplayQueue} has selected it, in text form. The
     * columns on the second line carry its original position, which later repairs need.
     */
    private static final String EXISTING_ROWS = """
            (target, id, aggregate_type, aggregate_id, created_at, turn, place, from_relid,
                first_xact, written, nth, first_place, row_key, restored)
            SELECT plan.target, found.id, plan.aggregate_type, plan.aggregate_id, found.created_at, number, plan.place, plan.from_relid,
                first_xact, written, nth, first_place, row_key, restored
            FROM plan, CAST(entry AS %s) AS found WHERE entry IS NOT NULL AND %s""";

    /**
     * Queues the rows that are rebuilt from their dead letters. They get the current time, because the original time's partition
     * may be gone. Later repairs order them by their first dead letter's time ({@code millis}), rounded up.
     */
    private static final String REBUILT_ROWS = """
            (target, id, aggregate_type, aggregate_id, created_at, turn, nth, written, data)
            SELECT target, event_id, aggregate_type, aggregate_id, now(), number, number, to_timestamp((millis + 1) / 1000.0), ROW(%s)::text
            FROM plan WHERE entry IS NULL AND target = %s AND %s""";

    private final LetterSource source;
    private final RedriveOptions options;
    private final RedrivePlanner planner;
    private final StagedLetters letters;

    public Redrive(LetterSource source, RedriveOptions options) {
        this.source = source;
        this.options = options;
        this.planner = new RedrivePlanner(source, options);
        this.letters = new StagedLetters(source);
    }

    public StagedLetters.Selected select(Predicate<DeadLetter> selection) throws SQLException, InterruptedException {
        return letters.load(selection, planner::body);
    }

    /** Plans the redrive of a selection that is not empty. {@code full} ignores the audit's checkpoints. */
    public RedrivePlan plan(List<String> slots, boolean full, Consumer<String> notes)
            throws SQLException, InterruptedException {
        options.corrections().validate(source);
        List<String> lost = new ShardReader(source.connection()).lostSlots(slots);
        if (!lost.isEmpty() && !source.tables().stream().allMatch(MappedTable::isRelayed)) {
            throw new OperationException(ReplayPlan.undeliverable("redrive", lost));
        }
        Checkpoints start =
                planner.build(full ? Checkpoints.NONE : Checkpoints.read(source.connection(), source.tables(), slots));
        if (!start.isEmpty()) {
            notes.accept(start.note());
        }
        WalEstimate.requireRoom(source.connection(), PLANNED_ROWS, BATCH_SIZE, slots);
        return planner.summary();
    }

    /** Returns the number of redriven events. If that is less than planned, {@link #outcomes} has the reasons. */
    public long apply(RedrivePlan planned, Consumer<String> progress) throws SQLException {
        RowOrigins.prepare(source.connection(), source.outbox(), progress);
        // Even a failed batch damages its rows' positions, so all positions are committed first.
        queueExistingRows("outcome = 'REDRIVE'").savePositions();
        letters.journal();
        letters.resolve("delivered", "SELECT target, event FROM plan WHERE outcome = 'DELIVERED'");
        source.connection().commit();
        // The plan numbers the events of all outcomes, so a batch can have fewer to redrive than its size.
        long lastNumber =
                planned.groups().stream().mapToLong(RedrivePlan.Group::events).sum();
        long redriven = 0;
        for (long after = 0; after < lastNumber; after += BATCH_SIZE) {
            redriven += redriveBatch(after, progress);
            progress.accept("Redriven: " + redriven + " of " + planned.count(RedriveOutcome.REDRIVE));
        }
        return redriven;
    }

    public RedrivePlan outcomes() throws SQLException {
        return planner.summary();
    }

    private long redriveBatch(long after, Consumer<String> progress) throws SQLException {
        String due = "outcome = 'REDRIVE' AND number > %s AND number <= %s".formatted(after, after + BATCH_SIZE);
        ReplayQueue queue = queueExistingRows(due);
        if (options.rebuild()) {
            for (MappedTable table : source.tables()) {
                queue.insert(REBUILT_ROWS.formatted(rebuiltValues(table), planner.target(table), due));
            }
        }
        queue.loadReplacing(options.corrections()::expressions).stream()
                .map(ReplayQueue.Refusal::reason)
                .distinct()
                .forEach(reason -> progress.accept("Rejected: " + reason));
        String notLoaded = due + " AND number NOT IN (SELECT turn FROM " + queue.table() + ")";
        if (planner.mark(RedrivePlan.Fact.INSERT_FAILED, notLoaded) > 0) {
            // A failure can hold back later events of its aggregate. Their outcome changes, so they are no longer due.
            planner.decide();
            queue.removeIf("turn NOT IN (SELECT number FROM plan WHERE " + due + ")");
        }
        queue.move();
        letters.resolve("redriven", "SELECT target, event FROM plan WHERE " + due);
        long redriven = queue.size();
        source.connection().commit();
        return redriven;
    }

    private ReplayQueue queueExistingRows(String condition) throws SQLException {
        ReplayQueue queue = new ReplayQueue(source.connection(), source.tables());
        queue.insert(EXISTING_ROWS.formatted(queue.table(), condition));
        return queue;
    }

    /**
     * SQL for a rebuilt row's values, from the dead letter's copy in {@code body}. A column that the copy lacks was added later or
     * is not captured, and gets its default.
     */
    private String rebuiltValues(MappedTable table) throws SQLException {
        Map<String, String> values = EventTable.defaults(source.connection(), table);
        values.replaceAll(
                (column, fallback) -> "CASE WHEN body -> %1$s IS NULL THEN (%2$s)::text ELSE body ->> %1$s END"
                        .formatted(Sql.literal(column), fallback));
        options.corrections().expressions(table).forEach(values::replace);
        return String.join(", ", values.values());
    }
}
