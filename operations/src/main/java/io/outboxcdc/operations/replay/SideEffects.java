package io.outboxcdc.operations.replay;

import io.outboxcdc.delivery.table.MappedTable;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.pipeline.postgres.SqlErrors;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * What else happens when rows of an outbox are deleted and reinserted.
 *
 * @param hooks the triggers, rules and unvalidated foreign keys, any of which can skip or reject a row
 * @param referencedTables the tables whose rows the outbox's foreign keys lock
 */
public record SideEffects(List<String> hooks, List<String> referencedTables) {
    private static final String TABLES =
            "WITH part AS (SELECT ?::regclass AS relid UNION SELECT relid FROM pg_partition_tree(?::regclass)) ";

    /**
     * Lists the triggers and rules that fire on INSERT or DELETE, and the unvalidated foreign keys. Those operations are bits 4
     * and 8 of {@code tgtype}, and values 3 and 4 of {@code ev_type}. Our own trigger ignores a replay.
     */
    private static final String HOOKS = TABLES + """
            SELECT format('trigger %I', tgname) FROM pg_trigger JOIN part ON relid = tgrelid
                WHERE NOT tgisinternal AND tgenabled IN ('O', 'A') AND tgtype & 12 <> 0 AND tgname <> 'outbox_on_delete'
            UNION SELECT format('rule %I', rulename) FROM pg_rewrite JOIN part ON relid = ev_class
                WHERE ev_enabled IN ('O', 'A') AND ev_type IN ('3', '4')
            UNION SELECT format('foreign key %I', conname) FROM pg_constraint JOIN part ON relid = conrelid
                WHERE contype = 'f' AND NOT convalidated""";

    private static final String REFERENCED = TABLES
            + "SELECT confrelid::regclass::text FROM pg_constraint JOIN part ON relid = conrelid WHERE contype = 'f' AND conparentid = 0";

    public static SideEffects read(Connection connection, List<MappedTable> outboxes) throws SQLException {
        Set<String> hooks = new TreeSet<>();
        Set<String> referenced = new TreeSet<>();
        for (MappedTable outbox : outboxes) {
            String table = outbox.id().sql();
            hooks.addAll(Sql.texts(connection, HOOKS, table, table));
            referenced.addAll(Sql.texts(connection, REFERENCED, table, table));
        }
        return new SideEffects(List.copyOf(hooks), List.copyOf(referenced));
    }

    /** Fails if the loaded rows cannot be moved. Only running a trigger shows what it does, so the caller must roll back. */
    public void rehearse(Connection connection, ReplayQueue queue, Duration maxWritePause) throws SQLException {
        for (String table : referencedTables) {
            if (!Sql.isTrue(connection, "SELECT has_table_privilege(?, 'UPDATE, DELETE, TRUNCATE')", table)) {
                throw new SQLException("A replay must lock " + table
                        + ", which a foreign key of the outbox references. Grant UPDATE on it to this role.");
            }
        }
        if (hooks.isEmpty()) {
            return;
        }
        // Time out before a writer's deadlock_timeout, so that no writer is aborted. Writers can also wait for the rows
        // that a foreign key locks.
        Sql.execute(connection, "SET LOCAL lock_timeout = '500ms'");
        if (!referencedTables.isEmpty()) {
            Sql.execute(connection, "SET LOCAL statement_timeout = " + maxWritePause.toMillis());
        }
        try {
            queue.move();
            Sql.execute(connection, "SET CONSTRAINTS ALL IMMEDIATE");
        } catch (SQLException e) {
            throw new SQLException(
                    "A trial replay failed and was rolled back: " + SqlErrors.firstLine(e)
                            + ". A replay deletes and reinserts rows; make " + String.join(", ", hooks)
                            + " allow that, or disable it for the recovery.",
                    e);
        }
    }
}
