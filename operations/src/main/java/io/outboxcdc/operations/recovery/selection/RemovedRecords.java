package io.outboxcdc.operations.recovery.selection;

import io.outboxcdc.delivery.checkpoint.AuditEvidence;
import io.outboxcdc.delivery.rule.DeliveryRule;
import io.outboxcdc.delivery.rule.Fact;
import io.outboxcdc.delivery.table.Transactions;
import io.outboxcdc.operations.replay.RowOrder;
import io.outboxcdc.pipeline.postgres.Sql;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.ObjLongConsumer;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/**
 * Deletes from a recovery's replay queue the rows that have no record in Kafka, and still need no replay, typically because Kafka
 * has expired or compacted the record. {@link DeliveryRule} decides, from the audit's facts and from those that {@link #facts} adds.
 * Filters and dead letters are not considered as explanations, because replaying such a row duplicates no event.
 *
 * <p>A row is <em>passed</em> if the connector provably delivered it before it stopped. A <em>witness</em> is a queued row whose
 * record was read, and which so shows how far delivery had come.
 *
 * <p>It has no state, but works in the session's temporary tables, so only the thread that owns the session calls it.
 *
 * @param audit the conditions of {@link AuditEvidence} for a {@link #ROW}
 * @param passedRange the transactions that the connector's offset records as passed
 */
record RemovedRecords(
        CleanupTable cleanup, Map<Fact, String> audit, AbsencePolicy policy, Optional<PassedRange> passedRange) {
    static final RemovedRecords NONE = new RemovedRecords(
            CleanupTable.EMPTY, Map.of(), AbsencePolicy.of(AbsencePolicy.Mode.REPLAY_ALL), Optional.empty());
    static final AuditEvidence.Row ROW =
            new AuditEvidence.Row("absent_row.id", "absent_row.aggregate_type", "row_xact", "written");

    /**
     * The queued rows that nothing has accounted for. The queue, {@code queued}, has these columns among others: {@code at}
     * identifies a row, {@code row_xact} and {@code commit_time} are its transaction and commit time (NULL if unknown), and
     * {@code written} and {@code committed} estimate when its event was first created and committed, before any reinsertion.
     */
    private static final String ABSENT = """
            CREATE TEMPORARY VIEW absent_row AS
            WITH witness AS ( -- A record proves nothing about a row that shares its id, or was replayed.
                SELECT * FROM (SELECT *, count(*) OVER (PARTITION BY id) AS copies FROM queued
                               WHERE id IN (SELECT id FROM pg_temp.evidence WHERE kind = 'RECORD')) AS found
                WHERE NOT ambiguous_id AND replays = 0 AND copies = 1),
            witnessed AS ( -- The window is sorted newest first, so it has the later events of the same aggregate.
                SELECT at, bool_or(is_witness) OVER later AS superseded, max(commit_time) FILTER (WHERE is_witness) OVER later AS delivered_until
                FROM (SELECT queued.*, witness.at IS NOT NULL AS is_witness FROM queued LEFT JOIN witness ON witness.at = queued.at
                      WHERE coalesce(queued.aggregate_id, '') IN (SELECT coalesce(aggregate_id, '') FROM witness)) AS event
                WINDOW later AS (PARTITION BY aggregate_type, aggregate_id ORDER BY %s DESC))
            SELECT queued.*,
                superseded,      -- a later event of its aggregate is a witness; NULL means no
                delivered_until, -- the last commit time of those witnesses
                (SELECT max(commit_time) FROM witness) AS last_witness,
                least(written, committed) <= expired_until AS expired, -- its record may have expired; NULL means no
                CASE WHEN cleanup.aggregate_type IS NULL THEN false ELSE compacted END AS compacted -- NULL means unknown
            FROM queued LEFT JOIN witnessed USING (at) LEFT JOIN pg_temp.cleanup ON cleanup.aggregate_type = queued.aggregate_type
            WHERE NOT EXISTS (SELECT FROM pg_temp.evidence WHERE id = queued.id)
              AND NOT EXISTS (SELECT FROM pg_temp.pending_id WHERE id = queued.id)""".formatted(RowOrder.COLUMNS.replace(",", " DESC,"));

    private static final String VERDICT =
            "CREATE TEMPORARY VIEW absence_verdict AS SELECT at, id, %s AS outcome, %s AS passed, %s AS stays_open FROM absent_row OFFSET 0";

    /** Gives each row that may be skipped its {@link SkipReason}. The final verification omits the ids in {@code settled_id}. */
    private static final String EXPLAIN = """
            CREATE TEMPORARY TABLE explained AS
            SELECT at, id, CASE WHEN stays_open THEN 'OPEN_FINDING'
                                WHEN outcome = 'WITHHELD' THEN 'ACCEPTED' -- no other fact here has that outcome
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

    /** Removes the skipped rows from the queue, and passes their numbers to {@code skipped}. */
    RemovedCounts skip(SelectionScope scope, ObjLongConsumer<SkipReason> skipped) throws SQLException {
        Connection connection = scope.connection();
        if (cleanup.isEmpty() && !auditKnowsAnyRow(connection)) {
            return RemovedCounts.NONE;
        }
        cleanup.load(connection);
        Map<Fact, String> facts = facts(PassedRange.firstPublished(scope));
        Sql.execute(connection, ABSENT);
        Sql.execute(connection, VERDICT.formatted(DeliveryRule.sql(facts), facts.get(Fact.PASSED), staysOpen()));
        Sql.execute(connection, EXPLAIN);
        Map<String, Long> counts =
                Sql.counts(connection, "SELECT reason, count(*) FROM pg_temp.explained GROUP BY reason");
        boolean skipsUncertain = policy.mode() == AbsencePolicy.Mode.SKIP_UNCERTAIN;
        String skippedRows = "SELECT at FROM pg_temp.explained WHERE reason <> 'UNCERTAIN' OR ?";
        Sql.execute(connection, "DELETE FROM queued WHERE at IN (" + skippedRows + ")", skipsUncertain);
        Sql.execute(connection, SETTLE_COMPACTABLE);
        Sql.execute(connection, "DROP TABLE pg_temp.explained; DROP VIEW pg_temp.absent_row CASCADE");
        ToLongFunction<SkipReason> rows = reason -> counts.getOrDefault(reason.name(), 0L);
        for (SkipReason reason : SkipReason.values()) {
            if (reason != SkipReason.UNCERTAIN || skipsUncertain) {
                skipped.accept(reason, rows.applyAsLong(reason));
            }
        }
        Stream<SkipReason> delivered = Stream.of(SkipReason.PASSED, SkipReason.VERIFIED, SkipReason.ACCEPTED);
        return new RemovedCounts(delivered.mapToLong(rows).sum(), rows.applyAsLong(SkipReason.UNCERTAIN));
    }

    /** One scan, which spares a large outage the evaluation of the whole rule. */
    private boolean auditKnowsAnyRow(Connection connection) throws SQLException {
        String anyFact = "(" + String.join(") OR (", audit.values()) + ")";
        return !audit.isEmpty()
                && Sql.isTrue(connection, "EXISTS (SELECT FROM queued AS absent_row WHERE " + anyFact + ")");
    }

    /** The condition on an {@code absent_row} for each fact. The rule treats NULL as false. */
    private Map<Fact, String> facts(long firstPublishedXid) {
        Map<Fact, String> facts = new HashMap<>(audit);
        String byWitness = policy.contiguous() ? passedBeforeWitness(firstPublishedXid) : "false";
        String byOffset = passedRange.map(RemovedRecords::passedAndCompacted).orElse("false");
        facts.put(Fact.PASSED, "(" + byWitness + ") OR (" + byOffset + ")");
        facts.put(Fact.COMPACTED, "superseded AND compacted IS NOT FALSE");
        // Kafka cannot have removed a record that the connector had not reached.
        facts.put(Fact.REMOVED, "expired AND (superseded OR (" + notReached() + ") IS NOT TRUE)");
        return facts;
    }

    /**
     * If the connector left no gap, it has passed a published row that committed before a witness of its aggregate, or before its
     * offset. The offset's time counts only as far as Kafka has events, because a heartbeat can carry the worker's clock, and with
     * a margin for the clocks of two servers.
     */
    private String passedBeforeWitness(long firstPublishedXid) {
        String beforeOffset =
                "commit_time + interval '10 seconds' < " + offsetTime() + " AND commit_time < last_witness";
        return "(compacted OR expired) AND " + Transactions.since("row_xact", firstPublishedXid)
                + " AND (commit_time <= delivered_until OR (" + beforeOffset + "))";
    }

    /** Compaction removes a record only for a later one. A held event has none. {@link ExpiredRows} has dealt with expiry. */
    private static String passedAndCompacted(PassedRange range) {
        return "superseded AND compacted AND " + range.contains("row_xact", "written")
                + " AND NOT EXISTS (SELECT FROM pg_temp.hold_copy WHERE id = absent_row.id)";
    }

    /** The condition that a row is newer than the connector's offset: by its time, or by its transaction id if it has no commit time. */
    private String notReached() {
        String byXid = passedRange
                .map(range -> range.isTooRecent("row_xact", "written"))
                .orElse("false");
        return "coalesce(commit_time, committed) > " + offsetTime() + " OR (commit_time IS NULL AND " + byXid + ")";
    }

    private String offsetTime() {
        return policy.offsetTime().map(Sql::timestamp).orElse("NULL::timestamptz");
    }

    /**
     * The condition for an audit finding that the recovery leaves to the operator: an unverified event, or in an unattended recovery
     * a missing one that a later event has overtaken, whose replay causes duplicates. Retention keeps its row meanwhile.
     */
    private String staysOpen() {
        boolean unattended = policy.mode() == AbsencePolicy.Mode.UNATTENDED;
        String missing = unattended ? audit.getOrDefault(Fact.FOUND_MISSING, "false") : "false";
        String unverified = audit.getOrDefault(Fact.FOUND_UNVERIFIED, "false");
        return "(" + unverified + " OR (superseded AND " + missing + ")) IS TRUE";
    }
}
