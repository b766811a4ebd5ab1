package io.outboxcdc.operations.doctor;

import io.outboxcdc.admin.catalog.CatalogReader;
import io.outboxcdc.admin.catalog.CatalogTable;
import io.outboxcdc.admin.check.Finding;
import io.outboxcdc.admin.internal.health.AuditAdvice;
import io.outboxcdc.admin.internal.jdbc.Sql;
import io.outboxcdc.admin.internal.jdbc.SqlErrors;
import io.outboxcdc.admin.internal.read.AuditReading;
import io.outboxcdc.admin.model.Pipeline;
import io.outboxcdc.admin.model.Shard;
import io.outboxcdc.admin.model.TableId;
import io.outboxcdc.operations.OperationException;
import io.outboxcdc.operations.deploy.DeploymentRequest;
import io.outboxcdc.operations.slot.RecoveryReadiness;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.stream.Stream;

import static io.outboxcdc.admin.check.Finding.Level.INFO;

/** The two checks of the database that {@code doctor} runs and {@code deploy} does not. Stateless; it blocks the calling thread. */
final class AuditAndRecoveryCheck {

    private AuditAndRecoveryCheck() {}

    /** Adds nothing without a database, or if the finding {@code DATABASE} already says that it cannot be read. */
    static List<Finding> addTo(List<Finding> findings, DeploymentRequest target) {
        if (target.database().isEmpty() || findings.stream().map(Finding::code).anyMatch("DATABASE"::equals)) {
            return findings;
        }
        return Stream.of(audit(target), findings, recovery(target))
                .flatMap(List::stream)
                .toList();
    }

    /** Reports the events that the audit did not find. {@code deploy} does not, because a repair may need a deployment. */
    private static List<Finding> audit(DeploymentRequest target) {
        Pipeline pipeline = Pipeline.of(target.settings());
        if (pipeline.slot().isEmpty()) {
            return List.of();
        }
        String slot = pipeline.slot().get();
        try (Connection connection = target.database().orElseThrow().connect()) {
            List<TableId> tables = new CatalogReader(connection)
                    .outboxTables(pipeline).stream().map(CatalogTable::id).toList();
            return AuditAdvice.findings(AuditReading.read(connection, tables, slot), Shard.of(slot), target.name());
        } catch (SQLException e) {
            String problem = "cannot read the audit's findings: " + SqlErrors.firstLine(e);
            return List.of(new Finding("NOT_CHECKED", INFO, "slot " + slot, problem, "Run outboxctl status."));
        }
    }

    /** Reports what would stop an unattended recovery. {@code deploy} does not, because delivery does not depend on it. */
    private static List<Finding> recovery(DeploymentRequest target) {
        try (Connection connection = target.database().orElseThrow().connect()) {
            // Reading a default or a row filter waits for a migration's lock. SET LOCAL is safe in a pooled session.
            connection.setAutoCommit(false);
            Sql.execute(connection, "SET LOCAL lock_timeout = '2s'");
            return new RecoveryReadiness(connection, Pipeline.of(target.settings())).findings();
        } catch (SQLException | OperationException e) {
            String problem = "cannot tell whether a lost slot would be recovered unattended: "
                    + (e instanceof SQLException sql ? SqlErrors.firstLine(sql) : e.getMessage());
            String fix = "Fix any errors, and run outboxctl doctor as the outbox's owner.";
            return List.of(new Finding("RECOVERY_NOT_CHECKED", INFO, "connector " + target.name(), problem, fix));
        }
    }
}
