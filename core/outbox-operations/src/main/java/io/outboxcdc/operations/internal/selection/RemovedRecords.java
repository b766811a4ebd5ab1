package io.outboxcdc.operations.internal.selection;

import io.outboxcdc.admin.internal.jdbc.Sql;
import io.outboxcdc.operations.checkpoint.AuditEvidence;
import io.outboxcdc.operations.delivery.DeliveryRule;
import io.outboxcdc.operations.delivery.Fact;
import io.outboxcdc.operations.replay.RowOrder;
import io.outboxcdc.operations.table.Transactions;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.ObjLongConsumer;
import java.util.stream.Stream;

/**
 * Applies the delivery rule to the queued rows that Kafka lacks. It adds what only a recovery knows: how far the connector had come.
 * It omits the doubts about filters and dead letters, because replaying such a row duplicates no event.
 *
 * @param audit the conditions of {@link AuditEvidence} for a {@link #ROW}
 */
record RemovedRecords(
        CleanupTable cleanup, Map<Fact, String> audit, AbsencePolicy policy, Optional<PassedRange> passed) {
    static final RemovedRecords NONE = new RemovedRecords(
            CleanupTable.EMPTY, Map.of(), AbsencePolicy.of(AbsencePolicy.Mode.REPLAY_ALL), Optional.empty());
    static final AuditEvidence.Row ROW =
            new AuditEvidence.Row("absent_row.id", "absent_row.aggregate_type", "row_xact", "written");

    /** The queued rows without evidence, with what later events say about them. A witness is an event whose record was read. */
    private static final String ABSENT = """
            CREATE TEMPORARY VIEW absent_row AS
            WITH witness AS (
                SELECT * FROM (SELECT *, count(*) OVER (PARTITION BY id) AS copies FROM queued
                               WHERE id IN (SELECT id FROM pg_temp.evidence WHERE kind = 'RECORD')) AS found
                WHERE NOT ambiguous_id AND replays = 0 AND copies = 1),
            witnessed AS (
                SELECT at, bool_or(is_witness) OVER later AS superseded, max(commit_time) FILTER (WHERE is_witness) OVER later AS delivered_until
                FROM (SELECT queued.*, witness.at IS NOT NULL AS is_witness FROM queued LEFT JOIN witness ON witness.at = queued.at
                      WHERE coalesce(queued.aggregate_id, '') IN (SELECT coalesce(aggregate_id, '') FROM witness)) AS event
                WINDOW later AS (PARTITION BY aggregate_type, aggregate_id ORDER BY %s DESC))
            SELECT queued.*, superseded, delivered_until, (SELECT max(commit_time) FROM witness) AS last_witness,
                least(written, committed) <= expired_until AS expired,
                CASE WHEN cleanup.aggregate_type IS NULL THEN false ELSE compacted END AS compacted
            FROM queued LEFT JOIN witnessed USING (at) LEFT JOIN pg_temp.cleanup ON cleanup.aggregate_type = queued.aggregate_type
            WHERE NOT EXISTS (SELECT FROM pg_temp.evidence WHERE id = queued.id)
              AND NOT EXISTS (SELECT FROM pg_temp.pending_id WHERE id = queued.id)""".formatted(RowOrder.COLUMNS.replace(",", " DESC,"));

    /**
     * Commit timestamps prove that a row precedes a witness. The offset's time counts only as far as Kafka has events, because a
     * heartbeat can carry the worker's clock, and with a margin for the clocks of two servers.
     */
    private static final String BEFORE_WITNESS = """
            (compacted OR expired) AND %s
                AND (commit_time <= delivered_until OR commit_time + interval '10 seconds' < %s AND commit_time < last_witness)""";

    /** Compaction removes a record only for a later one. {@link ExpiredRows} has dealt with expiry. */
    private static final String PASSED_AND_COMPACTED =
            " OR superseded AND compacted AND %s AND NOT EXISTS (SELECT FROM pg_temp.hold_copy WHERE id = absent_row.id)";

    /** Kafka cannot have removed what the connector had not reached. */
    private static final String MAY_BE_REMOVED =
            "expired AND (superseded OR (coalesce(commit_time, committed) > %s OR commit_time IS NULL AND %s) IS NOT TRUE)";

    private static final String VERDICT =
            "CREATE TEMPORARY VIEW absence_verdict AS SELECT at, id, %s AS outcome, %s AS passed, %s AS stays_open FROM absent_row OFFSET 0";

    private static final String EXPLAIN = """
            CREATE TEMPORARY TABLE explained AS
            SELECT at, id, CASE WHEN stays_open THEN 'OPEN_FINDING'
                                WHEN outcome = 'WITHHELD' THEN 'ACCEPTED'
                                WHEN outcome <> 'DELIVERED' THEN 'UNCERTAIN'
                                WHEN passed THEN 'PASSED'
                                ELSE 'VERIFIED' END AS reason
            FROM pg_temp.absence_verdict WHERE stays_open OR outcome <> 'MISSING';
            ANALYZE pg_temp.explained;
            INSERT INTO pg_temp.settled_id SELECT id FROM pg_temp.explained WHERE reason = 'PASSED'""";

    /** The replay itself lets Kafka compact the records that the plan has read, possibly before the verification. */
    private static final String SETTLE_COMPACTABLE = """
            INSERT INTO pg_temp.settled_id SELECT id FROM pg_temp.evidence
            WHERE id IN (SELECT id FROM queued JOIN pg_temp.cleanup USING (aggregate_type) WHERE compacted)
            GROUP BY id HAVING count(*) = 1 AND bool_and(kind = 'RECORD')""";

    private static final String REMOVE =
            "DELETE FROM queued WHERE at IN (SELECT at FROM pg_temp.explained WHERE reason <> 'UNCERTAIN' OR ?)";

    /** Removes the skipped rows from the queue, and passes their numbers to {@code skipped}. */
    RemovedCounts skip(SelectionScope scope, ObjLongConsumer<SkipReason> skipped) throws SQLException {
        if (cleanup.isEmpty() && !auditKnowsAnyRow(scope.connection())) {
            return RemovedCounts.NONE;
        }
        Connection connection = scope.connection();
        cleanup.load(connection);
        Map<Fact, String> facts = facts(Transactions.since("row_xact", PassedRange.firstPublished(scope)));
        Sql.execute(connection, ABSENT);
        Sql.execute(connection, VERDICT.formatted(DeliveryRule.sql(facts), facts.get(Fact.PASSED), staysOpen()));
        Sql.execute(connection, EXPLAIN);
        Map<String, Long> counts =
                Sql.counts(connection, "SELECT reason, count(*) FROM pg_temp.explained GROUP BY reason");
        boolean skipsUncertain = policy.mode() == AbsencePolicy.Mode.SKIP_UNCERTAIN;
        Sql.execute(connection, REMOVE, skipsUncertain);
        Sql.execute(connection, SETTLE_COMPACTABLE);
        Sql.execute(connection, "DROP TABLE pg_temp.explained; DROP VIEW pg_temp.absent_row CASCADE");
        for (SkipReason reason : SkipReason.values()) {
            if (reason != SkipReason.UNCERTAIN || skipsUncertain) {
                skipped.accept(reason, sum(counts, reason));
            }
        }
        return new RemovedCounts(
                sum(counts, SkipReason.PASSED, SkipReason.VERIFIED, SkipReason.ACCEPTED),
                sum(counts, SkipReason.UNCERTAIN));
    }

    /** One scan, which spares a large outage the evaluation of the whole rule. */
    private boolean auditKnowsAnyRow(Connection connection) throws SQLException {
        return !audit.isEmpty()
                && Sql.isTrue(
                        connection,
                        "EXISTS (SELECT FROM queued AS absent_row WHERE (" + String.join(") OR (", audit.values())
                                + "))");
    }

    private Map<Fact, String> facts(String published) {
        String offsetTime = policy.offsetTime().map(Sql::timestamp).orElse("NULL::timestamptz");
        Map<Fact, String> facts = new HashMap<>(audit);
        facts.put(
                Fact.PASSED,
                (policy.contiguous() ? BEFORE_WITNESS.formatted(published, offsetTime) : "false")
                        + passed.map(range -> PASSED_AND_COMPACTED.formatted(range.contains("row_xact", "written")))
                                .orElse(""));
        facts.put(Fact.COMPACTED, "superseded AND compacted IS NOT FALSE");
        facts.put(
                Fact.REMOVED,
                MAY_BE_REMOVED.formatted(
                        offsetTime,
                        passed.map(range -> range.precedes("row_xact", "written"))
                                .orElse("false")));
        return facts;
    }

    /** The condition for an older finding that the recovery leaves to the operator. Retention keeps its row meanwhile. */
    private String staysOpen() {
        String missing = policy.mode() == AbsencePolicy.Mode.UNATTENDED
                ? audit.getOrDefault(Fact.FOUND_MISSING, "false")
                : "false";
        return "(%s OR superseded AND %s) IS TRUE"
                .formatted(audit.getOrDefault(Fact.FOUND_UNVERIFIED, "false"), missing);
    }

    private static long sum(Map<String, Long> counts, SkipReason... reasons) {
        return Stream.of(reasons)
                .mapToLong(reason -> counts.getOrDefault(reason.name(), 0L))
                .sum();
    }
}
