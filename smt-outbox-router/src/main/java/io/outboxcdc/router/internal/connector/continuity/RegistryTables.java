package io.outboxcdc.router.internal.connector.continuity;

import io.debezium.relational.TableId;
import io.outboxcdc.sql.internal.task.Lsn;
import io.outboxcdc.sql.internal.task.SlotRow;
import io.outboxcdc.sql.internal.task.store.OutboxStore;
import io.outboxcdc.sql.internal.task.store.SlotTable;
import io.outboxcdc.sql.internal.task.store.StoredTable;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

import static io.outboxcdc.sql.internal.task.store.SupportingTable.RECOVERY;
import static io.outboxcdc.sql.internal.task.store.SupportingTable.SLOT;
import static io.outboxcdc.sql.internal.task.store.SupportingTable.SLOT_LOG;
import static io.outboxcdc.sql.internal.task.store.SupportingTable.ownerSql;

/** The {@code <outbox>_slot} tables of the captured outboxes. A team's own table has none, and older scripts lack some columns. */
record RegistryTables(List<Registry> outboxes) {

    /** One outbox's registry and its log. It outlives the session that found it. */
    record Registry(StoredTable slots, StoredTable log) {
        TableId table() {
            return slots.outbox((schema, table) -> new TableId(null, schema, table));
        }

        SlotTable on(Session session) throws SQLException {
            return new SlotTable(session.jdbc(), slots.follow(session.jdbc()), log.follow(session.jdbc()));
        }
    }

    private static final String OWNERS_FUNCTION = """
            SELECT FROM pg_proc, pg_class c WHERE c.oid = to_regclass(?)
                AND (pronamespace, proname, proowner) = (relnamespace, (? || '_keep_events')::name, relowner)""";

    /** A list's table belongs to the owner of a published table in its outbox's schema, so that no other role can stop the task. */
    private static final String LIST_IS_OURS = """
            SELECT FROM pg_class list
            JOIN pg_proc ON (pronamespace, proname) = (list.relnamespace, (list.relname || '_open')::name)
            JOIN pg_namespace n ON nspname = ?
            JOIN pg_class outbox ON (outbox.relnamespace, %s) = (n.oid, list.relowner)
            JOIN pg_publication_tables ON (pubname, schemaname, tablename) = (?, nspname, outbox.relname)
            WHERE list.oid = to_regclass(?)""".formatted(ownerSql("outbox"));

    /** A registry must belong to the outbox's owner, because the connector's role must not run another role's code. */
    static RegistryTables find(Session session, StreamSettings settings) throws SQLException {
        List<Registry> found = new ArrayList<>();
        for (StoredTable slots : OutboxStore.search(session.jdbc(), SLOT)) {
            if (slots.ownedLikeOutbox() && slots.isReadable() && settings.includesOutboxOf(slots)) {
                found.add(new Registry(slots, OutboxStore.probe(session.jdbc(), slots.outbox(), SLOT_LOG)));
            }
        }
        return new RegistryTables(found);
    }

    Optional<SlotRow> read(Session session, String slot) throws SQLException {
        List<SlotRow> all = new ArrayList<>();
        for (Registry registry : outboxes) {
            registry.on(session).row(slot).ifPresent(all::add);
        }
        return all.stream().min(Comparator.comparingLong(SlotRow::registered));
    }

    /** Whether a recovery has listed events that precede the slot, and no task has finished publishing them. */
    boolean awaitsList(Session session, String slot) throws SQLException {
        for (Registry registry : outboxes) {
            if (registry.on(session).awaitsList(slot)) {
                return true;
            }
        }
        return false;
    }

    /** Finds recovery lists without the offset that names them. For a team's own table, no registry records that one is unfinished. */
    static boolean hasList(Session session, StreamSettings settings) throws SQLException {
        for (StoredTable lists : OutboxStore.search(session.jdbc(), RECOVERY)) {
            if (lists.allows("SELECT", "slot_name")
                    && session.exists(LIST_IS_OURS, lists.outbox().schema(), settings.publication(), lists.sql())
                    && session.exists("SELECT FROM " + lists.sql() + " WHERE slot_name = ?", settings.slot())) {
                return true;
            }
        }
        return false;
    }

    boolean isRecordable() {
        return outboxes.stream().anyMatch(registry -> registry.slots().allows("UPDATE", "delivered_lsn"));
    }

    boolean takesReceipts() {
        return outboxes.stream().anyMatch(registry -> registry.slots().allows("UPDATE", "receipt"));
    }

    void recordDelivered(Session session, String slot, long position, String receipt, boolean first)
            throws SQLException {
        prepareWrite(session);
        for (Registry registry : outboxes) {
            registry.on(session).recordDelivered(slot, new Lsn(position), receipt, first);
        }
    }

    void recordLoss(Session session, String slot, SlotRow registration, String lossJson) throws SQLException {
        prepareWrite(session);
        for (Registry registry : outboxes) {
            registry.on(session).recordLoss(slot, new Lsn(registration.registered()), lossJson);
        }
    }

    /** Suspends retention until the slot is recovered. */
    void markReplayPending(Session session, String slot, SlotRow registration) throws SQLException {
        prepareWrite(session);
        for (Registry registry : outboxes) {
            StoredTable slots = registry.slots().follow(session.jdbc());
            if (session.exists(OWNERS_FUNCTION, slots.sql(), slots.outbox().table())) {
                String sql = "SELECT " + slots.related("keep_events") + "(?::name, ?::pg_lsn, NULL::pg_lsn)";
                session.ifAllowed(sql, row -> true, slot, new Lsn(registration.registered()).toString());
            }
        }
    }

    /**
     * Prepares the session for a write. Delivery must not wait for a synchronous standby or a lock. A CDC role is often read-only
     * by default.
     */
    private static void prepareWrite(Session session) throws SQLException {
        session.execute("""
                SELECT set_config('synchronous_commit', 'local', false), set_config('lock_timeout', '2s', false),
                    set_config('default_transaction_read_only', 'off', false)""");
    }
}
