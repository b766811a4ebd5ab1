package io.outboxcdc.spring;

import io.outboxcdc.sql.TableName;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.support.TransactionTemplate;

import java.util.List;
import java.util.Objects;

/** Refuses to start a listener whose role cannot use the inbox. It would otherwise retry its first message forever. */
final class InboxAccess {

    private static final Log LOG = LogFactory.getLog(InboxAccess.class);

    /** Reads only the catalog, so it needs no privilege. If the scripts created roles, the consumer's is named after the owner. */
    private static final String MISSING_GRANT = """
            SELECT CASE WHEN owner ~ 'inbox_owner$' THEN format('GRANT %I TO %I;', regexp_replace(owner, '_owner$', '_consumer'), current_user)
                ELSE format('GRANT SELECT, INSERT, UPDATE, DELETE ON %1$I.%2$I, %1$I.%3$I, %1$I.%4$I TO %5$I;',
                    nspname, relname, relname || '_message', relname || '_offset', current_user) END
            FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace, pg_get_userbyid(relowner) AS owner
            WHERE nspname = ? AND relname = ? AND NOT has_any_column_privilege(c.oid, 'INSERT')""";

    private final InboxDatabase database;
    private final String table;
    private boolean checked;

    InboxAccess(InboxDatabase database, String table) {
        this.database = database;
        this.table = table;
    }

    /** Passes only once, so that an unavailable database does not delay the start of every listener. */
    synchronized void require() {
        if (checked) {
            return;
        }
        List<String> grants = missingGrants();
        if (!grants.isEmpty()) {
            throw new IllegalStateException("The application's database role may not use the inbox " + table
                    + ". Ask an administrator to run: " + grants.get(0));
        }
        checked = true;
    }

    private List<String> missingGrants() {
        TableName name = TableName.parse(table);
        try {
            // In a transaction like a listener's, because the transaction manager may switch the role.
            return Objects.requireNonNull(new TransactionTemplate(database.manager())
                    .execute(status -> new JdbcTemplate(database.dataSource())
                            .query(MISSING_GRANT, (row, number) -> row.getString(1), name.schema(), name.table())));
        } catch (RuntimeException e) {
            // The listener waits for a database that is unavailable, and reports that itself.
            LOG.debug("Cannot check the privileges on the inbox.", e);
            return List.of();
        }
    }
}
