package io.outboxcdc.cli.verify;

import io.outboxcdc.cli.topics.EventTopics;
import io.outboxcdc.cli.verify.OutboxDatabase.RowsRead;
import io.outboxcdc.client.ledger.Finding.Kind;
import io.outboxcdc.client.ledger.Position;
import io.outboxcdc.client.ledger.Reconciliation;
import io.outboxcdc.client.ledger.Settlement;
import io.outboxcdc.client.ledger.Tally;
import org.apache.kafka.common.TopicPartition;

import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * One comparison. Rows are read first, in one snapshot; then the slots are waited for until they have confirmed a
 * position behind all of these rows; then the topics are read to the ends that they have after that. So a row that is
 * not there was not on its way, and a record that came after the first look at the topics says nothing about the rows.
 */
public final class Verification {

    private final VerifyOptions options;
    private final VerifyProgress progress;
    private final FindingSink sink;

    /** Prepares a comparison whose findings go into the sink. */
    public Verification(VerifyOptions options, VerifyProgress progress, FindingSink sink) {
        this.options = options;
        this.progress = progress;
        this.sink = sink;
    }

    /**
     * Reads and judges.
     *
     * @throws CannotVerifyException when a side cannot be read
     */
    public VerifyResult run() throws InterruptedException {
        Pass first = pass();
        if (!first.mayBeMistaken()) {
            return first.result();
        }
        progress.say("comparing once more, with all records");
        return new Verification(options.readingAll(), progress, sink).pass().result();
    }

    /**
     * One reading of both sides.
     *
     * @param mayBeMistaken whether an event seems missing or late while records went unread: older ones, since a record's
     *     time may be any, or those that a topic has dropped meanwhile
     */
    private record Pass(VerifyResult result, boolean mayBeMistaken) {}

    private Pass pass() throws InterruptedException {
        try (OutboxDatabase database = OutboxDatabase.connect(options);
                Topics topics = Topics.connect(options.client(), options.topics(), options.readUncommitted());
                Reconciliation ledger = new Reconciliation(options.tempFolder(), Reconciliation.EVENTS_IN_MEMORY)) {
            Map<TopicPartition, Long> endsBefore = topics.ends();
            Map<TopicPartition, Long> beginningsBefore = topics.beginnings();
            TopicRetention retention = TopicRetention.read(topics, options, Instant.now());
            RowsRead rows = database.readInto(ledger, retention, options, progress);
            SlotState slots = SlotState.await(database.connection(), options.slots(), rows, options.grace(), progress);
            Set<TopicPartition> unreadable = topics.awaitTransactions(options.grace(), progress);
            Unread unread = new Unread(TakenOffPartitions.read(database.connection(), options), unreadable);
            VerifyResult result = compare(topics, ledger, endsBefore, rows, slots, retention, unread);
            return new Pass(
                    result,
                    missesOrIsLate(result.tally())
                            && (options.readSince().isPresent()
                                    || !topics.beginnings().entrySet().containsAll(beginningsBefore.entrySet())));
        } catch (UncheckedIOException e) {
            throw new CannotVerifyException(e.getMessage() + " Name another folder with --temp-folder.", e);
        }
    }

    private VerifyResult compare(
            Topics topics,
            Reconciliation ledger,
            Map<TopicPartition, Long> endsBefore,
            RowsRead rows,
            SlotState slots,
            TopicRetention retention,
            Unread unread)
            throws InterruptedException {
        Map<TopicPartition, Long> ends = topics.ends();
        if (ends.isEmpty() && rows.rows() > 0) {
            throw new CannotVerifyException(
                    "No topic matches %s, and there is no topic %s. Name them with --topics and --dead-letter-topic; the"
                                    .formatted(
                                            options.topics().events(),
                                            options.topics().deadLetters())
                            + " Kafka user must have the rights to DESCRIBE and READ them.");
        }
        Map<TopicPartition, Long> beginnings = topics.beginnings();
        Settlement settlement = new Settlement(
                unread.behindTransactions().isEmpty() ? settledUntilMicros(slots, rows) : Long.MIN_VALUE,
                options.wholeTable());

        Map<TopicPartition, Long> starts =
                options.readSince().map(since -> topics.from(since, ends)).orElse(beginnings);
        topics.read(starts, ends, endsBefore, ledger::seen, progress);
        Tally tally = judge(ledger, settlement, topics);
        List<String> notes = notes(tally, topics, slots, rows, retention.doubted());
        notes.addAll(unread.notes());
        return new VerifyResult(
                tally,
                topics.records(),
                topics.withoutId(),
                topics.names(),
                slots,
                rows.order(),
                unread.isNothing() && rows.absentTypes().isEmpty() && !ordersNothing(tally),
                notes);
    }

    private static boolean missesOrIsLate(Tally tally) {
        return tally.count(Kind.LOST) + tally.count(Kind.NOT_RETAINED) + tally.count(Kind.OUT_OF_ORDER) > 0;
    }

    /** A misspelt pointer in {@code --order-by}, or one to what never changes, would be clean for ever. */
    private boolean ordersNothing(Tally tally) {
        return options.orderBy()
                        .filter(order -> !(order instanceof OrderSource.None))
                        .isPresent()
                && tally.withoutSequence() + tally.tied() > 0
                && tally.ordered() == 0;
    }

    private Tally judge(Reconciliation ledger, Settlement settlement, Topics topics) {
        progress.say("judging");
        sink.restart();
        List<TopicPartition> lanes = topics.lanes();
        return ledger.judge(
                settlement,
                finding -> sink.take(finding, Optional.ofNullable(finding.at()).map(at -> place(lanes, at))));
    }

    private static FindingSink.Place place(List<TopicPartition> lanes, Position at) {
        TopicPartition lane = lanes.get(at.lane());
        return new FindingSink.Place(lane.topic(), lane.partition(), at.offset());
    }

    private long settledUntilMicros(SlotState slots, RowsRead rows) {
        return switch (slots) {
            case RELAYED -> Long.MAX_VALUE;
            // All but the rows that were read as unpublished: these are the relay's, whatever a slot has confirmed.
            case CONFIRMED, RELAYING -> OutboxColumns.UNPUBLISHED - 1;
            case BEHIND, ELSEWHERE -> Long.MIN_VALUE;
            case MISSING -> rows.readAt().minus(options.grace()).toEpochMilli() * 1_000;
        };
    }

    private List<String> notes(Tally tally, Topics topics, SlotState slots, RowsRead rows, Retention retention) {
        List<String> notes = new ArrayList<>();
        boolean unseen = tally.count(Kind.LOST) + tally.count(Kind.ON_THE_WAY) > 0;
        if (slots == SlotState.BEHIND && unseen) {
            notes.add(
                    "Slot %s %s within %d s: rows that are not in Kafka may be on the way, or lost. See that its connector runs, then run again."
                            .formatted(names(), slots.meaning(), options.grace().toSeconds()));
        }
        if (slots == SlotState.ELSEWHERE && unseen) {
            notes.add(
                    "Slot %s %s: rows that are not in Kafka may be on the way, or lost. The primary's address tells which."
                            .formatted(names(), slots.meaning()));
        }
        if (slots == SlotState.MISSING) {
            notes.add(
                    "Slot %s %s: rows older than %d s by created_at count as lost when they are not in Kafka, and later ones"
                                    .formatted(
                                            names(),
                                            slots.meaning(),
                                            options.grace().toSeconds())
                            + " do not come by themselves either. See \"When a slot is lost or gone\" in sql/README.md.");
        }
        if (tally.count(Kind.LOST) > 0 && !options.topics().events().pattern().equals(EventTopics.SHIPPED_EVENTS)) {
            notes.add(
                    "Only topics that match %s were read, and events that went to others count as lost."
                                    .formatted(options.topics().events())
                            + " Before you send any again, see that --topics has the topic of each aggregate type that is compared.");
        }
        if (slots == SlotState.RELAYING && tally.count(Kind.ON_THE_WAY) > 0) {
            notes.add("The relay has not published all rows within %d s. A row whose attempts rise cannot be published,"
                            .formatted(options.grace().toSeconds())
                    + " and holds up its aggregate.");
        }
        if (slots == SlotState.CONFIRMED && tally.count(Kind.ON_THE_WAY) > 0 && rows.marked()) {
            notes.add("Rows without published_at wait for the polling relay. Run again when the hand-over is done.");
        }
        if (tally.count(Kind.NOT_RETAINED) > 0) {
            notes.add("Rows that are not in Kafka, or seem late there, may have been delivered and dropped since: %s."
                    .formatted(retention.reason()));
        }
        if (rows.rows() == 0) {
            notes.add("No row was compared: table %s has none that was asked for.".formatted(options.table()));
        } else if (!rows.absentTypes().isEmpty()) {
            notes.add("Nothing was compared of %s: no row that was asked for has such an aggregate type."
                    .formatted(String.join(", ", rows.absentTypes())));
        }
        if (rows.order() instanceof OrderSource.None && options.orderBy().isEmpty()) {
            notes.add("The order was not judged: the table does not say in which order transactions committed, unless"
                    + " the server has track_commit_timestamp = on or --order-by names a counter.");
        } else if (!(rows.order() instanceof OrderSource.None) && tally.withoutSequence() > 0) {
            notes.add("The order of %d events was not judged: %s does not tell their place."
                    .formatted(tally.withoutSequence(), rows.order().text()));
        }
        if (tally.tied() > 0) {
            notes.add(
                    "%d events have the same place by %s as an earlier one of their aggregate, and were not judged against it.%s"
                            .formatted(
                                    tally.tied(),
                                    rows.order().text(),
                                    rows.order() instanceof OrderSource.CommitTime
                                            ? " So it is with the rows of one INSERT, and with all that were there when ALTER TABLE rewrote the table."
                                            : ""));
        }
        if (tally.sentAgain() > 0) {
            notes.add(
                    "%d events were dead letters and were sent again; they come late on purpose, and their order was not judged."
                            .formatted(tally.sentAgain()));
        }
        if (tally.spreadAggregates() > 0) {
            notes.add("%d aggregates have events in more than one partition; between partitions there is no order."
                    .formatted(tally.spreadAggregates()));
        }
        if (topics.withoutId() > 0) {
            notes.add("%d records have no header 'id' with a UUID and were left out.".formatted(topics.withoutId()));
        }
        options.readSince()
                .ifPresent(since -> notes.add(
                        "Because of --look-back, a repeat or a wrong order may be missed that takes a record from"
                                + " before %s to see.".formatted(since)));
        return notes;
    }

    private String names() {
        return String.join(", ", options.slots());
    }
}
