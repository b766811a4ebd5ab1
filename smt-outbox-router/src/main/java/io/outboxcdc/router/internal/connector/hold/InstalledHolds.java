package io.outboxcdc.router.internal.connector.hold;

import io.outboxcdc.router.internal.connector.continuity.Session;
import io.outboxcdc.router.internal.connector.continuity.StreamSettings;
import io.outboxcdc.sql.internal.task.HoldPosition;
import io.outboxcdc.sql.internal.task.ShardNames;
import io.outboxcdc.sql.internal.task.TaskCode;
import io.outboxcdc.sql.internal.task.store.OutboxStore;
import io.outboxcdc.sql.internal.task.store.RowSecurity;
import io.outboxcdc.sql.internal.task.store.StoredTable;
import io.outboxcdc.sql.internal.task.store.SupportingTable;
import org.apache.kafka.connect.errors.ConnectException;

import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import static io.outboxcdc.sql.internal.task.store.SupportingTable.HELD;
import static io.outboxcdc.sql.internal.task.store.SupportingTable.HOLD_DECISION;
import static io.outboxcdc.sql.internal.task.store.SupportingTable.HOLD_READER;
import static io.outboxcdc.sql.internal.task.store.SupportingTable.HOLD_SCHEMA;

/**
 * The hold tables, as a starting task finds them.
 *
 * @param writable false on a standby, and if the connector's role lacks a privilege or cannot see every row
 * @param mayHaveEvents whether the pipeline has left rows in them, or has written some that this role or server cannot show
 */
record InstalledHolds(StoredTable tables, boolean writable, boolean mayHaveEvents) {

    private static final String RELAY_SLOT = "";

    private static final Map<SupportingTable, List<String>> NEEDED = Map.of(
            HELD, List.of("INSERT", "UPDATE", "DELETE"),
            HOLD_READER, List.of("SELECT", "INSERT", "UPDATE"),
            HOLD_SCHEMA, List.of("SELECT", "INSERT"),
            HOLD_DECISION, List.of("SELECT"));

    /** {@code writes} is the {@link HoldPosition#version} of the stored offset, or 0. */
    static Optional<InstalledHolds> find(StreamSettings settings, long writes) throws SQLException {
        try (Session session = Session.plain(settings)) {
            StoredTable tables = OutboxObjects.withHolds(session, settings).stream()
                    .findFirst()
                    .orElse(null);
            if (tables == null) {
                return Optional.empty();
            }
            String rows = "SELECT FROM " + tables.sql() + " WHERE ";
            if (session.exists(rows + "slot_name = ?", RELAY_SLOT)) {
                throw new ConnectException(
                        TaskCode.HOLDS_REMAIN.message(
                                "The polling relay holds aggregates of this outbox. Run it until they are released, then restart the task."));
            }
            boolean permitted = isPermitted(session, tables);
            boolean standby = session.one("SELECT pg_is_in_recovery()", row -> row.getBoolean(1));
            String written = "SELECT FROM " + tables.home().sql(HOLD_READER) + " WHERE slot_name = ? AND version >= ?";
            boolean showsAll = writes == 0 || (permitted && session.exists(written, settings.slot(), writes));
            boolean hasRows = session.exists(rows + "starts_with(slot_name, ?)", ShardNames.base(settings.slot()));
            return Optional.of(new InstalledHolds(tables, permitted && !standby, hasRows || !showsAll));
        }
    }

    private static boolean isPermitted(Session session, StoredTable tables) throws SQLException {
        try {
            RowSecurity.requireAllRows(session.jdbc(), tables.outbox(), RowSecurity.Tables.FOR_HOLDS);
        } catch (RowSecurity.HiddenRowsException e) {
            return false;
        }
        OutboxStore store = OutboxStore.open(session.jdbc(), tables.outbox());
        return NEEDED.entrySet().stream()
                .allMatch(needed -> store.table(needed.getKey()).privileges().containsAll(needed.getValue()));
    }
}
