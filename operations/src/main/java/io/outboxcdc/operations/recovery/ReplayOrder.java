package io.outboxcdc.operations.recovery;

import io.outboxcdc.delivery.table.MappedTable;
import io.outboxcdc.delivery.table.OutboxTables;
import io.outboxcdc.operations.replay.InsertOrder;
import io.outboxcdc.operations.replay.ReplayQueue;
import io.outboxcdc.pipeline.Problem;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.sql.internal.task.RecoveryOption;
import io.outboxcdc.sql.internal.task.store.OutboxStore;
import io.outboxcdc.sql.internal.task.store.StoredTable;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;

import static io.outboxcdc.sql.internal.task.store.SupportingTable.SCHEMA_VERSION;

/** Whether a pipeline's replays follow commit order. That needs commit timestamps, or the user's statement that writers lock. */
public record ReplayOrder(Connection connection, OutboxTables outbox) {

    private static final String CODE = "RECOVERY_ORDER";

    private static final String STATED =
            "SELECT (SELECT lower(settings ->> 'writers_lock') FROM %s ORDER BY applied_at DESC LIMIT 1) IS NOT DISTINCT FROM 'on'";

    private static final String NEEDS_LOCK =
            "ALTER SYSTEM SET track_commit_timestamp = on; then restart the server. If every writer locks the aggregate"
                    + " (docs/how-to/write-events.md#lock-the-aggregate), state that instead. Set "
                    + RecoveryOption.WRITERS_LOCK + "=true in the connector.";

    /** Warnings, or errors for a new connector of an own table. For the shipped table, the scripts have refused a new pipeline. */
    public List<Problem> findings(boolean newConnector) throws SQLException {
        if (Sql.tracksCommitTimes(connection) || outbox.pipeline().routers().isEmpty()) {
            return List.of();
        }
        boolean writersLock = writersLock();
        List<Problem> findings = new ArrayList<>();
        for (MappedTable table : outbox.selectedIfAny(connection)) {
            InsertOrder order = InsertOrder.of(connection, table).assuming(writersLock);
            if (!order.isProven()) {
                boolean refused = newConnector && !writersLock && !OutboxTables.hasMaintenance(connection, table.id());
                findings.add(new Problem(
                        CODE,
                        refused ? Problem.Level.ERROR : Problem.Level.WARNING,
                        "table " + table.id().unquoted(),
                        order.describe(),
                        writersLock ? InsertOrder.FIX : NEEDS_LOCK));
            }
        }
        return List.copyOf(findings);
    }

    /** A recovery also replays the rows that are written while it runs, so the server's setting counts whatever is queued. */
    List<InsertOrder> ofRecovery(ReplayQueue queue) throws SQLException {
        if (Sql.tracksCommitTimes(connection)) {
            return asStated(queue.ordersWithoutCommitTime());
        }
        List<InsertOrder> orders = new ArrayList<>();
        for (MappedTable table : outbox.selected(connection)) {
            orders.add(InsertOrder.of(connection, table));
        }
        return asStated(orders);
    }

    /** Adds the user's statement on locks. */
    public List<InsertOrder> asStated(List<InsertOrder> orders) throws SQLException {
        boolean writersLock = !orders.isEmpty() && writersLock();
        return orders.stream().map(order -> order.assuming(writersLock)).toList();
    }

    /** The user states this in the connector, or when installing the schema. */
    private boolean writersLock() throws SQLException {
        if (outbox.pipeline()
                .settings()
                .keyword(RecoveryOption.WRITERS_LOCK, "")
                .equals("true")) {
            return true;
        }
        for (MappedTable table : outbox.selectedIfAny(connection)) {
            StoredTable record = OutboxStore.probe(connection, table.id(), SCHEMA_VERSION);
            if (record.isReadable() && Sql.isTrue(connection, STATED.formatted(record.sql()))) {
                return true;
            }
        }
        return false;
    }
}
