package io.outboxcdc.client.outbox;

import io.outboxcdc.client.outbox.internal.AggregateLocks;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Objects;
import java.util.UUID;

/**
 * Writes events in the caller's transaction, so they are published if and only if the business change commits.
 *
 * <p>A list of events takes one round trip, including its locks, for every 5,000 events or 16 MB of payloads. The role
 * needs only INSERT on the table. Thread-safe, with one connection per thread.
 */
public final class Outbox {

    private final String table;
    private final RowWriter writer;
    private final EventRows rows;
    private final boolean locking;

    Outbox(String table, EventRows rows, boolean locking, RowWriter writer) {
        this.table = table;
        this.rows = rows;
        this.locking = locking;
        this.writer = writer;
    }

    /** Creates a writer for {@code public.outbox} that uses Jackson and OpenTelemetry if they are on the class path. */
    public static Outbox create() {
        return builder().build();
    }

    /** Returns a builder, for settings other than those of {@link #create()}. */
    public static OutboxBuilder builder() {
        return new OutboxBuilder();
    }

    /**
     * Returns a copy that {@linkplain #lock locks} each event's aggregate before inserting. An aggregate's events are then
     * created in commit order, so a replay has the same order as live delivery. A batch locks in sorted order.
     */
    public Outbox withAggregateLocks() {
        return new Outbox(table, rows, true, writer);
    }

    /** Returns a copy that takes no locks. */
    public Outbox withoutAggregateLocks() {
        return new Outbox(table, rows, false, writer);
    }

    /** The table's name, quoted for SQL. */
    public String table() {
        return table;
    }

    /** Whether {@code append} locks aggregates, as after {@link #withAggregateLocks()}. */
    public boolean locksAggregates() {
        return locking;
    }

    /**
     * Takes an advisory lock on an aggregate until the transaction ends, waiting for any other transaction that holds it.
     * Each lock uses an entry of the server's shared lock table, which {@code max_locks_per_transaction} sizes.
     *
     * @throws IllegalStateException if the connection is in auto-commit mode
     * @throws SQLException on a deadlock or {@code lock_timeout}; roll back and retry the transaction
     */
    public void lock(Connection connection, String aggregateType, String aggregateId) throws SQLException {
        Objects.requireNonNull(aggregateType, "aggregateType");
        Objects.requireNonNull(aggregateId, "aggregateId");
        if (connection.getAutoCommit()) {
            throw new IllegalStateException(
                    "The connection is in auto-commit mode, so the lock would be released at once."
                            + " Lock the aggregate in the transaction that changes it.");
        }
        new AggregateLocks(List.of(AggregateLocks.name(aggregateType, aggregateId))).acquire(connection);
    }

    /**
     * Appends an event in the caller's transaction.
     *
     * @return the event id
     * @throws InvalidEventException if the event is invalid; the transaction remains usable
     * @throws IllegalStateException if the connection is in auto-commit mode
     * @throws OutboxWriteException if the database rejects the write; roll back the transaction
     */
    public UUID append(Connection connection, OutboxEvent event) throws SQLException {
        return append(connection, List.of(event)).get(0);
    }

    /**
     * Appends events in order. If one is invalid, none is written.
     *
     * @return the ids, in the order of the events
     * @throws InvalidEventException listing the problems of all events
     * @throws IllegalStateException if the connection is in auto-commit mode
     * @throws OutboxWriteException if the database rejects the write; roll back the transaction
     */
    public List<UUID> append(Connection connection, List<OutboxEvent> events) throws SQLException {
        if (connection.getAutoCommit()) {
            throw new IllegalStateException(
                    "The connection is in auto-commit mode, so the event would be committed separately"
                            + " from the business change. Write both in one transaction: call"
                            + " connection.setAutoCommit(false), or use your framework's transaction.");
        }
        List<OutboxRow> checked = rows.of(events, text -> ServerEncoding.canStore(connection, text));
        List<UUID> ids = checked.stream().map(OutboxRow::id).toList();
        if (checked.isEmpty()) {
            return ids;
        }
        List<String> jsonbProblems = EventRows.jsonbProblems(checked);
        try {
            if (!jsonbProblems.isEmpty() && writer.payloadIs(connection, "jsonb")) {
                throw new InvalidEventException(jsonbProblems);
            }
            writer.write(connection, checked, locking ? locksOf(checked) : null);
        } catch (SQLException e) {
            throw OutboxWriteException.of(table, ids, e);
        }
        return ids;
    }

    private static AggregateLocks locksOf(List<OutboxRow> rows) {
        return new AggregateLocks(rows.stream()
                .map(row -> AggregateLocks.name(row.aggregateType(), row.aggregateId()))
                .toList());
    }
}
