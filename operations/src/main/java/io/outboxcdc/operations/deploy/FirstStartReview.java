package io.outboxcdc.operations.deploy;

import io.outboxcdc.pipeline.Problem;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.pipeline.postgres.SqlErrors;
import io.outboxcdc.pipeline.postgres.catalog.CatalogReader;
import io.outboxcdc.pipeline.postgres.catalog.CatalogTable;
import io.outboxcdc.sql.internal.task.RecoveryOption;
import io.outboxcdc.sql.internal.task.SqlTransactions;
import io.outboxcdc.sql.internal.task.store.RowsBeforeSlot;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;

/** Finds the rows of an own table that precede its idle slot, which a connector without an offset would skip. */
record FirstStartReview(Connection connection, Pipeline pipeline, String slot) {

    private static final String CODE = "ROWS_BEFORE_SLOT";

    List<Problem> findings() throws SQLException {
        String position = RowsBeforeSlot.position(connection, slot);
        boolean delivered =
                pipeline.settings().keyword(RecoveryOption.ROWS_DELIVERED, "").equalsIgnoreCase(position);
        if (pipeline.takesSnapshot() || delivered) {
            return List.of();
        }
        List<Problem> findings = new ArrayList<>();
        for (CatalogTable table : new CatalogReader(connection).read(pipeline).tables()) {
            // The scripts check a registered slot when they create it, and a filter keeps rows from the slot on
            // purpose.
            if (!table.hasRegistry() && table.rowFilter().isEmpty()) {
                findings.addAll(findings(table, position));
            }
        }
        return List.copyOf(findings);
    }

    private List<Problem> findings(CatalogTable table, String position) throws SQLException {
        String object = "table " + table.id().unquoted();
        try {
            if (!SqlTransactions.rolledBack(connection, () -> hasRowsBeforeSlot(table))) {
                return List.of();
            }
            return List.of(Problem.error(
                    CODE,
                    object,
                    object + " has rows from before slot " + slot
                            + ", and the connector has no offset: it would skip them",
                    "To publish them in any order, set snapshot.mode=initial and the router's snapshot.events=route."
                            + " If they were delivered, " + statement(position) + "."));
        } catch (SQLException e) {
            return List.of(new Problem(
                    "NOT_CHECKED",
                    Problem.Level.INFO,
                    object,
                    "cannot check whether " + object + " has rows from before slot " + slot + ": "
                            + SqlErrors.firstLine(e),
                    "If it may, run outboxctl verify after the deployment."));
        }
    }

    private String statement(String position) {
        return pipeline.usesOutboxConnector()
                ? "set " + RecoveryOption.ROWS_DELIVERED + "=" + position
                : "deploy with --accept " + CODE;
    }

    private boolean hasRowsBeforeSlot(CatalogTable table) throws SQLException {
        Sql.execute(connection, "SET LOCAL statement_timeout = '20s'");
        RowsBeforeSlot rows = new RowsBeforeSlot(connection, table.id().sql(), slot);
        boolean mayPeek =
                Sql.isTrue(connection, "SELECT rolsuper OR rolreplication FROM pg_roles WHERE rolname = current_user");
        return mayPeek ? rows.exist(pipeline.publication().orElse(slot)) : rows.existBeforeHorizon();
    }
}
