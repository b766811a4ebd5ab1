package io.outboxcdc.operations.schema;

import io.outboxcdc.pipeline.operation.OperationException;
import io.outboxcdc.pipeline.postgres.Sql;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;

/**
 * Keeps an installation from using the roles of one in another database, since roles belong to the whole server. The scripts refuse that
 * too, but only when it is their turn, and they know nothing of passwords.
 *
 * @param settings those that are passed to the scripts
 */
public record SharedRoles(Connection connection, Map<String, String> settings) {

    private static final String SETTING = "outbox.shared_roles";
    private static final String PAGE = " See docs/how-to/install.md#shared-roles.";

    private static final String OTHER_DATABASES = """
            SELECT DISTINCT datname FROM pg_shdepend JOIN pg_database d ON d.oid = dbid
            WHERE refobjid = to_regrole(?) AND deptype = 'o' AND datname <> current_database()
              AND lower(coalesce(nullif(?, ''), current_setting(?, true), '')) <> 'on'
            ORDER BY 1""";
    private static final String OWNS_OBJECTS_HERE = """
            SELECT count(*) > 0 FROM pg_shdepend JOIN pg_database d ON d.oid = dbid
            WHERE refobjid = to_regrole(?) AND deptype = 'o' AND datname = current_database()""";

    /** The other databases in which this role owns an installation; none if sharing is allowed. */
    List<String> otherDatabases(String owner) throws SQLException {
        return Sql.texts(connection, OTHER_DATABASES, owner, settings.getOrDefault(SETTING, ""), SETTING);
    }

    /**
     * Fails if the plan would begin to share roles, or change roles that are already shared.
     *
     * @param changesLogins whether a password is set or a writer is added
     */
    public void requireOwn(SchemaPlan plan, boolean changesLogins) throws SQLException {
        String owner = plan.names().role("owner");
        List<String> others = plan.includesOutbox() ? otherDatabases(owner) : List.of();
        if (others.isEmpty()) {
            return;
        }
        String problem = "Role " + owner + " and its related roles serve database " + String.join(", ", others)
                + ". Nothing was changed. ";
        if (!Sql.isTrue(connection, OWNS_OBJECTS_HERE, owner)) {
            throw new OperationException(problem + "Give this installation its own roles with --name." + PAGE);
        }
        if (changesLogins) {
            throw new OperationException(problem
                    + "Passwords and writers would apply there too. Separate the roles with migrations/own_roles.sql."
                    + PAGE);
        }
    }
}
