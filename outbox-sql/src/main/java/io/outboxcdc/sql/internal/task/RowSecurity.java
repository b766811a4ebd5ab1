package io.outboxcdc.sql.internal.task;

import org.jspecify.annotations.Nullable;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;

/**
 * Row-level security that applies to a role on an outbox or one of its supporting tables. PostgreSQL omits hidden rows without an error,
 * so a reader would take them for delivered or deleted.
 *
 * @param table quoted as in SQL
 * @param role quoted as in SQL
 * @param hidesRows false only if policies with {@code USING (true)} cover everything that the role may select, update or delete
 */
public record RowSecurity(String table, String role, boolean hidesRows) {

    /** Matches the suffixes of the tables that the relay reads. The outbox itself has none. */
    public static final String RELAY_TABLES = "(_shard|_relay|_relay_topic|_kept_row|_held|_hold_decision)?";

    /** Matches the suffixes of the tables in which the connector holds events. */
    public static final String HOLD_TABLES = "_held|_hold_(schema|reader|decision)";

    private static final String FIND = """
            SELECT format('%I.%I', n.nspname, t.relname), quote_ident(r.rolname), EXISTS (
                SELECT FROM (VALUES ('r', true), ('w', has_any_column_privilege(r.oid, t.oid, 'UPDATE')),
                    ('d', has_table_privilege(r.oid, t.oid, 'DELETE'))) AS command (code, granted)
                WHERE granted AND (
                    SELECT bool_or(polpermissive AND qual = 'true') AND bool_and(polpermissive OR qual = 'true')
                    FROM pg_policy, pg_get_expr(polqual, polrelid) AS qual
                    WHERE polrelid = t.oid AND polcmd::text IN ('*', code) AND EXISTS (
                        SELECT FROM unnest(polroles) AS grantee
                        WHERE CASE grantee WHEN 0 THEN true ELSE pg_has_role(r.oid, grantee, 'USAGE') END)) IS NOT TRUE)
            FROM (SELECT ?::text, ?::text, ?::text, ?::text) AS given (schema_name, outbox, suffixes, roles)
            JOIN pg_namespace n ON n.nspname = schema_name
            JOIN pg_class t ON t.relnamespace = n.oid AND t.relrowsecurity AND starts_with(t.relname, outbox)
                AND t.relname BETWEEN outbox::name AND (outbox || '~')::name
                AND substr(t.relname, length(outbox) + 1) ~ ('^(' || suffixes || ')$')
            JOIN pg_roles r ON coalesce(r.rolname ~ roles, r.rolname = current_user)
            WHERE NOT (r.rolsuper OR r.rolbypassrls) AND has_any_column_privilege(r.oid, t.oid, 'SELECT')
              AND (t.relforcerowsecurity OR NOT pg_has_role(r.oid, t.relowner, 'USAGE'))
            ORDER BY 1, 2""";

    /** A policy can hide rows from the session's role. The SQLSTATE is PostgreSQL's own for this case. */
    public static final class HiddenRowsException extends SQLException {
        private static final long serialVersionUID = 1L;

        private HiddenRowsException(RowSecurity found) {
            super("TABLE_ROW_SECURITY: " + found.problem() + ". " + found.policyFix(), "42501");
        }
    }

    /**
     * Reads the catalog, which any role may do.
     *
     * @param suffixes a regular expression for what follows the outbox's name in the tables to check
     * @param roles a regular expression for the roles to check, or null for the session's role
     */
    public static List<RowSecurity> find(
            Connection connection, String schema, String outbox, String suffixes, @Nullable String roles)
            throws SQLException {
        return Jdbc.list(
                connection,
                FIND,
                row -> new RowSecurity(row.getString(1), row.getString(2), row.getBoolean(3)),
                schema,
                outbox,
                suffixes,
                roles);
    }

    /**
     * Fails unless the connection sees all rows. It also turns {@code row_security} off, so that enabling row-level security on a
     * table later causes an error. That setting would reject even a policy that shows all rows, so it stays on if the session
     * relies on one.
     */
    public static void requireAllRows(Connection connection, String schema, String outbox, String suffixes)
            throws SQLException {
        List<RowSecurity> found = find(connection, schema, outbox, suffixes, null);
        for (RowSecurity each : found) {
            if (each.hidesRows) {
                throw new HiddenRowsException(each);
            }
        }
        Jdbc.execute(connection, "SET row_security = " + !found.isEmpty());
    }

    public String problem() {
        return "row-level security can hide rows of " + table + " from " + role;
    }

    public String policyFix() {
        return "Run CREATE POLICY %2$s ON %1$s TO %2$s USING (true) and exempt the role from restrictive policies, or run ALTER ROLE %2$s BYPASSRLS"
                .formatted(table, role);
    }
}
