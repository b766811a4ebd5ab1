package io.outboxcdc.cli.slot;

import io.outboxcdc.admin.catalog.Queries;
import io.outboxcdc.admin.catalog.ShardPublication;
import io.outboxcdc.admin.catalog.ShardReader;
import io.outboxcdc.admin.model.Shard;
import io.outboxcdc.cli.replay.ReplayQueue;
import io.outboxcdc.cli.tables.MappedTable;
import io.outboxcdc.cli.tables.Sql;
import io.outboxcdc.cli.verify.Arrivals;
import io.outboxcdc.stack.PostgresAddress;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Replays outbox events in their order through a recreated slot. Writers block meanwhile, so their events follow the replayed ones.
 * The login needs REPLICATION and the privileges of the tables' owner. Not thread-safe.
 */
public final class Redelivery {
    private static final String LOCK_NOT_AVAILABLE = "55P03";
    private static final int TRIES = 12;

    /** A transaction id that seems to be in the future is two billion transactions old. */
    private static final String OR_OPEN_SINCE =
            " OR age(event.xmin) >= 0 AND pg_current_xact_id()::text::bigint - age(event.xmin) >= ";

    private final Connection connection;
    private final String slot;
    private final long oldestOpen;
    private final List<MappedTable> tables;
    private boolean leavesOutArrived;

    /**
     * Uses a connection in auto-commit mode.
     *
     * @param oldestOpen the oldest transaction that was open when the old slot was read; its events and later ones are always selected
     */
    public Redelivery(Connection connection, String slot, long oldestOpen, List<MappedTable> tables) {
        this.connection = connection;
        this.slot = slot;
        this.oldestOpen = oldestOpen;
        this.tables = tables;
    }

    /**
     * What would be replayed.
     *
     * @param events their number, without the refused ones
     * @param repeats how many of them Kafka already has
     * @param byCommit whether the server's commit timestamps give the order
     * @param earliest the latest start time that selects the same events, which keeps the work under the table lock small
     */
    public record Rehearsal(
            long events, long repeats, List<ReplayQueue.Refusal> refused, boolean byCommit, Instant earliest) {}

    /** Reads what Kafka has received since then, and skips those events from now on. Returns the event topics that were read. */
    public List<String> leaveOut(Arrivals arrivals, Instant since) throws SQLException, InterruptedException {
        List<String> topics = ArrivedIds.load(connection, arrivals, since);
        leavesOutArrived = true;
        return topics;
    }

    /** Finds out what {@link #perform} would replay, and changes nothing. */
    public Rehearsal rehearse(Instant since) throws SQLException {
        connection.setAutoCommit(false);
        try {
            ReplayQueue queue = select(since);
            List<ReplayQueue.Refusal> refused = queue.load(Optional.empty());
            Instant earliest = new Queries(connection)
                    .first(
                            "SELECT greatest(least(min(committed), now()), " + Sql.timestamp(since) + ") FROM again",
                            row -> row.getObject(1, OffsetDateTime.class).toInstant())
                    .orElseThrow();
            return new Rehearsal(
                    queue.size(),
                    leavesOutArrived ? ArrivedIds.repeats(connection) : 0,
                    refused,
                    Sql.tracksCommitTimes(connection),
                    earliest);
        } finally {
            connection.rollback();
            connection.setAutoCommit(true);
        }
    }

    /**
     * Replays the events and registers the slot for retention, in one transaction. Returns their number.
     *
     * @param other a second connection to the database, in auto-commit mode
     */
    public long perform(Instant since, String publication, Connection other) throws SQLException {
        connection.setAutoCommit(false);
        try {
            lockOutboxes();
            // Every event so far is committed and will be replayed, so the slot starts after them. This commit flushes
            // their WAL.
            Sql.execute(other, "SELECT pg_logical_emit_message(true, ?, 'replaying events')", SlotDatabase.LOG_PREFIX);
            // Fails if a connector has attached to the slot in the meantime.
            Sql.execute(other, "SELECT pg_replication_slot_advance(?, pg_current_wal_flush_lsn())", slot);
            ReplayQueue queue = select(since);
            queue.load(Optional.empty());
            queue.move();
            long events = queue.size();
            SlotRegistry.of(
                            connection,
                            slot,
                            tables.stream().map(MappedTable::id).toList())
                    .register(publication);
            connection.commit();
            return events;
        } finally {
            connection.rollback();
            connection.setAutoCommit(true);
        }
    }

    long perform(Instant since, String publication, PostgresAddress address) throws SQLException {
        try (Connection other = address.connect()) {
            return perform(since, publication, other);
        }
    }

    /** Uses short attempts: while one waits for a long transaction, all writers queue up after it. */
    private void lockOutboxes() throws SQLException {
        String names = tables.stream().map(table -> table.id().sql()).collect(Collectors.joining(", "));
        for (int attempt = 1; ; attempt++) {
            try {
                // With several tables, give up before a writer's deadlock_timeout (1s by default) aborts that writer.
                Sql.execute(connection, "SET LOCAL lock_timeout = " + (tables.size() == 1 ? "'5s'" : "'500ms'"));
                Sql.execute(connection, "LOCK TABLE " + names + " IN SHARE ROW EXCLUSIVE MODE");
                Sql.execute(connection, "SET LOCAL lock_timeout = '5s'");
                return;
            } catch (SQLException e) {
                connection.rollback();
                if (attempt == TRIES || !LOCK_NOT_AVAILABLE.equals(e.getSQLState())) {
                    throw e;
                }
            }
        }
    }

    private ReplayQueue select(Instant since) throws SQLException {
        requireOwnRows();
        ReplayQueue queue = new ReplayQueue(connection, tables);
        // The row of another shard would be delivered twice.
        queue.select(
                order -> Shard.of(slot).filter() + " AND (" + order.since(since) + OR_OPEN_SINCE + oldestOpen + ")");
        queue.removeDiscarded();
        if (leavesOutArrived) {
            ArrivedIds.leaveOut(connection, queue.allIds());
        }
        return queue;
    }

    /** The replayed rows must reach this slot, and no other shard. */
    private void requireOwnRows() throws SQLException {
        Shard shard = Shard.of(slot);
        List<ShardPublication> all = new ShardReader(connection).publications(slot);
        boolean delivers = all.stream()
                .anyMatch(found -> found.shard().equals(shard)
                        && found.phase() == ShardPublication.Phase.OPEN
                        && tables.stream()
                                .allMatch(table -> found.filter(table.id())
                                        .map(shard.filter()::equals)
                                        .orElse(true)));
        if (!all.isEmpty() && !delivers) {
            throw new SQLException(
                    "publication " + slot
                            + " would not deliver a replay: it is not a current shard, or has the wrong row filter. Run outboxctl doctor.");
        }
    }
}
