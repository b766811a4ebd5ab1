package io.outboxcdc.operations.slot;

import io.outboxcdc.admin.internal.jdbc.Sql;
import io.outboxcdc.operations.checkpoint.AuditEvidence;
import io.outboxcdc.operations.delivery.DeliveryRule;
import io.outboxcdc.operations.delivery.Fact;
import io.outboxcdc.operations.delivery.Outcome;
import io.outboxcdc.operations.delivery.TopicCleanup;
import io.outboxcdc.operations.replay.ReplayQueue;
import io.outboxcdc.operations.replay.RowOrder;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Applies the delivery rule to the queued rows that Kafka lacks. It adds what only a recovery knows: how far the connector had come.
 * It omits the doubts about filters and dead letters, because replaying such a row duplicates no event.
 *
 * @param cleanup by aggregate type
 * @param audit the conditions of {@link AuditEvidence} for a {@link #ROW}
 * @param offsetTime the commit time in the connector's offset
 * @param contiguous whether the connector stopped at the gap, so that a delivered event vouches for those committed before it
 */
public record RemovedRecords(
        Map<String, TopicCleanup> cleanup,
        Map<Fact, String> audit,
        Optional<Instant> offsetTime,
        boolean contiguous,
        Mode mode) {

    /** Which rows are skipped besides the delivered ones, and those that the audit lists as accepted or unverified. */
    public enum Mode {
        /** No others. */
        MANUAL,
        /** Those that may or may not have been delivered. */
        SKIP_UNCERTAIN,
        /** The audit's missing events that a delivered one has overtaken. Their replay causes duplicates, so it needs an operator. */
        UNATTENDED
    }

    /**
     * Rows that are absent from Kafka.
     *
     * @param delivered those that were provably delivered before, or whose absence was accepted
     * @param uncertain those that may or may not have been
     */
    public record Counts(long delivered, long uncertain) {
        static final Counts NONE = new Counts(0, 0);
    }

    static final AuditEvidence.Row ROW =
            new AuditEvidence.Row("evidence.id", "evidence.aggregate_type", "row_xact", "written");

    /**
     * Finds the absent rows that are not simply missing, by their position {@code at} in the queue. A witness is a delivered event.
     * Only commit timestamps prove an order. The offset's time counts only as
     * far as Kafka has events, because a heartbeat can carry the worker's clock, and with a margin for the clocks of two servers.
     */
    private static final String CLASSIFY = """
            CREATE TEMPORARY TABLE absent ON COMMIT DROP AS
            WITH seen AS (SELECT id, bool_or(delivered AND in_kafka) AS delivered FROM %5$s WHERE delivered IS NOT NULL GROUP BY id),
            witness AS (
                SELECT * FROM (SELECT queued.ctid AS at, queued.*, count(*) OVER (PARTITION BY id) AS copies
                               FROM %4$s AS queued JOIN seen USING (id) WHERE delivered) AS found
                WHERE NOT ambiguous_id AND replays = 0 AND copies = 1),
            witnessed AS (
                SELECT at, bool_or(is_witness) OVER later AS superseded, max(commit_time) FILTER (WHERE is_witness) OVER later AS delivered_until
                FROM (SELECT queued.ctid AS at, queued.*, witness.at IS NOT NULL AS is_witness
                      FROM %4$s AS queued LEFT JOIN witness ON witness.at = queued.ctid
                      WHERE coalesce(queued.aggregate_id, '') IN (SELECT coalesce(aggregate_id, '') FROM witness)) AS event
                WINDOW later AS (PARTITION BY aggregate_type, aggregate_id ORDER BY %1$s)),
            evidence AS (
                SELECT queued.ctid AS at, queued.*, superseded, commit_time <= delivered_until
                    OR commit_time + interval '10 seconds' < %2$s AND commit_time < (SELECT max(commit_time) FROM witness) AS passed
                FROM %4$s AS queued LEFT JOIN witnessed ON witnessed.at = queued.ctid
                WHERE NOT EXISTS (SELECT FROM %5$s WHERE id = queued.id))
            SELECT * FROM (
                SELECT at, %3$s AS outcome, %6$s AS stays_open
                FROM evidence LEFT JOIN cleanup USING (aggregate_type), LATERAL (SELECT least(written, committed) <= expired_until AS expired) AS age
                OFFSET 0) AS classified
            WHERE stays_open OR outcome <> 'MISSING'""";

    /** Removes the skipped rows from the queue. */
    Counts skip(Connection connection, ReplayQueue queue) throws SQLException {
        if (audit.isEmpty() && cleanup.values().stream().allMatch(TopicCleanup.NONE::equals)) {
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
                            .formatted(compacted, time(type.getValue().removedUntil())),
                    type.getKey());
        }
        String newestFirst = RowOrder.COLUMNS.replace(",", " DESC,") + " DESC";
        Map<Fact, String> facts = new HashMap<>(audit);
        facts.put(Fact.PASSED, contiguous + " AND passed AND (compacted OR expired)");
        facts.put(Fact.COMPACTED, "superseded AND compacted IS NOT FALSE AND cleanup.aggregate_type IS NOT NULL");
        // Kafka cannot have removed what the connector had not reached.
        facts.put(
                Fact.REMOVED,
                "expired AND (superseded OR (coalesce(commit_time, committed) > " + time(offsetTime)
                        + ") IS NOT TRUE)");
        Sql.execute(
                connection,
                CLASSIFY.formatted(
                        newestFirst,
                        time(offsetTime),
                        DeliveryRule.sql(facts),
                        queue.table(),
                        PublishedIdTable.TABLE,
                        staysOpen()));
        Map<String, Long> counts =
                Sql.counts(connection, "SELECT outcome, count(*) FROM absent WHERE NOT stays_open GROUP BY 1");
        List<Outcome> settled = List.of(Outcome.DELIVERED, Outcome.WITHHELD);
        List<Outcome> uncertain = List.of(Outcome.NOT_AUDITABLE, Outcome.UNVERIFIED);
        List<String> skipped = Stream.concat(
                        settled.stream(), uncertain.stream().filter(each -> mode == Mode.SKIP_UNCERTAIN))
                .map(Outcome::name)
                .toList();
        queue.removeIf(
                "ctid IN (SELECT at FROM absent WHERE stays_open OR outcome" + Sql.isAnyOf(skipped, "text") + ")");
        return new Counts(sum(counts, settled), sum(counts, uncertain));
    }

    /** The condition for an older finding that the recovery leaves to the operator. Retention keeps its row meanwhile. */
    private String staysOpen() {
        String missing = mode == Mode.UNATTENDED ? audit.getOrDefault(Fact.FOUND_MISSING, "false") : "false";
        return "(%s OR superseded AND %s) IS TRUE"
                .formatted(audit.getOrDefault(Fact.FOUND_UNVERIFIED, "false"), missing);
    }

    private static long sum(Map<String, Long> counts, List<Outcome> outcomes) {
        return outcomes.stream()
                .mapToLong(each -> counts.getOrDefault(each.name(), 0L))
                .sum();
    }

    private static String time(Optional<Instant> time) {
        return time.map(Sql::timestamp).orElse("NULL::timestamptz");
    }
}
