package io.outboxcdc.operations.doctor;

import io.outboxcdc.admin.catalog.CatalogReader;
import io.outboxcdc.admin.catalog.CatalogTable;
import io.outboxcdc.admin.check.Finding;
import io.outboxcdc.admin.internal.health.AuditAdvice;
import io.outboxcdc.admin.internal.jdbc.SqlErrors;
import io.outboxcdc.admin.internal.read.AuditReading;
import io.outboxcdc.admin.model.Pipeline;
import io.outboxcdc.admin.model.Shard;
import io.outboxcdc.admin.model.TableId;
import io.outboxcdc.operations.deploy.DeploymentRequest;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;

/** Reports the events that the audit did not find. {@code deploy} does not check this, because a repair may need a deployment. */
final class AuditCheck {

    private AuditCheck() {}

    static List<Finding> run(DeploymentRequest target) {
        Pipeline pipeline = Pipeline.of(target.settings());
        if (target.database().isEmpty() || pipeline.slot().isEmpty()) {
            return List.of();
        }
        String slot = pipeline.slot().get();
        try (Connection connection = target.database().get().connect()) {
            List<TableId> tables = new CatalogReader(connection)
                    .outboxTables(pipeline).stream().map(CatalogTable::id).toList();
            return AuditAdvice.findings(AuditReading.read(connection, tables, slot), Shard.of(slot), target.name());
        } catch (SQLException e) {
            return List.of(new Finding(
                    "NOT_CHECKED",
                    Finding.Level.INFO,
                    "slot " + slot,
                    "cannot read the audit's findings: " + SqlErrors.firstLine(e),
                    "Run outboxctl status."));
        }
    }
}
