package io.outboxcdc.operations.slot;

import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.pipeline.postgres.slot.SlotRegistration;
import io.outboxcdc.pipeline.postgres.slot.SlotRegistrations;
import io.outboxcdc.sql.TableName;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;

/**
 * A slot's rows in the {@code <outbox>_slot} tables, by which retention decides what it may delete.
 *
 * @param outboxes only those that our scripts installed, since others have no registry
 */
public record SlotRegistry(Connection connection, String slot, List<TableName> outboxes) {

    /** Registers the slot as {@code 50_grants.sql} does. */
    private static final String REGISTER = """
            INSERT INTO %s (slot_name, publication_name, registered_lsn)
            SELECT slot_name, ?, confirmed_flush_lsn FROM pg_replication_slots WHERE slot_name = ?
            ON CONFLICT (slot_name) DO UPDATE SET publication_name = excluded.publication_name,
                registered_lsn = excluded.registered_lsn, registered_at = now(), owes_events = false,
                counted_since = NULL, transactions = NULL, unread_lsn = NULL, %s""";

    private static final String MAY_NOTE_ADVANCE =
            "SELECT has_column_privilege(attrelid, attnum, 'UPDATE') FROM pg_attribute WHERE attrelid = ?::regclass AND attname = 'unread_lsn'";

    public static SlotRegistry of(Connection connection, String slot, List<TableName> outboxes) throws SQLException {
        List<TableName> tables = new ArrayList<>();
        for (TableName outbox : outboxes) {
            TableName table = Sql.related(outbox, "slot");
            if (Sql.exists(connection, table, "registered_lsn")) {
                tables.add(outbox);
            }
        }
        return new SlotRegistry(connection, slot, tables);
    }

    public List<SlotRegistration> read() throws SQLException {
        List<SlotRegistration> all = new ArrayList<>();
        for (TableName outbox : outboxes) {
            // An unreadable registry must fail, because it may record a pending replay.
            Sql.execute(
                    connection, "SELECT * FROM " + Sql.related(outbox, "slot").sql() + " LIMIT 0");
            SlotRegistrations.read(connection, outbox, slot).ifPresent(all::add);
        }
        return all;
    }

    public boolean lostByKafka() throws SQLException {
        return read().stream().anyMatch(SlotRegistration::lostByKafka);
    }

    boolean isWritable() throws SQLException {
        for (String table : tables()) {
            if (!Sql.isTrue(connection, "SELECT has_table_privilege(?, 'UPDATE')", table)) {
                return false;
            }
        }
        return true;
    }

    /** Stops retention until the slot is registered again. */
    public void markReplayPending() throws SQLException {
        for (String table : tables()) {
            Sql.execute(connection, "UPDATE " + table + " SET owes_events = true WHERE slot_name = ?", slot);
        }
    }

    /** Records an intended advance. Retention otherwise assumes that a slot which moved without a reader has skipped events. */
    void noteAdvance() throws SQLException {
        for (String table : tables()) {
            if (Sql.isTrue(connection, MAY_NOTE_ADVANCE, table)) {
                Sql.execute(connection, "UPDATE " + table + " SET unread_lsn = NULL WHERE slot_name = ?", slot);
            }
        }
    }

    void register(String publication) throws SQLException {
        for (TableName outbox : outboxes) {
            TableName table = Sql.related(outbox, "slot");
            String compared =
                    Sql.exists(connection, table, "compared_xid") ? "compared_xid = DEFAULT" : "publication_oid = NULL";
            Sql.execute(connection, REGISTER.formatted(table.sql(), compared), publication, slot);
        }
    }

    void markListed() throws SQLException {
        for (String table : tables()) {
            Sql.execute(connection, "UPDATE " + table + " SET listed_at = registered_at WHERE slot_name = ?", slot);
        }
    }

    private List<String> tables() {
        return outboxes.stream()
                .map(outbox -> Sql.related(outbox, "slot").sql())
                .toList();
    }
}
