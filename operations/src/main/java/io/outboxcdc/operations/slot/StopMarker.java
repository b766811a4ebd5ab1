package io.outboxcdc.operations.slot;

import io.outboxcdc.delivery.table.OutboxTables;
import io.outboxcdc.operations.replay.SideTable;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.sql.TableName;
import io.outboxcdc.sql.internal.task.SqlTransactions;
import io.outboxcdc.sql.internal.task.store.OutboxStore;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;

import static io.outboxcdc.sql.internal.task.store.SupportingTable.RECOVERY_STOP;
import static io.outboxcdc.sql.internal.task.store.SupportingTable.ownerSql;

/**
 * Records that an unattended recovery has stopped a connector, for outboxes without an audit log. The next attempt would otherwise
 * take the stop for an operator's, and wait forever.
 */
record StopMarker(Connection connection, String slot, TableName outbox) {
    private static final String OTHER_OWNER = """
            SELECT owner::regrole::text FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace, %s AS owner
            WHERE nspname = ? AND relname = ? AND NOT pg_has_role(owner, 'MEMBER')""".formatted(ownerSql("c"));

    /** Creates the table unless it exists. The connection is in auto-commit mode. */
    void install(OutboxTables captured) throws SQLException {
        SqlTransactions.run(connection, () -> {
            if (!exists()) {
                SideTable.create(
                        connection,
                        Sql.script("runtime/recovery_stop.sql").replace(":table", table().sql()),
                        table(),
                        outbox);
                SideTable.keepUnpublished(connection, table(), captured);
            }
        });
    }

    /** The outbox's owner, if this login can neither write the table nor create it for that owner. */
    Optional<String> missingRole() throws SQLException {
        return exists()
                ? Optional.empty()
                : Sql.first(connection, OTHER_OWNER, row -> row.getString(1), outbox.schema(), outbox.table());
    }

    boolean isSet() throws SQLException {
        return exists() && Sql.hasRows(connection, "SELECT FROM " + table().sql() + " WHERE slot_name = ?", slot);
    }

    /** Does nothing without the table. */
    void set(boolean stopped) throws SQLException {
        if (exists()) {
            String change =
                    stopped ? "INSERT INTO %s VALUES (?) ON CONFLICT DO NOTHING" : "DELETE FROM %s WHERE slot_name = ?";
            Sql.execute(connection, change.formatted(table().sql()), slot);
        }
    }

    private boolean exists() throws SQLException {
        return OutboxStore.probe(connection, outbox, RECOVERY_STOP).allows("DELETE");
    }

    private TableName table() throws SQLException {
        return outbox.related(connection, RECOVERY_STOP);
    }
}
