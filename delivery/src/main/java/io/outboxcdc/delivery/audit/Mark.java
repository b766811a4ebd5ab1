package io.outboxcdc.delivery.audit;

import io.outboxcdc.delivery.table.UnfinishedList;
import io.outboxcdc.pipeline.postgres.AdvisoryLock;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.pipeline.postgres.catalog.ShardReader;
import io.outboxcdc.pipeline.postgres.table.AuditFacts;
import io.outboxcdc.sql.TableName;
import io.outboxcdc.sql.internal.task.WalEnd;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.List;
import java.util.Optional;

/**
 * The transaction id up to which the audit will next compare rows with Kafka. Transactions with a higher id commit after the
 * mark, so their records follow all that were read before it. Unlike a time, the id depends neither on writers nor on clocks.
 *
 * @param server identifies one run of one server, since a failover reuses transaction ids and WAL positions
 * @param closedAt a WAL position after the commits of all earlier transactions; empty while one is open
 */
record Mark(long xid, Instant time, String server, Optional<String> closedAt) {

    private static final String SERVER = "extract(epoch FROM pg_postmaster_start_time())::text";

    /**
     * Checks that all earlier transactions have ended, including prepared ones. A subtransaction has a higher id than its parent,
     * so it needs no check of its own.
     */
    private static final String CLOSE = """
            SELECT %s::text WHERE NOT EXISTS (
                SELECT FROM pg_snapshot_xip(pg_current_snapshot()) AS running WHERE running::text::bigint < ?
                AND NOT EXISTS (SELECT FROM pg_stat_activity WHERE backend_xid = running::xid AND datname <> current_database()))""".formatted(WalEnd.SQL);

    private static final String OLDEST_WRITER = """
            SELECT name FROM (
                SELECT ' (pid ' || pid || ')', backend_xid FROM pg_stat_activity WHERE datname = current_database()
                UNION ALL SELECT ' (see pg_prepared_xacts)', transaction FROM pg_prepared_xacts) AS writer (name, xact)
            WHERE xact IS NOT NULL ORDER BY age(xact) DESC LIMIT 1""";

    private static final String CONFIRMED =
            "SELECT confirmed_flush_lsn >= ?::pg_lsn FROM pg_replication_slots WHERE slot_name = ? AND database = current_database()";

    /** Takes a mark. Call it in a new transaction, and commit that before {@link #tryToClose}. */
    static Mark take(Connection connection) throws SQLException {
        return Sql.list(
                        connection,
                        "SELECT pg_current_xact_id()::text::bigint, now(), " + SERVER,
                        row -> new Mark(
                                row.getLong(1),
                                row.getObject(2, OffsetDateTime.class).toInstant(),
                                row.getString(3),
                                Optional.empty()))
                .get(0);
    }

    /** The mark of a checkpoint, for a window without rows of its own. */
    static Mark of(Connection connection, Checkpoint checkpoint) throws SQLException {
        return new Mark(
                checkpoint.xid(), checkpoint.time(), Sql.text(connection, "SELECT " + SERVER), Optional.empty());
    }

    boolean isOf(Connection connection) throws SQLException {
        return server.equals(Sql.text(connection, "SELECT " + SERVER));
    }

    Mark tryToClose(Connection connection) throws SQLException {
        return closedAt.isPresent()
                ? this
                : new Mark(
                        xid,
                        time,
                        server,
                        Sql.texts(connection, CLOSE, xid).stream().findFirst());
    }

    /** What the audit must wait for before it compares the rows up to this mark; empty if they are all confirmed. */
    Optional<String> obstacle(Connection connection, String pipeline, List<TableName> outboxes) throws SQLException {
        if (closedAt.isEmpty()) {
            return Optional.of(AuditFacts.WAITING + "an open write transaction"
                    + String.join("", Sql.texts(connection, OLDEST_WRITER)));
        }
        for (String slot : new ShardReader(connection).slots(List.of(pipeline))) {
            if (!Sql.isTrue(connection, CONFIRMED, closedAt.get(), slot)
                    || isBeingRecovered(connection, slot, outboxes)) {
                return Optional.of(AuditFacts.WAITING + "slot " + slot);
            }
        }
        return Optional.empty();
    }

    /** A new slot starts after the events that its recovery has yet to deliver. Those of an abandoned recovery are missing. */
    private static boolean isBeingRecovered(Connection connection, String slot, List<TableName> outboxes)
            throws SQLException {
        // The lock is read first, because a recovery completes its list before it releases the lock.
        boolean running = AdvisoryLock.slotRecovery(slot).isHeld(connection);
        return UnfinishedList.find(connection, outboxes, slot)
                .filter(list -> list.complete() ? !list.passed() : running)
                .isPresent();
    }
}
