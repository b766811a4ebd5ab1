package io.outboxcdc.operations.recovery.selection;

import io.outboxcdc.delivery.checkpoint.AuditEvidence;
import io.outboxcdc.delivery.rule.DeliveryRule;
import io.outboxcdc.delivery.rule.Fact;
import io.outboxcdc.delivery.rule.FactColumn;
import io.outboxcdc.delivery.table.Transactions;
import io.outboxcdc.operations.recovery.selection.AbsenceEvidence.ExpiredRows;
import io.outboxcdc.operations.recovery.selection.Selected.RemovedCounts;
import io.outboxcdc.operations.replay.RowOrder;
import io.outboxcdc.pipeline.postgres.Sql;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.ObjLongConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Deletes from a recovery's replay queue the rows that have no record in Kafka, and still need no replay, typically because Kafka
 * has expired or compacted the record. PostgreSQL groups the rows by the audit's facts and those that {@link #facts} adds. For each
 * {@link AbsentGroup}, the first of these cases decides:
 *
 * <ol>
 *   <li>Skip as {@code OPEN_FINDING} if the audit could not verify the row. An unattended recovery also does so if the audit found
 *       it missing, and Kafka has a later event of its aggregate. The operator decides about such a finding, and retention keeps its row.
 *   <li>Skip as {@code ACCEPTED} if an operator has accepted its absence.
 *   <li>Replay if the audit found it missing, or knows that Kafka has lost its record.
 *   <li>Skip as {@code PASSED} if the connector provably delivered it.
 *   <li>Skip as {@code VERIFIED} if the audit verified it, and its record may have expired (the fact {@code REMOVED}) or its topic is gone.
 *   <li>It is {@code UNCERTAIN} if its record may have been compacted or have expired, but nothing proves delivery. Only the mode
 *       {@code SKIP_UNCERTAIN} skips such a row.
 *   <li>Otherwise, replay.
 * </ol>
 *
 * <p>Filters and dead letters are not considered as explanations, because replaying such a row duplicates no event.
 *
 * <p>A <em>witness</em> is a queued row whose
 * record was read, and which so shows how far delivery had come.
 *
 * <p>It has no state, but works in the session's temporary tables, so only the thread that owns the session calls it:
 *
 * <ul>
 *   <li>{@code evidence}: what accounts for an event id. The kind {@code RECORD} means that its record was read from Kafka.
 *   <li>{@code pending_id}: the events that were still to be delivered, so that nothing excuses their absence.
 *   <li>{@code cleanup}: for each aggregate type, whether its topics use compaction, and up to when records may have expired.
 *   <li>{@code hold_copy}: a copy of the hold tables, which list dead letters and the events that wait for them.
 *   <li>{@code settled_id}: the delivered events that the recovery's final verification must not look for.
 *   <li>{@code removable_id}: the {@code UNCERTAIN} events, whose replay may be a duplicate and not a late arrival.
 * </ul>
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
                WINDOW later AS (PARTITION BY aggregate_type, aggregate_id ORDER BY %s))
            SELECT queued.*,
                superseded,      -- a later event of its aggregate is a witness; NULL means no
                delivered_until, -- the last commit time of those witnesses
                (SELECT max(commit_time) FROM witness) AS last_witness,
                least(written, committed) <= expired_until AS expired, -- its record may have expired; NULL means no
                CASE WHEN cleanup.aggregate_type IS NULL THEN false ELSE compacted END AS topic_uses_compaction -- NULL means unknown
            FROM queued LEFT JOIN witnessed USING (at) LEFT JOIN pg_temp.cleanup ON cleanup.aggregate_type = queued.aggregate_type
            WHERE NOT EXISTS (SELECT FROM pg_temp.evidence WHERE id = queued.id)
              AND NOT EXISTS (SELECT FROM pg_temp.pending_id WHERE id = queued.id)""".formatted(RowOrder.NEWEST_FIRST);

    /** A row without facts is missing. {@code OFFSET 0} keeps the planner from evaluating the facts twice. */
    private static final String EXPLAIN = """
            CREATE TEMPORARY TABLE explained AS
            SELECT * FROM (SELECT at, id, %s AS facts, superseded IS TRUE AS superseded FROM absent_row OFFSET 0) AS absent
            WHERE facts <> 0;
            ANALYZE pg_temp.explained""";

    private static final String GROUPS = "SELECT facts, superseded, count(*) FROM pg_temp.explained GROUP BY 1, 2";

    /** The replay itself lets Kafka compact the records that the plan has read, possibly before the verification. */
    private static final String SETTLE_COMPACTABLE = """
            INSERT INTO pg_temp.settled_id SELECT id FROM pg_temp.evidence
            WHERE id IN (SELECT id FROM queued JOIN pg_temp.cleanup USING (aggregate_type) WHERE compacted)
            GROUP BY id HAVING count(*) = 1 AND bool_and(kind = 'RECORD')""";

    /** The decision about one of the {@link #GROUPS}, which {@code condition} selects. */
    private record Decided(String condition, long rows, Optional<SkipReason> reason) {}

    /** Removes the skipped rows from the queue, and passes their numbers to {@code skipped}. */
    RemovedCounts skip(SelectionScope scope, ObjLongConsumer<SkipReason> skipped) throws SQLException {
        Connection connection = scope.connection();
        if (cleanup.isEmpty() && !auditKnowsAnyRow(connection)) {
            return RemovedCounts.NONE;
        }
        cleanup.load(connection);
        // The publication has had its present form since this transaction. It may have omitted earlier rows.
        long firstPublishedXid = PassedRange.firstPublished(scope);
        FactColumn facts = new FactColumn(facts(firstPublishedXid));
        Sql.execute(connection, ABSENT);
        Sql.execute(connection, EXPLAIN.formatted(facts.sql()));
        List<Decided> groups =
                Sql.list(connection, GROUPS, row -> decide(row.getInt(1), row.getBoolean(2), row.getLong(3)));

        Set<SkipReason> skips = EnumSet.allOf(SkipReason.class);
        if (policy.mode() != AbsencePolicy.Mode.SKIP_UNCERTAIN) {
            skips.remove(SkipReason.UNCERTAIN);
        }
        // The final verification omits the settled ids.
        Sql.execute(connection, "INSERT INTO pg_temp.settled_id SELECT id" + from(groups, Set.of(SkipReason.PASSED)));
        Sql.execute(
                connection, "INSERT INTO pg_temp.removable_id SELECT id" + from(groups, Set.of(SkipReason.UNCERTAIN)));
        Sql.execute(connection, "DELETE FROM queued WHERE at IN (SELECT at" + from(groups, skips) + ")");
        Sql.execute(connection, SETTLE_COMPACTABLE);
        Sql.execute(connection, "DROP TABLE pg_temp.explained; DROP VIEW pg_temp.absent_row");

        skips.forEach(reason -> skipped.accept(reason, count(groups, Set.of(reason))));
        Set<SkipReason> delivered = Set.of(SkipReason.PASSED, SkipReason.VERIFIED, SkipReason.ACCEPTED);
        return new RemovedCounts(count(groups, delivered), count(groups, Set.of(SkipReason.UNCERTAIN)));
    }

    private Decided decide(int facts, boolean superseded, long rows) {
        Optional<SkipReason> reason = new AbsentGroup(FactColumn.decode(facts), superseded).skipReason(policy.mode());
        return new Decided("facts = " + facts + " AND superseded = " + superseded, rows, reason);
    }

    private static String from(List<Decided> groups, Set<SkipReason> reasons) {
        return having(groups, reasons)
                .map(group -> " OR " + group.condition())
                .collect(Collectors.joining("", " FROM pg_temp.explained WHERE false", ""));
    }

    private static long count(List<Decided> groups, Set<SkipReason> reasons) {
        return having(groups, reasons).mapToLong(Decided::rows).sum();
    }

    private static Stream<Decided> having(List<Decided> groups, Set<SkipReason> reasons) {
        return groups.stream()
                .filter(group -> group.reason().filter(reasons::contains).isPresent());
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
        // A later event proves delivery only if the connector stopped at the gap, instead of continuing after it.
        boolean connectorLeftNoGap = policy.contiguous();
        String byWitness = connectorLeftNoGap ? passedBeforeWitness(firstPublishedXid) : "false";
        String byOffset = passedRange.map(RemovedRecords::passedAndCompacted).orElse("false");
        facts.put(Fact.PASSED, "(" + byWitness + ") OR (" + byOffset + ")");
        facts.put(Fact.COMPACTED, "superseded AND topic_uses_compaction IS NOT FALSE");
        // Kafka cannot have removed a record that the connector had not reached.
        facts.put(Fact.REMOVED, "expired AND (superseded OR (" + notReached() + ") IS NOT TRUE)");
        return facts;
    }

    /**
     * If the connector left no gap, it has passed a row of the publication that committed before a witness of its aggregate, or
     * before its offset. That excuses an absence only if the record can have been compacted or have expired. The offset's time counts only as far as Kafka has events, because a heartbeat can carry the worker's clock, and with
     * a margin for the clocks of two servers.
     */
    private String passedBeforeWitness(long firstPublishedXid) {
        String beforeOffset =
                "commit_time + interval '10 seconds' < " + offsetTime() + " AND commit_time < last_witness";
        return "(topic_uses_compaction OR expired) AND " + Transactions.since("row_xact", firstPublishedXid)
                + " AND (commit_time <= delivered_until OR (" + beforeOffset + "))";
    }

    /**
     * The condition that the offset covers a row, and compaction explains its absence, which takes a later record of its aggregate.
     * Held events are excluded, because the offset passes them before they are published. {@link ExpiredRows} has dealt with expiry.
     */
    private static String passedAndCompacted(PassedRange range) {
        return "superseded AND topic_uses_compaction AND " + range.contains("row_xact", "written")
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
     * The queued rows without a record in Kafka that have the same facts, and so the same fate in a recovery.
     *
     * @param superseded whether Kafka has a later event of the row's aggregate
     */
    record AbsentGroup(Set<Fact> facts, boolean superseded) {

        /** Why these rows may be skipped; empty if they must be replayed. */
        Optional<SkipReason> skipReason(AbsencePolicy.Mode mode) {
            // The operator decides about an unverified event, and about a missing one whose replay causes duplicates.
            // Retention keeps the row.
            boolean overtaken = superseded && facts.contains(Fact.FOUND_MISSING);
            if (facts.contains(Fact.FOUND_UNVERIFIED) || (overtaken && mode == AbsencePolicy.Mode.UNATTENDED)) {
                return Optional.of(SkipReason.OPEN_FINDING);
            }
            return switch (DeliveryRule.outcome(facts)) {
                case MISSING -> Optional.empty();
                case WITHHELD -> Optional.of(SkipReason.ACCEPTED); // no other fact of a queued row has that outcome
                case UNVERIFIED, NOT_AUDITABLE -> Optional.of(SkipReason.UNCERTAIN);
                case DELIVERED -> Optional.of(facts.contains(Fact.PASSED) ? SkipReason.PASSED : SkipReason.VERIFIED);
            };
        }
    }
}
