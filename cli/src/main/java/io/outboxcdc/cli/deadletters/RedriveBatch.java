package io.outboxcdc.cli.deadletters;

import io.outboxcdc.cli.console.CommandOutput;
import io.outboxcdc.cli.replay.ReplayQueue;
import io.outboxcdc.cli.tables.MappedTable;
import io.outboxcdc.cli.tables.Sql;

import java.sql.SQLException;
import java.util.Map;

/** Reinserts a part of the plan and resolves its letters in one transaction, so that a rerun repeats nothing. */
record RedriveBatch(RedrivePlan plan, StagedLetters letters, long after) {

    static final int SIZE = 2_000;

    /** The plan's number replaces the row's own order. */
    private static final String QUEUE = """
            INSERT INTO again (target, id, aggregate_type, aggregate_id, created_at, serial, place, from_relid)
            SELECT plan.target, found.id, plan.aggregate_type, plan.aggregate_id, found.created_at, number, plan.place, plan.from_relid
            FROM plan, CAST(entry AS again) AS found WHERE entry IS NOT NULL AND %s""";

    /** The current time, because the partition of the original one may be gone. */
    private static final String REBUILD = """
            INSERT INTO again (target, id, aggregate_type, aggregate_id, created_at, serial, data)
            SELECT target, event_id, aggregate_type, aggregate_id, now(), number, ROW(%s)::text FROM plan WHERE entry IS NULL AND target = %s AND %s""";

    /** Returns the number of redriven events. */
    long run(CommandOutput output) throws SQLException {
        LetterSource source = plan.source();
        String due = "outcome IS NULL AND number > %s AND number <= %s".formatted(after, after + SIZE);
        ReplayQueue queue = new ReplayQueue(source.connection(), source.tables());
        source.execute(QUEUE.formatted(due));
        if (plan.rebuild()) {
            for (MappedTable table : source.tables()) {
                source.execute(REBUILD.formatted(rebuiltValues(queue, table), plan.target(table), due));
            }
        }
        queue.loadReplacing(plan.corrections()::expressions).stream()
                .map(ReplayQueue.Refusal::reason)
                .distinct()
                .forEach(reason -> output.say("Rejected: " + reason));
        if (plan.block(Obstacle.ROW_REJECTED, due + " AND number NOT IN (SELECT serial FROM again)") > 0) {
            plan.holdBack();
            source.execute("DELETE FROM again WHERE serial NOT IN (SELECT number FROM plan WHERE " + due + ")");
        }
        queue.move();
        letters.resolve("redriven", "SELECT target, event FROM plan WHERE " + due);
        long redriven = queue.size();
        source.connection().commit();
        return redriven;
    }

    /** A column that the letter lacks was added later, or is not captured. */
    private String rebuiltValues(ReplayQueue queue, MappedTable table) throws SQLException {
        Map<String, String> values = queue.defaults(table);
        values.replaceAll(
                (column, fallback) -> "CASE WHEN body -> %1$s IS NULL THEN (%2$s)::text ELSE body ->> %1$s END"
                        .formatted(Sql.literal(column), fallback));
        plan.corrections().expressions(table).forEach(values::replace);
        return String.join(", ", values.values());
    }
}
