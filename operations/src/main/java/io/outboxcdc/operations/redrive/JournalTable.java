package io.outboxcdc.operations.redrive;

import io.outboxcdc.operations.replay.SideTable;
import io.outboxcdc.pipeline.deadletter.DeadLetterJournal;
import io.outboxcdc.pipeline.operation.OperationException;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.sql.TableName;
import io.outboxcdc.sql.internal.task.store.OutboxStore;

import java.sql.SQLException;

/** Creates a {@link DeadLetterJournal} on first use, since an outbox need not have been installed by our scripts. */
final class JournalTable {

    private static final String CREATE = Sql.script("runtime/dead_letter_journal.sql");

    /**
     * Generates a GRANT for each role that the scripts allow to protect rows, or else for the connector's configured or connected
     * login. A config provider hides the login of a disconnected task. The candidates are then all replication logins, which can
     * read the same ids in the WAL.
     */
    private static final String GRANT_IDS = """
            WITH given AS (SELECT CAST(? AS regclass) AS journal),
            candidate AS (
                SELECT oid, rolname,
                    oid IN (SELECT grantee FROM pg_proc, aclexplode(proacl) WHERE pg_proc.oid = to_regprocedure(?)) AS scripts,
                    rolname = ? OR oid IN (
                        SELECT usesysid FROM pg_stat_activity JOIN pg_replication_slots ON active_pid = pid WHERE slot_name = ?) AS connector,
                    rolcanlogin AND has_database_privilege(oid, current_database(), 'CONNECT')
                        AND (rolreplication OR pg_has_role(oid, to_regrole('rds_replication'), 'MEMBER')) AS replicates
                FROM pg_roles)
            SELECT format('GRANT SELECT (event_id) ON %s TO %I', journal, rolname) FROM candidate, given
            WHERE NOT has_column_privilege(oid, journal, 'event_id', 'SELECT')
                AND (scripts OR connector OR (replicates AND NOT EXISTS (SELECT FROM candidate WHERE scripts OR connector)))
            ORDER BY scripts DESC, rolname""";

    private JournalTable() {}

    static TableName ensure(LetterSource source, TableName outbox) throws SQLException {
        DeadLetterJournal journal = DeadLetterJournal.of(source.connection(), outbox);
        TableName table = journal.table();
        if (!journal.exists()) {
            SideTable.create(source.connection(), CREATE.replace(":journal", table.sql()), table, outbox);
            if (source.outbox().routed(source.connection()).contains(table)) {
                throw new OperationException(
                        "Resolved letters are recorded in " + table.unquoted()
                                + ", which the connector would route as an outbox. Narrow its table.include.list. Nothing was changed.");
            }
        }
        return table;
    }

    /** Lets the connector recognize redriven events, whose rejection must not count toward {@code max.consecutive.rejections}. */
    static void shareIds(LetterSource source, TableName outbox, TableName journal) throws SQLException {
        Object[] values = {
            journal.sql(),
            OutboxStore.locate(source.connection(), outbox).sql("keep_rows") + "(text[])",
            source.outbox().pipeline().settings().text("database.user").orElse(""),
            source.outbox().pipeline().slot().orElse("")
        };
        for (String grant : Sql.texts(source.connection(), GRANT_IDS, values)) {
            // Check again, because a login may have just inherited the privilege. A needless direct grant would block
            // DROP ROLE.
            if (Sql.texts(source.connection(), GRANT_IDS, values).contains(grant)) {
                source.execute(grant);
            }
        }
    }
}
