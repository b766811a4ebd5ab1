package io.outboxcdc.client.outbox;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Types;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.regex.Pattern;

/**
 * Writes events in the caller's transaction, so they are published if and only if the business change commits.
 *
 * <p>A list of events is one JDBC batch, which the driver's {@code reWriteBatchedInserts=true} speeds up. The role
 * needs only INSERT on the table. Thread-safe, with one connection per thread.
 */
public final class Outbox {

    /**
     * Matches the escapes that {@code bytea} input decodes silently: one escaped byte, or the hex prefix. Other JSON escapes
     * cause an error.
     */
    private static final Pattern OTHER_AS_BYTES = Pattern.compile("\\\\[\\\\0-7]|^\\\\x");

    private final String table;
    private final String insert;
    private final EventRows rows;
    private final boolean locking;
    private volatile @Nullable Boolean payloadIsBytes;

    Outbox(String table, EventRows rows, boolean locking) {
        this.table = table;
        this.rows = rows;
        this.locking = locking;
        this.insert = "INSERT INTO " + table
                + " (id, aggregate_type, aggregate_id, event_type, payload, headers) VALUES (?, ?, ?, ?, ?, ?)";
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
        return new Outbox(table, rows, true);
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
        AggregateLocks.acquire(connection, List.of(AggregateLocks.name(aggregateType, aggregateId)));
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
        List<OutboxRow> checked = rows.of(events);
        List<UUID> ids = checked.stream().map(OutboxRow::id).toList();
        if (checked.isEmpty()) {
            return ids;
        }
        try (PreparedStatement statement = connection.prepareStatement(insert)) {
            if (locking) {
                AggregateLocks.acquire(
                        connection,
                        checked.stream()
                                .map(row -> AggregateLocks.name(row.aggregateType(), row.aggregateId()))
                                .toList());
            }
            write(statement, checked);
        } catch (SQLException e) {
            payloadIsBytes = null;
            throw OutboxWriteException.of(table, ids, e);
        }
        return ids;
    }

    private void write(PreparedStatement statement, List<OutboxRow> rows) throws SQLException {
        boolean textAsBytes = isTextForBytes(statement, rows);
        if (rows.size() == 1) {
            bind(statement, rows.get(0), textAsBytes);
            statement.executeUpdate();
            return;
        }
        for (OutboxRow row : rows) {
            bind(statement, row, textAsBytes);
            statement.addBatch();
        }
        statement.executeBatch();
    }

    /** Types.OTHER leaves the type to the server: the payload's column may be jsonb, json or text. */
    private static void bind(PreparedStatement statement, OutboxRow row, boolean textAsBytes) throws SQLException {
        statement.setObject(1, row.id());
        statement.setString(2, row.aggregateType());
        statement.setString(3, row.aggregateId());
        statement.setString(4, row.eventType().orElse(null));
        if (row.payloadBytes().isPresent()) {
            statement.setBytes(5, row.payloadBytes().get());
        } else if (row.payloadText().isPresent() && textAsBytes) {
            statement.setBytes(5, row.payloadText().get().getBytes(StandardCharsets.UTF_8));
        } else {
            statement.setObject(5, row.payloadText().orElse(null), Types.OTHER);
        }
        statement.setObject(6, row.headers().isEmpty() ? null : HeadersJson.of(row.headers()), Types.OTHER);
    }

    /**
     * Whether text payloads must be bound as bytes. A {@code bytea} column reads backslashes in text as escapes, so it would
     * reject or corrupt JSON. The column's type is cached, because reading it costs a round trip. It can change or differ
     * between databases, so it is read again after an error, and before text that {@code bytea} would corrupt silently.
     */
    private boolean isTextForBytes(PreparedStatement statement, List<OutboxRow> rows) throws SQLException {
        List<String> texts =
                rows.stream().flatMap(row -> row.payloadText().stream()).toList();
        if (texts.isEmpty()) {
            return false;
        }
        Boolean known = payloadIsBytes;
        if (known == null
                || (!known
                        && texts.stream()
                                .anyMatch(text -> OTHER_AS_BYTES.matcher(text).find()))) {
            known = statement.getParameterMetaData().getParameterTypeName(5).equals("bytea");
            payloadIsBytes = known;
        }
        return known;
    }
}
