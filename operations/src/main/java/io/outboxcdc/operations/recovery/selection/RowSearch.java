package io.outboxcdc.operations.recovery.selection;

import io.outboxcdc.delivery.checkpoint.AuditEvidence;
import io.outboxcdc.delivery.checkpoint.Checkpoints;
import io.outboxcdc.delivery.checkpoint.VerifiedHistory;
import io.outboxcdc.delivery.rule.Rewind;
import io.outboxcdc.delivery.rule.Route;
import io.outboxcdc.delivery.rule.Routes;
import io.outboxcdc.delivery.table.MappedTable;
import io.outboxcdc.delivery.table.OutboxTables;
import io.outboxcdc.delivery.topic.EventTopics;
import io.outboxcdc.delivery.verify.Focus;
import io.outboxcdc.operations.recovery.selection.Selection.PriorEvidence;
import io.outboxcdc.operations.replay.ReplayQueue;
import io.outboxcdc.pipeline.Words;
import io.outboxcdc.pipeline.operation.ProgressLog;
import io.outboxcdc.pipeline.postgres.Sql;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Finds the rows that an incident affects, so that the other steps of a recovery reach them by id. It scans the outbox twice: for the
 * plan, and for newer rows once a slot captures all further ones. Each fallback to an earlier checkpoint adds a scan. Not thread-safe.
 */
final class RowSearch {

    private final SelectionScope scope;
    private final Connection connection;
    private final OutboxTables outbox;
    private final RecoveryKafka kafka;
    private final PriorEvidence prior;
    private final EvidenceTables known;
    private final boolean trustsCheckpoints;
    private final RowSurvey survey;
    private final AffectedRows affected;
    private final PublishedIdReader published;

    private VerifiedHistory verified = VerifiedHistory.NONE;
    private AuditEvidence evidence = AuditEvidence.none();

    private List<Route> routes = List.of();
    private EventTopics searched;
    private Set<String> offline = Set.of();

    private Optional<PassedRange> passed = Optional.empty();
    private long expired;
    private boolean scanned;
    private Optional<Selected> kept = Optional.empty();

    RowSearch(SelectionScope scope, RecoveryKafka kafka, PriorEvidence prior)
            throws SQLException, InterruptedException {
        this.scope = scope;
        this.connection = scope.connection();
        this.outbox = scope.outbox();
        this.kafka = kafka;
        this.prior = prior;
        this.searched = kafka.topics();
        this.known = new EvidenceTables(connection);
        this.survey = new RowSurvey(scope);
        this.affected = new AffectedRows(scope, kafka.progress());
        this.published = new PublishedIdReader(scope, kafka, prior.rewind());
        // A lost commit marker aborts one producer's records, even if the later record of another producer, by which a
        // checkpoint is validated, survives.
        this.trustsCheckpoints = prior.usesCheckpoints() && !new Registrations(scope).lostByKafka();
        // The audit reads no payloads, so it recognizes fewer reused ids.
        if (trustsCheckpoints && !mayHaveReusedIds() && same(kafka.topics(), EventTopics.of(outbox.pipeline()))) {
            verified =
                    validate(Checkpoints.ofCurrentRouting(connection, scope.tables(), scope.slot(), outbox.pipeline()));
        }
    }

    void relyOn(Optional<PassedRange> range) {
        passed = range;
    }

    SelectionScope scope() {
        return scope;
    }

    ProgressLog progress() {
        return kafka.progress();
    }

    boolean mayHaveReusedIds() {
        return prior.rewind().filter(Rewind::isKnown).isPresent()
                && scope.tables().stream().anyMatch(MappedTable::mayReuseIds);
    }

    /** The usable checkpoints. The comparison starts from the last one. */
    Checkpoints checkpoints() {
        return verified.checkpoints();
    }

    /** Reads Kafka, and the outbox unless that has been done. Returns the event topics that were read. */
    List<String> compare() throws SQLException, InterruptedException {
        List<String> topicsRead;
        Optional<String> listedIds = prior.listedIds();
        kept = Optional.empty();
        evidence = kafka.read(kafka.topics(), log -> {
            offline = log.offline();
            return AuditEvidence.read(connection, outbox, List.of(scope.slot()), log, trustsCheckpoints);
        });
        do {
            if (!scanned || expired > 0) {
                kafka.progress().say("reading the outbox");
                survey.scan(verified);
                if (!checkpoints().isEmpty() && evidence.listedIds().isPresent()) {
                    // Kafka may have lost their records after a checkpoint had covered them.
                    survey.add(evidence.listedIds().get());
                }
                if (!checkpoints().isEmpty() && listedIds.isPresent()) {
                    survey.add("SELECT id FROM (" + listedIds.get() + ") AS listed EXCEPT SELECT id FROM "
                            + RowSurvey.TABLE);
                }
                scanned = true;
            }
            searched = topicsOfRows();
            topicsRead = kafka.read(searched, log -> published.read(log, searched, stretchesWithRows()));
            if (listedIds.isPresent()) {
                known.addListed(listedIds.get(), scope.tables());
            }
            if (!checkpoints().isEmpty()) {
                // The audit may have accepted the dead letter of a row that was corrected or reinserted since.
                survey.add(EvidenceTables.LETTER_IDS);
            }
            kafka.progress().say("comparing " + Words.count(survey.size(), "row") + " with Kafka");
            removeCopies();
            expired = absenceEvidence().removeExpired();
        } while (!keepsCheckpoints(affected.narrow(checkpoints())) || !keepsCheckpoints(affected.find(checkpoints())));
        return topicsRead;
    }

    /** Reads what the connector has delivered since the comparison. Returns false if that must be repeated, because Kafka lost records. */
    boolean readNewRecords() throws SQLException, InterruptedException {
        long known = published.records();
        if (!keepsCheckpoints(checkpoints()) || !kafka.read(searched, log -> published.readNew(log, searched))) {
            return false;
        }
        if (published.records() > known) {
            kept = Optional.empty();
            removeCopies();
        }
        return true;
    }

    void keep(Selected selected) {
        kept = Optional.of(selected);
    }

    /** The selection among the affected rows, if it was committed and Kafka has not changed since. */
    Optional<Selected> kept() {
        return kept;
    }

    /** Counts the surveyed rows that are not among the queued candidates. */
    Map<SkipReason, Long> skippedBesides(ReplayQueue queue) throws SQLException {
        Map<SkipReason, Long> skipped = new HashMap<>(affected.countOthers(queue));
        skipped.put(SkipReason.PASSED, expired);
        return skipped;
    }

    /** Adds the rows that were committed since the first scan. Call it once the connector has stopped and the slot exists. */
    void addNewRows() throws SQLException, InterruptedException {
        survey.addNewRows();
        compareNewRows();
    }

    /** The first half of {@link #addNewRows}, which runs in the caller's snapshot and returns the rows. */
    ReplayQueue selectNewRows() throws SQLException {
        kafka.progress().say("reading the rows that were committed since the plan");
        survey.addNewRows();
        ReplayQueue rows = ReplayQueue.ofSession(connection, scope.tables(), "new_row");
        affected.select(rows, RowSurvey.NEW_IDS);
        return rows;
    }

    /** The second half of {@link #addNewRows}. */
    void compareNewRows() throws SQLException, InterruptedException {
        if (same(searched, topicsOfRows())) {
            removeCopies();
            if (keepsCheckpoints(affected.findNew(checkpoints()))) {
                return;
            }
        }
        compare();
    }

    AffectedRows affected() {
        return affected;
    }

    /**
     * Counts the queued rows that the audit has verified as delivered. Their records were not read, but after a failover the slot
     * can contain them.
     */
    void accountForVerified(ReplayQueue queue) throws SQLException {
        known.addVerified(queue, "NOT " + verified.lacks("row_xact", "written") + " AND " + affected.omit(queue));
    }

    boolean trustsCheckpoints() {
        return trustsCheckpoints;
    }

    AbsenceEvidence absenceEvidence() {
        return new AbsenceEvidence(scope, kafka, searched, routes, evidence, passed);
    }

    /** Whether verifying only the affected rows is less work than verifying all. */
    boolean savesWork() {
        return scanned || !checkpoints().isEmpty();
    }

    /** Limits the final verification to the affected rows; empty if that would exclude no row. */
    Optional<Focus> focusOnAffected() throws SQLException, InterruptedException {
        if (!scanned) {
            compare();
        }
        affected.removeSettled();
        String note =
                "Only rows that were missing, duplicated, dead-lettered or replayed were compared again. To check the order of all, and to find events without a row, run outboxctl verify.";
        if (!checkpoints().isEmpty()) {
            return Optional.of(
                    new Focus(affected::condition, checkpoints().starts(), Instant.MIN, List.of(note), prior.rewind()));
        }
        return expired > 0 || hasRows("true")
                ? Optional.of(new Focus(affected::condition, Map.of(), Instant.MIN, List.of(note), prior.rewind()))
                : Optional.empty();
    }

    private void removeCopies() throws SQLException, InterruptedException {
        routes = kafka.read(
                searched,
                log -> new Routes(outbox, kafka.topics(), log.topics(), log::isHidden)
                        .load(connection, scope.tables(), survey::types));
        known.removeCopies();
    }

    /**
     * Returns false if the scan must be repeated from an earlier checkpoint. Each call validates the checkpoints again, because Kafka
     * can lose records at any time.
     */
    private boolean keepsCheckpoints(Checkpoints candidates) throws SQLException, InterruptedException {
        VerifiedHistory usable = validate(candidates);
        scanned = !usable.isShorterThan(verified);
        verified = usable;
        return scanned;
    }

    private VerifiedHistory validate(Checkpoints candidates) throws SQLException, InterruptedException {
        return candidates.isEmpty()
                ? VerifiedHistory.NONE
                : kafka.read(kafka.topics(), log -> VerifiedHistory.of(candidates, log, kafka.topics()));
    }

    private List<VerifiedHistory.Stretch> stretchesWithRows() throws SQLException {
        List<VerifiedHistory.Stretch> stretches = new ArrayList<>();
        for (VerifiedHistory.Stretch stretch : verified.stretches()) {
            if (stretch.until().isEmpty() || hasRows(stretch.contains().apply("xact", "written"))) {
                stretches.add(stretch);
            }
        }
        return stretches;
    }

    private boolean hasRows(String condition) throws SQLException {
        return Sql.isTrue(connection, "EXISTS (SELECT FROM " + RowSurvey.TABLE + " WHERE own AND " + condition + ")");
    }

    private EventTopics topicsOfRows() throws SQLException {
        return outbox.narrow(connection, kafka.topics().avoiding(offline), false, survey::types);
    }

    private static boolean same(EventTopics one, EventTopics other) {
        return one.events().pattern().equals(other.events().pattern())
                && one.deadLetters().equals(other.deadLetters());
    }
}
