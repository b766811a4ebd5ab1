package io.outboxcdc.client.upkeep;

import io.outboxcdc.client.upkeep.UpkeepStep.Kind;
import io.outboxcdc.sql.TableName;
import org.jspecify.annotations.Nullable;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;

/**
 * Maintains the partitions and retention of an outbox. Run it about once a minute. A concurrent run does nothing and
 * reports that.
 *
 * <p>It blocks writers only if the outbox has a DEFAULT partition. Detaching then delays them for at most {@code
 * outbox_upkeep.lock_timeout_ms}.
 *
 * <p>Not thread-safe.
 */
public final class OutboxUpkeep {

    private static final String LOCK = "hashtextextended('outbox upkeep', 0)";

    /**
     * A detach waits for all transactions that have written, and one that is finished later for every query in the database that
     * began before. Writers do not wait for its lock, but for whoever wants a stronger one behind it, such as a migration.
     */
    private static final String WAIT_FOR_OTHERS = "1min";

    /** So that a first round on an old table ends some time; the next goes on from there. */
    private static final int MOST_BATCHES = 200;

    private final Connection connection;
    private final TableName table;
    private final List<UpkeepStep> steps = new ArrayList<>();

    private OutboxUpkeep(Connection connection, TableName table) {
        this.table = table;
        this.connection = connection;
    }

    /**
     * Runs maintenance once.
     *
     * @param connection in auto-commit mode, as a member of {@code outbox_owner}; it must bypass any pooler, because
     *     the run holds a session lock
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
        if (!connection.getAutoCommit()) {
            throw new IllegalArgumentException("A partition cannot be detached concurrently inside a"
                    + " transaction. Use a connection in auto-commit mode.");
        }
        return new OutboxUpkeep(connection, table).round();
    }

    private List<UpkeepStep> round() throws SQLException, InterruptedException {
        if (!isTrue("SELECT pg_try_advisory_lock(" + LOCK + ")")) {
            return List.of(new UpkeepStep(Kind.KEPT, table.table(), "maintenance is already running"));
        }
        try {
            makePartitions();
            deleteOldRows();
            sealPartitions();
            LockRetry.untilItHasTheLock(this::dropPartitions);
        } finally {
            execute(table.rewriteOutbox("SELECT pg_advisory_unlock(" + LOCK + ")"));
        }
        return List.copyOf(steps);
    }

    private void makePartitions() throws SQLException, InterruptedException {
        boolean more = true;
        while (more) {
            more = LockRetry.untilItHasTheLock(() -> read(
                    "SELECT made, range_from, range_to FROM public.outbox_make_partitions()",
                    row -> note(
                            Kind.MADE,
                            row.getString("made"),
                            "from " + row.getString("range_from") + " to " + row.getString("range_to"))));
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
            note(Kind.KEPT, table.table(), "no rows deleted: " + kept);
        }
    }

    private record Batch(long deleted, @Nullable String keptBecause) {}

    private Batch deleteBatch() throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery(
                        table.rewriteOutbox("SELECT deleted, kept_because FROM public.outbox_delete_old()"))) {
            row.next();
            return new Batch(row.getLong("deleted"), row.getString("kept_because"));
        }
    }

    private void sealPartitions() throws SQLException, InterruptedException {
        boolean more = true;
        while (more) {
            more = sealOne();
        }
        read("""
                SELECT partition_name, kept_because FROM public.outbox_partition
                WHERE kept_because IS NOT NULL AND sealed_lsn IS NULL AND dropped_at IS NULL ORDER BY range_to
                """, row -> note(Kind.KEPT, row.getString("partition_name"), row.getString("kept_because")));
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
        try (Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery(
                        table.rewriteOutbox("SELECT closed, statement FROM public.outbox_close_partition()"))) {
            row.next();
            return new Closed(row.getString("closed"), row.getString("statement"));
        }
    }

    private void detach(String statement) throws SQLException {
        StringBuilder restore = new StringBuilder("SET lock_timeout = ");
        read("SELECT quote_literal(current_setting('lock_timeout'))", row -> restore.append(row.getString(1)));
        execute("SET lock_timeout = '" + WAIT_FOR_OTHERS + "'");
        try {
            execute(statement);
        } finally {
            execute(restore.toString());
        }
    }

    private String seal(String partition) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(
                table.rewriteOutbox("SELECT public.outbox_detach_partition(?::name)::text"))) {
            statement.setString(1, partition);
            try (ResultSet row = statement.executeQuery()) {
                row.next();
                return "its events end before " + row.getString(1);
            }
        }
    }

    private void keep(String partition, String reason) throws SQLException {
        try (PreparedStatement statement =
                connection.prepareStatement(table.rewriteOutbox("SELECT public.outbox_note_kept(?::name, ?)"))) {
            statement.setString(1, partition);
            statement.setString(2, reason);
            statement.execute();
        }
    }

    private boolean dropPartitions() throws SQLException {
        return read(
                "SELECT sealed, dropped, reason FROM public.outbox_drop_partitions()",
                row -> note(
                        row.getBoolean("dropped") ? Kind.DROPPED : Kind.KEPT,
                        row.getString("sealed"),
                        row.getString("reason")));
    }

    private interface RowReader {
        void read(ResultSet row) throws SQLException;
    }

    private boolean read(String query, RowReader reader) throws SQLException {
        boolean any = false;
        try (Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery(table.rewriteOutbox(query))) {
            while (rows.next()) {
                reader.read(rows);
                any = true;
            }
        }
        return any;
    }

    private void note(Kind kind, String object, String detail) {
        steps.add(new UpkeepStep(kind, object, detail));
    }

    private boolean isTrue(String query) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery(table.rewriteOutbox(query))) {
            return row.next() && row.getBoolean(1);
        }
    }

    private void execute(String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }
}
