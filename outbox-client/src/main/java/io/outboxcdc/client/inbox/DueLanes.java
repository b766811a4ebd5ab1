package io.outboxcdc.client.inbox;

import io.outboxcdc.client.internal.MessageTrace;
import org.apache.kafka.common.TopicPartition;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/**
 * Finds the lanes that have a message due, in transactions of its own.
 *
 * <p>A failed attempt is rolled back before it is recorded, so its message is briefly unlocked and still due. Another instance
 * recognizes it as {@linkplain LaneHead#touched touched} and postpones it. The record of the failure then sets the real time.
 */
final class DueLanes {
    /** Lane ids are version 3 UUIDs (RFC 9562), so none equals the lowest or the highest UUID. */
    static final UUID BEFORE_ALL = new UUID(0, 0);

    private static final UUID AFTER_ALL = new UUID(-1, -1);

    /** How long a failure can take to be recorded, and so how long the message of a crashed instance waits. */
    private static final long POSTPONEMENT_MILLIS = 5_000;

    /** Skips through the index one lane at a time, because any number of new messages can be queued after a failed one. */
    private static final String NEW_LANES = """
            (SELECT lane, seq FROM %1$s WHERE consumer = ? AND attempts = 0 AND lane > ? AND lane <= ?
                ORDER BY lane, seq LIMIT 1)
            UNION ALL
            SELECT next.* FROM candidate CROSS JOIN LATERAL (
                SELECT lane, seq FROM %1$s WHERE consumer = ? AND attempts = 0 AND lane > candidate.lane AND lane <= ?
                ORDER BY lane, seq LIMIT 1) AS next""";

    private static final String FAILED_LANES = """
            SELECT lane, seq FROM %1$s
            WHERE consumer = ? AND state = 'waiting' AND attempts > 0 AND next_attempt_at %2$s now() + ? * interval '1 millisecond'
            ORDER BY next_attempt_at""";

    /** Keeps the candidates that are first in their lane, and neither postponed, excluded nor locked. */
    private static final String HEADS = """
            WITH RECURSIVE candidate AS (%2$s)
            SELECT head.lane, head.seq, version, topic, record_partition, touched FROM candidate CROSS JOIN LATERAL (
                SELECT lane, seq, ctid AS row_id, xmin::text AS version, topic, record_partition, state, next_attempt_at, %3$s AS touched
                FROM %1$s WHERE consumer = ? AND lane BETWEEN candidate.lane AND candidate.lane ORDER BY lane, seq LIMIT 1) AS head
            WHERE CASE
                WHEN head.seq <> candidate.seq OR state <> 'waiting' THEN false
                WHEN next_attempt_at BETWEEN clock_timestamp() AND clock_timestamp() + ? * interval '1 millisecond' THEN false
                WHEN head.seq = ANY (?::bigint[]) OR topic || '-' || record_partition = ANY (?::text[]) THEN false
                WHEN touched THEN EXISTS (SELECT FROM %1$s WHERE ctid = head.row_id FOR UPDATE SKIP LOCKED)
                ELSE true END
            LIMIT ?""";

    /** Selects the candidates, with the columns {@code lane} and {@code seq}. */
    private record Candidates(String sql, List<Object> values) {}

    private final InboxContext context;
    private final boolean postponeTouched;
    private final String consumer;
    private final String table;

    /** @param postponeTouched false for batches, whose rollback also touches messages that did not fail */
    DueLanes(InboxContext context, boolean postponeTouched) {
        this.context = context;
        this.postponeTouched = postponeTouched;
        this.consumer = context.inbox().consumer();
        this.table = context.inbox().table().related("message").sql();
    }

    /** Finds lanes whose first message has no attempts yet, starting after the query's lane and wrapping around. */
    LaneScheduler.Page findNew(LaneScheduler.Query query) throws SQLException {
        Candidates later = newLanes(query.after(), AFTER_ALL);
        return find(
                query,
                query.after().equals(BEFORE_ALL)
                        ? List.of(later)
                        : List.of(later, newLanes(BEFORE_ALL, query.after())));
    }

    /**
     * Finds lanes whose first message is due for a retry, most overdue first. A retry time beyond the maximum delay
     * also counts as due, because it means that the database's clock moved back.
     */
    LaneScheduler.Page findFailed(LaneScheduler.Query query) throws SQLException {
        return find(
                query,
                List.of(
                        failedLanes("<=", 0),
                        failedLanes(">", context.retry().longestDelayMillis() + POSTPONEMENT_MILLIS)));
    }

    private Candidates newLanes(UUID after, UUID upTo) {
        return new Candidates(NEW_LANES.formatted(table), List.of(consumer, after, upTo, consumer, upTo));
    }

    private Candidates failedLanes(String comparison, long millis) {
        return new Candidates(FAILED_LANES.formatted(table, comparison), List.of(consumer, millis));
    }

    @SuppressWarnings("try") // The trace is only closed.
    private LaneScheduler.Page find(LaneScheduler.Query query, List<Candidates> sources) throws SQLException {
        try (MessageTrace _ = MessageTrace.unsampled(context.handler());
                Transaction transaction = context.queue().begin()) {
            long begin = System.nanoTime();
            List<LaneHead> heads = new ArrayList<>();
            for (Candidates candidates : sources) {
                if (heads.size() < query.limit()) {
                    addHeads(transaction.connection(), candidates, query, heads);
                }
            }
            long nanos = System.nanoTime() - begin;
            List<LaneHead> touched = heads.stream().filter(LaneHead::touched).toList();
            if (postponeTouched && !touched.isEmpty()) {
                new LaneLocks(context.inbox())
                        .postpone(touched, POSTPONEMENT_MILLIS)
                        .run(transaction.connection());
                heads.removeAll(touched);
                transaction.commit();
            } else {
                transaction.rollBack();
            }
            return new LaneScheduler.Page(heads, nanos);
        }
    }

    private void addHeads(Connection connection, Candidates candidates, LaneScheduler.Query query, List<LaneHead> heads)
            throws SQLException {
        List<Object> values = new ArrayList<>(candidates.values());
        values.add(consumer);
        values.add(POSTPONEMENT_MILLIS);
        values.add(query.reserved().stream().mapToLong(Long::longValue).toArray());
        values.add(query.suspended().stream()
                .map(each -> each.topic() + "-" + each.partition())
                .toArray(String[]::new));
        values.add(query.limit() - heads.size());
        String sql = HEADS.formatted(table, candidates.sql(), LaneHead.TOUCHED);
        IndexPlans.around(new RoundTrip().query(sql, values, row -> heads.add(head(row))))
                .run(connection);
    }

    private static LaneHead head(ResultSet row) throws SQLException {
        return new LaneHead(
                row.getObject("lane", UUID.class),
                row.getLong("seq"),
                row.getString("version"),
                new TopicPartition(row.getString("topic"), row.getInt("record_partition")),
                row.getBoolean("touched"));
    }
}
