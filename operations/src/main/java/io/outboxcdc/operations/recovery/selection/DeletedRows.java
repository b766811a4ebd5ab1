package io.outboxcdc.operations.recovery.selection;

import io.outboxcdc.operations.recovery.selection.Selection.PriorEvidence;
import io.outboxcdc.operations.replay.ReplayQueue;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.sql.internal.task.ListPosition;

import java.sql.Connection;
import java.sql.SQLException;

/** Counts the events that a recovery knows to be missing, and whose rows are gone. A verification cannot see them. */
record DeletedRows(SelectionScope scope) {
    /** The planner can take an anti-join's result for one row, and then rescans a table for each id. EXCEPT has no such plan. */
    private static final String CREATE = """
            DROP TABLE IF EXISTS pg_temp.wanted_id;
            CREATE TEMPORARY TABLE wanted_id AS (%s) EXCEPT SELECT id FROM pg_temp.evidence;
            ANALYZE pg_temp.wanted_id""";

    private static final String WANTED = "TABLE pg_temp.wanted_id";

    /** Those of an unfinished list, whose keys and offset the next recovery replaces. */
    long ofList(PriorEvidence prior) throws SQLException {
        long passed = prior.position()
                .filter(position -> !position.isFinished())
                .map(ListPosition::gone)
                .orElse(0L);
        return passed + (prior.listedIds().isPresent() ? among(prior.listedIds().get()) : 0);
    }

    long of(ReplayQueue rows) throws SQLException {
        return among("SELECT id FROM " + rows.table());
    }

    private long among(String ids) throws SQLException {
        Connection connection = scope.connection();
        Sql.execute(connection, CREATE.formatted(ids));
        // A new queue also knows the partitions that were detached since the comparison.
        String present =
                ReplayQueue.ofSession(connection, scope.tables(), "present_row").idsAmong(WANTED);
        return Sql.number(connection, "SELECT count(id) FROM (" + WANTED + " EXCEPT (" + present + ")) AS deleted");
    }
}
