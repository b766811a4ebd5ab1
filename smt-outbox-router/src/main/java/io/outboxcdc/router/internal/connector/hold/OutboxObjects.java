package io.outboxcdc.router.internal.connector.hold;

import io.debezium.relational.TableId;
import io.outboxcdc.router.internal.connector.continuity.Session;
import io.outboxcdc.router.internal.connector.continuity.StreamSettings;
import io.outboxcdc.sql.internal.task.store.OutboxStore;
import io.outboxcdc.sql.internal.task.store.StoredTable;
import io.outboxcdc.sql.internal.task.store.SupportingTable;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

import static io.outboxcdc.sql.internal.task.store.SupportingTable.AUDIT_STATE;
import static io.outboxcdc.sql.internal.task.store.SupportingTable.DEAD_LETTER;
import static io.outboxcdc.sql.internal.task.store.SupportingTable.HELD;
import static io.outboxcdc.sql.internal.task.store.SupportingTable.KEPT_ROW;

/** Finds a supporting table of each outbox that the connector captures. */
final class OutboxObjects {

    private static final String IS_PUBLISHED =
            "SELECT FROM pg_publication_tables WHERE (pubname, schemaname, tablename) = (?, ?, ?)";

    private static final String PART_OF_OTHER_OWNER = """
            SELECT FROM pg_class held JOIN pg_class part USING (relnamespace)
            WHERE held.oid = to_regclass(?) AND starts_with(part.relname, ? || '_hold_') AND part.relowner <> held.relowner""";

    private OutboxObjects() {}

    static List<StoredTable> withHolds(Session session, StreamSettings settings) throws SQLException {
        List<StoredTable> found = new ArrayList<>();
        for (StoredTable held : find(session, settings, HELD, StoredTable::isReadable)) {
            if (!session.exists(PART_OF_OTHER_OWNER, held.sql(), held.outbox().table())) {
                found.add(held);
            }
        }
        return found;
    }

    static List<StoredTable> withKeptRows(Session session, StreamSettings settings) throws SQLException {
        return find(session, settings, KEPT_ROW, table -> table.ownedLikeOutbox() && table.allows("USAGE"));
    }

    static List<StoredTable> withAudit(Session session, StreamSettings settings) throws SQLException {
        return find(session, settings, AUDIT_STATE, table -> table.allows("UPDATE", "routed_xid"));
    }

    static List<StoredTable> withJournal(Session session, StreamSettings settings) throws SQLException {
        return find(
                session, settings, DEAD_LETTER, table -> table.ownedLikeOutbox() && table.allows("SELECT", "event_id"));
    }

    /**
     * Omits a table that another role with access to the schema could have created, because the connector's role must not run that
     * role's code. Also omits one that the connector captures, because the router would take its rows for events.
     */
    private static List<StoredTable> find(
            Session session, StreamSettings settings, SupportingTable kind, Predicate<StoredTable> usable)
            throws SQLException {
        List<StoredTable> found = new ArrayList<>();
        for (StoredTable table : OutboxStore.search(session.jdbc(), kind)) {
            if (table.ownedByOutboxRole()
                    && usable.test(table)
                    && settings.includesOutboxOf(table)
                    && !isCaptured(session, settings, table)) {
                found.add(table);
            }
        }
        return found;
    }

    private static boolean isCaptured(Session session, StreamSettings settings, StoredTable table) throws SQLException {
        TableId id = new TableId(null, table.home().schema(), table.kind().nameBeside(table.outbox()));
        return settings.captures().test(id)
                && session.exists(IS_PUBLISHED, settings.publication(), id.schema(), id.table());
    }
}
