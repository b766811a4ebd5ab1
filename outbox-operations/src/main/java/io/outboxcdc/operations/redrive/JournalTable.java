package io.outboxcdc.operations.redrive;

import io.outboxcdc.admin.deadletter.DeadLetterJournal;
import io.outboxcdc.admin.internal.jdbc.Sql;
import io.outboxcdc.admin.model.TableId;
import io.outboxcdc.operations.OperationException;

import java.sql.SQLException;

/** Creates a {@link DeadLetterJournal} on first use, since an outbox need not have been installed by our scripts. */
final class JournalTable {

    private static final String CREATE = Sql.script("runtime/dead_letter_journal.sql");

    /** Replaces default privileges: the outbox's owner writes, and monitors and the outbox's readers read. */
    private static final String PRIVILEGES = """
            WITH given AS (SELECT ?::regclass AS journal, ?::regclass AS outbox),
            acl AS (SELECT oid, relacl FROM pg_class UNION ALL SELECT attrelid, attacl FROM pg_attribute),
            granted AS (SELECT oid, privilege_type, grantee, CASE grantee WHEN 0 THEN 'PUBLIC' ELSE grantee::regrole::text END AS role
                FROM acl, given, aclexplode(relacl) WHERE oid IN (journal, outbox))
            SELECT format('REVOKE ALL ON %s FROM %s', journal, role), 1 FROM granted, given
                WHERE oid = journal AND pg_get_userbyid(grantee) <> current_user
            UNION SELECT format('GRANT SELECT ON %s TO %s', journal, role), 2 FROM granted, given WHERE oid = outbox AND privilege_type = 'SELECT'
            UNION SELECT format('GRANT SELECT ON %s TO pg_monitor', journal), 2 FROM given
            UNION SELECT format('ALTER TABLE %s OWNER TO %s', journal, relowner::regrole), 3 FROM pg_class, given WHERE oid = outbox
            ORDER BY 2""";

    private JournalTable() {}

    static TableId ensure(LetterSource source, TableId outbox) throws SQLException {
        DeadLetterJournal journal = DeadLetterJournal.of(source.connection(), outbox);
        TableId table = journal.table();
        if (!journal.exists()) {
            source.execute(CREATE.replace(":journal", table.sql()));
            for (String statement : Sql.texts(source.connection(), PRIVILEGES, table.sql(), outbox.sql())) {
                source.execute(statement);
            }
            if (source.outbox().routed(source.connection()).contains(table)) {
                throw new OperationException(
                        "Resolved letters are recorded in " + table
                                + ", which the connector would route as an outbox. Narrow its table.include.list. Nothing was changed.");
            }
        }
        return table;
    }
}
