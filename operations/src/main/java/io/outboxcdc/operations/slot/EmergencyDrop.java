package io.outboxcdc.operations.slot;

import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.sql.TableName;
import io.outboxcdc.sql.internal.task.SlotRow;
import io.outboxcdc.sql.internal.task.StalledReader;
import io.outboxcdc.sql.internal.task.store.SupportingTable;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.function.UnaryOperator;

import static io.outboxcdc.sql.internal.task.store.SupportingTable.SLOT;
import static io.outboxcdc.sql.internal.task.store.SupportingTable.SLOT_LOG;

/**
 * Drops a stalled slot whose events the outbox still has. A drop is not transactional, so its log entry is committed first, and
 * survives any crash that the drop does. The entry counts only while the slot is missing or has a replay pending.
 */
public record EmergencyDrop(Connection connection, String slot, List<TableName> outboxes) {

    /**
     * A task looks for the request every 30 seconds and reconnects at once, so only a loop on the server is quick enough. A slot that
     * has moved is being read, or is not the one that was checked.
     */
    private static final String DROP = """
            DECLARE
                name_of_slot constant name := %1$s;
                logged timestamptz;
                state record;
            BEGIN
                LOOP
                    SELECT active, confirmed_flush_lsn INTO state FROM pg_replication_slots WHERE slot_name = name_of_slot;
                    IF state.confirmed_flush_lsn IS DISTINCT FROM %2$s OR clock_timestamp() > statement_timestamp() + interval '40 s' THEN
                        %3$s
                        RETURN;
                    ELSIF state.active THEN
                        PERFORM pg_sleep(0.002);
                    ELSIF logged IS NULL THEN
                        logged := clock_timestamp();
                        %4$s
                        COMMIT;
                    ELSE
                        %5$s
                        PERFORM pg_drop_replication_slot(name_of_slot);
                        RAISE LOG '%6$s: dropped slot %% before its WAL filled the disk', name_of_slot;
                        RETURN;
                    END IF;
                END LOOP;
            END""";

    private static final String UNLOG = "DELETE FROM %s WHERE slot_name = name_of_slot AND logged_at = logged;";
    private static final String LOG =
            "INSERT INTO %s (logged_at, action, slot_name, from_lsn, lost) VALUES (logged, '%s', name_of_slot, state.confirmed_flush_lsn, '%s');";
    private static final String MARK_PENDING = "UPDATE %s SET owes_events = true WHERE slot_name = name_of_slot;";

    /** Asks a task to release the slot, and returns whether the slot is gone. It stays unless it is still at {@code confirmed}. */
    public boolean perform(String confirmed) throws SQLException {
        String block = DROP.formatted(
                Sql.literal(slot),
                Sql.literal(confirmed),
                forEach(SLOT_LOG, UNLOG::formatted),
                forEach(SLOT_LOG, log -> LOG.formatted(log, SlotRow.EMERGENCY_DROP, Loss.NONE)),
                forEach(SLOT, MARK_PENDING::formatted),
                SlotDatabase.LOG_PREFIX);
        Sql.execute(connection, "SELECT set_config('application_name', ?, false)", StalledReader.RELEASE_PREFIX + slot);
        Sql.execute(connection, "DO " + Sql.literal(block));
        return !Sql.hasRows(connection, "SELECT FROM pg_replication_slots WHERE slot_name = ?", slot);
    }

    private String forEach(SupportingTable kind, UnaryOperator<String> statement) throws SQLException {
        StringBuilder statements = new StringBuilder();
        for (TableName outbox : outboxes) {
            statements.append(statement.apply(kind.sql(connection, outbox)));
        }
        return statements.toString();
    }
}
