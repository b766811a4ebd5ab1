package io.outboxcdc.operations.doctor;

import io.outboxcdc.admin.check.Finding;
import io.outboxcdc.admin.internal.jdbc.Sql;
import io.outboxcdc.admin.internal.jdbc.SqlErrors;
import io.outboxcdc.admin.model.Pipeline;
import io.outboxcdc.operations.OperationException;
import io.outboxcdc.operations.deploy.DeploymentRequest;
import io.outboxcdc.operations.slot.RecoveryReadiness;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;

/** Reports what would stop an unattended recovery. {@code deploy} does not check this, because delivery does not depend on it. */
final class RecoveryCheck {

    private RecoveryCheck() {}

    static List<Finding> run(DeploymentRequest target) {
        if (target.database().isEmpty()) {
            return List.of();
        }
        try (Connection connection = target.database().get().connect()) {
            // Reading a default or a row filter waits for a migration's lock. A local setting does not outlast a pooled
            // session.
            connection.setAutoCommit(false);
            Sql.execute(connection, "SET LOCAL lock_timeout = '2s'");
            return new RecoveryReadiness(connection, Pipeline.of(target.settings())).findings();
        } catch (SQLException | OperationException e) {
            return List.of(new Finding(
                    "RECOVERY_NOT_CHECKED",
                    Finding.Level.INFO,
                    "connector " + target.name(),
                    "cannot tell whether a lost slot would be recovered unattended: "
                            + (e instanceof SQLException sql ? SqlErrors.firstLine(sql) : e.getMessage()),
                    "Fix any errors, and run outboxctl doctor as the outbox's owner."));
        }
    }
}
