package io.outboxcdc.operations.slot;

import io.outboxcdc.admin.catalog.ShardPublication;
import io.outboxcdc.admin.catalog.ShardReader;
import io.outboxcdc.admin.internal.jdbc.Sql;
import io.outboxcdc.admin.internal.read.HoldTables;
import io.outboxcdc.admin.internal.state.Words;
import io.outboxcdc.admin.model.Pipeline;
import io.outboxcdc.admin.model.Shard;
import io.outboxcdc.operations.replay.ReplayQueue;
import io.outboxcdc.operations.replay.RowOrder;
import io.outboxcdc.operations.replay.Skipped;
import io.outboxcdc.operations.table.MappedTable;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Selects the rows that a slot has not delivered.
 *
 * @param since the earliest write or commit time of a row
 * @param oldestOpen the oldest transaction that was open when the old slot was read; its events and later ones are always selected
 * @param removed empty to replay the records that Kafka has removed too
 * @param incident empty without Kafka
 */
record MissingEvents(
        Connection connection,
        String slot,
        List<MappedTable> tables,
        Instant since,
        long oldestOpen,
        Optional<RemovedRecords> removed,
        Optional<Incident> incident,
        Pipeline pipeline) {
    /**
     * Also selects the rows from a given transaction on. A transaction id that seems to be in the future has wrapped around, and
     * is excluded as very old.
     */
    private static final String OR_OPEN_SINCE =
            " OR age(event.xmin) >= 0 AND pg_current_xact_id()::text::bigint - age(event.xmin) >= ";

    void selectCandidates(ReplayQueue queue) throws SQLException {
        PublishedIdTable.createIfAbsent(connection);
        queue.select(order -> isCandidate(order, slot, since, oldestOpen)
                + incident.map(each -> " AND " + each.affected().condition(order.table()))
                        .orElse(""));
        queue.analyze();
    }

    static String isCandidate(RowOrder order, String slot, Instant since, long oldestOpen) {
        // The row of another shard would be delivered twice.
        return Shard.of(slot).filter() + " AND " + order.table().published() + " AND (" + order.since(since)
                + OR_OPEN_SINCE + oldestOpen + ")";
    }

    /** Marks the queued rows as affected, so that the verification includes those that writers added during the replay. */
    void noteReplayed(ReplayQueue queue) throws SQLException {
        if (incident.isPresent()) {
            incident.get().affected().add("SELECT id FROM " + queue.table());
        }
    }

    /** The queued rows that are not replayed although Kafka lacks their events. */
    record Omitted(List<Skipped> skipped, RemovedRecords.Counts removed) {}

    /** Reduces the queue to the events to replay, whether they are then listed or reinserted. Call it once per transaction. */
    Omitted keepMissing(ReplayQueue queue) throws SQLException {
        requireOwnRows();
        if (incident.isPresent()) {
            incident.get().progress().say("selecting the missing events among " + Words.count(queue.size(), "row"));
        }
        return new Omitted(removeLetters(queue), removeDelivered(queue));
    }

    Rehearsal summarize(ReplayQueue queue, Omitted omitted, Optional<Rehearsal.Reinsertion> reinsertion)
            throws SQLException {
        return new Rehearsal(
                queue.size(),
                PublishedIdTable.duplicates(queue),
                Sql.tracksCommitTimes(connection),
                omitted.removed(),
                omitted.skipped(),
                OlderRows.in(queue, SlotRegistry.of(connection, slot, MappedTable.ids(tables))),
                reinsertion);
    }

    /** Removes the events that wait for an operator, or that one has given up. */
    private List<Skipped> removeLetters(ReplayQueue queue) throws SQLException {
        if (incident.isPresent()) {
            incident.get().accountForVerified(queue);
        }
        queue.markDiscarded();
        List<Skipped> skipped = new ArrayList<>(Skipped.remove(connection, queue));
        HeldRows.removeFrom(queue, connection, slot, tables);
        HoldTables holds = HoldTables.of(connection, MappedTable.ids(tables)::contains, false);
        // A dead letter whose hold was lost is replayed, so that it holds its aggregate's later events again.
        PublishedIdTable.markLetters(
                queue,
                pipeline.holdsAggregates() && !holds.isEmpty()
                        ? "id IN (SELECT event_id FROM " + holds.waiting(List.of(slot)) + " AS waiting)"
                        : "true");
        skipped.addAll(Skipped.remove(connection, queue));
        return skipped;
    }

    RemovedRecords.Counts removeDelivered(ReplayQueue queue) throws SQLException {
        PublishedIdTable.accountForFilters(connection, queue, new HeaderFilters(pipeline));
        RemovedRecords.Counts counts =
                removed.isPresent() ? removed.get().skip(connection, queue) : RemovedRecords.Counts.NONE;
        PublishedIdTable.removeDelivered(connection, queue);
        return counts;
    }

    /** The replayed rows must reach this slot, and no other shard. */
    private void requireOwnRows() throws SQLException {
        Shard shard = Shard.of(slot);
        List<ShardPublication> all = new ShardReader(connection).publications(slot);
        boolean delivers = all.stream()
                .anyMatch(found -> found.shard().equals(shard)
                        && found.phase() == ShardPublication.Phase.OPEN
                        && tables.stream()
                                .allMatch(table -> found.filter(table.id())
                                        .map(shard.filter()::equals)
                                        .orElse(true)));
        if (!all.isEmpty() && !delivers) {
            throw new SQLException(
                    "publication " + slot
                            + " would not deliver a replay: it is not a current shard, or has the wrong row filter. Run outboxctl doctor.");
        }
    }
}
