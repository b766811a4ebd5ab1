package io.outboxcdc.operations.deploy;

import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.pipeline.postgres.DatabaseAddress;
import io.outboxcdc.pipeline.postgres.Sql;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;

/**
 * A failed login whose cause only the worker's log has. Connect 4.2.2 and 4.3.2 withhold the error of a setting that comes from a
 * config provider, as {@code database.hostname} does in the shipped files.
 */
final class HiddenLoginError {

    /** RDS has groups of its own that replicate and never log in. */
    private static final String LOCKED_ROLES = """
            SELECT oid::regrole::text FROM pg_roles
            WHERE NOT rolcanlogin AND rolname NOT LIKE 'rds%'
                AND (rolreplication OR pg_has_role(oid, to_regrole('rds_replication'), 'MEMBER'))
            ORDER BY rolname LIMIT 10
            """;

    private HiddenLoginError() {}

    static boolean is(String setting, String error) {
        return setting.equals("database.hostname") && error.contains("resolved from the config provider");
    }

    static String advice(Pipeline pipeline, Optional<DatabaseAddress> database) {
        String settings = "database.password and database.user, then database.hostname and database.port";
        if (pipeline.readsBinlog()) {
            return "Check " + settings + ".";
        }
        String advice = "Check " + settings
                + ", then database.sslrootcert, the role's LOGIN attribute, pg_hba.conf and max_connections.";
        // The catalog checks cover a role whose name is known.
        List<String> locked = pipeline.role().isPresent()
                ? List.of()
                : database.map(HiddenLoginError::lockedRoles).orElse(List.of());
        return locked.isEmpty()
                ? advice
                : "These replication roles lack LOGIN: " + String.join(", ", locked)
                        + ". If the connector uses one of them, that is the cause. " + advice;
    }

    private static List<String> lockedRoles(DatabaseAddress database) {
        try (Connection connection = database.connect()) {
            return Sql.texts(connection, LOCKED_ROLES);
        } catch (SQLException e) {
            // The catalog checks report a database that cannot be read.
            return List.of();
        }
    }
}
