package io.outboxcdc.sql.internal.task.store;

import io.outboxcdc.sql.internal.task.Jdbc;

import java.sql.Connection;
import java.sql.SQLException;

/**
 * Whether an outbox has rows that were written before an idle slot, which a connector without an offset would skip.
 *
 * @param table quoted and qualified
 */
public record RowsBeforeSlot(Connection connection, String table, String slot) {

    /** One statement, so that both ages have one reference point. It does not read the slot if the table is empty. */
    private static final String EXIST = "SELECT EXISTS (SELECT FROM %s WHERE age(xmin) > (%s))";

    /** The age of the oldest of the slot's first transactions. Every row precedes a slot that has none. */
    private static final String FIRST_CHANGES = """
            SELECT coalesce(max(age(xid)), 0) FROM pg_logical_slot_peek_binary_changes(?, NULL, 10000,
                'proto_version', '1', 'publication_names', quote_ident(?))""";

    private static final String HORIZON = "SELECT age(catalog_xmin) FROM pg_replication_slots WHERE slot_name = ?";

    /** Needs REPLICATION. */
    public boolean exist(String publication) throws SQLException {
        return areOlderThan(FIRST_CHANGES, slot, publication);
    }

    /** Needs no REPLICATION, but misses the rows since the server's oldest slot, from which a new one inherits its horizon. */
    public boolean existBeforeHorizon() throws SQLException {
        return areOlderThan(HORIZON, slot);
    }

    private boolean areOlderThan(String age, Object... values) throws SQLException {
        return Jdbc.list(connection, EXIST.formatted(table, age), row -> row.getBoolean(1), values)
                .get(0);
    }
}
