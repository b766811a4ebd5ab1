package io.outboxcdc.relay.database;

import java.sql.SQLException;
import java.util.List;

/**
 * Finds a {@code seq} up to which no open transaction can still commit an event. A writer locks the outbox before it draws a number,
 * and until its commit is visible. So a number is settled once the writers that held that lock after it was drawn have ended. Not
 * thread-safe.
 */
final class SettledSeq {

    private static final String WRITERS = """
            SELECT virtualtransaction FROM pg_locks
            WHERE relation = ?::regclass AND mode = 'RowExclusiveLock' AND granted
                AND database = (SELECT oid FROM pg_database WHERE datname = current_database())""";

    /** A transaction can change its virtual id when it is prepared, after which it has no process. */
    private static final String STILL_OPEN = WRITERS + " AND (virtualtransaction = ANY (?::text[]) OR pid IS NULL)";

    private final Statements sql;
    private long settled = ShardRows.START;
    private long proposed = ShardRows.START;
    private List<String> writers = List.of();

    SettledSeq(Statements sql) {
        this.sql = sql;
    }

    /** Begins to wait for a number that has been drawn, unless an earlier one still waits. */
    void propose(long seq) throws SQLException {
        if (writers.isEmpty() && mayReadLocks()) {
            proposed = seq;
            writers = sql.run(WRITERS, sql.table().sql());
        }
    }

    /** A query that starts after this call sees every event up to the result. */
    long check() throws SQLException {
        if (writers.isEmpty() || !sql.exists(STILL_OPEN, sql.table().sql(), writers.toArray(String[]::new))) {
            writers = List.of();
            settled = proposed;
        }
        return settled;
    }

    private boolean mayReadLocks() throws SQLException {
        return sql.exists("SELECT WHERE has_table_privilege('pg_locks', 'SELECT')"
                + " AND has_function_privilege('pg_lock_status()', 'EXECUTE')");
    }
}
