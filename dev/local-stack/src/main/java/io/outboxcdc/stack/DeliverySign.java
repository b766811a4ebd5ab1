package io.outboxcdc.stack;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Optional;

/**
 * Something that changes when a new task of a connector begins to deliver. Connect says {@code RUNNING} as soon as it has
 * started a task, and for half a minute after one has died.
 */
@FunctionalInterface
public interface DeliverySign {

    /**
     * What is seen now; empty when nothing is.
     *
     * @throws StackException when it cannot be looked at
     */
    Optional<String> look();

    /** The server's process that sends what is in the slot: each task has one of its own. */
    static DeliverySign inSlot(PostgresAddress database, String slot) {
        return of(database, slot, "active_pid");
    }

    /** How far the slot is confirmed. Each heartbeat moves it, once what lies before has reached Kafka. */
    static DeliverySign inConfirmed(PostgresAddress database, String slot) {
        return of(database, slot, "confirmed_flush_lsn");
    }

    /** The stored offset. Each heartbeat moves it, when the connector has {@code heartbeat.action.query}. */
    static DeliverySign inOffsets(ConnectRest connect, String connector) {
        return () -> connect.offsets(connector);
    }

    private static DeliverySign of(PostgresAddress database, String slot, String column) {
        return () -> {
            try (Connection connection = database.connect();
                    PreparedStatement query = connection.prepareStatement(
                            "SELECT " + column + "::text FROM pg_replication_slots WHERE slot_name = ? AND active")) {
                query.setString(1, slot);
                try (ResultSet row = query.executeQuery()) {
                    return row.next() ? Optional.ofNullable(row.getString(1)) : Optional.empty();
                }
            } catch (SQLException e) {
                throw new StackException("Cannot query PostgreSQL at %s: %s".formatted(database, e.getMessage()), e);
            }
        };
    }
}
