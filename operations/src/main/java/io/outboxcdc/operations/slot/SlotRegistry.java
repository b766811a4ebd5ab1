package io.outboxcdc.operations.slot;

import io.outboxcdc.pipeline.postgres.slot.SlotRegistration;
import io.outboxcdc.pipeline.postgres.slot.SlotRegistrations;
import io.outboxcdc.sql.TableName;
import io.outboxcdc.sql.internal.task.store.OutboxStore;
import io.outboxcdc.sql.internal.task.store.SlotTable;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;

/**
 * A slot's rows in the registries of a pipeline's outboxes.
 *
 * @param tables only of the outboxes that our scripts installed, since others have no registry
 */
public record SlotRegistry(String slot, List<SlotTable> tables) {

    public static SlotRegistry of(Connection connection, String slot, List<TableName> outboxes) throws SQLException {
        List<SlotTable> tables = new ArrayList<>();
        for (TableName outbox : outboxes) {
            tables.add(OutboxStore.slots(connection, outbox));
        }
        return new SlotRegistry(
                slot, tables.stream().filter(table -> table.registry().exists()).toList());
    }

    public List<TableName> outboxes() {
        return tables.stream()
                .map(table -> table.registry().outbox(TableName::new))
                .toList();
    }

    /** An unreadable registry fails, because it may record a pending replay. */
    public List<SlotRegistration> read() throws SQLException {
        List<SlotRegistration> all = new ArrayList<>();
        for (SlotTable table : tables) {
            SlotRegistrations.require(table, slot).ifPresent(all::add);
        }
        return all;
    }

    public boolean lostByKafka() throws SQLException {
        return read().stream().anyMatch(SlotRegistration::lostByKafka);
    }

    boolean isWritable() {
        return tables.stream().allMatch(table -> table.registry().allows("UPDATE"));
    }

    public void markReplayPending() throws SQLException {
        for (SlotTable table : tables) {
            table.markReplayPending(slot);
        }
    }

    void noteAdvance() throws SQLException {
        for (SlotTable table : tables) {
            table.noteAdvance(slot);
        }
    }

    void register(String publication) throws SQLException {
        for (SlotTable table : tables) {
            table.register(slot, publication);
        }
    }

    void markListed() throws SQLException {
        for (SlotTable table : tables) {
            table.markListed(slot);
        }
    }
}
