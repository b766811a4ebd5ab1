package io.outboxcdc.delivery.verify;

import io.outboxcdc.delivery.checkpoint.AuditEvidence;
import io.outboxcdc.delivery.ledger.Finding.Kind;
import io.outboxcdc.delivery.ledger.Settlement;
import io.outboxcdc.delivery.ledger.Tally;
import io.outboxcdc.delivery.rule.ReusedIds;
import io.outboxcdc.delivery.rule.Rewind;
import io.outboxcdc.delivery.rule.Routes;
import io.outboxcdc.delivery.rule.TopicCleanup;
import io.outboxcdc.delivery.table.MappedTable;
import io.outboxcdc.delivery.verify.OutboxDatabase.RowsRead;
import io.outboxcdc.pipeline.model.Destination;
import io.outboxcdc.pipeline.operation.ProgressLog;
import org.apache.kafka.common.TopicPartition;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * One comparison of the outbox with Kafka. It reads the rows in one snapshot, waits until the slots confirm a position after them,
 * then reads the topics to their ends. A confirmed row without a record is therefore not in flight. Records written after the
 * start are not expected to have a row. One thread runs it once, because it advances the {@code log}.
 *
 * @param focus the rows to compare, and the offsets at which to start
 * @param inRecovery whether a recovery has already found the events of the rows outside the focus
 */
record VerificationPass(
        VerifyOptions options, KafkaTopicLog log, Focus focus, AuditEvidence audit, boolean inRecovery) {

    /** {@code needsAllRecords} is whether records that the pass did not read could change its report. */
    record Result(VerifyResult report, boolean needsAllRecords) {}

    Result run(OutboxDatabase database, FindingSink sink, ProgressLog progress)
            throws SQLException, InterruptedException {
        Connection connection = database.connection();
        List<MappedTable> tables = options.tables().selectedIfAny(connection);
        log.include(database.topics(focus, log.offline()));
        Routes routes = new Routes(options.tables(), options.topics(), log.topics(), log::isHidden);
        try (Comparison comparison = new Comparison(
                options, sink, routes, () -> TopicCleanup.read(log, log.names(), audit.search(), tables))) {
            Map<TopicPartition, Long> endsBefore = log.ends();
            Map<TopicPartition, Long> beginningsBefore = log.beginnings();
            RowsRead rows = database.readInto(comparison, audit, focus);
            // The snapshot may contain the first row of a new aggregate type.
            log.include(database.topics(focus, log.offline()));

            SlotScope scope = SlotScope.read(connection, options, rows);
            DeliveryState slots = scope.await(connection, rows, options.grace(), progress);
            // Without a slot, nothing rules out a failover or restore, after which ids can be reused.
            Optional<Rewind> rewind = slots == DeliveryState.MISSING ? Optional.of(Rewind.POSSIBLE) : focus.rewind();
            comparison.readWithheld(connection, rows.tables(), rows.beforeXid(), rewind);
            Set<TopicPartition> open = log.outlastingTransactions(topic -> awaitsTransactions(topic, comparison));
            List<String> detached = DetachedPartitions.read(connection, rows.tables(), options);

            if (log.ends().isEmpty() && rows.rows() > comparison.filtered() && !mayHaveNoTopic(slots)) {
                throw new CannotVerifyException(
                        "No topic matches " + options.topics()
                                + ". Check --topics and --dead-letter-topic, and that the Kafka user has the DESCRIBE and READ ACLs on them.");
            }
            readRecords(comparison, rows, endsBefore);

            progress.say("comparing");
            // An open transaction may hide any record, so no row counts as lost meanwhile.
            long lostUntil = open.isEmpty() ? lostUntilMicros(slots, rows) : Long.MIN_VALUE;
            Settlement settlement = new Settlement(lostUntil, comparesEveryRow());
            Comparison.Result result = comparison.evaluate(settlement, Set.of(), sink);
            List<String> notes = new Notes(options, rows, result, inRecovery).all(scope, slots, detached, open, log);
            boolean readEverything =
                    open.isEmpty() && detached.isEmpty() && rows.absentTypes().isEmpty();
            VerifyResult report = report(result, rows, slots, notes, readEverything);
            return new Result(report, needsAllRecords(result.tally(), comparison, beginningsBefore));
        }
    }

    /** An open producer transaction hides later records. That matters in the dead-letter topics and in the rows' own topics. */
    private boolean awaitsTransactions(String topic, Comparison comparison) {
        return !options.readUncommitted() && isExpected(topic, comparison);
    }

    private boolean isExpected(String topic, Comparison comparison) {
        return Destination.matches(options.topics().deadLetters(), topic) || comparison.mayBeDestination(topic);
    }

    /**
     * Reads the topics. For a single row, any topic other than the expected ones can only have a rerouted dead letter, so those
     * are read only if the event was not found.
     */
    private void readRecords(Comparison comparison, RowsRead rows, Map<TopicPartition, Long> endsBefore)
            throws SQLException {
        boolean singleRow = options.eventId().isPresent() && rows.rows() == 1;
        Predicate<String> first = topic -> !singleRow || isExpected(topic, comparison);
        log.read(first, options.readSince(), focus.offsets(), batch -> comparison.addRecords(batch, endsBefore));
        if (singleRow && !comparison.foundEvent()) {
            log.read(
                    first.negate(),
                    options.readSince(),
                    focus.offsets(),
                    batch -> comparison.addRecords(batch, endsBefore));
        }
    }

    /** Whether it can be right that no topic exists. Otherwise the options or the ACLs are wrong. */
    private boolean mayHaveNoTopic(DeliveryState slots) {
        boolean mayBeFirstEvent = options.eventId().isPresent() && slots == DeliveryState.BEHIND;
        // Audited rows may predate a change of routing, after which no topic exists until the next event.
        boolean isAudited = audit.vouches() || audit.listedIds().isPresent() || focus.skipsRecords();
        return mayBeFirstEvent || isAudited;
    }

    /** The creation time up to which a row without a record counts as lost rather than pending. */
    private long lostUntilMicros(DeliveryState slots, RowsRead rows) {
        return switch (slots) {
            case RELAYED -> Long.MAX_VALUE;
            // Rows that the relay has yet to publish have the time UNPUBLISHED. They stay pending, and no others do.
            case CONFIRMED, RELAYING -> OutboxColumns.UNPUBLISHED - 1;
            case BEHIND, ELSEWHERE -> Long.MIN_VALUE;
            case MISSING -> rows.readAt().minus(options.grace()).toEpochMilli() * 1_000;
        };
    }

    private boolean comparesEveryRow() {
        return options.wholeTable() && !inRecovery;
    }

    /** Adds the last notes, and decides whether the check is complete. An incomplete one cannot be clean. */
    private VerifyResult report(
            Comparison.Result result, RowsRead rows, DeliveryState slots, List<String> notes, boolean readEverything) {
        Tally tally = result.tally();
        // Some records may be those of earlier rows with the same id. A recovery has already decided about them.
        boolean hasUnprovenIds = result.unproven() > 0 && !inRecovery;
        if (hasUnprovenIds) {
            notes.add(ReusedIds.describeUnproven(result.unproven()));
        }
        notes.addAll(focus.notes());
        // If tables share ids, an event of one table can be mistaken for the redrive of another table's dead letter.
        boolean isAmbiguous = hasUnprovenIds || (rows.idsMayClash() && tally.sentAgain() > 0);
        boolean complete = readEverything && !isAmbiguous && !orderByHasNoEffect(tally);
        return new VerifyResult(
                rows.tableNames(),
                tally,
                log.records(),
                result.withoutId(),
                log.names(),
                slots,
                rows.order(),
                complete,
                notes,
                result.absences().held(),
                inRecovery,
                comparesEveryRow());
    }

    /** A misspelt or constant {@code --order-by} orders no events, and must not produce a clean result. */
    private boolean orderByHasNoEffect(Tally tally) {
        boolean requested = options.orderBy().isPresent() && !(options.orderBy().get() instanceof OrderSource.None);
        return requested && tally.withoutSequence() + tally.tied() > 0 && tally.ordered() == 0;
    }

    /** Records stay unread if they precede the focus or the start time, or if Kafka's retention deletes them during the pass. */
    private boolean needsAllRecords(Tally tally, Comparison comparison, Map<TopicPartition, Long> beginningsBefore) {
        boolean hasMissing = tally.count(Kind.LOST) + tally.count(Kind.NOT_RETAINED) > 0;
        if (focus.skipsRecords() && (hasMissing || comparison.selectsRowBefore(focus.recordsSince()))) {
            return true;
        }
        if (!hasMissing && tally.count(Kind.OUT_OF_ORDER) == 0) {
            return false;
        }
        return options.readSince().isPresent() || !log.beginnings().entrySet().containsAll(beginningsBefore.entrySet());
    }
}
