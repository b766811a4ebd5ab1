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
        return () -> {
            try (Connection connection = database.connect()) {
                String query = "SELECT active_pid::text FROM pg_replication_slots WHERE slot_name = ? AND active";
                return Sql.texts(connection, query, slot).stream().findFirst();
            } catch (SQLException e) {
                throw new StackException("Cannot query PostgreSQL at %s: %s".formatted(database, e.getMessage()), e);
            }
        };
    }
}
