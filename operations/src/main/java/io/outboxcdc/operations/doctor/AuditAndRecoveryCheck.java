package io.outboxcdc.operations.doctor;

import io.outboxcdc.operations.deploy.DeploymentRequest;
import io.outboxcdc.operations.recovery.RecoveryReadiness;
import io.outboxcdc.pipeline.Problem;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.pipeline.model.Shard;
import io.outboxcdc.pipeline.operation.OperationException;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.pipeline.postgres.SqlErrors;
import io.outboxcdc.pipeline.postgres.catalog.CatalogReader;
import io.outboxcdc.pipeline.postgres.catalog.CatalogTable;
import io.outboxcdc.pipeline.postgres.table.AuditAdvice;
import io.outboxcdc.pipeline.postgres.table.AuditReading;
import io.outboxcdc.sql.TableName;
import io.outboxcdc.sql.internal.task.SqlTransactions;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.stream.Stream;

import static io.outboxcdc.pipeline.Problem.Level.INFO;

/** The two checks of the database that {@code doctor} runs and {@code deploy} does not. Stateless; it blocks the calling thread. */
final class AuditAndRecoveryCheck {

    private AuditAndRecoveryCheck() {}

    /** Adds nothing without a database, or if the finding {@code DATABASE} already says that it cannot be read. */
    static List<Problem> addTo(List<Problem> findings, DeploymentRequest target) {
        if (target.database().isEmpty() || findings.stream().map(Problem::code).anyMatch("DATABASE"::equals)) {
            return findings;
        }
        return Stream.of(audit(target), findings, recovery(target))
                .flatMap(List::stream)
                .distinct()
                .toList();
    }

    /** Reports the events that the audit did not find. {@code deploy} does not, because a repair may need a deployment. */
    private static List<Problem> audit(DeploymentRequest target) {
        Pipeline pipeline = Pipeline.of(target.settings());
        if (pipeline.slot().isEmpty()) {
            return List.of();
        }
        String slot = pipeline.slot().get();
        try (Connection connection = target.database().orElseThrow().connect()) {
            List<TableName> tables = new CatalogReader(connection)
                    .outboxTables(pipeline).stream().map(CatalogTable::id).toList();
            return AuditAdvice.findings(AuditReading.read(connection, tables, slot), Shard.of(slot), target.name());
        } catch (SQLException e) {
            String problem = "cannot read the audit's findings: " + SqlErrors.firstLine(e);
            return List.of(new Problem("NOT_CHECKED", INFO, "slot " + slot, problem, "Run outboxctl status."));
        }
    }

    /** Reports what would stop an unattended recovery. {@code deploy} does not, because delivery does not depend on it. */
    private static List<Problem> recovery(DeploymentRequest target) {
        try (Connection connection = target.database().orElseThrow().connect()) {
            // Reading a default or a row filter waits for a migration's lock. SET LOCAL is safe in a pooled session.
            SqlTransactions.begin(connection);
            Sql.execute(connection, "SET LOCAL lock_timeout = '2s'");
            return new RecoveryReadiness(connection, Pipeline.of(target.settings())).findings();
        } catch (SQLException | OperationException e) {
            String problem = "cannot tell whether a lost slot would be recovered unattended: "
                    + (e instanceof SQLException sql ? SqlErrors.firstLine(sql) : e.getMessage());
            String fix = "Fix any errors, and run outboxctl doctor as the outbox's owner.";
            return List.of(new Problem("RECOVERY_NOT_CHECKED", INFO, "connector " + target.name(), problem, fix));
        }
    }
}
