package io.outboxcdc.client.inbox;

import io.outboxcdc.sql.internal.task.Jdbc;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/**
 * Finds and locks the lanes that have a message due. A lane is the queue of stored messages with one topic and key.
 * Locking its first message locks the lane. Every method runs in the caller's transaction.
 */
final class DueLanes {

    /** Lane ids are version 3 UUIDs (RFC 9562), so none equals the lowest or the highest UUID. */
    static final UUID BEFORE_ALL = new UUID(0, 0);

    private static final UUID AFTER_ALL = new UUID(-1, -1);

    /**
     * Locks lanes whose first message has no attempts. The query skips through the index one lane at a time, because any number
     * of messages can be queued after a failed one. Such queued messages have no attempts either, so the query also checks that
     * the message is the first of its lane. It writes {@code attempts < 1} instead of {@code = 0} to keep the planner from
     * rescanning the partial index of new messages for each lane.
     */
    private static final String LOCK_NEW = """
            WITH RECURSIVE newcomer AS (
                (SELECT seq, lane FROM %1$s
                    WHERE consumer = ? AND attempts = 0 AND lane > ? AND lane <= ? ORDER BY lane, seq LIMIT 1)
                UNION ALL
                SELECT next.seq, next.lane FROM newcomer CROSS JOIN LATERAL (
                    SELECT seq, lane FROM %1$s
                    WHERE consumer = ? AND attempts = 0 AND lane > newcomer.lane AND lane <= ?
                    ORDER BY lane, seq LIMIT 1) AS next)
            SELECT m.lane FROM newcomer JOIN %1$s m ON m.seq = newcomer.seq
            WHERE m.state = 'waiting' AND m.attempts < 1
                AND newcomer.seq = (SELECT seq FROM %1$s
                    WHERE consumer = ? AND lane BETWEEN newcomer.lane AND newcomer.lane ORDER BY lane, seq LIMIT 1)
            LIMIT ? FOR UPDATE OF m SKIP LOCKED""";

    private static final String LOCK_FAILED = """
            SELECT lane FROM %1$s AS failed
            WHERE consumer = ? AND state = 'waiting' AND attempts > 0
                AND next_attempt_at %2$s now() + ? * interval '1 millisecond'
                AND seq = (SELECT first.seq FROM %1$s AS first
                    WHERE first.consumer = failed.consumer AND first.lane BETWEEN failed.lane AND failed.lane
                    ORDER BY first.lane, first.seq LIMIT 1)
            ORDER BY next_attempt_at LIMIT ? FOR UPDATE OF failed SKIP LOCKED""";

    private final String consumer;
    private final String messageTable;
    private final long longestDelayMillis;

    DueLanes(Inbox inbox, RetryPolicy retry) {
        this.consumer = inbox.consumer();
        this.messageTable = inbox.table().related("message").sql();
        this.longestDelayMillis = retry.longestDelayMillis();
    }

    /** Locks lanes whose first message has no attempts yet, starting after the given lane and wrapping around. */
    List<UUID> lockNew(Connection connection, UUID after, int limit) throws SQLException {
        List<UUID> locked = new ArrayList<>(lockNew(connection, after, AFTER_ALL, limit));
        if (locked.size() < limit) {
            locked.addAll(lockNew(connection, BEFORE_ALL, after, limit - locked.size()));
        }
        return locked;
    }

    private List<UUID> lockNew(Connection connection, UUID after, UUID upTo, int limit) throws SQLException {
        return lanes(
                connection, LOCK_NEW.formatted(messageTable), consumer, after, upTo, consumer, upTo, consumer, limit);
    }

    /**
     * Locks lanes whose first message is due for a retry, most overdue first. A retry time beyond the maximum delay
     * also counts as due, because it means that the database's clock moved back.
     */
    List<UUID> lockFailed(Connection connection, int limit) throws SQLException {
        List<UUID> locked = new ArrayList<>(lockFailed(connection, "<=", 0, limit));
        if (locked.size() < limit) {
            locked.addAll(lockFailed(connection, ">", longestDelayMillis, limit - locked.size()));
        }
        return locked;
    }

    private List<UUID> lockFailed(Connection connection, String comparison, long millis, int limit)
            throws SQLException {
        return lanes(connection, LOCK_FAILED.formatted(messageTable, comparison), consumer, millis, limit);
    }

    private static List<UUID> lanes(Connection connection, String query, Object... values) throws SQLException {
        return Jdbc.list(connection, query, row -> row.getObject(1, UUID.class), values);
    }
}
