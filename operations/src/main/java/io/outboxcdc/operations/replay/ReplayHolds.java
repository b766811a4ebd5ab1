package io.outboxcdc.operations.replay;

import io.outboxcdc.pipeline.Poll;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.pipeline.postgres.table.HoldTables;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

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
