package io.outboxcdc.delivery.verify;

import io.outboxcdc.delivery.ledger.Finding.Kind;
import io.outboxcdc.delivery.ledger.Tally;
import io.outboxcdc.delivery.rule.Fact;
import io.outboxcdc.delivery.rule.Outcome;
import io.outboxcdc.delivery.topic.EventTopics;
import io.outboxcdc.delivery.verify.OutboxDatabase.RowsRead;
import io.outboxcdc.pipeline.Words;
import io.outboxcdc.pipeline.model.Destination;
import org.apache.kafka.common.TopicPartition;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** The explanations printed below the counts. */
final class Notes {
    private final VerifyOptions options;
    private final RowsRead rows;
    private final Comparison.Result comparison;
    private final Tally tally;
    private final boolean othersFound;
    private final List<String> notes = new ArrayList<>();

    Notes(VerifyOptions options, RowsRead rows, Comparison.Result comparison, boolean othersFound) {
        this.othersFound = othersFound;
        this.options = options;
        this.rows = rows;
        this.comparison = comparison;
        this.tally = comparison.tally();
    }

    List<String> all(
            SlotScope scope, DeliveryState slots, List<String> detached, Set<TopicPartition> open, KafkaTopicLog log) {
        Absences absences = comparison.absences();
        delivery(scope, slots);
        absences(absences);
        comparison.reused().message().ifPresent(notes::add);
        if (options.eventId().isEmpty()) {
            add(
                    absences.held() > 0,
                    Words.count(absences.held(), "of the events on the way is", "of the events on the way are")
                            + " held after a dead letter: see docs/how-to/find-and-repair-events.md#release-a-held-aggregate.");
            scope();
            order();
        }
        if (!detached.isEmpty()) {
            notes.add("Not compared: " + String.join(", ", detached)
                    + ", which maintenance detached before a slot confirmed all its events.");
        }
        if (!open.isEmpty()) {
            notes.add("A producer's transaction is open in " + open + " and hides later records."
                    + " Retry when it has ended; kafka-transactions.sh find-hanging finds one that hangs.");
        }
        boolean foundNothing = rows.rows() == 0 && tally.count(Kind.UNKNOWN) == 0;
        if (options.eventId().isPresent() && (tally.count(Kind.LOST) > 0 || foundNothing)) {
            notes.add("Searched the visible topics that match " + log.searched() + ".");
            if (rows.rows() == 0) {
                unsearchedTopics(log.searched(), log.names());
            }
        }
        return notes;
    }

    /** If the topics to read are derived from the rows, an event without a row can be in a topic that was not read. */
    private void unsearchedTopics(EventTopics searched, Set<String> read) {
        String advice = " Name the event's topic with --topics.";
        if (read.stream().allMatch(name -> Destination.matches(searched.deadLetters(), name))) {
            notes.add("No event topic was searched." + advice);
        } else if (searched.origin() != options.topics().origin()) {
            notes.add("Without a row, the event's aggregate type is unknown, so it may be in another topic." + advice);
        }
    }

    private void delivery(SlotScope scope, DeliveryState slots) {
        String slot = "Slot " + String.join(", ", scope.awaited());
        String missing = scope.lostShards().isEmpty() ? slot : "Slot " + String.join(", ", scope.lostShards());
        String grace = options.grace().toSeconds() + " s";
        boolean pending = tally.count(Kind.ON_THE_WAY) > 0;
        boolean lost = tally.count(Kind.LOST) > 0;
        add(
                slots == DeliveryState.BEHIND && pending,
                slot + " did not confirm all rows within " + grace
                        + ". Rows that are not in Kafka may be pending or lost. Check that the connector is running, then retry.");
        add(
                slots == DeliveryState.BEHIND && !scope.lostShards().isEmpty(),
                missing + " is lost or missing. Run outboxctl slot recover.");
        add(
                slots == DeliveryState.ELSEWHERE && pending,
                missing
                        + " does not exist on this standby. Connect to the primary to tell pending rows from lost ones.");
        add(
                slots == DeliveryState.MISSING,
                missing + " is lost or missing, so nothing more is delivered. Undelivered rows older than " + grace
                        + " count as lost. Run outboxctl slot recover.");
        add(
                lost
                        && options.topics().origin() == EventTopics.Origin.GIVEN
                        && !options.topics().events().pattern().equals(EventTopics.SHIPPED_EVENTS),
                "Only topics that match " + options.topics().events()
                        + " were read; events in other topics count as lost. Check --topics before you replay.");
        add(
                slots == DeliveryState.RELAYING && pending,
                "The relay has not published all rows within " + grace
                        + ". A row with a growing attempts count cannot be published and blocks its aggregate.");
        add(
                slots == DeliveryState.CONFIRMED && pending && rows.marked(),
                "Rows without published_at wait for the polling relay. Retry after the handover.");
        add(
                rows.idsMayClash(),
                "Several tables have ids that are not UUIDs. Events that share an id are compared by count only: their order is not checked,"
                        + " and a record from one table can hide a loss or a dead letter in another.");
    }

    private void absences(Absences absences) {
        List<String> reasons = Stream.of(Outcome.NOT_AUDITABLE, Outcome.UNVERIFIED)
                .flatMap(outcome -> absences.reasons(outcome).stream())
                .toList();
        add(!reasons.isEmpty(), "Cannot tell whether missing events are lost: " + String.join("; ", reasons) + ".");
        add(
                reasons.isEmpty() && tally.count(Kind.NOT_RETAINED) > 0,
                "Events that seem late may be duplicates: their topic is compacted, or has dropped its oldest records.");
        add(
                absences.count(Outcome.DELIVERED) > 0,
                "Kafka no longer shows " + Words.count(absences.count(Outcome.DELIVERED), "event")
                        + " that the audit has verified. Such events count as delivered.");
        add(
                absences.decidedBy(Fact.ACCEPTED) > 0,
                "An operator has accepted the absence of " + Words.count(absences.decidedBy(Fact.ACCEPTED), "event")
                        + ".");
        add(
                absences.decidedBy(Fact.EXCLUDED) > 0,
                "The publication's row filter excludes " + Words.count(absences.decidedBy(Fact.EXCLUDED), "row")
                        + ". If that is a mistake, correct the filter and run outboxctl slot recover.");
        add(
                comparison.filtered() > 0,
                "Rows not compared, because transform " + String.join(", ", comparison.filters())
                        + " drops their events: " + comparison.filtered() + ".");
        add(
                tally.count(Kind.LOST) > 0 && options.tables().connector().isEmpty(),
                "The connector's transforms were not checked. If it renames topics or filters events, pass --connect-url or --connector-config.");
    }

    private void scope() {
        add(
                options.tables().pipeline().routesMessages(),
                "Events without a table have no row to compare: they count as unknown, and their loss is not detected. For their dead letters, run outboxctl deadletters list.");
        add(
                options.shardFilter().isPresent(),
                "Only the rows of " + String.join(", ", options.slots()) + " were compared.");
        add(
                rows.rows() == 0 && !othersFound && !rows.tables().isEmpty(),
                "No row was compared: " + String.join(", ", rows.tableNames()) + " has no matching rows.");
        add(
                rows.rows() > 0 && !rows.absentTypes().isEmpty(),
                "No selected row has aggregate type " + String.join(", ", rows.absentTypes()) + ".");
        add(
                comparison.withoutId() > 0,
                "Ignored " + Words.count(comparison.withoutId(), "record") + " without a valid id header.");
        add(
                comparison.discarded() > 0,
                Words.count(comparison.discarded(), "dead letter was", "dead letters were")
                        + " discarded, which is not a fault.");
        add(
                comparison.replays() > 0,
                Words.count(
                        comparison.replays(),
                        "record is a replay, not a duplicate.",
                        "records are replays, not duplicates."));
        options.readSince()
                .ifPresent(since ->
                        notes.add("Because of --look-back, duplicates and order errors that involve records before "
                                + since + " may be missed."));
    }

    private void order() {
        boolean unordered = rows.order() instanceof OrderSource.None;
        String source = rows.order().text();
        add(
                unordered && options.orderBy().isEmpty(),
                "Order was not checked. Set track_commit_timestamp = on, or name a counter with --order-by.");
        add(
                !unordered && tally.withoutSequence() > 0,
                "The order of " + Words.count(tally.withoutSequence(), "event") + " was not checked: " + source
                        + " gives no position.");
        add(
                tally.tied() > 0,
                Words.count(tally.tied(), "event has", "events have") + " the same " + source
                        + " as an earlier event of the aggregate, so their relative order was not checked."
                        + (rows.order() instanceof OrderSource.CommitTime
                                ? " This applies to the rows of one INSERT, and to rows rewritten by ALTER TABLE."
                                : ""));
        add(
                tally.sentAgain() > 0,
                "The order of " + Words.count(tally.sentAgain(), "redriven dead letter") + " was not checked.");
        add(
                tally.spreadAggregates() > 0,
                Words.count(tally.spreadAggregates(), "aggregate has", "aggregates have")
                        + " events in more than one partition. Kafka keeps no order across partitions.");
    }

    private void add(boolean applies, String note) {
        if (applies) {
            notes.add(note);
        }
    }
}
