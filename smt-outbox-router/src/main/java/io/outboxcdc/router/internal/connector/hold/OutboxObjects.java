package io.outboxcdc.router.internal.connector.hold;

import io.debezium.relational.TableId;
import io.outboxcdc.router.internal.connector.continuity.Session;
import io.outboxcdc.router.internal.connector.continuity.StreamSettings;

import java.sql.SQLException;
import java.util.List;
import java.util.Optional;

/** A captured outbox table, beside which our scripts may have created tables and functions. */
record OutboxObjects(TableId outbox) {

    /**
     * Finds the objects, but only those that another role with access to the schema could not have created. The connector's role
     * must not run another role's code.
     */
    private static final String FIND = """
            SELECT nspname, o.relname,
                EXISTS (SELECT FROM pg_publication_rel JOIN pg_publication p ON p.oid = prpubid WHERE prrelid = o.oid AND pubname = ?),
                EXISTS (SELECT FROM pg_publication_tables WHERE (pubname, schemaname, tablename) = (?, nspname, r.relname))
            FROM pg_class r
            JOIN pg_namespace n ON n.oid = r.relnamespace
            JOIN pg_class o ON (o.relnamespace, o.relname) = (n.oid, left(r.relname, -length('%1$s'))::name)
            WHERE right(r.relname, length('%1$s')) = '%1$s' AND r.relkind = 'r' AND has_schema_privilege(n.oid, 'USAGE')
              AND pg_has_role(o.relowner, r.relowner, 'MEMBER') AND %2$s
            ORDER BY 1, 2""";

    static List<OutboxObjects> withHolds(Session session, StreamSettings settings) throws SQLException {
        return find(
                session,
                settings,
                "_held",
                "has_table_privilege(r.oid, 'SELECT') AND EXISTS ("
                        + "SELECT FROM pg_attribute WHERE attrelid = r.oid AND attname = 'hold_key') AND r.relowner = ALL (SELECT relowner"
                        + " FROM pg_class WHERE relnamespace = n.oid AND starts_with(relname, o.relname || '_hold_'))");
    }

    static List<OutboxObjects> withKeptRows(Session session, StreamSettings settings) throws SQLException {
        return find(session, settings, "_kept_row", "r.relowner = o.relowner");
    }

    static List<OutboxObjects> withAudit(Session session, StreamSettings settings) throws SQLException {
        return find(session, settings, "_audit_state", "has_any_column_privilege(r.oid, 'UPDATE')");
    }

    static List<OutboxObjects> withJournal(Session session, StreamSettings settings) throws SQLException {
        return find(
                session,
                settings,
                "_dead_letter",
                "r.relowner = o.relowner AND (SELECT has_column_privilege(attrelid, attnum, 'SELECT')"
                        + " FROM pg_attribute WHERE attrelid = r.oid AND attname = 'event_id' AND atttypid = 'text'::regtype)");
    }

    /**
     * Finds the captured outboxes that have the supporting object {@code suffix}. Omits an outbox if the connector captures that
     * supporting table too, because the router would take its rows for events.
     */
    private static List<OutboxObjects> find(Session session, StreamSettings settings, String suffix, String condition)
            throws SQLException {
        List<Optional<OutboxObjects>> found = session.list(
                FIND.formatted(suffix, condition),
                row -> {
                    TableId outbox = new TableId(null, row.getString(1), row.getString(2));
                    boolean captured = row.getBoolean(4)
                            && settings.captures().test(new TableId(null, outbox.schema(), outbox.table() + suffix));
                    return !captured
                                    && (row.getBoolean(3) || settings.captures().test(outbox))
                            ? Optional.of(new OutboxObjects(outbox))
                            : Optional.empty();
                },
                settings.publication(),
                settings.publication());
        return found.stream().flatMap(Optional::stream).toList();
    }

    /** The quoted and qualified name of a supporting table or function. */
    String related(String suffix) {
        return quote(outbox.schema()) + "." + quote(outbox.table() + "_" + suffix);
    }

    private static String quote(String name) {
        return '"' + name.replace("\"", "\"\"") + '"';
    }
}
