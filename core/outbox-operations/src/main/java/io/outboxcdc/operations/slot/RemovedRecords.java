package io.outboxcdc.operations.slot;

import io.outboxcdc.admin.internal.jdbc.Sql;
import io.outboxcdc.operations.replay.ReplayQueue;
import io.outboxcdc.operations.replay.RowOrder;
import io.outboxcdc.operations.verify.TopicCleanup;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;

/**
 * Distinguishes rows that never reached Kafka from rows whose records were compacted, have expired, or are hidden by ACLs.
 *
 * @param cleanup by aggregate type
 * @param offsetTime the commit time in the connector's offset
 * @param contiguous whether the connector stopped at the gap, so that a delivered event vouches for those committed before it
 * @param skipUncertain whether to also skip the rows that may be either
 */
public record RemovedRecords(
        Map<String, TopicCleanup> cleanup, Optional<Instant> offsetTime, boolean contiguous, boolean skipUncertain) {
    /**
     * Rows that are absent from Kafka.
     *
     * @param delivered those that were provably delivered before
     * @param uncertain those that may or may not have been
     */
    public record Counts(long delivered, long uncertain) {
        static final Counts NONE = new Counts(0, 0);
    }

    /**
     * Decides which absent rows were provably delivered. Only commit timestamps prove an order. The offset's time counts only as
     * far as Kafka has events, because a heartbeat can carry the worker's clock, and with a margin for the clocks of two servers.
     */
    private static final String CLASSIFY = """
            CREATE TEMPORARY TABLE absent ON COMMIT DROP AS
            WITH event AS (
                SELECT queued.ctid AS at, queued.*, seen.id IS NOT NULL AS known, seen.delivered AND NOT ambiguous_id AND replays = 0
                    AND count(*) OVER (PARTITION BY queued.id) = 1 AS witness
                FROM %4$s AS queued LEFT JOIN (SELECT id, bool_or(delivered AND in_kafka) AS delivered FROM %5$s
                    WHERE id IN (SELECT id FROM %4$s) GROUP BY id) AS seen USING (id)),
            evidence AS (
                SELECT event.*, bool_or(witness) OVER later AS superseded,
                    commit_time <= max(commit_time) FILTER (WHERE witness) OVER later
                        OR commit_time + interval '10 seconds' < %2$s
                            AND commit_time < (SELECT max(commit_time) FROM event WHERE witness) AS passed
                FROM event WINDOW later AS (PARTITION BY aggregate_type, aggregate_id ORDER BY %1$s))
            SELECT at, (%3$s AND passed AND (compacted OR expired)) IS TRUE AS delivered,
                (superseded AND (compacted IS NOT FALSE OR expired) OR expired AND (coalesce(commit_time, committed) > %2$s) IS NOT TRUE) IS TRUE AS possible
            FROM evidence JOIN cleanup USING (aggregate_type), LATERAL (SELECT least(written, committed) <= expired_until AS expired) AS age
            WHERE NOT known""";

    /** Removes the skipped rows from the queue. */
    Counts skip(Connection connection, ReplayQueue queue) throws SQLException {
        if (cleanup.values().stream().allMatch(TopicCleanup.NONE::equals)) {
            return Counts.NONE;
        }
        Sql.execute(
                connection,
                "CREATE TEMPORARY TABLE cleanup (aggregate_type text, compacted boolean, expired_until timestamptz) ON COMMIT DROP");
        for (Map.Entry<String, TopicCleanup> type : cleanup.entrySet()) {
            String compacted = switch (type.getValue().compaction()) {
                case OFF -> "false";
                case UNKNOWN -> "NULL";
                case ON -> "true";
            };
            Sql.execute(
                    connection,
                    "INSERT INTO cleanup VALUES (?, %s, %s)"
                            .formatted(compacted, time(type.getValue().unreadableUntil())),
                    type.getKey());
        }
        String newestFirst = RowOrder.COLUMNS.replace(",", " DESC,") + " DESC";
        Sql.execute(
                connection,
                CLASSIFY.formatted(newestFirst, time(offsetTime), contiguous, queue.table(), PublishedIdTable.TABLE));
        queue.removeIf("ctid IN (SELECT at FROM absent WHERE delivered OR possible AND " + skipUncertain + ")");
        return new Counts(
                Sql.number(connection, "SELECT count(*) FROM absent WHERE delivered"),
                Sql.number(connection, "SELECT count(*) FROM absent WHERE possible AND NOT delivered"));
    }

    private static String time(Optional<Instant> time) {
        return time.map(Sql::timestamp).orElse("NULL::timestamptz");
    }
}
