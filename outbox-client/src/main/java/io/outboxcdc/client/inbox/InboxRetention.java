package io.outboxcdc.client.inbox;

import io.outboxcdc.sql.TableName;

import java.sql.SQLException;
import java.time.Duration;
import javax.sql.DataSource;

/**
 * Deletes claims. A duplicate that arrives after its claim was deleted is handled again, so the window must cover topic
 * retention plus the longest outage and replay.
 *
 * <p>Deletes in batches, one transaction each, and never deletes an uncommitted claim. The role needs
 * SELECT and DELETE on the inbox. Thread-safe.
 */
public final class InboxRetention {

    /** Kafka's default retention of 7 days, plus about three weeks for outages and replays. */
    public static final Duration DEFAULT_WINDOW = Duration.ofDays(30);

    private static final int BATCH = 5_000;
    private static final int BATCH_TIMEOUT_SECONDS = 60;

    private static final String DELETE_EXPIRED = """
            DELETE FROM %1$s WHERE ctid = ANY (ARRAY(
                SELECT ctid FROM %1$s
                WHERE consumer = ? AND claimed_at < now() - ? * interval '1 millisecond'
                ORDER BY claimed_at LIMIT ? FOR UPDATE SKIP LOCKED))""";

    private static final String DELETE_ONE = "DELETE FROM %1$s WHERE consumer = ? AND message_id = ?";

    private final DataSource dataSource;
    private final String consumer;
    private final TableName table;
    private final Duration window;

    private InboxRetention(DataSource dataSource, String consumer, Duration window, TableName table) {
        this.dataSource = dataSource;
        this.consumer = consumer;
        this.table = table;
        this.window = window;
    }

    /**
     * Creates an instance for one consumer of {@code public.inbox}.
     *
     * @throws IllegalArgumentException if the window is not positive
     */
    public static InboxRetention of(DataSource dataSource, String consumer, Duration window) {
        return of(dataSource, consumer, window, TableName.INBOX);
    }

    /** Creates an instance for one consumer of another inbox table. */
    public static InboxRetention of(DataSource dataSource, String consumer, Duration window, TableName table) {
        if (window.isNegative() || window.isZero()) {
            throw new IllegalArgumentException("The retention window is " + window
                    + ". Use a positive duration, such as InboxRetention.DEFAULT_WINDOW.");
        }
        return new InboxRetention(dataSource, consumer, window, table);
    }

    /**
     * Deletes one claim regardless of its age, for example before you replay a discarded message.
     *
     * @return false if there is no such claim
     */
    public boolean forget(String messageId) throws SQLException {
        return Transaction.update(dataSource, DELETE_ONE.formatted(table.sql()), 0, consumer, messageId) > 0;
    }

    /**
     * Deletes all claims that are older than the window.
     *
     * @return the number of deleted claims
     * @throws SQLException if a batch fails or takes a minute; earlier batches stay deleted
     */
    public long forget() throws SQLException {
        String delete = DELETE_EXPIRED.formatted(table.sql());
        long forgotten = 0;
        int deleted;
        do {
            deleted = Transaction.update(dataSource, delete, BATCH_TIMEOUT_SECONDS, consumer, window.toMillis(), BATCH);
            forgotten += deleted;
        } while (deleted == BATCH);
        return forgotten;
    }
}
