package io.outboxcdc.operations.slot;

import io.outboxcdc.admin.internal.jdbc.Sql;
import io.outboxcdc.operations.listing.ListSupport;
import io.outboxcdc.operations.listing.ListWriter;
import io.outboxcdc.operations.replay.ReplayQueue;
import io.outboxcdc.operations.table.OutboxTables;
import io.outboxcdc.sql.internal.task.ListPosition;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;

/**
 * Lists the missing events for the connector's task, which reads their rows. It changes no row and blocks no writer. The plan's rows are
 * listed before the new slot exists, so that the slot does not retain the list's WAL. Not thread-safe.
 */
final class SlotListing {
    private final Connection connection;
    private final OutboxTables outbox;
    private final Incident incident;
    private final MissingEvents missing;
    private long duplicates;

    SlotListing(OutboxTables outbox, MissingEvents missing) {
        this.connection = missing.connection();
        this.outbox = outbox;
        this.incident = missing.incident().orElseThrow();
        this.missing = missing;
    }

    /** What would be listed, and what keeps those rows from being listed. */
    record Trial(Rehearsal rehearsal, Optional<String> obstacle) {}

    /** Changes nothing. */
    Trial rehearse() throws SQLException {
        connection.setAutoCommit(false);
        try {
            ReplayQueue rows = incident.affected().rows();
            Rehearsal rehearsal = missing.summarize(rows, missing.keepMissing(rows), Optional.empty());
            Trial trial = new Trial(rehearsal, new ListSupport(connection, outbox).obstacle(rows));
            // Without holds, only temporary tables have changed, and the selection can be kept.
            if (!outbox.pipeline().holdsAggregates() && !HeldRows.exist(connection, missing.slot(), missing.tables())) {
                connection.commit();
                incident.markSelected();
            }
            return trial;
        } finally {
            Sql.endTransaction(connection);
        }
    }

    /** Stores the rows that the plan has selected. Call it once the connector has stopped. */
    ListWriter begin(String publication) throws SQLException {
        connection.setAutoCommit(false);
        try {
            ListWriter list = new ListWriter(connection, outbox, missing.slot(), publication);
            if (!incident.isSelected()) {
                missing.keepMissing(incident.affected().rows());
            }
            append(list, incident.affected().rows());
            connection.commit();
            return list;
        } finally {
            Sql.endTransaction(connection);
        }
    }

    /** Appends the rows that were committed between the plan and the slot's start. */
    ListPosition complete(ListWriter list, ExportedSlot slot) throws SQLException, InterruptedException {
        try {
            slot.importInto(connection);
            ReplayQueue later = incident.selectNewRows();
            list.removeListed(later, incident.affected().rows());
            later.analyze();
            connection.setAutoCommit(true);
            // An updated row looks new, but Kafka may have its event.
            incident.compareNewRows();
            connection.setAutoCommit(false);
            missing.keepMissing(later);
            append(list, later);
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

    private void append(ListWriter list, ReplayQueue rows) throws SQLException {
        duplicates += PublishedIdTable.duplicates(rows);
        list.append(rows, incident.progress());
    }
}
