package io.outboxcdc.stack;

import io.outboxcdc.pipeline.postgres.Sql;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;

/**
 * A value that changes when a connector's new task starts to deliver. Connect's status cannot show that: it is
 * {@code RUNNING} as soon as a task has started, and for half a minute after one has died.
 */
@FunctionalInterface
public interface DeliverySign {

    /**
     * Reads the current value; empty if there is none yet.
     *
     * @throws StackException if the value cannot be read
     */
    Optional<String> look();

    /** The process id of the slot's WAL sender, which differs for each new task. */
    static DeliverySign inSlot(PostgresAddress database, String slot) {
        return of(database, slot, "active_pid");
    }

    /** The slot's confirmed position. While the server writes WAL, each heartbeat advances it once the earlier records have reached Kafka. */
    static DeliverySign inConfirmed(PostgresAddress database, String slot) {
        return of(database, slot, "confirmed_flush_lsn");
    }

    /** The stored offset. Each heartbeat changes it, for which Debezium's class needs {@code heartbeat.action.query}. */
    static DeliverySign inOffsets(ConnectRest connect, String connector) {
        return () -> connect.offsets(connector);
    }

    private static DeliverySign of(PostgresAddress database, String slot, String column) {
        return () -> {
            try (Connection connection = database.connect()) {
                String query = "SELECT " + column + "::text FROM pg_replication_slots WHERE slot_name = ? AND active";
                return Sql.texts(connection, query, slot).stream().findFirst();
            } catch (SQLException e) {
                throw new StackException("Cannot query PostgreSQL at %s: %s".formatted(database, e.getMessage()), e);
            }
        };
    }
}
