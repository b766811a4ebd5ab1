package io.outboxcdc.operations.recovery;

import io.outboxcdc.operations.recovery.selection.MissingEvents;
import io.outboxcdc.operations.replay.ReplayQueue;
import io.outboxcdc.operations.slot.RecoverySession;
import io.outboxcdc.pipeline.Poll;
import io.outboxcdc.pipeline.postgres.DatabaseAddress;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.sql.internal.task.SqlTransactions;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;

/** Whether a slot holds every event that Kafka lacks, so that resuming its connector is enough. */
enum SlotCoverage {
    COMPLETE,
    INCOMPLETE,
    /** Nothing was compared. */
    UNCHECKED,
    /** Kafka lacks events, and the slot cannot be read until its connector has stopped. */
    IN_USE;

    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Duration PAUSE = Duration.ofMillis(20);
    private static final String ACTIVE = "SELECT active FROM pg_replication_slots WHERE slot_name = ?";

    /** Reads an idle slot to its end, without moving it. */
    static SlotCoverage read(MissingEvents missing, DatabaseAddress address, String publication)
            throws SQLException, InterruptedException {
        Connection connection = missing.scope().connection();
        String slot = missing.scope().slot();
        try (Connection control = RecoverySession.open(address, TIMEOUT)) {
            boolean complete;
            try (SlotStream stream = SlotStream.open(address, control, slot, publication, false)) {
                complete = SqlTransactions.rolledBack(connection, () -> holdsAll(missing, stream));
            }
            // The server takes a moment to notice that the stream has ended.
            Poll.until(() -> Sql.isTrue(control, ACTIVE, slot), active -> !active, TIMEOUT, PAUSE);
            return complete ? COMPLETE : INCOMPLETE;
        }
    }

    private static boolean holdsAll(MissingEvents missing, SlotStream stream) throws SQLException {
        ReplayQueue queue = ReplayQueue.withoutSaving(
                missing.scope().connection(), missing.scope().tables());
        SlotContents contents = new SlotContents(missing);
        missing.queueCandidates(queue);
        contents.queueNext(stream, queue);
        if (contents.rows().precedePublication(missing.scope())) {
            return false;
        }
        contents.rows().addToEvidence(true);
        return missing.select(queue).rows().size() == 0;
    }
}
