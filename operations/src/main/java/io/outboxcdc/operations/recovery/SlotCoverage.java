package io.outboxcdc.operations.recovery;

import io.outboxcdc.operations.recovery.selection.MissingEvents;
import io.outboxcdc.operations.replay.ReplayQueue;
import io.outboxcdc.operations.slot.RecoverySession;
import io.outboxcdc.operations.slot.SlotStream;
import io.outboxcdc.pipeline.postgres.DatabaseAddress;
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

    /** Reads an idle slot to its end, without moving it. */
    static SlotCoverage read(MissingEvents missing, DatabaseAddress address, String publication) throws SQLException {
        Connection connection = missing.scope().connection();
        try (Connection control = RecoverySession.open(address, TIMEOUT);
                SlotStream stream =
                        SlotStream.open(address, control, missing.scope().slot(), publication)) {
            return SqlTransactions.rolledBack(connection, () -> holdsAll(missing, stream)) ? COMPLETE : INCOMPLETE;
        }
    }

    private static boolean holdsAll(MissingEvents missing, SlotStream stream) throws SQLException {
        ReplayQueue queue = ReplayQueue.withoutSaving(
                missing.scope().connection(), missing.scope().tables());
        SlotContents contents = new SlotContents(missing, false);
        missing.queueCandidates(queue);
        contents.queueNext(stream, queue);
        if (contents.rows().precedePublication(missing.scope())) {
            return false;
        }
        contents.rows().addToEvidence(true);
        return missing.select(queue).rows().size() == 0;
    }
}
