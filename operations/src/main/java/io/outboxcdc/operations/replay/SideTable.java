package io.outboxcdc.operations.replay;

import io.outboxcdc.delivery.table.OutboxTables;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.sql.TableName;

import java.sql.Connection;
import java.sql.SQLException;

import static io.outboxcdc.sql.internal.task.store.SupportingTable.ownerSql;

/** Creates a bookkeeping table beside an outbox. */
public final class SideTable {
    /** Replaces default privileges: the outbox's owner writes, and monitors and the outbox's readers read. */
    private static final String PRIVILEGES = """
            WITH given AS (SELECT ?::regclass AS side, ?::regclass AS outbox),
            acl AS (SELECT oid, relacl FROM pg_class UNION ALL SELECT attrelid, attacl FROM pg_attribute),
            granted AS (SELECT oid, privilege_type, grantee, CASE grantee WHEN 0 THEN 'PUBLIC' ELSE grantee::regrole::text END AS role
                FROM acl, given, aclexplode(relacl) WHERE oid IN (side, outbox))
            SELECT format('REVOKE ALL ON %s FROM %s', side, role), 1 FROM granted, given
                WHERE oid = side AND pg_get_userbyid(grantee) <> current_user
            UNION SELECT format('GRANT SELECT ON %s TO %s', side, role), 2 FROM granted, given WHERE oid = outbox AND privilege_type = 'SELECT'
            UNION SELECT format('GRANT SELECT ON %s TO pg_monitor', side), 2 FROM given
            UNION SELECT format('ALTER TABLE %s OWNER TO %s', side, :owner::regrole), 3 FROM pg_class c, given WHERE oid = outbox
            ORDER BY 2""".replace(":owner", ownerSql("c"));

    private static final String PUBLISHED =
            "EXISTS (SELECT FROM pg_publication_tables WHERE schemaname = ? AND tablename = ?)";

    private SideTable() {}

    public static void create(Connection connection, String script, TableName table, TableName outbox)
            throws SQLException {
        Sql.execute(connection, script);
        adopt(connection, table, outbox);
    }

    /** Takes a new table out of any publication of all tables, which would pass its rows to every subscriber. */
    public static void keepUnpublished(Connection connection, TableName table, OutboxTables captured)
            throws SQLException {
        if (Sql.isTrue(connection, PUBLISHED, table.schema(), table.table())) {
            Sql.execute(connection, "ALTER TABLE " + table.sql() + " SET UNLOGGED");
        }
        if (captured.routed(connection).contains(table)) {
            throw new SQLException(
                    "the connector would route " + table.unquoted() + " as an outbox. Narrow its table.include.list");
        }
    }

    /** Gives a new table the outbox's owner and readers. */
    public static void adopt(Connection connection, TableName table, TableName outbox) throws SQLException {
        for (String statement : Sql.texts(connection, PRIVILEGES, table.sql(), outbox.sql())) {
            Sql.execute(connection, statement);
        }
    }
}
