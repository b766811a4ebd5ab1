package io.outboxcdc.operations.internal.selection;

import io.outboxcdc.admin.internal.jdbc.Sql;
import io.outboxcdc.operations.replay.ReplayQueue;
import io.outboxcdc.sql.internal.task.ListPosition;

import java.sql.Connection;
import java.sql.SQLException;

/** Counts the events that a recovery knows to be missing, and whose rows are gone. A verification cannot see them. */
record DeletedRows(SelectionScope scope) {
    private static final String COUNT = """
            SELECT count(id) FROM (%s) AS wanted
            WHERE NOT EXISTS (SELECT FROM (%s) AS present WHERE id = wanted.id)
              AND NOT EXISTS (SELECT FROM pg_temp.evidence WHERE id = wanted.id)""";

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
        // A new queue also knows the partitions that were detached since the comparison.
        String present =
                ReplayQueue.ofSession(connection, scope.tables(), "present_row").idsAmong(ids);
        return Sql.number(connection, COUNT.formatted(ids, present));
    }
}
