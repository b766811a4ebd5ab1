package io.outboxcdc.it.sql;

import io.outboxcdc.admin.internal.jdbc.DatabaseAddress;
import io.outboxcdc.admin.internal.jdbc.Sql;
import io.outboxcdc.admin.model.Pipeline;
import io.outboxcdc.operations.internal.selection.AbsencePolicy;
import io.outboxcdc.operations.internal.selection.Compared;
import io.outboxcdc.operations.internal.selection.PriorEvidence;
import io.outboxcdc.operations.internal.selection.RemovedCounts;
import io.outboxcdc.operations.internal.selection.Selection;
import io.outboxcdc.operations.slot.Loss;
import io.outboxcdc.operations.slot.SlotDatabase;
import io.outboxcdc.operations.slot.SlotOperation;
import io.outboxcdc.operations.slot.SlotReplay;
import io.outboxcdc.operations.table.OutboxTables;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The steps of a recovery on an audited database, with topics in memory. */
final class AuditedRecovery implements AutoCloseable {

    private static final String INSERTS =
            "SELECT substring(encode(data, 'escape') FROM '[0-9a-f]{8}-[0-9a-f-]{27}') FROM " + Recovery.CHANGES;

    private final DatabaseAddress address;
    private final Connection connection;
    private final Selection selection;
    private final Compared compared;
    private final SlotReplay replay;

    /** Plans the recovery. */
    AuditedRecovery(DatabaseAddress address, Map<String, String> connector, MemoryTopics kafka) throws Exception {
        Pipeline pipeline = Pipeline.of(connector);
        OutboxTables tables = OutboxTables.of(Optional.of(pipeline));
        this.address = address;
        connection = address.connect();
        replay = new SlotReplay(connection, "outbox", 0, tables, Recovery.WRITE_PAUSE);
        selection = kafka.selection(connection, connector, PriorEvidence.CHECKPOINTS);
        compared = selection.compare(Optional.empty());
        replay.limitTo(compared.missingEvents(AbsencePolicy.of(AbsencePolicy.Mode.REPLAY_ALL)));
        replay.rehearse(Instant.EPOCH);
    }

    /** Also skips the absent rows that were delivered. */
    RemovedCounts explainAbsences() throws Exception {
        replay.limitTo(compared.missingEvents(AbsencePolicy.of(AbsencePolicy.Mode.MANUAL)));
        return replay.rehearse(Instant.EPOCH).removed();
    }

    /** Returns the events that a new slot delivers. */
    List<String> recreateSlot() throws Exception {
        SlotDatabase slot = new SlotDatabase(connection, "outbox");
        slot.perform(new SlotOperation.Recreate(Optional.empty()), slot.read(Optional.empty()), Loss.NONE);
        return keepSlot();
    }

    List<String> keepSlot() throws Exception {
        replay.perform(Instant.EPOCH, "outbox", address, step -> {});
        new SlotDatabase(connection, "outbox").register("outbox");
        return Sql.texts(connection, INSERTS);
    }

    boolean usedCheckpoint() {
        return !selection.checkpoints().isEmpty();
    }

    @Override
    public void close() throws SQLException {
        connection.close();
    }
}
