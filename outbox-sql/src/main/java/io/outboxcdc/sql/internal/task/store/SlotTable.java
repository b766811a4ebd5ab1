package io.outboxcdc.sql.internal.task.store;

import io.outboxcdc.sql.internal.task.Jdbc;
import io.outboxcdc.sql.internal.task.Lsn;
import io.outboxcdc.sql.internal.task.SlotRow;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * One outbox's slot registry, by which retention decides what it may delete. An outbox has one if {@code <outbox>_slot} has the column
 * {@code registered_lsn}, with any owner, and whether or not this role may read it.
 */
public record SlotTable(Connection connection, StoredTable registry, StoredTable log) {

    /** Registers the slot as {@code 50_grants.sql} does. */
    private static final String REGISTER = """
            INSERT INTO %s (slot_name, publication_name, registered_lsn)
            SELECT slot_name, ?, confirmed_flush_lsn FROM pg_replication_slots WHERE slot_name = ?
            ON CONFLICT (slot_name) DO UPDATE SET publication_name = excluded.publication_name,
                registered_lsn = excluded.registered_lsn, registered_at = now(), owes_events = false,
                counted_since = NULL, transactions = NULL, unread_lsn = NULL, %s""";

    /**
     * Writes the receipt. After its first write, a stream replaces only its own receipt: a frozen task can wake after its
     * successor, or after a recovery.
     */
    private static final String RECEIPT = """
            UPDATE %s SET delivered_lsn = ?::pg_lsn, delivered_at = clock_timestamp(), receipt = mine FROM (SELECT ?::jsonb) given (mine)
            WHERE slot_name = ? AND (? OR receipt -> 'stream' = mine -> 'stream' AND receipt -> 'loss' IS NULL AND delivered_at > registered_at)""";

    private static final String LOSS =
            "UPDATE %s SET receipt = receipt || ?::jsonb WHERE slot_name = ? AND registered_lsn = ?::pg_lsn";

    private static final String AWAITS_LIST =
            "SELECT FROM %s r WHERE slot_name = ? AND (to_jsonb(r) ->> 'listed_at')::timestamptz = registered_at";

    /** Empty if the slot is not registered, or this role cannot read a registry. */
    public Optional<SlotRow> row(String slot) throws SQLException {
        return registry.isReadable() ? requireRow(slot) : Optional.empty();
    }

    /** Like {@link #row}, but fails if the registry is unreadable, because it may record a pending replay. */
    public Optional<SlotRow> requireRow(String slot) throws SQLException {
        // A log of another owner could run that role's code.
        boolean hasLog = log.ownedLikeOutbox() == registry.ownedLikeOutbox()
                && Stream.of("logged_at", "action", "slot_name", "to_lsn")
                        .allMatch(column -> log.allows("SELECT", column));
        return registry.exists()
                ? SlotRow.read(connection, registry.sql(), hasLog ? Optional.of(log.sql()) : Optional.empty(), slot)
                : Optional.empty();
    }

    /** Whether a recovery has listed events that precede the slot, and no task has finished publishing them. */
    public boolean awaitsList(String slot) throws SQLException {
        return Jdbc.first(connection, AWAITS_LIST.formatted(registry.sql()), row -> true, slot)
                .isPresent();
    }

    public void register(String slot, String publication) throws SQLException {
        String compared = registry.has("compared_xid") ? "compared_xid = DEFAULT" : "publication_oid = NULL";
        Jdbc.execute(connection, REGISTER.formatted(registry.sql(), compared), publication, slot);
    }

    /** Stops retention until the slot is registered again. */
    public void markReplayPending(String slot) throws SQLException {
        update("owes_events = true", slot);
    }

    /** Stops retention until a task has published the slot's recovery list. */
    public void markListed(String slot) throws SQLException {
        update("listed_at = registered_at", slot);
    }

    /** Records an intended advance. Retention otherwise assumes that a slot which moved without a reader has skipped events. */
    public void noteAdvance(String slot) throws SQLException {
        if (registry.allows("UPDATE", "unread_lsn")) {
            update("unread_lsn = NULL", slot);
        }
    }

    /** Records the delivered position in the database, where it survives a deleted offset and is rewound by a restore. */
    public void recordDelivered(String slot, Lsn position, String receipt, boolean first) throws SQLException {
        if (registry.allows("UPDATE", "receipt")) {
            Jdbc.execute(connection, RECEIPT.formatted(registry.sql()), position.toString(), receipt, slot, first);
        } else if (registry.allows("UPDATE", "delivered_lsn")) {
            update("delivered_lsn = ?::pg_lsn, delivered_at = clock_timestamp()", position.toString(), slot);
        }
    }

    /**
     * Records Kafka's data loss in the receipt, so that later tasks fail too until it is disproved or the slot is recovered. New
     * records could hide the loss from those tasks' own checks.
     */
    public void recordLoss(String slot, Lsn registered, String lossJson) throws SQLException {
        if (registry.allows("UPDATE", "receipt")) {
            Jdbc.execute(connection, LOSS.formatted(registry.sql()), lossJson, slot, registered.toString());
        }
    }

    private void update(String assignments, Object... values) throws SQLException {
        Jdbc.execute(connection, "UPDATE " + registry.sql() + " SET " + assignments + " WHERE slot_name = ?", values);
    }
}
