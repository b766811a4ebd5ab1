package io.outboxcdc.operations.verify;

import io.outboxcdc.admin.internal.jdbc.SqlErrors;
import io.outboxcdc.admin.internal.kafka.KafkaClients;
import io.outboxcdc.admin.internal.state.Divergence;
import io.outboxcdc.admin.model.Destination;
import io.outboxcdc.client.ledger.Finding.Kind;
import io.outboxcdc.client.ledger.Settlement;
import io.outboxcdc.client.ledger.Tally;
import io.outboxcdc.operations.ProgressLog;
import io.outboxcdc.operations.checkpoint.AuditEvidence;
import io.outboxcdc.operations.delivery.ReusedIds;
import io.outboxcdc.operations.delivery.Rewind;
import io.outboxcdc.operations.delivery.Routes;
import io.outboxcdc.operations.delivery.TopicCleanup;
import io.outboxcdc.operations.table.MappedTable;
import io.outboxcdc.operations.topic.ContentDigest;
import io.outboxcdc.operations.topic.EventTopics;
import io.outboxcdc.operations.topic.TopicLog;
import io.outboxcdc.operations.verify.OutboxDatabase.RowsRead;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;

import java.io.UncheckedIOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Reads the rows in one snapshot, waits until the slots confirm a position after them, then reads the topics to their ends. A
 * missing row is therefore not in flight. Records written after the start are not expected to have a row.
 *
 * @param full whether to ignore the audit's checkpoints
 */
public record Verification(VerifyOptions options, ProgressLog progress, FindingSink sink, boolean full) {

    /** Throws {@link CannotVerifyException} if the outbox or Kafka cannot be read. */
    public VerifyResult run() throws InterruptedException {
        return run(Optional.empty(), Focus.ALL);
    }

    /** Compares only some rows, because the caller has found the events of all others. The focus may use the session's temporary tables. */
    public VerifyResult runOnRest(Connection session, Focus rest) throws InterruptedException {
        return run(Optional.of(session), rest);
    }

    private VerifyResult run(Optional<Connection> session, Focus focus) throws InterruptedException {
        Pass first = pass(session, focus, !full && session.isEmpty());
        if (!first.needsFullPass()) {
            return first.result();
        }
        progress.say("comparing once more, with all records");
        return new Verification(options.readingAll(), progress, sink, full)
                .pass(session, focus.withAllRecords(), false)
                .result();
    }

    /** Like {@link #run()}, and also reports the events whose rows were lost in these failovers or restores. */
    public VerifyResult run(List<Divergence> divergences) throws InterruptedException {
        AbandonedEvents abandoned = new AbandonedEvents(divergences);
        VerifyResult result = new Verification(options, progress, FindingSink.both(sink, abandoned), full).run();
        abandoned.events().forEach(event -> sink.abandoned(event.id(), event.place()));
        return abandoned.note(options.wholeTable()).map(result::withNote).orElse(result);
    }

    /**
     * One comparison of the outbox with Kafka.
     *
     * @param needsFullPass whether unread records could change the result, for example by explaining a missing or out-of-order event.
     *     A checkpoint or a start time skips records, and Kafka's retention can delete some during the pass
     */
    private record Pass(VerifyResult result, boolean needsFullPass) {}

    private Pass pass(Optional<Connection> session, Focus requested, boolean mayNarrow) throws InterruptedException {
        sink.restart();
        try (OutboxDatabase database = new OutboxDatabase(options, progress, session);
                KafkaTopicLog log = new KafkaTopicLog(
                        ContentDigest.scanner(options.client(), options.readUncommitted()),
                        options.topics(),
                        options.grace(),
                        progress)) {
            Focus focus = mayNarrow ? Focus.fromCheckpoint(database.connection(), options, log) : requested;
            // An absent row leads from a checkpoint to a second pass, which explains it.
            AuditEvidence evidence = focus.offsets().isEmpty()
                    ? AuditEvidence.read(database.connection(), options.tables(), options.slots(), log, !full)
                    : AuditEvidence.none();
            List<MappedTable> tables = options.tables().selectedIfAny(database.connection());
            log.include(database.topics(focus, log.offline()));
            Routes routes = new Routes(options.tables(), options.topics(), log.topics(), log::isHidden);
            try (Comparison comparison = new Comparison(
                    options, sink, routes, () -> TopicCleanup.read(log, log.names(), evidence.search(), tables))) {
                return compare(database, log, comparison, evidence, focus, session.isPresent());
            }
        } catch (SQLException e) {
            throw new CannotVerifyException("Cannot read the outbox: " + SqlErrors.firstLine(e), e);
        } catch (KafkaException e) {
            throw new CannotVerifyException(KafkaClients.failure(options.client(), e), e);
        } catch (UncheckedIOException e) {
            throw new CannotVerifyException(e.getMessage() + " Choose another directory with --temp-folder.", e);
        }
    }

    private Pass compare(
            OutboxDatabase database,
            KafkaTopicLog log,
            Comparison comparison,
            AuditEvidence evidence,
            Focus focus,
            boolean othersFound)
            throws SQLException, InterruptedException {
        Map<TopicPartition, Long> endsBefore = log.ends();
        Map<TopicPartition, Long> beginningsBefore = log.beginnings();
        RowsRead rows = database.readInto(comparison, evidence, focus);
        // The snapshot may contain the first row of a new aggregate type.
        log.include(database.topics(focus, log.offline()));
        SlotScope scope = SlotScope.read(database.connection(), options, rows);
        DeliveryState slots = scope.await(database.connection(), rows, options.grace(), progress);
        Optional<Rewind> rewind = slots == DeliveryState.MISSING ? Optional.of(Rewind.POSSIBLE) : focus.rewind();
        comparison.readWithheld(database.connection(), rows.tables(), rows.beforeXid(), rewind);
        Set<TopicPartition> unreadable = log.outlastingTransactions(topic -> !options.readUncommitted()
                && (Destination.matches(options.topics().deadLetters(), topic) || !comparison.isCopy(topic)));
        Unread unread = new Unread(DetachedPartitions.read(database.connection(), rows.tables(), options), unreadable);
        boolean mayBeFirstEvent = options.eventId().isPresent() && slots == DeliveryState.BEHIND;
        // After a change of routing, no topic exists until the next event.
        boolean explained = mayBeFirstEvent
                || evidence.vouches()
                || evidence.listedIds().isPresent()
                || !focus.offsets().isEmpty();
        if (log.ends().isEmpty() && rows.rows() > comparison.filtered() && !explained) {
            throw new CannotVerifyException(
                    "No topic matches " + options.topics()
                            + ". Check --topics and --dead-letter-topic, and that the Kafka user has the DESCRIBE and READ ACLs on them.");
        }
        readRecords(log, comparison, endsBefore, rows, focus);
        VerifyResult result = evaluate(log, comparison, rows, scope, slots, unread, othersFound);
        for (String note : focus.notes()) {
            result = result.withNote(note);
        }
        boolean needsOlderRecords = !focus.offsets().isEmpty()
                && (hasMissing(result.tally()) || comparison.selectsRowBefore(focus.recordsSince()));
        return new Pass(
                result,
                needsOlderRecords
                        || (hasMissingOrOutOfOrder(result.tally())
                                && (options.readSince().isPresent()
                                        || !log.beginnings().entrySet().containsAll(beginningsBefore.entrySet()))));
    }

    private void readRecords(
            KafkaTopicLog log, Comparison comparison, Map<TopicPartition, Long> endsBefore, RowsRead rows, Focus focus)
            throws SQLException {
        boolean uuids = rows.tables().stream().allMatch(MappedTable::hasUuids);
        log.read(options.readSince(), focus.offsets(), batch -> {
            if (!batch.isEmpty()) {
                TopicPartition partition = TopicLog.partition(batch.get(0));
                comparison.addRecords(batch, endsBefore.getOrDefault(partition, 0L), uuids);
            }
        });
    }

    private VerifyResult evaluate(
            KafkaTopicLog log,
            Comparison comparison,
            RowsRead rows,
            SlotScope scope,
            DeliveryState slots,
            Unread unread,
            boolean othersFound) {
        progress.say("comparing");
        Settlement settlement = new Settlement(
                unread.openTransactions().isEmpty() ? settledUntilMicros(slots, rows) : Long.MIN_VALUE,
                options.wholeTable() && !othersFound);
        Comparison.Result result = comparison.evaluate(settlement, Set.of(), sink);
        Tally tally = result.tally();
        List<String> notes = new Notes(options, rows, result, othersFound).all(scope, slots);
        notes.addAll(unread.notes());
        if (options.eventId().isPresent()
                && (tally.count(Kind.LOST) > 0 || (rows.rows() == 0 && tally.count(Kind.UNKNOWN) == 0))) {
            notes.add("Searched the visible topics that match " + log.searched() + ".");
            if (rows.rows() == 0) {
                unsearchedTopicsNote(log).ifPresent(notes::add);
            }
        }
        // A recovery has already decided about such records.
        boolean unproven = result.unproven() > 0 && !othersFound;
        if (unproven) {
            notes.add(ReusedIds.describeUnproven(result.unproven()));
        }
        // If tables share ids, an event of one table can be mistaken for the redrive of another table's dead letter.
        boolean ambiguous = unproven || (rows.idsMayClash() && tally.sentAgain() > 0);
        return new VerifyResult(
                rows.tableNames(),
                tally,
                log.records(),
                result.withoutId(),
                log.names(),
                slots,
                rows.order(),
                unread.isNothing() && rows.absentTypes().isEmpty() && !orderByHasNoEffect(tally) && !ambiguous,
                notes,
                result.absences().held(),
                othersFound,
                settlement.everyRow());
    }

    /** If the topics to read are derived from the rows, an event without a row can be in a topic that was not read. */
    private Optional<String> unsearchedTopicsNote(KafkaTopicLog log) {
        EventTopics searched = log.searched();
        String advice = " Name the event's topic with --topics.";
        if (log.names().stream().allMatch(name -> Destination.matches(searched.deadLetters(), name))) {
            return Optional.of("No event topic was searched." + advice);
        }
        return searched.origin() == options.topics().origin()
                ? Optional.empty()
                : Optional.of("Without a row, the event's aggregate type is unknown, so it may be in another topic."
                        + advice);
    }

    private static boolean hasMissingOrOutOfOrder(Tally tally) {
        return hasMissing(tally) || tally.count(Kind.OUT_OF_ORDER) > 0;
    }

    private static boolean hasMissing(Tally tally) {
        return tally.count(Kind.LOST) + tally.count(Kind.NOT_RETAINED) > 0;
    }

    /** A misspelt or constant {@code --order-by} orders no events, and must not produce a clean result. */
    private boolean orderByHasNoEffect(Tally tally) {
        return options.orderBy()
                        .filter(order -> !(order instanceof OrderSource.None))
                        .isPresent()
                && tally.withoutSequence() + tally.tied() > 0
                && tally.ordered() == 0;
    }

    /** The creation time up to which a row without a record counts as lost rather than pending. */
    private long settledUntilMicros(DeliveryState slots, RowsRead rows) {
        return switch (slots) {
            case RELAYED -> Long.MAX_VALUE;
            // Unpublished rows stay pending even if a slot has confirmed them, because the relay delivers them.
            case CONFIRMED, RELAYING -> OutboxColumns.UNPUBLISHED - 1;
            case BEHIND, ELSEWHERE -> Long.MIN_VALUE;
            case MISSING -> rows.readAt().minus(options.grace()).toEpochMilli() * 1_000;
        };
    }
}
