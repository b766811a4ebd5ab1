package io.outboxcdc.client.inbox;

import io.outboxcdc.sql.TableName;
import io.outboxcdc.sql.internal.task.Jdbc;

import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import javax.sql.DataSource;

/**
 * Lists, retries and discards the failed messages of one consumer. Each call runs in its own transaction and needs the
 * consumer's privileges. Thread-safe.
 */
public final class WaitingMessages {

    /** How long a message may be stored before it counts as overdue. The default backoff has reached its maximum by then. */
    public static final Duration OVERDUE_AFTER = Duration.ofMinutes(15);

    private static final String OVERDUE =
            "SELECT count(*) FROM %s WHERE consumer = ? AND stored_at < now() - ? * interval '1 millisecond'";
    private static final String FAILED = """
            SELECT message_id, topic, record_partition, record_offset, record_time, record_key, record_value, header_names,
                header_values, state = 'parked' AS parked, attempts, last_error
            FROM %s WHERE consumer = ? AND attempts > 0 ORDER BY seq LIMIT ?""";

    private static final String RETRY = """
            UPDATE %s SET state = 'waiting', attempts = 0, next_attempt_at = now()
            WHERE consumer = ? AND message_id = ?""";

    private static final String RETRY_PARKED = """
            UPDATE %s SET state = 'waiting', attempts = 0, next_attempt_at = now()
            WHERE consumer = ? AND state = 'parked'""";

    private static final String DISCARD = "DELETE FROM %s WHERE consumer = ? AND message_id = ? AND attempts > 0";

    private final DataSource dataSource;
    private final String consumer;
    private final String messageTable;

    private WaitingMessages(DataSource dataSource, String consumer, TableName table) {
        this.dataSource = dataSource;
        this.consumer = consumer;
        this.messageTable = table.related("message").sql();
    }

    /**
     * A message whose handler failed.
     *
     * @param parked whether retries have stopped until an operator retries or discards it
     * @param lastError the exception with its causes and stack frames; it can quote the payload, so do not log it
     */
    public record Failed(InboxMessage message, boolean parked, int attempts, Optional<String> lastError) {}

    /** Creates an instance for one consumer of {@code public.inbox}. */
    public static WaitingMessages of(DataSource dataSource, String consumer) {
        return of(dataSource, consumer, TableName.INBOX);
    }

    /** Creates an instance for one consumer of another inbox table. */
    public static WaitingMessages of(DataSource dataSource, String consumer, TableName table) {
        return new WaitingMessages(dataSource, consumer, table);
    }

    /** Returns up to {@code limit} failed messages, oldest first. */
    public List<Failed> failed(int limit) throws SQLException {
        return list(FAILED, WaitingMessages::read, consumer, limit);
    }

    /** Counts the messages that have been stored for longer than {@link #OVERDUE_AFTER}, for whatever reason. */
    public long overdue() throws SQLException {
        return list(OVERDUE, row -> row.getLong(1), consumer, OVERDUE_AFTER.toMillis())
                .get(0);
    }

    /** Resets the attempts of a message and makes it due. Returns false if it is not stored. */
    public boolean retry(String messageId) throws SQLException {
        return update(RETRY, consumer, messageId) > 0;
    }

    /** Makes all parked messages due, and returns their number. */
    public int retryParked() throws SQLException {
        return update(RETRY_PARKED, consumer);
    }

    /** Deletes a failed message without handling it, which releases its key. Returns false if it is not stored. */
    public boolean discard(String messageId) throws SQLException {
        return update(DISCARD, consumer, messageId) > 0;
    }

    private <T> List<T> list(String sql, Jdbc.RowMapper<T> reader, Object... values) throws SQLException {
        try (Transaction transaction = Transaction.begin(dataSource)) {
            List<T> rows = Jdbc.list(transaction.connection(), sql.formatted(messageTable), reader, values);
            transaction.commit();
            return rows;
        }
    }

    private int update(String sql, Object... values) throws SQLException {
        return Transaction.update(dataSource, sql.formatted(messageTable), 0, values);
    }

    private static Failed read(ResultSet row) throws SQLException {
        Optional<String> error = Optional.ofNullable(row.getString("last_error"));
        return new Failed(MessageStore.message(row), row.getBoolean("parked"), row.getInt("attempts"), error);
    }
}
