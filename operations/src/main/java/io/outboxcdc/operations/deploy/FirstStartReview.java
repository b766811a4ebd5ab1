package io.outboxcdc.operations.deploy;

import io.outboxcdc.pipeline.check.finding.Finding;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.pipeline.postgres.SqlErrors;
import io.outboxcdc.pipeline.postgres.catalog.CatalogReader;
import io.outboxcdc.pipeline.postgres.catalog.CatalogTable;
import io.outboxcdc.sql.internal.task.RecoveryOption;
import io.outboxcdc.sql.internal.task.SqlTransactions;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;

/** Finds the rows of an own table that precede its idle slot, which a connector without an offset would skip. */
record FirstStartReview(Connection connection, Pipeline pipeline, String slot) {

    private static final String CODE = "ROWS_BEFORE_SLOT";

    /** The age of the oldest of the slot's first transactions. Every row precedes a slot that has none. */
    private static final String FIRST_CHANGES = """
            SELECT coalesce(max(age(xid)), 0) FROM pg_logical_slot_peek_binary_changes(?, NULL, 10000,
                'proto_version', '1', 'publication_names', quote_ident(?))""";

    /** Needs no REPLICATION, but misses the rows since the server's oldest slot, from which a new one inherits this value. */
    private static final String HORIZON = "SELECT age(catalog_xmin) FROM pg_replication_slots WHERE slot_name = ?";

    List<Finding> findings() throws SQLException {
        boolean delivered =
                pipeline.settings().keyword(RecoveryOption.ROWS_DELIVERED, "").equals("true");
        if (pipeline.takesSnapshot() || delivered) {
            return List.of();
        }
        List<Finding> findings = new ArrayList<>();
        for (CatalogTable table : new CatalogReader(connection).read(pipeline).tables()) {
            // The scripts check a registered slot when they create it, and a filter keeps rows from the slot on
            // purpose.
            if (!table.hasRegistry() && table.rowFilter().isEmpty()) {
                findings.addAll(findings(table));
            }
        }
        return findings;
    }

    private List<Finding> findings(CatalogTable table) throws SQLException {
        String object = "table " + table.id().unquoted();
        // Within one transaction, age() has one reference point.
        SqlTransactions.begin(connection);
        try {
            Sql.execute(connection, "SET LOCAL statement_timeout = '20s'");
            String earlier = "SELECT FROM " + table.id().sql() + " WHERE age(xmin) > ? LIMIT 1";
            if (!Sql.hasRows(connection, earlier, 0) || !Sql.hasRows(connection, earlier, slotAge())) {
                return List.of();
            }
            return List.of(Finding.error(
                    CODE,
                    object,
                    object + " has rows from before slot " + slot
                            + ", and the connector has no offset: it would skip them",
                    "To publish them in any order, set snapshot.mode=initial and the router's snapshot.events=route."
                            + " If they were delivered, " + statement() + "."));
        } catch (SQLException e) {
            return List.of(new Finding(
                    "NOT_CHECKED",
                    Finding.Level.INFO,
                    object,
                    "cannot check whether " + object + " has rows from before slot " + slot + ": "
                            + SqlErrors.firstLine(e),
                    "If it may, run outboxctl verify after the deployment."));
        } finally {
            SqlTransactions.end(connection);
        }
    }

    private String statement() {
        return pipeline.usesOutboxConnector()
                ? "set " + RecoveryOption.ROWS_DELIVERED + "=true"
                : "deploy with --accept " + CODE;
    }

    private long slotAge() throws SQLException {
        boolean mayPeek =
                Sql.isTrue(connection, "SELECT rolsuper OR rolreplication FROM pg_roles WHERE rolname = current_user");
        return mayPeek
                ? Sql.number(
                        connection, FIRST_CHANGES, slot, pipeline.publication().orElse(slot))
                : Sql.number(connection, HORIZON, slot);
    }
}
