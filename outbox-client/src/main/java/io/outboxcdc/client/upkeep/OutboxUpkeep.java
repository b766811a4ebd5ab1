package io.outboxcdc.client.upkeep;

import io.outboxcdc.client.upkeep.UpkeepStep.Kind;
import io.outboxcdc.sql.TableName;
import io.outboxcdc.sql.internal.Poolers;
import io.outboxcdc.sql.internal.task.Jdbc;
import io.outboxcdc.sql.internal.task.Jdbc.RowMapper;
import io.outboxcdc.sql.internal.task.store.Home;
import io.outboxcdc.sql.internal.task.store.OutboxStore;
import org.jspecify.annotations.Nullable;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;

/**
 * Maintains the partitions and retention of an outbox. Run it about once a minute. A concurrent run does nothing and
 * reports that.
 *
 * <p>It cannot read Kafka, and deletes only the expired rows that the monitor's audit has found there. Without an audit it deletes
 * nothing, unless {@code outbox_upkeep.require_audit} is false.
 *
 * <p>It blocks writers only if the outbox has a DEFAULT partition. Detaching then delays them for at most {@code
 * outbox_upkeep.lock_timeout_ms}.
 *
 * <p>Not thread-safe.
 */
public final class OutboxUpkeep {

    /**
     * The lock timeout for detaching a partition. A detach waits for all transactions that have written, and finalizing one
     * waits for every older query in the database. Its lock blocks no writer, but a migration that queues behind it would.
     */
    private static final int DETACH_WAIT_SECONDS = 60;

    private static final String QUERY_CANCELED = "57014";

    /** Bounds the first run on a large table. The next run continues the work. */
    private static final int MOST_BATCHES = 200;

    private final Connection connection;
    private final TableName table;
    private final Home home;
    private final boolean pooled;
    private final List<UpkeepStep> steps = new ArrayList<>();

    private OutboxUpkeep(Connection connection, TableName table) throws SQLException {
        if (!connection.getAutoCommit()) {
            throw new IllegalArgumentException("A partition cannot be detached concurrently inside a"
                    + " transaction. Use a connection in auto-commit mode.");
        }
        this.pooled = Poolers.adapt(connection);
        this.table = table;
        this.home = OutboxStore.locate(connection, table);
        this.connection = connection;
    }

    /**
     * Runs maintenance once.
     *
     * @param connection in auto-commit mode, as a member of {@code outbox_owner}; through a pooler, concurrent runs exclude
     *     each other only step by step, because the pool would keep a session lock
     * @return the actions in order; empty if nothing was due
     * @throws IllegalArgumentException if the connection is not in auto-commit mode
     * @throws SQLException if an action fails; earlier actions stay committed
     */
    public static List<UpkeepStep> round(Connection connection) throws SQLException, InterruptedException {
        return round(connection, TableName.OUTBOX);
    }

    /** Like {@link #round(Connection)}, for an outbox other than {@code public.outbox}. */
    public static List<UpkeepStep> round(Connection connection, TableName table)
            throws SQLException, InterruptedException {
        return new OutboxUpkeep(connection, table).run(/* removes= */ true);
    }

    /** Like {@link #round(Connection, TableName)}, but only creates the partitions that writers need, and removes nothing. */
    public static List<UpkeepStep> roundWithoutRetention(Connection connection, TableName table)
            throws SQLException, InterruptedException {
        return new OutboxUpkeep(connection, table).run(/* removes= */ false);
    }

    private List<UpkeepStep> run(boolean removes) throws SQLException, InterruptedException {
        if (!advisory(pooled ? "pg_try_advisory_xact_lock" : "pg_try_advisory_lock")) {
            return List.of(new UpkeepStep(Kind.KEPT, table.table(), "maintenance is already running"));
        }
        try {
            makePartitions();
            if (removes) {
                deleteOldRows();
                sealPartitions();
                LockRetry.untilItHasTheLock(this::dropPartitions);
            } else {
                // A replaced or advanced slot shows only in the difference between two runs.
                LockRetry.untilItHasTheLock(() -> one(sql("SELECT %s()", "look_at_slots"), row -> true));
            }
        } finally {
            if (!pooled) {
                advisory("pg_advisory_unlock");
            }
        }
        return List.copyOf(steps);
    }

    private void makePartitions() throws SQLException, InterruptedException {
        String make = sql("SELECT made, range_from, range_to FROM %s()", "make_partitions");
        RowMapper<UpkeepStep> made = row -> new UpkeepStep(
                Kind.MADE,
                row.getString("made"),
                "from " + row.getString("range_from") + " to " + row.getString("range_to"));
        boolean more = true;
        while (more) {
            more = LockRetry.untilItHasTheLock(() -> noteEach(make, made));
        }
    }

    private void deleteOldRows() throws SQLException, InterruptedException {
        long deleted = 0;
        long inBatch = 1;
        String kept = null;
        for (int batch = 0; inBatch > 0 && batch < MOST_BATCHES; batch++) {
            Batch done = LockRetry.untilItHasTheLock(this::deleteBatch);
            inBatch = done.deleted;
            kept = done.keptBecause;
            deleted += inBatch;
        }
        if (deleted > 0) {
            note(Kind.DELETED, table.table(), deleted + (deleted == 1 ? " row" : " rows"));
        }
        if (kept != null) {
            note(Kind.KEPT, table.table(), (deleted > 0 ? "no more rows deleted: " : "no rows deleted: ") + kept);
        }
    }

    private record Batch(long deleted, @Nullable String keptBecause) {}

    private Batch deleteBatch() throws SQLException {
        return one(
                sql("SELECT deleted, kept_because FROM %s()", "delete_old"),
                row -> new Batch(row.getLong("deleted"), row.getString("kept_because")));
    }

    private void sealPartitions() throws SQLException, InterruptedException {
        boolean more = true;
        while (more) {
            more = sealOne();
        }
        noteEach(
                sql("""
                SELECT partition_name, kept_because FROM %s
                WHERE kept_because IS NOT NULL AND sealed_lsn IS NULL AND dropped_at IS NULL ORDER BY range_to
                """, "partition"),
                row -> new UpkeepStep(Kind.KEPT, row.getString("partition_name"), row.getString("kept_because")));
    }

    private record Closed(
            @Nullable String partition, @Nullable String detach) {}

    private boolean sealOne() throws SQLException, InterruptedException {
        Closed closed = LockRetry.untilItHasTheLock(this::closePartition);
        String partition = closed.partition;
        if (partition == null) {
            return false;
        }
        try {
            if (closed.detach != null) {
                detach(closed.detach);
            }
            note(Kind.SEALED, partition, LockRetry.untilItHasTheLock(() -> seal(partition)));
            return true;
        } catch (SQLException e) {
            if (!LockRetry.isLockFailure(e)) {
                throw e;
            }
            keep(partition, "not sealed: " + e.getMessage());
            return false;
        }
    }

    private Closed closePartition() throws SQLException {
        return one(
                sql("SELECT closed, statement FROM %s()", "close_partition"),
                row -> new Closed(row.getString("closed"), row.getString("statement")));
    }

    private void detach(String statement) throws SQLException {
        if (pooled) {
            detachWithoutSettings(statement);
            return;
        }
        String previous = one("SELECT quote_literal(current_setting('lock_timeout'))", row -> row.getString(1));
        execute("SET lock_timeout = '" + DETACH_WAIT_SECONDS + "s'");
        try {
            execute(statement);
        } finally {
            execute("SET lock_timeout = " + previous);
        }
    }

    /** A concurrent detach cannot run in a transaction with a local timeout, so the driver cancels it instead. */
    private void detachWithoutSettings(String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.setQueryTimeout(DETACH_WAIT_SECONDS);
            statement.execute(sql);
        } catch (SQLException e) {
            throw QUERY_CANCELED.equals(e.getSQLState())
                    ? new SQLException(e.getMessage(), LockRetry.LOCK_NOT_AVAILABLE, e)
                    : e;
        }
    }

    private String seal(String partition) throws SQLException {
        return one(
                sql("SELECT %s(?::name)::text", "detach_partition"),
                row -> "its events end before " + row.getString(1),
                partition);
    }

    private void keep(String partition, String reason) throws SQLException {
        one(sql("SELECT %s(?::name, ?)", "note_kept"), row -> true, partition, reason);
    }

    private boolean dropPartitions() throws SQLException {
        return noteEach(
                sql("SELECT sealed, dropped, reason FROM %s()", "drop_partitions"),
                row -> new UpkeepStep(
                        row.getBoolean("dropped") ? Kind.DROPPED : Kind.KEPT,
                        row.getString("sealed"),
                        row.getString("reason")));
    }

    /** Inserts the name of one of the outbox's supporting tables or functions. */
    private String sql(String template, String suffix) {
        return template.formatted(home.sql(suffix));
    }

    private <T> T one(String query, RowMapper<T> mapper, Object... parameters) throws SQLException {
        return Jdbc.list(connection, query, mapper, parameters).get(0);
    }

    /** Records a step for each row, and returns whether there was any. */
    private boolean noteEach(String query, RowMapper<UpkeepStep> step) throws SQLException {
        return steps.addAll(Jdbc.list(connection, query, step));
    }

    private void note(Kind kind, String object, String detail) {
        steps.add(new UpkeepStep(kind, object, detail));
    }

    private boolean advisory(String lockFunction) throws SQLException {
        return one(
                "SELECT " + lockFunction + "(hashtextextended(?, 0))",
                row -> row.getBoolean(1),
                table.maintenanceLockKey());
    }

    private void execute(String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }
}
