package io.outboxcdc.operations.recovery.selection;

import io.outboxcdc.operations.replay.ReplayQueue;
import io.outboxcdc.sql.internal.task.SqlTransactions;

import java.sql.SQLException;
import java.util.Map;
import java.util.Optional;

/** Selects the rows that a slot has not delivered. Unless stated, a method runs in the caller's transaction. Not thread-safe. */
public final class MissingEvents {
    private final SelectionScope scope;
    private final Optional<RowSearch> search;
    private final RemovedRecords removed;

    MissingEvents(SelectionScope scope, Optional<RowSearch> search, RemovedRecords removed) {
        this.scope = scope;
        this.search = search;
        this.removed = removed;
    }

    public SelectionScope scope() {
        return scope;
    }

    /** Selects among the rows as the comparison saw them. They can be listed, but not reinserted. */
    public Selected selectCompared() throws SQLException {
        RowSearch found = search.orElseThrow();
        Optional<Selected> kept = found.kept();
        return kept.isPresent() && !HeldRows.of(scope).exist()
                ? kept.get()
                : selectAndAccount(found.affected().rows());
    }

    /**
     * Commits the result of {@link #selectCompared}, so that the next call can return it unless Kafka has changed. Neither
     * applies while there are holds, which the connector changes until it stops.
     */
    public void cache(Selected selected) throws SQLException {
        if (!HeldRows.of(scope).exist()) {
            scope.connection().commit();
            search.orElseThrow().keep(selected);
        }
    }

    /** Selects among the rows as they are now, into an empty queue. */
    public Selected selectCurrent(ReplayQueue queue) throws SQLException {
        queueCandidates(queue);
        return selectAndAccount(queue);
    }

    /** Adds the rows that may be missing. */
    public void queueCandidates(ReplayQueue queue) throws SQLException {
        queue.select(order -> scope.includes(order)
                + search.map(each -> " AND " + each.affected().condition(order.table()))
                        .orElse(""));
        queue.analyze();
    }

    /** Reduces a queue to the events to publish. */
    public Selected select(ReplayQueue queue) throws SQLException {
        return reduce(queue, Map.of());
    }

    /** Reads the rows that were committed since the comparison, in one snapshot. Call it once the slot exists. */
    public ReplayQueue readNewRows() throws SQLException {
        return search.orElseThrow().selectNewRows();
    }

    /** Selects among what the caller has left of {@link #readNewRows}. It commits the current transaction, and returns in a new one. */
    public Selected selectNew(ReplayQueue rows) throws SQLException, InterruptedException {
        rows.analyze();
        SqlTransactions.commitAndEnd(scope.connection());
        // An updated row looks new, but Kafka may have its event.
        search.orElseThrow().compareNewRows();
        SqlTransactions.begin(scope.connection());
        return select(rows);
    }

    /** Makes the rows that were committed since the comparison candidates. Call it in auto-commit mode, once the slot exists. */
    public void addNewRows() throws SQLException, InterruptedException {
        search.orElseThrow().addNewRows();
    }

    /** An empty set for the rows that a slot holds, which lasts until the transaction ends. */
    public SlotRows slotRows() throws SQLException {
        return new SlotRows(scope, search.filter(RowSearch::mayHaveReusedIds).isPresent());
    }

    /** Includes the queued rows in the verification, since writers may have added them during a reinsertion. */
    public void noteReplayed(ReplayQueue queue) throws SQLException {
        if (search.isPresent()) {
            search.get().affected().add("SELECT id FROM " + queue.table());
        }
    }

    /**
     * Counts the missing events whose rows were deleted since the comparison, except those that the slot delivers. Call it in
     * auto-commit mode.
     */
    public long countDeleted() throws SQLException {
        DeletedRows deleted = new DeletedRows(scope);
        if (search.isEmpty() || deleted.of(search.get().affected().rows()) == 0) {
            return 0;
        }
        return SqlTransactions.rolledBack(
                scope.connection(), () -> deleted.of(selectCompared().rows()));
    }

    private Selected selectAndAccount(ReplayQueue queue) throws SQLException {
        return reduce(queue, search.isPresent() ? search.get().skippedBesides(queue) : Map.of());
    }

    private Selected reduce(ReplayQueue queue, Map<SkipReason, Long> unqueued) throws SQLException {
        scope.requireOwnRows();
        if (search.isPresent()) {
            search.get().progress().say("selecting the missing events");
            search.get().accountForVerified(queue);
        }
        return new QueueReduction(scope, queue, unqueued).run(removed);
    }
}
