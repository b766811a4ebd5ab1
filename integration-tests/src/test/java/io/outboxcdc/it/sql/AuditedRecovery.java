package io.outboxcdc.it.sql;

import io.outboxcdc.admin.internal.jdbc.DatabaseAddress;
import io.outboxcdc.admin.internal.jdbc.Sql;
import io.outboxcdc.admin.model.Pipeline;
import io.outboxcdc.operations.ProgressLog;
import io.outboxcdc.operations.slot.Incident;
import io.outboxcdc.operations.slot.Loss;
import io.outboxcdc.operations.slot.RecoveryKafka;
import io.outboxcdc.operations.slot.RemovedRecords;
import io.outboxcdc.operations.slot.SlotDatabase;
import io.outboxcdc.operations.slot.SlotOperation;
import io.outboxcdc.operations.slot.SlotReplay;
import io.outboxcdc.operations.table.OutboxTables;
import io.outboxcdc.operations.topic.EventTopics;

import java.io.PrintWriter;
import java.io.Writer;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;

/** The steps of a recovery on an audited database, with topics in memory. */
final class AuditedRecovery implements AutoCloseable {

    private static final String INSERTS =
            "SELECT substring(encode(data, 'escape') FROM '[0-9a-f]{8}-[0-9a-f-]{27}') FROM " + Recovery.CHANGES;

    private final DatabaseAddress address;
    private final Connection connection;
    private final Incident incident;
    private final SlotReplay replay;

    /** Plans the recovery. */
    AuditedRecovery(DatabaseAddress address, Map<String, String> connector, MemoryTopics kafka) throws Exception {
        Pipeline pipeline = Pipeline.of(connector);
        OutboxTables tables = OutboxTables.of(Optional.of(pipeline));
        this.address = address;
        connection = address.connect();
        replay = new SlotReplay(connection, "outbox", 0, tables, Recovery.WRITE_PAUSE);
        incident = new Incident(
                connection,
                "outbox",
                tables,
                new RecoveryKafka(
                        new Properties(),
                        EventTopics.of(pipeline),
                        new ProgressLog(new PrintWriter(Writer.nullWriter())),
                        topics -> kafka),
                Optional.empty(),
                0);
        incident.useCheckpoints("outbox");
        replay.skip(incident);
        replay.rehearse(Instant.EPOCH);
    }

    /** Also skips the absent rows that were delivered. */
    RemovedRecords.Counts explainAbsences() throws Exception {
        replay.skip(incident.removedRecords(Optional.empty(), false, RemovedRecords.Mode.MANUAL));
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
        return !incident.checkpoints().isEmpty();
    }

    @Override
    public void close() throws SQLException {
        connection.close();
    }
}
