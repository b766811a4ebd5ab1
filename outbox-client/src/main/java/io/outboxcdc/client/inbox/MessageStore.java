package io.outboxcdc.client.inbox;

import java.sql.Array;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.sql.Timestamp;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.UUID;

/**
 * The table {@code inbox_message} for one consumer, with one queue (lane) per topic and key. Every method runs in the
 * caller's transaction.
 */
final class MessageStore {

    /** Bounds the memory for the values that one transaction reads. The first message is read whatever its size. */
    private static final long MAX_BYTES = 16_000_000;

    /** PostgreSQL's last supported year. A producer that writes nanoseconds instead of milliseconds exceeds it. */
    private static final Instant LAST_TIME = Instant.parse("+294276-01-01T00:00:00Z");

    /** PostgreSQL's timestamps start in 4714 BC, and some Kafka producers allow negative timestamps. */
    private static final Instant FIRST_TIME = Instant.parse("-4000-01-01T00:00:00Z");

    /**
     * Follows every claim, so it avoids the statements of {@link IndexPlans}. The series makes any plan without the lane index sort a
     * thousand rows, which costs more than that index even for an empty table. The limit stops the series at its first row.
     */
    private static final String HELD_LANES = """
            SELECT id FROM %s AS asked (id) CROSS JOIN LATERAL (
                SELECT FROM %s, (SELECT generate_series(1, 1000)) AS series
                WHERE consumer = ? AND lane BETWEEN asked.id AND asked.id ORDER BY lane, seq LIMIT 1) AS head""";

    private static final String STORE = """
            INSERT INTO %s (consumer, message_id, lane, topic, record_partition, record_offset,
                record_time, record_key, record_value, header_names, header_values, state, attempts, last_error,
                next_attempt_at)
            VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, now() + ? * interval '1 millisecond')
            ON CONFLICT DO NOTHING""";

    /**
     * Reads the first messages of the given lanes. {@code BETWEEN} instead of equality makes the lane index the only
     * one that provides the order; the index on {@code seq} would scan all other lanes. "Due" is defined as in {@link
     * DueLanes}.
     */
    private static final String READ = """
            SELECT * FROM (
                SELECT waiting.*, sum(bytes) OVER (ORDER BY seq) - bytes AS bytes_before
                FROM unnest(?::uuid[]) AS locked (id) CROSS JOIN LATERAL (
                    SELECT ctid::text AS row_id, seq, lane, attempts, state = 'waiting' AND (attempts = 0 OR next_attempt_at <= now()
                            OR next_attempt_at > now() + ? * interval '1 millisecond') AS due,
                        message_id, topic, record_partition, record_offset, record_time, record_key, record_value,
                        header_names, header_values, coalesce(octet_length(record_value), 0)::bigint AS bytes
                    FROM %s WHERE consumer = ? AND lane BETWEEN locked.id AND locked.id AND seq < ?
                    ORDER BY lane, seq LIMIT ? FOR UPDATE) AS waiting) AS counted
            WHERE bytes_before < ? ORDER BY seq""";

    private static final String REMOVE = "DELETE FROM %s WHERE ctid = ANY (?::tid[])";

    /** Names the row by the columns of every index, so that any of them finds it directly. */
    private static final String FAIL = """
            UPDATE %s SET state = ?, attempts = ?, last_error = ?,
                next_attempt_at = now() + ? * interval '1 millisecond'
            WHERE seq = ? AND consumer = ? AND lane = ? AND message_id = ? AND attempts = ?""";

    private final String consumer;

    private final String messageTable;
    private final RetryPolicy retry;

    MessageStore(Inbox inbox, RetryPolicy retry) {
        this.consumer = inbox.consumer();

        this.messageTable = inbox.table().related("message").sql();
        this.retry = retry;
    }

    /** A query that adds to {@code held} those of the messages' lanes that have stored messages. */
    RoundTrip findHeldLanes(List<InboxMessage> messages, Set<UUID> held) {
        List<UUID> lanes = messages.stream().map(InboxMessage::lane).distinct().toList();
        ParameterRows<UUID> asked = new ParameterRows<>(lanes).column("uuid", lane -> lane);
        return new RoundTrip()
                .query(
                        HELD_LANES.formatted(asked.sql(), messageTable),
                        asked.values(List.of(), List.of(consumer)),
                        row -> held.add(row.getObject(1, UUID.class)));
    }

    /** Appends messages to their lanes. A message that is already stored keeps its position. */
    void store(Connection connection, List<InboxMessage> messages) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(STORE.formatted(messageTable))) {
            for (InboxMessage message : messages) {
                bind(statement, message, 0, "waiting");
                statement.addBatch();
            }
            statement.executeBatch();
        }
    }

    /** Stores a message whose first attempt failed. It becomes the first of its lane. */
    void storeFailed(Connection connection, InboxMessage message, Throwable reason) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(STORE.formatted(messageTable))) {
            bind(statement, message, 1, state(1, reason));
            executeWithError(StackTraces.full(reason), 14, statement);
        }
    }

    private void bind(PreparedStatement statement, InboxMessage message, int attempts, String state)
            throws SQLException {
        Connection connection = statement.getConnection();
        statement.setString(1, consumer);
        statement.setString(2, message.id());
        statement.setObject(3, message.lane());
        statement.setString(4, message.topic());
        statement.setInt(5, message.partition());
        statement.setLong(6, message.offset());
        statement.setTimestamp(7, Timestamp.from(storable(message.time())));
        statement.setBytes(8, message.key());
        statement.setBytes(9, message.value());
        statement.setArray(10, StoredHeaders.names(connection, message.headers()));
        statement.setArray(11, StoredHeaders.values(connection, message.headers()));
        statement.setString(12, state);
        statement.setInt(13, attempts);
        statement.setString(14, null);
        statement.setLong(15, retry.delayMillis(attempts));
    }

    static Instant storable(Instant time) {
        if (time.isBefore(FIRST_TIME)) {
            return FIRST_TIME;
        }
        return time.isAfter(LAST_TIME) ? LAST_TIME : time;
    }

    /** Reads the first messages of each lane with a {@code seq} below {@code end}, in order, up to the byte limit. */
    List<StoredMessage> first(Connection connection, List<UUID> lanes, int perLane, long end) throws SQLException {
        Array ids = connection.createArrayOf("uuid", lanes.toArray());
        List<Object> values = List.of(ids, retry.longestDelayMillis(), consumer, end, perLane, MAX_BYTES);
        List<StoredMessage> messages = new ArrayList<>();
        IndexPlans.around(new RoundTrip().query(READ.formatted(messageTable), values, row -> messages.add(stored(row))))
                .run(connection);
        return messages;
    }

    static StoredMessage stored(ResultSet row) throws SQLException {
        return new StoredMessage(
                row.getString("row_id"),
                row.getLong("seq"),
                row.getObject("lane", UUID.class),
                row.getInt("attempts"),
                row.getBoolean("due"),
                message(row));
    }

    static InboxMessage message(ResultSet row) throws SQLException {
        return new InboxMessage(
                row.getString("message_id"),
                row.getString("topic"),
                row.getInt("record_partition"),
                row.getLong("record_offset"),
                row.getTimestamp("record_time").toInstant(),
                row.getBytes("record_key"),
                row.getBytes("record_value"),
                StoredHeaders.read(row));
    }

    /** Deletes messages that this transaction has locked. */
    RoundTrip remove(List<StoredMessage> messages) {
        Object rows = messages.stream().map(StoredMessage::rowId).toArray(String[]::new);
        return IndexPlans.around(new RoundTrip().add(REMOVE.formatted(messageTable), List.of(rows), executed -> {}));
    }

    /** Records a failed attempt. Returns false if the message is no longer stored, or its attempts have changed. */
    boolean fail(Connection connection, StoredMessage stored, Throwable reason) throws SQLException {
        int attempts = stored.attempts() + 1;
        IndexPlans.forTransaction(connection);
        try (PreparedStatement statement = connection.prepareStatement(FAIL.formatted(messageTable))) {
            statement.setString(1, state(attempts, reason));
            statement.setInt(2, attempts);
            statement.setLong(4, retry.delayMillis(attempts));
            statement.setLong(5, stored.seq());
            statement.setString(6, consumer);
            statement.setObject(7, stored.lane());
            statement.setString(8, stored.message().id());
            statement.setInt(9, stored.attempts());
            return executeWithError(StackTraces.full(reason), 3, statement) > 0;
        }
    }

    /**
     * Escapes an error text that the database encoding cannot store. If the failure could not be recorded, the message
     * would be redelivered forever.
     */
    private static int executeWithError(String error, int parameterIndex, PreparedStatement statement)
            throws SQLException {
        Connection connection = statement.getConnection();
        Savepoint before = connection.setSavepoint();
        try {
            statement.setString(parameterIndex, error);
            return statement.executeUpdate();
        } catch (SQLException e) {
            if (!StorableIds.isUntranslatable(e)) {
                throw e;
            }
            connection.rollback(before);
            statement.setString(parameterIndex, EscapedText.escape(error));
            return statement.executeUpdate();
        }
    }

    private String state(int attempts, Throwable reason) {
        return retry.forFailure(reason).parks(attempts) ? "parked" : "waiting";
    }
}
