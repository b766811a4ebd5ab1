package io.outboxcdc.pipeline.postgres;

import io.outboxcdc.sql.TableName;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import static io.outboxcdc.sql.internal.task.store.SupportingTable.ownerSql;

/** Turns PostgreSQL's "permission denied" into the statement that grants the privilege. */
public final class MissingGrant {
    /** The server names the object only in its message, and without a schema. */
    private static final Pattern DENIED = Pattern.compile("(?:permission denied for|must be owner of) (\\w+) (.+)");

    private static final String GRANTS = """
            WITH asked (kind, name) AS (VALUES (?::text, ?::text))
            SELECT format('GRANT USAGE ON SCHEMA %I TO %I;', name, current_user) FROM asked WHERE kind = 'schema'
            UNION SELECT format('GRANT CREATE, TEMPORARY ON DATABASE %I TO %I;', name, current_user) FROM asked WHERE kind = 'database'
            UNION SELECT format('GRANT EXECUTE ON ROUTINE %s TO %I;', oid::regprocedure, current_user) FROM asked JOIN pg_proc ON proname = name
                WHERE kind IN ('function', 'procedure') AND NOT has_function_privilege(oid, 'EXECUTE')
            UNION SELECT CASE WHEN ? THEN format('GRANT SELECT ON %s TO %I;', c.oid::regclass, current_user)
                    WHEN rolsuper THEN format('GRANT SELECT, INSERT, UPDATE, DELETE ON %s TO %I;', c.oid::regclass, current_user)
                    ELSE format('GRANT %I TO %I;', rolname, current_user) END
                FROM asked JOIN pg_class c ON relname = name JOIN pg_roles r ON r.oid = :owner
                WHERE kind IN ('table', 'view') AND NOT pg_has_role(r.oid, 'USAGE')""".replace(":owner", ownerSql("c"));

    private MissingGrant() {}

    /** A sentence with a leading space, or empty text if the statement is unknown. A command that changes rows needs the owner's role. */
    public static String of(DatabaseAddress address, SQLException failure, boolean readOnly) {
        Matcher denied = DENIED.matcher(SqlErrors.firstLine(failure));
        if (!SqlErrors.lacksPrivilege(failure) || !denied.find()) {
            return "";
        }
        String request = " Ask an administrator to run: ";
        if (denied.group(2).startsWith("\"") && denied.group(1).equals("database")) {
            return request + "GRANT CONNECT ON DATABASE " + denied.group(2) + " TO " + TableName.quote(address.user())
                    + ";";
        }
        try (Connection connection = address.connect()) {
            List<String> grants = Sql.texts(connection, GRANTS, denied.group(1), denied.group(2), readOnly);
            return grants.isEmpty() ? "" : request + String.join(" or, in another schema, ", grants);
        } catch (SQLException e) {
            return "";
        }
    }
}
