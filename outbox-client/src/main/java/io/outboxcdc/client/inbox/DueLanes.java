package io.outboxcdc.client.inbox;

import io.outboxcdc.sql.TableName;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/**
 * Finds lanes of one consumer whose turn it is, and locks them. The first message of a lane stands for the lane: who has
 * locked it works on the lane. Every method works in the transaction of the caller.
 */
final class DueLanes {

    /** Lanes are made by a hash that is never one of these (RFC 9562, version 3). */
    static final UUID BEFORE_ALL = new UUID(0, 0);

    private static final UUID AFTER_ALL = new UUID(-1, -1);

    /**
     * From lane to lane by the index, since behind a message that failed there may be any number of others, in which there is
     * nothing to look for. Those are new as well, hence the look at what is first. "Less than 1" is 0 in words that keep the
     * planner from the index on new messages, which would be read anew for each lane.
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

    DueLanes(String consumer, RetryPolicy retry, TableName table) {
        this.consumer = consumer;
        this.messageTable = table.related("message").sql();
        this.longestDelayMillis = retry.longestDelayMillis();
    }

    /** Lanes whose first message was never tried: those behind one first, then from the start. */
    List<UUID> lockNew(Connection connection, UUID after, int most) throws SQLException {
        List<UUID> locked = new ArrayList<>(lockNew(connection, after, AFTER_ALL, most));
        if (locked.size() < most) {
            locked.addAll(lockNew(connection, BEFORE_ALL, after, most - locked.size()));
        }
        return locked;
    }

    private List<UUID> lockNew(Connection connection, UUID after, UUID upTo, int most) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(LOCK_NEW.formatted(messageTable))) {
            statement.setString(1, consumer);
            statement.setObject(2, after);
            statement.setObject(3, upTo);
            statement.setString(4, consumer);
            statement.setObject(5, upTo);
            statement.setString(6, consumer);
            statement.setInt(7, most);
            return lanes(statement);
        }
    }

    /**
     * Lanes whose first message has failed and is due, the longest first. So is one whose time is further away than any delay:
     * the database's clock was set back.
     */
    List<UUID> lockFailed(Connection connection, int most) throws SQLException {
        List<UUID> locked = new ArrayList<>(lockFailed(connection, "<=", 0, most));
        if (locked.size() < most) {
            locked.addAll(lockFailed(connection, ">", longestDelayMillis, most - locked.size()));
        }
        return locked;
    }

    private List<UUID> lockFailed(Connection connection, String comparison, long millis, int most) throws SQLException {
        try (PreparedStatement statement =
                connection.prepareStatement(LOCK_FAILED.formatted(messageTable, comparison))) {
            statement.setString(1, consumer);
            statement.setLong(2, millis);
            statement.setInt(3, most);
            return lanes(statement);
        }
    }

    private static List<UUID> lanes(PreparedStatement statement) throws SQLException {
        List<UUID> lanes = new ArrayList<>();
        try (ResultSet row = statement.executeQuery()) {
            while (row.next()) {
                lanes.add(row.getObject(1, UUID.class));
            }
        }
        return lanes;
    }
}
