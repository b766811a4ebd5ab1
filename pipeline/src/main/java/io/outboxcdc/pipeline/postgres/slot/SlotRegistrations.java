package io.outboxcdc.pipeline.postgres.slot;

import io.outboxcdc.pipeline.postgres.AdvisoryLock;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.pipeline.postgres.catalog.CatalogReader;
import io.outboxcdc.sql.TableName;
import io.outboxcdc.sql.internal.task.SlotRow;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;

/** Reads an outbox's slot registry. */
public final class SlotRegistrations {

    private SlotRegistrations() {}

    /** Empty if the slot is not registered, or this role cannot read a registry. */
    public static Optional<SlotRegistration> read(Connection connection, TableName outbox, String slot)
            throws SQLException {
        CatalogReader catalog = new CatalogReader(connection);
        TableName registry = Sql.related(outbox, "slot");
        TableName log = Sql.related(outbox, "slot_log");
        if (!catalog.isReadable(registry)) {
            return Optional.empty();
        }
        // Check the recovery lock before reading the slot's row, because a recovery updates the row before it releases
        // the lock.
        boolean recovering = AdvisoryLock.slotRecovery(slot).isHeld(connection);
        return SlotRow.read(
                        connection,
                        registry.sql(),
                        catalog.isReadable(log) ? Optional.of(log.sql()) : Optional.empty(),
                        slot)
                .map(row -> new SlotRegistration(row, recovering));
    }
}
