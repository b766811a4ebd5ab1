package io.outboxcdc.operations.recovery.selection;

import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.sql.TableName;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;

import static io.outboxcdc.sql.internal.task.store.SupportingTable.HELD;

/** The entries of each outbox's hold table that a recovery deletes, because their events were released or are replayed. */
public record HoldChanges(Map<TableName, List<Long>> deleted) {
    /** Deletes them in the caller's transaction. The connector must have been stopped before they were selected. */
    public void apply(Connection connection) throws SQLException {
        for (Map.Entry<TableName, List<Long>> outbox : deleted.entrySet()) {
            Sql.execute(
                    connection,
                    "DELETE FROM " + HELD.sql(connection, outbox.getKey()) + " WHERE entry = ANY (?)",
                    connection.createArrayOf("bigint", outbox.getValue().toArray()));
        }
    }
}
