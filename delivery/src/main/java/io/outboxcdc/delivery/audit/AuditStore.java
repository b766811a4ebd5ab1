package io.outboxcdc.delivery.audit;

import io.outboxcdc.delivery.checkpoint.LogLoss;
import io.outboxcdc.delivery.checkpoint.LogPositions;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.pipeline.postgres.table.AuditFindingsTable;
import io.outboxcdc.sql.internal.Poolers;
import io.outboxcdc.sql.internal.task.SqlTransactions;
import io.outboxcdc.sql.internal.task.SqlTransactions.Work;
import io.outboxcdc.sql.internal.task.store.SupportingTable;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

import static io.outboxcdc.sql.internal.task.store.SupportingTable.AUDIT_MARK;
import static io.outboxcdc.sql.internal.task.store.SupportingTable.AUDIT_STATE;

/** One pipeline's state and checkpoints. They are in the outbox's database, so a failover or restore takes them back together with the rows. */
record AuditStore(Connection connection, AuditFindingsTable findings) {

    /**
     * Stores the routing digest. A task restarts some time after its configuration changes, so a new digest counts only from the next
     * audit round.
     */
    private static final String ROUTING = """
            UPDATE %s SET routing = given,
                routed_xid = CASE WHEN coalesce(routing, given) = given THEN coalesce(routed_xid, pg_current_xact_id()::text::bigint) END,
                routed_at = CASE WHEN routed_xid IS NULL THEN now() ELSE routed_at END
            FROM CAST(? AS uuid) AS given WHERE pipeline = ? RETURNING routed_xid""";

    /**
     * Thins out the checkpoints before a given transaction. It keeps the first complete checkpoint of each minute, hour, day or
     * year, depending on their age. For an hour it also keeps an incomplete one of each minute, from which commands can start.
     */
    private static final String THIN = """
            DELETE FROM %1$s WHERE pipeline = ? AND before_xid < ? AND before_xid NOT IN (
                SELECT min(before_xid) FROM %1$s WHERE pipeline = ? AND (complete OR taken_at > now() - interval '1 hour')
                GROUP BY complete, date_trunc(CASE
                    WHEN taken_at > now() - interval '1 hour' THEN 'minute'
                    WHEN taken_at > now() - interval '2 days' THEN 'hour'
                    WHEN taken_at > now() - interval '60 days' THEN 'day' ELSE 'year' END, taken_at))""";

    /** The database's timeouts are meant for applications, and would fail every round from the first long scan on. */
    private static final String LIFT_TIMEOUTS = """
            SELECT set_config(name, '0', ?) FROM unnest(ARRAY['statement_timeout', 'transaction_timeout',
                'idle_in_transaction_session_timeout', 'idle_session_timeout']) AS name WHERE current_setting(name, true) <> '0'""";

    /** Lifts the timeouts for a whole session, unless a pooler would hand that session to other clients. */
    static void configure(Connection connection) throws SQLException {
        if (!Poolers.adapt(connection)) {
            Sql.texts(connection, LIFT_TIMEOUTS, false);
        }
    }

    String pipeline() {
        return findings.pipeline();
    }

    /** Runs a transaction that reads an outbox. */
    <T> T scan(Work<T, SQLException> work) throws SQLException {
        return inTransaction("SET LOCAL lock_timeout = '5s'; SET LOCAL jit = off", work);
    }

    /** Runs a transaction that excludes other monitors. Its settings are local, for the sake of connection poolers. */
    <T> T write(Work<T, SQLException> work) throws SQLException {
        String settings =
                "SET TRANSACTION ISOLATION LEVEL READ COMMITTED, READ WRITE; SET LOCAL synchronous_commit = local; SET LOCAL lock_timeout = '30s'";
        return inTransaction(settings, () -> {
            Sql.execute(
                    connection,
                    "INSERT INTO " + table(AUDIT_STATE)
                            + " (pipeline) VALUES (?) ON CONFLICT (pipeline) DO UPDATE SET checked_at = now()",
                    pipeline());
            return work.run();
        });
    }

    private <T> T inTransaction(String settings, Work<T, SQLException> work) throws SQLException {
        return SqlTransactions.call(connection, () -> {
            Sql.execute(connection, settings);
            Sql.texts(connection, LIFT_TIMEOUTS, true);
            return work.run();
        });
    }

    void setObstacle(String reason) throws SQLException {
        write(() -> Sql.execute(
                connection,
                "UPDATE " + table(AUDIT_STATE) + " SET obstacle = ? WHERE pipeline = ?",
                reason,
                pipeline()));
    }

    /** Records the current routing, and returns the first transaction to which it is known to apply. */
    long routedSince(UUID routing) throws SQLException {
        return write(() -> Sql.texts(connection, ROUTING.formatted(table(AUDIT_STATE)), routing, pipeline())).stream()
                .map(Long::parseLong)
                .findFirst()
                .orElse(Long.MAX_VALUE);
    }

    /** The checkpoints, oldest first, without those that a logical restore has copied. */
    List<Checkpoint> history() throws SQLException {
        return Sql.list(
                connection,
                "SELECT before_xid, taken_at, complete, verified, unverified, listed, missing FROM " + table(AUDIT_MARK)
                        + " WHERE pipeline = ? AND xmin = written_xid ORDER BY 1",
                row -> new Checkpoint(
                        row.getLong(1),
                        row.getObject(2, OffsetDateTime.class).toInstant(),
                        row.getBoolean(3),
                        row.getLong(4),
                        row.getLong(5),
                        row.getLong(6),
                        row.getLong(7)),
                pipeline());
    }

    LogPositions starts(Checkpoint checkpoint) throws SQLException {
        return LogLoss.positions(connection, findings.home(), pipeline(), "starts", checkpoint.xid());
    }

    LogPositions ends(Checkpoint checkpoint) throws SQLException {
        return LogLoss.positions(connection, findings.home(), pipeline(), "ends", checkpoint.xid());
    }

    /** Whether the audit has ever had a checkpoint. */
    boolean hasBegun() throws SQLException {
        return Sql.isTrue(
                connection,
                "EXISTS (SELECT FROM " + table(AUDIT_STATE) + " WHERE pipeline = ? AND routing IS NOT NULL)",
                pipeline());
    }

    /**
     * Stores the first checkpoint. The positions must have been read before the call.
     *
     * @param beginning if it has rows, their records can be anywhere in the topics
     * @param hasRows whether there may be rows before the checkpoint, whose routing is unknown
     */
    void begin(UUID routing, LogPositions positions, AuditStart.Beginning beginning, boolean hasRows)
            throws SQLException {
        write(() -> {
            boolean first = history().isEmpty();
            if (first) {
                Mark now = Mark.take(connection);
                Optional<Instant> earlier = beginning.oldestRow();
                Checkpoint checkpoint =
                        Checkpoint.first(Math.min(beginning.xid(), now.xid()), earlier.orElse(now.time()));
                boolean restored =
                        Sql.execute(connection, "DELETE FROM " + table(AUDIT_MARK) + " WHERE pipeline = ?", pipeline())
                                > 0;
                if (earlier.isEmpty() || !hasBegun()) {
                    Sql.execute(
                            connection,
                            "UPDATE " + table(AUDIT_STATE)
                                    + " SET routing = ?, routed_xid = 0, doubt = '', doubted_at = NULL, routed_at = "
                                    + (hasRows ? Sql.timestamp(checkpoint.time()) : "NULL")
                                    + " WHERE pipeline = ?",
                            routing,
                            pipeline());
                } else if (restored) {
                    // Transactions were renumbered, so only routed_at still shows which rows had an earlier routing.
                    Sql.execute(
                            connection,
                            "UPDATE " + table(AUDIT_STATE)
                                    + " SET routed_xid = 0 WHERE pipeline = ? AND routed_xid > 0",
                            pipeline());
                }
                add(checkpoint, earlier.isPresent() ? LogPositions.NONE : positions, positions, "");
            }
            return first;
        });
    }

    /** Stores a checkpoint. Call it within {@link #write}. */
    void add(Checkpoint checkpoint, LogPositions starts, LogPositions ends, String doubt) throws SQLException {
        Sql.execute(
                connection,
                "INSERT INTO " + table(AUDIT_MARK)
                        + " (pipeline, before_xid, taken_at, complete, verified, unverified, missing, starts, ends, listed)"
                        + " VALUES (?, ?, ?, ?, ?, ?, ?, ?::jsonb, ?::jsonb, ?)",
                pipeline(),
                checkpoint.xid(),
                checkpoint.time().atOffset(ZoneOffset.UTC),
                checkpoint.complete(),
                checkpoint.verified(),
                checkpoint.unverified(),
                checkpoint.missing(),
                starts.json(),
                ends.json(),
                checkpoint.listed());
        if (checkpoint.complete()) {
            Sql.execute(connection, THIN.formatted(table(AUDIT_MARK)), pipeline(), checkpoint.xid(), pipeline());
        }
        if (!doubt.isEmpty()) {
            Sql.execute(
                    connection,
                    "UPDATE " + table(AUDIT_STATE) + " SET doubt = ?, doubted_at = now() WHERE pipeline = ?",
                    doubt,
                    pipeline());
        }
    }

    String table(SupportingTable kind) {
        return findings.tables().sql(kind);
    }
}
