package io.outboxcdc.router.internal.connector.continuity;

import java.sql.SQLException;

/** Finds recovery lists without the offset that names them. For a team's own table, no registry records that one is unfinished. */
final class StoredLists {

    /** A list's table belongs to the owner of a published table in its schema, so that no other role can stop the task. */
    private static final String TABLES = """
            SELECT DISTINCT format('%I.%I', nspname, list.relname)
            FROM pg_class list
            JOIN pg_namespace n ON n.oid = list.relnamespace
            JOIN pg_attribute ON attrelid = list.oid AND attname = 'slot_name'
            JOIN pg_proc ON (pronamespace, proname) = (n.oid, (list.relname || '_open')::name)
            JOIN pg_class outbox ON (outbox.relnamespace, outbox.relowner) = (n.oid, list.relowner)
            JOIN pg_publication_tables ON (pubname, schemaname, tablename) = (?, nspname, outbox.relname)
            WHERE right(list.relname, 9) = '_recovery'
              AND has_schema_privilege(n.oid, 'USAGE') AND has_column_privilege(list.oid, attnum, 'SELECT')""";

    private StoredLists() {}

    static boolean anyOfSlot(Session session, StreamSettings settings) throws SQLException {
        for (String table : session.list(TABLES, row -> row.getString(1), settings.publication())) {
            if (session.one(
                    "SELECT EXISTS (SELECT FROM " + table + " WHERE slot_name = ?)",
                    row -> row.getBoolean(1),
                    settings.slot())) {
                return true;
            }
        }
        return false;
    }
}
