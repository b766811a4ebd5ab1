package io.outboxcdc.operations.slot;

import io.outboxcdc.admin.internal.jdbc.Sql;
import io.outboxcdc.operations.ProgressLog;
import io.outboxcdc.operations.internal.selection.MissingEvents;
import io.outboxcdc.operations.internal.selection.NewRows;
import io.outboxcdc.operations.internal.selection.Selected;
import io.outboxcdc.operations.listing.ListSupport;
import io.outboxcdc.operations.listing.ListWriter;
import io.outboxcdc.operations.replay.ReplayQueue;
import io.outboxcdc.operations.table.OutboxTables;
import io.outboxcdc.sql.internal.task.ListPosition;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Lists the missing events for the connector's task, which reads their rows. It changes no row and blocks no writer. The plan's rows are
 * listed before the new slot exists, so that the slot does not retain the list's WAL. Not thread-safe.
 */
final class SlotListing {
    private final Connection connection;
    private final OutboxTables outbox;
    private final ProgressLog progress;
    private final MissingEvents missing;
    private Optional<ReplayQueue> listed = Optional.empty();
    private long duplicates;

    SlotListing(MissingEvents missing, ProgressLog progress) {
        this.connection = missing.scope().connection();
        this.outbox = missing.scope().outbox();
        this.progress = progress;
        this.missing = missing;
    }

    /** What would be listed, and what keeps those rows from being listed. */
    record Trial(Rehearsal rehearsal, Optional<String> obstacle) {}

    /** Changes nothing. */
    Trial rehearse() throws SQLException {
        connection.setAutoCommit(false);
        try {
            Selected selected = missing.selectCompared();
            Trial trial = new Trial(
                    Rehearsal.of(selected, Optional.empty()),
                    new ListSupport(connection, outbox).obstacle(selected.rows()));
            missing.keep(selected);
            return trial;
        } finally {
            Sql.endTransaction(connection);
        }
    }

    /** Stores the rows that the plan has selected. Call it once the connector has stopped. */
    ListWriter begin(String publication) throws SQLException {
        connection.setAutoCommit(false);
        try {
            ListWriter list = new ListWriter(connection, outbox, missing.scope().slot(), publication);
            Selected selected = missing.selectCompared();
            append(list, selected);
            listed = Optional.of(selected.rows());
            connection.commit();
            return list;
        } finally {
            Sql.endTransaction(connection);
        }
    }

    /** Appends the rows that were committed between the plan and the slot's start. */
    ListPosition complete(ListWriter list, NewSlot slot, String publication, Consumer<String> steps)
            throws SQLException, InterruptedException {
        try {
            SlotBoundary boundary = SlotBoundary.begin(connection, outbox.selected(connection), steps);
            NewRows later = missing.readNewRows();
            list.removeListed(later.rows(), listed.orElseThrow());
            boundary.removeRowsOfSlot(later.rows(), missing.scope().slot(), publication);
            append(list, later.select());
            ListPosition start = list.complete(slot.start());
            connection.commit();
            return start;
        } finally {
            Sql.endTransaction(connection);
        }
    }

    /** How many of the listed events Kafka already has. */
    long duplicates() {
        return duplicates;
    }

    private void append(ListWriter list, Selected selected) throws SQLException {
        duplicates += selected.duplicates();
        selected.holds().apply(connection);
        list.append(selected.rows(), progress);
    }
}
