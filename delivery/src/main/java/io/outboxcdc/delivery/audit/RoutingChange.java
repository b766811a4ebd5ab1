package io.outboxcdc.delivery.audit;

import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.pipeline.model.Shard;
import io.outboxcdc.pipeline.postgres.DatabaseAddress;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.pipeline.postgres.catalog.CatalogReader;
import io.outboxcdc.pipeline.postgres.catalog.CatalogTable;
import io.outboxcdc.sql.internal.task.RoutingDigest;
import io.outboxcdc.sql.internal.task.SqlTransactions;
import io.outboxcdc.sql.internal.task.store.OutboxStore;
import io.outboxcdc.sql.internal.task.store.StoredTable;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;

import static io.outboxcdc.sql.internal.task.store.SupportingTable.AUDIT_STATE;

/**
 * Tells the audit that a connector's transforms or filters change. Debezium's connector class does not report that itself, and
 * the monitor may be down.
 */
public final class RoutingChange {

    private RoutingChange() {}

    /**
     * Records the change. Absent events that have not been compared yet then count as not audited. Does nothing if the routing is
     * the same.
     */
    public static void report(DatabaseAddress database, Map<String, String> before, Map<String, String> after)
            throws SQLException {
        Pipeline pipeline = Pipeline.of(after);
        if (pipeline.slot().isEmpty()
                || RoutingDigest.of(Pipeline.of(before).settings().raw())
                        .equals(RoutingDigest.of(pipeline.settings().raw()))) {
            return;
        }
        String name = Shard.of(pipeline.slot().get()).base();
        try (Connection connection = database.connect()) {
            List<CatalogTable> tables = new CatalogReader(connection).outboxTables(pipeline);
            SqlTransactions.run(connection, () -> {
                Sql.execute(
                        connection,
                        "SET TRANSACTION READ WRITE; SET LOCAL synchronous_commit = local; SET LOCAL lock_timeout = '5s'");
                for (CatalogTable table : tables) {
                    StoredTable state = OutboxStore.probe(connection, table.id(), AUDIT_STATE);
                    if (state.exists()) {
                        Sql.execute(
                                connection,
                                "UPDATE " + state.sql() + " SET routed_xid = NULL WHERE pipeline = ?",
                                name);
                    }
                }
            });
        }
    }
}
