package io.outboxcdc.pipeline.postgres.table;

import io.outboxcdc.pipeline.Problem;
import io.outboxcdc.pipeline.postgres.SqlErrors;
import io.outboxcdc.pipeline.postgres.catalog.CatalogReader;
import io.outboxcdc.sql.TableName;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;

/** Findings that are too costly for every sample, and can wait for a lock on the outbox. The caller sets a timeout. */
public final class TableFindings {

    private TableFindings() {}

    /** Checks an outbox's supporting tables, partitioning and retention. An SQL error becomes an informational finding. */
    public static List<Problem> read(Connection connection, TableName outbox, String slot) {
        List<Problem> findings = new ArrayList<>();
        try {
            SupportingTables.check(connection, outbox).ifPresent(findings::add);
            if (!new CatalogReader(connection).isOfRelay(outbox)) {
                findings.addAll(PartitionMoveCheck.run(connection, outbox));
                findings.addAll(new RetentionCheck(connection, outbox).run(slot));
            }
        } catch (SQLException e) {
            findings.add(new Problem(
                    "NOT_CHECKED",
                    Problem.Level.INFO,
                    "table " + outbox.unquoted(),
                    "cannot check the partitioning and retention of " + outbox.unquoted() + ": "
                            + SqlErrors.firstLine(e),
                    "Run outboxctl doctor again later."));
        }
        return findings;
    }
}
