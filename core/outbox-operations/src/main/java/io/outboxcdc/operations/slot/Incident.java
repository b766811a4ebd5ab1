package io.outboxcdc.operations.slot;

import io.outboxcdc.admin.internal.jdbc.Sql;
import io.outboxcdc.admin.internal.state.Words;
import io.outboxcdc.admin.model.Shard;
import io.outboxcdc.operations.ProgressLog;
import io.outboxcdc.operations.checkpoint.AuditEvidence;
import io.outboxcdc.operations.checkpoint.Checkpoints;
import io.outboxcdc.operations.checkpoint.VerifiedHistory;
import io.outboxcdc.operations.delivery.Route;
import io.outboxcdc.operations.delivery.Routes;
import io.outboxcdc.operations.replay.ReplayQueue;
import io.outboxcdc.operations.replay.RowOrder;
import io.outboxcdc.operations.replay.RowSurvey;
import io.outboxcdc.operations.table.MappedTable;
import io.outboxcdc.operations.table.OutboxTables;
import io.outboxcdc.operations.topic.EventTopics;
import io.outboxcdc.operations.verify.Focus;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * Finds the rows that an incident affects, so that the other steps of a recovery reach them by id. It scans the outbox twice: for the
 * plan, and for newer rows once a slot captures all further ones. Each fallback to an earlier checkpoint adds a scan. Not thread-safe.
 */
public final class Incident {

    private final Connection connection;
    private final String slot;
    private final OutboxTables outbox;
    private final RecoveryKafka kafka;
    private final Optional<Instant> since;
    private final RowSurvey survey;
    private final AffectedRows affected;
    private final PublishedIdReader published;
    private Optional<String> listedIds = Optional.empty();
    private VerifiedHistory verified = VerifiedHistory.NONE;
    private AuditEvidence evidence = AuditEvidence.none();
    private boolean trustsCheckpoints;
    private List<Route> routes = List.of();
    private EventTopics searched;
    private Set<String> offline = Set.of();

    private boolean scanned;
    private boolean selected;

    /** Uses a connection in auto-commit mode. {@code since} and {@code oldestOpen} are those of {@link MissingEvents}. */
    public Incident(
            Connection connection,
            String slot,
            OutboxTables outbox,
            RecoveryKafka kafka,
            Optional<Instant> since,
            long oldestOpen)
            throws SQLException {
        List<MappedTable> tables = outbox.selected(connection);
        this.connection = connection;
        this.slot = slot;
        this.outbox = outbox;
        this.kafka = kafka;
        this.since = since;
        this.searched = kafka.topics();
        Function<RowOrder, String> own = order -> since.map(
                        time -> MissingEvents.isCandidate(order, slot, time, oldestOpen))
                .orElse(Shard.of(slot).filter() + " AND " + order.table().published());
        this.survey = new RowSurvey(connection, tables, own);
        this.affected = new AffectedRows(connection, tables, own, kafka.progress());
        this.published = new PublishedIdReader(connection, kafka.progress());
    }

    /** Takes over the unpublished events of an earlier recovery's list, whatever a checkpoint says about them. */
    void resume(String unpublishedIds) {
        listedIds = Optional.of(unpublishedIds);
    }

    ProgressLog progress() {
        return kafka.progress();
    }

    /**
     * Leaves out what the audit has verified, unless it read other topics. Call it before the first comparison.
     *
     * <p>No checkpoint is used once a task has found that Kafka lost data. A lost commit marker aborts one producer's records, even if
     * the later record of another producer, by which a checkpoint is validated, survives.
     */
    public void useCheckpoints(String slot) throws SQLException, InterruptedException {
        trustsCheckpoints =
                !SlotRegistry.of(connection, slot, outbox.routed(connection)).lostByKafka();
        Checkpoints all =
                Checkpoints.ofCurrentRouting(connection, outbox.selected(connection), slot, outbox.pipeline());
        if (trustsCheckpoints && !all.isEmpty() && same(kafka.topics(), EventTopics.of(outbox.pipeline()))) {
            verified = validate(all);
        }
    }

    /** The usable checkpoints. The comparison starts from the last one. */
    public Checkpoints checkpoints() {
        return verified.checkpoints();
    }

    /** Reads Kafka, and the outbox unless that has been done. Returns the event topics that were read. */
    List<String> compare() throws SQLException, InterruptedException {
        List<String> topicsRead;
        selected = false;
        evidence = kafka.read(kafka.topics(), log -> {
            offline = log.offline();
            return AuditEvidence.read(connection, outbox, List.of(slot), log, trustsCheckpoints);
        });
        do {
            if (!scanned) {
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
            topicsRead = kafka.read(searched, log -> published.read(log, searched, stretchesWithRows(), since));
            if (listedIds.isPresent()) {
                PublishedIdTable.addListed(connection, listedIds.get());
            }
            if (!checkpoints().isEmpty()) {
                // The audit may have accepted the dead letter of a row that was corrected or reinserted since.
                survey.add(PublishedIdTable.LETTER_IDS);
            }
            kafka.progress().say("comparing " + Words.count(survey.size(), "row") + " with Kafka");
            removeCopies();
        } while (!keepsCheckpoints(affected.find(checkpoints())));
        return topicsRead;
    }

    /** Reads what the connector has delivered since the comparison. Returns false if that must be repeated, because Kafka lost records. */
    boolean readNewRecords() throws SQLException, InterruptedException {
        long known = published.records();
        if (!keepsCheckpoints(checkpoints()) || !kafka.read(searched, log -> published.readNew(log, searched))) {
            return false;
        }
        if (published.records() > known) {
            selected = false;
            removeCopies();
        }
        return true;
    }

    void markSelected() {
        selected = true;
    }

    /** Whether the affected rows were reduced to the missing events, and Kafka has not changed since. */
    boolean isSelected() {
        return selected;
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
        ReplayQueue rows = ReplayQueue.ofSession(connection, outbox.selected(connection), "new_row");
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
        PublishedIdTable.addDelivered(
                connection, queue, "NOT " + verified.lacks("row_xact", "written") + " AND " + affected.omit(queue));
    }

    boolean trustsCheckpoints() {
        return trustsCheckpoints;
    }

    /** What explains the absence of surveyed rows. The other arguments are those of {@link RemovedRecords}. */
    public RemovedRecords removedRecords(Optional<Instant> offsetTime, boolean contiguous, RemovedRecords.Mode mode)
            throws SQLException, InterruptedException {
        return absenceEvidence().removedRecords(offsetTime, contiguous, mode);
    }

    AbsenceEvidence absenceEvidence() throws SQLException {
        return new AbsenceEvidence(kafka, searched, outbox.selected(connection), routes, evidence);
    }

    /** Whether verifying only the affected rows is less work than verifying all. */
    boolean savesWork() {
        return scanned || !checkpoints().isEmpty();
    }

    /** Limits the final verification to the affected rows; empty if that would exclude no row. */
    Optional<Focus> rest() throws SQLException, InterruptedException {
        if (!scanned) {
            compare();
        }
        String note =
                "Only rows that were missing, duplicated, dead-lettered or replayed were compared again. To check the order of all, run outboxctl verify.";
        if (!checkpoints().isEmpty()) {
            return Optional.of(new Focus(affected::condition, checkpoints().starts(), Instant.MIN, List.of(note)));
        }
        return hasRows("true")
                ? Optional.of(new Focus(affected::condition, Map.of(), Instant.MIN, List.of(note)))
                : Optional.empty();
    }

    private void removeCopies() throws SQLException, InterruptedException {
        routes = kafka.read(
                searched,
                log -> new Routes(outbox, kafka.topics(), log.topics(), log::isHidden)
                        .load(connection, outbox.selected(connection), survey::types));
        PublishedIdTable.removeCopies(connection);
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
