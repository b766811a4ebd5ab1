package io.outboxcdc.router.internal.connector.hold;

import io.outboxcdc.router.internal.connector.continuity.Session;
import io.outboxcdc.router.internal.connector.continuity.StreamSettings;
import io.outboxcdc.sql.internal.task.HoldPosition;
import io.outboxcdc.sql.internal.task.RowSecurity;
import io.outboxcdc.sql.internal.task.ShardNames;
import io.outboxcdc.sql.internal.task.TaskCode;
import org.apache.kafka.connect.errors.ConnectException;

import java.sql.SQLException;
import java.util.Optional;

/**
 * The hold tables, as a starting task finds them.
 *
 * @param writable false on a standby, and if the connector's role lacks a privilege or cannot see every row
 * @param mayHaveEvents whether the pipeline has left rows in them, or has written some that this role or server cannot show
 */
record InstalledHolds(OutboxObjects tables, boolean writable, boolean mayHaveEvents) {

    private static final String RELAY_SLOT = "";

    private static final String PERMITTED = """
            SELECT bool_and(has_table_privilege(to_regclass(name), privilege) IS TRUE)
            FROM (VALUES (?, 'INSERT UPDATE DELETE'), (?, 'SELECT INSERT UPDATE'), (?, 'SELECT INSERT'), (?, 'SELECT'))
                AS needed (name, privileges), string_to_table(privileges, ' ') AS privilege""";

    /** {@code writes} is the {@link HoldPosition#version} of the stored offset, or 0. */
    static Optional<InstalledHolds> find(StreamSettings settings, long writes) throws SQLException {
        try (Session session = Session.plain(settings)) {
            OutboxObjects tables = OutboxObjects.withHolds(session, settings).stream()
                    .findFirst()
                    .orElse(null);
            if (tables == null) {
                return Optional.empty();
            }
            String rows = "SELECT FROM " + tables.related("held") + " WHERE ";
            if (exists(session, rows + "slot_name = ?", RELAY_SLOT)) {
                throw new ConnectException(
                        TaskCode.HOLDS_REMAIN.message(
                                "The polling relay holds aggregates of this outbox. Run it until they are released, then restart the task."));
            }
            boolean permitted = isPermitted(session, tables);
            boolean standby = session.one("SELECT pg_is_in_recovery()", row -> row.getBoolean(1));
            String written = "SELECT FROM " + tables.related("hold_reader") + " WHERE slot_name = ? AND version >= ?";
            boolean showsAll = writes == 0 || (permitted && exists(session, written, settings.slot(), writes));
            boolean hasRows = exists(session, rows + "starts_with(slot_name, ?)", ShardNames.base(settings.slot()));
            return Optional.of(new InstalledHolds(tables, permitted && !standby, hasRows || !showsAll));
        }
    }

    private static boolean isPermitted(Session session, OutboxObjects tables) throws SQLException {
        try {
            RowSecurity.requireAllRows(
                    session.jdbc(), tables.outbox().schema(), tables.outbox().table(), RowSecurity.HOLD_TABLES);
        } catch (RowSecurity.HiddenRowsException e) {
            return false;
        }
        return session.one(
                PERMITTED,
                row -> row.getBoolean(1),
                tables.related("held"),
                tables.related("hold_reader"),
                tables.related("hold_schema"),
                tables.related("hold_decision"));
    }

    private static boolean exists(Session session, String query, Object... parameters) throws SQLException {
        return !session.list(query + " LIMIT 1", row -> true, parameters).isEmpty();
    }
}
