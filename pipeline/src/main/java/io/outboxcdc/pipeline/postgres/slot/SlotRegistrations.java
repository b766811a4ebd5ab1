package io.outboxcdc.pipeline.postgres.slot;

import io.outboxcdc.pipeline.postgres.AdvisoryLock;
import io.outboxcdc.sql.TableName;
import io.outboxcdc.sql.internal.task.store.OutboxStore;
import io.outboxcdc.sql.internal.task.store.SlotTable;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;

/** Reads an outbox's slot registry. */
public final class SlotRegistrations {

    private SlotRegistrations() {}

    /** Empty if the slot is not registered, or this role cannot read a registry. */
    public static Optional<SlotRegistration> read(Connection connection, TableName outbox, String slot)
            throws SQLException {
        return read(OutboxStore.slots(connection, outbox), slot);
    }

    public static Optional<SlotRegistration> read(SlotTable slots, String slot) throws SQLException {
        return slots.registry().isReadable() ? require(slots, slot) : Optional.empty();
    }

    /** Fails if the registry is unreadable. */
    public static Optional<SlotRegistration> require(SlotTable slots, String slot) throws SQLException {
        // Check the recovery lock before reading the slot's row, because a recovery updates the row before it releases
        // the lock.
        boolean recovering = AdvisoryLock.slotRecovery(slot).isHeld(slots.connection());
        return slots.requireRow(slot).map(row -> new SlotRegistration(row, recovering));
    }
}
