package io.outboxcdc.operations.recovery;

import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.sql.TableName;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;

/** Finds what can delete an outbox's rows, apart from its owner and superusers, who always can. */
final class RowDeleters {

    /** A partition has its own privileges. {@code pg_write_all_data} is in no ACL, and a cascade needs no privilege. */
    private static final String DELETERS = """
            WITH outbox AS (SELECT oid, relowner FROM pg_class WHERE oid = ?::regclass),
            relation AS (SELECT c.oid, c.relowner, relacl FROM pg_class c, outbox
                         WHERE c.oid = ANY (ARRAY(SELECT relid::oid FROM pg_partition_tree(outbox.oid)) || outbox.oid))
            SELECT 'role ' || CASE grantee WHEN 0 THEN 'PUBLIC' ELSE grantee::regrole::text END FROM relation, aclexplode(relacl)
            WHERE privilege_type IN ('DELETE', 'TRUNCATE') AND grantee <> relowner
            UNION
            SELECT format('role %I (a member of pg_write_all_data)', rolname) FROM pg_roles r, outbox
            WHERE rolcanlogin AND pg_has_role(r.oid, to_regrole('pg_write_all_data'), 'MEMBER') AND NOT pg_has_role(r.oid, relowner, 'MEMBER')
                AND has_database_privilege(r.oid, current_database(), 'CONNECT')
            UNION
            SELECT format('foreign key %I (ON DELETE CASCADE)', conname) FROM pg_constraint
            WHERE conrelid IN (SELECT oid FROM relation) AND confdeltype = 'c'
            ORDER BY 1""";

    private RowDeleters() {}

    static List<String> of(Connection connection, TableName outbox) throws SQLException {
        return Sql.texts(connection, DELETERS, outbox.sql());
    }
}
