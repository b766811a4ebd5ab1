package io.outboxcdc.operations.recovery;

import io.outboxcdc.operations.recovery.listing.ListSupport;
import io.outboxcdc.operations.recovery.listing.ListWriter;
import io.outboxcdc.operations.recovery.selection.MissingEvents;
import io.outboxcdc.operations.recovery.selection.Selected;
import io.outboxcdc.operations.recovery.selection.SelectionScope;
import io.outboxcdc.operations.replay.ReplayQueue;
import io.outboxcdc.operations.slot.NewSlot;
import io.outboxcdc.pipeline.operation.ProgressLog;
import io.outboxcdc.pipeline.postgres.DatabaseAddress;
import io.outboxcdc.sql.internal.task.ListPosition;
import io.outboxcdc.sql.internal.task.SqlTransactions;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Stores a recovery list: the ordered keys of the missing events, whose rows the connector's task then reads and publishes. It
 * changes no outbox row and blocks no writer.
 *
 * <p>The caller calls {@link #begin}, creates the new slot, and calls {@link #complete}. Most of the list thus precedes the slot,
 * which does not retain that WAL. One thread makes all calls, with the connection in auto-commit mode.
 */
record SlotListing(MissingEvents missing, ProgressLog progress) {
    /** What would be listed, and what keeps those rows from being listed. */
    record Trial(Rehearsal rehearsal, Optional<String> obstacle) {}

    /** A list that has only the {@code planned} events, which the comparison with Kafka found missing. */
    record Draft(ListWriter list, Selected planned, String publication) {}

    /** A complete list. {@code duplicates} is how many of its events Kafka already has. */
    record Completed(ListPosition start, long duplicates) {}

    /** A dry run, which stores no list. It may cache its selection in temporary tables, for {@link #begin} to reuse. */
    Trial rehearse() throws SQLException {
        return SqlTransactions.rolledBack(connection(), () -> {
            Selected selected = missing.selectCompared();
            Trial trial = new Trial(
                    Rehearsal.of(missing.scope(), selected, Optional.empty()),
                    new ListSupport(connection(), missing.scope().outbox()).obstacle(selected.rows()));
            missing.cache(selected);
            return trial;
        });
    }

    /** Stores the events that the comparison found missing. Call it once the connector has stopped. */
    Draft begin(String publication) throws SQLException {
        SelectionScope scope = missing.scope();
        return SqlTransactions.call(connection(), () -> {
            ListWriter list = new ListWriter(connection(), scope.outbox(), scope.slot(), publication);
            Selected planned = missing.selectCompared();
            append(list, planned);
            return new Draft(list, planned, publication);
        });
    }

    /** Appends the events that were committed between the comparison and the start of the new slot. */
    Completed complete(Draft draft, NewSlot slot, DatabaseAddress address, Consumer<String> steps)
            throws SQLException, InterruptedException {
        SelectionScope scope = missing.scope();
        try {
            // This turns auto-commit off.
            SlotBoundary boundary =
                    SlotBoundary.begin(connection(), scope.outbox().selected(connection()), steps);
            // Of the new rows, keep those that neither the list nor the slot has.
            ReplayQueue newRows = missing.readNewRows();
            draft.list().removeListedFrom(newRows, draft.planned().rows());
            boundary.removeRowsOfSlot(newRows, address, scope.slot(), draft.publication());
            Selected added = missing.selectNew(newRows);
            append(draft.list(), added);
            ListPosition start = draft.list().complete(slot.start());
            connection().commit();
            return new Completed(start, draft.planned().duplicates() + added.duplicates());
        } finally {
            SqlTransactions.end(connection());
        }
    }

    /** Lists the events, and in the same transaction deletes the hold entries that the replay makes obsolete. */
    private void append(ListWriter list, Selected selected) throws SQLException {
        selected.holds().apply(connection());
        list.append(selected.rows(), progress);
    }

    private Connection connection() {
        return missing.scope().connection();
    }
}
