package io.outboxcdc.operations.audit;

import io.outboxcdc.admin.internal.jdbc.Sql;
import io.outboxcdc.admin.model.TableId;
import io.outboxcdc.operations.OperationException;
import io.outboxcdc.operations.checkpoint.LogPositions;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.List;
import java.util.UUID;

/** One pipeline's state and checkpoints. They are in the outbox's database, so a failover or restore takes them back together with the rows. */
record AuditStore(Connection connection, TableId outbox, String pipeline) {

    /** The statements of one transaction. */
    interface Work<T> {
        T run() throws SQLException;
    }

    /**
     * Stores the routing digest. A task restarts some time after its configuration changes, so a new digest counts only from the next
     * audit round.
     */
    private static final String ROUTING = """
            UPDATE %s SET routing = given,
                routed_xid = CASE WHEN coalesce(routing, given) = given THEN coalesce(routed_xid, pg_current_xact_id()::text::bigint) END
            FROM CAST(? AS uuid) AS given WHERE pipeline = ? RETURNING routed_xid""";

    /**
     * Thins out the checkpoints before a given transaction. It keeps the first complete checkpoint of each minute, hour, day or
     * year, depending on their age.
     */
    private static final String THIN = """
            DELETE FROM %1$s WHERE pipeline = ? AND before_xid < ? AND before_xid NOT IN (
                SELECT min(before_xid) FROM %1$s WHERE pipeline = ? AND complete GROUP BY date_trunc(CASE
                    WHEN taken_at > now() - interval '1 hour' THEN 'minute'
                    WHEN taken_at > now() - interval '2 days' THEN 'hour'
                    WHEN taken_at > now() - interval '60 days' THEN 'day' ELSE 'year' END, taken_at))""";

    /** Runs a transaction that excludes other monitors. Its settings are local, for the sake of connection poolers. */
    <T> T write(Work<T> work) throws SQLException {
        connection.setAutoCommit(false);
        try {
            Sql.execute(
                    connection,
                    "SET TRANSACTION ISOLATION LEVEL READ COMMITTED, READ WRITE; SET LOCAL synchronous_commit = local; SET LOCAL lock_timeout = '30s'");
            Sql.execute(
                    connection,
                    "INSERT INTO " + table("state")
                            + " (pipeline) VALUES (?) ON CONFLICT (pipeline) DO UPDATE SET checked_at = now()",
                    pipeline);
            T result = work.run();
            connection.commit();
            return result;
        } finally {
            abort();
        }
    }

    void abort() throws SQLException {
        if (!connection.isClosed() && !connection.getAutoCommit()) {
            connection.rollback();
            connection.setAutoCommit(true);
        }
    }

    void setObstacle(String reason) throws SQLException {
        write(() -> Sql.execute(
                connection, "UPDATE " + table("state") + " SET obstacle = ? WHERE pipeline = ?", reason, pipeline));
    }

    /** Records the current routing, and returns the first transaction to which it is known to apply. */
    long routedSince(UUID routing) throws SQLException {
        return write(() -> Sql.texts(connection, ROUTING.formatted(table("state")), routing, pipeline)).stream()
                .map(Long::parseLong)
                .findFirst()
                .orElse(Long.MAX_VALUE);
    }

    /** The checkpoints, oldest first, without those that a logical restore has copied. */
    List<Checkpoint> history() throws SQLException {
        return Sql.list(
                connection,
                "SELECT before_xid, taken_at, complete, verified, unverified, missing FROM " + table("mark")
                        + " WHERE pipeline = ? AND xmin = written_xid ORDER BY 1",
                row -> new Checkpoint(
                        row.getLong(1),
                        row.getObject(2, OffsetDateTime.class).toInstant(),
                        row.getBoolean(3),
                        row.getLong(4),
                        row.getLong(5),
                        row.getLong(6)),
                pipeline);
    }

    LogPositions starts(Checkpoint checkpoint) throws SQLException {
        return positions("starts", checkpoint);
    }

    LogPositions ends(Checkpoint checkpoint) throws SQLException {
        return positions("ends", checkpoint);
    }

    /** Stores the first checkpoint. The positions must have been read before the call. */
    void begin(LogPositions positions) throws SQLException {
        write(() -> {
            boolean first = history().isEmpty();
            if (first) {
                deleteAfter(0);
                Sql.execute(
                        connection,
                        "UPDATE " + table("state")
                                + " SET routed_xid = 0, doubt = '', doubted_at = NULL WHERE pipeline = ?",
                        pipeline);
                Mark mark = Mark.take(connection);
                add(new Checkpoint(mark.xid(), mark.time(), true, 0, 0, 0), positions, positions, "");
            }
            return first;
        });
    }

    /** Stores a checkpoint. Call it within {@link #write}. */
    void add(Checkpoint checkpoint, LogPositions starts, LogPositions ends, String doubt) throws SQLException {
        Sql.execute(
                connection,
                "INSERT INTO " + table("mark")
                        + " (pipeline, before_xid, taken_at, complete, verified, unverified, missing, starts, ends) VALUES (?, ?, ?, ?, ?, ?, ?, ?::jsonb, ?::jsonb)",
                pipeline,
                checkpoint.xid(),
                checkpoint.time().atOffset(ZoneOffset.UTC),
                checkpoint.complete(),
                checkpoint.verified(),
                checkpoint.unverified(),
                checkpoint.missing(),
                starts.json(),
                ends.json());
        if (checkpoint.complete()) {
            Sql.execute(connection, THIN.formatted(table("mark")), pipeline, checkpoint.xid(), pipeline);
        }
        if (!doubt.isEmpty()) {
            Sql.execute(
                    connection,
                    "UPDATE " + table("state") + " SET doubt = ?, doubted_at = now() WHERE pipeline = ?",
                    doubt,
                    pipeline);
        }
    }

    /** Deletes the later checkpoints. Call it within {@link #write}. */
    long deleteAfter(long xid) throws SQLException {
        return Sql.execute(
                connection, "DELETE FROM " + table("mark") + " WHERE pipeline = ? AND before_xid > ?", pipeline, xid);
    }

    String table(String name) {
        return Sql.related(outbox, "audit_" + name).sql();
    }

    private LogPositions positions(String column, Checkpoint checkpoint) throws SQLException {
        return Sql.first(
                        connection,
                        "SELECT " + column + " FROM " + table("mark") + " WHERE pipeline = ? AND before_xid = ?",
                        row -> LogPositions.parse(row.getString(1)),
                        pipeline,
                        checkpoint.xid())
                .orElseThrow(() -> new OperationException("another monitor has replaced the checkpoint"));
    }
}
