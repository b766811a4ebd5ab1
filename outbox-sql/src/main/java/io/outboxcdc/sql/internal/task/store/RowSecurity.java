package io.outboxcdc.sql.internal.task.store;

import io.outboxcdc.sql.internal.task.Jdbc;
import org.jspecify.annotations.Nullable;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.stream.Stream;

import static io.outboxcdc.sql.internal.task.store.SupportingTable.AUDIT_EVENT;
import static io.outboxcdc.sql.internal.task.store.SupportingTable.AUDIT_MARK;
import static io.outboxcdc.sql.internal.task.store.SupportingTable.AUDIT_STATE;
import static io.outboxcdc.sql.internal.task.store.SupportingTable.DEAD_LETTER;
import static io.outboxcdc.sql.internal.task.store.SupportingTable.HELD;
import static io.outboxcdc.sql.internal.task.store.SupportingTable.HOLD_DECISION;
import static io.outboxcdc.sql.internal.task.store.SupportingTable.HOLD_READER;
import static io.outboxcdc.sql.internal.task.store.SupportingTable.HOLD_SCHEMA;
import static io.outboxcdc.sql.internal.task.store.SupportingTable.KEPT_ROW;
import static io.outboxcdc.sql.internal.task.store.SupportingTable.PARTITION;
import static io.outboxcdc.sql.internal.task.store.SupportingTable.RELAY;
import static io.outboxcdc.sql.internal.task.store.SupportingTable.RELAY_TOPIC;
import static io.outboxcdc.sql.internal.task.store.SupportingTable.SHARD;
import static io.outboxcdc.sql.internal.task.store.SupportingTable.SLOT;
import static io.outboxcdc.sql.internal.task.store.SupportingTable.SLOT_LOG;
import static io.outboxcdc.sql.internal.task.store.SupportingTable.UPKEEP;

/**
 * Row-level security that applies to a role on an outbox or one of its supporting tables. PostgreSQL omits hidden rows without an error,
 * so a reader would take them for delivered or deleted.
 *
 * @param table quoted as in SQL
 * @param role quoted as in SQL
 * @param hidesRows false only if policies with {@code USING (true)} cover everything that the role may select, update or delete
 */
public record RowSecurity(String table, String role, boolean hidesRows) {

    /** The tables that a program reads. */
    public enum Tables {
        OUTBOX(true),
        FOR_AUDIT(true, AUDIT_STATE, AUDIT_MARK, AUDIT_EVENT),
        FOR_FINDINGS(false, AUDIT_STATE, AUDIT_MARK, AUDIT_EVENT),
        FOR_RELAY(true, SHARD, RELAY, RELAY_TOPIC, KEPT_ROW, HELD, HOLD_DECISION),
        FOR_HOLDS(false, HELD, HOLD_SCHEMA, HOLD_READER, HOLD_DECISION),
        FOR_PIPELINE(
                true,
                SHARD,
                RELAY,
                RELAY_TOPIC,
                KEPT_ROW,
                HELD,
                HOLD_SCHEMA,
                HOLD_READER,
                HOLD_DECISION,
                SLOT,
                SLOT_LOG,
                UPKEEP,
                PARTITION,
                DEAD_LETTER);

        private final boolean withOutbox;

        @SuppressWarnings("ImmutableEnumChecker") // List.of is immutable
        private final List<SupportingTable> supporting;

        Tables(boolean withOutbox, SupportingTable... supporting) {
            this.withOutbox = withOutbox;
            this.supporting = List.of(supporting);
        }

        private String[] names(QualifiedName outbox) {
            Stream<String> names = supporting.stream().map(kind -> kind.nameBeside(outbox));
            return (withOutbox ? Stream.concat(Stream.of(outbox.table()), names) : names).toArray(String[]::new);
        }
    }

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
            FROM (SELECT ?::name, ?::name, ?::name[], ?::text) AS given (outbox_schema, outbox, tables, roles)
            JOIN pg_class t ON t.relrowsecurity AND t.relname = ANY (tables)
            JOIN pg_namespace n ON n.oid = t.relnamespace AND CASE t.relname WHEN outbox THEN n.nspname = outbox_schema ELSE n.oid = :home END
            JOIN pg_roles r ON coalesce(r.rolname ~ roles, r.rolname = current_user)
            WHERE NOT (r.rolsuper OR r.rolbypassrls) AND has_any_column_privilege(r.oid, t.oid, 'SELECT')
              AND (t.relforcerowsecurity OR NOT pg_has_role(r.oid, t.relowner, 'USAGE'))
            ORDER BY 1, 2""".replace(":home", Home.oidSql("outbox_schema", "outbox"));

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
     * @param roles a regular expression for the roles to check, or null for the session's role
     */
    public static List<RowSecurity> find(
            Connection connection, QualifiedName outbox, Tables tables, @Nullable String roles) throws SQLException {
        return Jdbc.list(
                connection,
                FIND,
                row -> new RowSecurity(row.getString(1), row.getString(2), row.getBoolean(3)),
                outbox.schema(),
                outbox.table(),
                tables.names(outbox),
                roles);
    }

    /**
     * Fails unless the connection sees all rows. It also turns {@code row_security} off, so that enabling row-level security on a
     * table later causes an error. That setting would reject even a policy that shows all rows, so it stays on if the session
     * relies on one.
     */
    public static void requireAllRows(Connection connection, QualifiedName outbox, Tables tables) throws SQLException {
        List<RowSecurity> found = find(connection, outbox, tables, null);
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
