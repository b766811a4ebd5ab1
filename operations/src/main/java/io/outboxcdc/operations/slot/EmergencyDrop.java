package io.outboxcdc.operations.slot;

import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.sql.TableName;
import io.outboxcdc.sql.internal.task.StalledReader;
import io.outboxcdc.sql.internal.task.store.SlotTable;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;

import static io.outboxcdc.sql.internal.task.store.SupportingTable.SLOT;
import static io.outboxcdc.sql.internal.task.store.SupportingTable.SLOT_LOG;

/**
 * Drops a stalled slot whose events the outbox still has. One statement records the pending replay and drops the slot, so a killed
 * process leaves both done or neither. If the server crashes in between, retention notices the missing slot by itself.
 */
public record EmergencyDrop(Connection connection, String slot, List<TableName> outboxes) {

    /** Not {@code drop}, which says that an operator has taken over from an interrupted recovery. */
    private static final String ACTION = "emergency drop";

    /**
     * A task looks for the request every 30 seconds and reconnects at once, so only a loop on the server is quick enough. A slot that
     * has moved is being read, or is not the one that was checked.
     */
    private static final String DROP = """
            DECLARE
                name_of_slot constant name := %s;
                state record;
            BEGIN
                LOOP
                    SELECT active, confirmed_flush_lsn INTO state FROM pg_replication_slots WHERE slot_name = name_of_slot;
                    IF state.confirmed_flush_lsn IS DISTINCT FROM %s OR clock_timestamp() > statement_timestamp() + interval '40 s' THEN
                        RETURN;
                    END IF;
                    EXIT WHEN NOT state.active;
                    PERFORM pg_sleep(0.002);
                END LOOP;
                %s
                PERFORM pg_drop_replication_slot(name_of_slot);
                RAISE LOG '%s: dropped slot %% before its WAL filled the disk', name_of_slot;
            END""";

    private static final String RECORD = """
            UPDATE %s SET owes_events = true WHERE slot_name = name_of_slot;
            INSERT INTO %s (action, slot_name, from_lsn, lost) VALUES ('%s', name_of_slot, state.confirmed_flush_lsn, %s);
            """;

    private static final String IS_LATEST = """
            SELECT FROM %s JOIN %s USING (slot_name) WHERE slot_name = ? AND action = ? AND logged_at > registered_at""";

    /** Asks a task to release the slot, and returns whether the slot is gone. It stays unless it is still at {@code confirmed}. */
    public boolean perform(String confirmed) throws SQLException {
        StringBuilder records = new StringBuilder();
        for (TableName outbox : outboxes) {
            records.append(RECORD.formatted(
                    SLOT.sql(outbox), SLOT_LOG.sql(outbox), ACTION, Sql.literal(Loss.NONE.toString())));
        }
        String block = DROP.formatted(Sql.literal(slot), Sql.literal(confirmed), records, SlotDatabase.LOG_PREFIX);
        Sql.execute(connection, "SELECT set_config('application_name', ?, false)", StalledReader.RELEASE_PREFIX + slot);
        Sql.execute(connection, "DO " + Sql.literal(block));
        return !Sql.hasRows(connection, "SELECT FROM pg_replication_slots WHERE slot_name = ?", slot);
    }

    /** Whether the slot was dropped in this way, and has not been recovered since. */
    public boolean awaitsRecovery() throws SQLException {
        for (SlotTable slots : SlotRegistry.of(connection, slot, outboxes).tables()) {
            if (slots.log().exists()
                    && Sql.hasRows(
                            connection,
                            IS_LATEST.formatted(
                                    slots.log().sql(), slots.registry().sql()),
                            slot,
                            ACTION)) {
                return true;
            }
        }
        return false;
    }
}
