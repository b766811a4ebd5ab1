package io.outboxcdc.router.internal.connector.continuity;

import io.outboxcdc.sql.internal.task.store.OutboxStore;
import io.outboxcdc.sql.internal.task.store.StoredTable;

import java.sql.SQLException;

import static io.outboxcdc.sql.internal.task.store.SupportingTable.RECOVERY;
import static io.outboxcdc.sql.internal.task.store.SupportingTable.ownerSql;

/** Finds recovery lists without the offset that names them. For a team's own table, no registry records that one is unfinished. */
final class StoredLists {

    /** A list's table belongs to the owner of a published table in its outbox's schema, so that no other role can stop the task. */
    private static final String IS_OURS = """
            SELECT FROM pg_class list
            JOIN pg_proc ON (pronamespace, proname) = (list.relnamespace, (list.relname || '_open')::name)
            JOIN pg_namespace n ON nspname = ?
            JOIN pg_class outbox ON (outbox.relnamespace, %s) = (n.oid, list.relowner)
            JOIN pg_publication_tables ON (pubname, schemaname, tablename) = (?, nspname, outbox.relname)
            WHERE list.oid = to_regclass(?)""".formatted(ownerSql("outbox"));

    private StoredLists() {}

    static boolean anyOfSlot(Session session, StreamSettings settings) throws SQLException {
        for (StoredTable lists : OutboxStore.search(session.jdbc(), RECOVERY)) {
            if (lists.allows("SELECT", "slot_name")
                    && session.exists(IS_OURS, lists.outbox().schema(), settings.publication(), lists.sql())
                    && session.exists("SELECT FROM " + lists.sql() + " WHERE slot_name = ?", settings.slot())) {
                return true;
            }
        }
        return false;
    }
}
