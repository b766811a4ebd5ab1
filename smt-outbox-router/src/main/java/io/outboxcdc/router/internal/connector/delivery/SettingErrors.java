package io.outboxcdc.router.internal.connector.delivery;

import io.outboxcdc.sql.internal.task.TaskReason;
import org.apache.kafka.common.config.ConfigException;

import java.sql.SQLException;
import java.util.Optional;
import java.util.stream.Stream;

/** Names the setting behind those errors of Debezium that do not. */
final class SettingErrors {

    private static final String INSUFFICIENT_PRIVILEGE = "42501";

    private SettingErrors() {}

    /** The exception that fails the task instead. It has no cause, because the tools show the innermost one. */
    static Optional<RuntimeException> failure(Throwable error) {
        if (!String.valueOf(error.getMessage()).startsWith("Publication autocreation is disabled")) {
            return Optional.empty();
        }
        return Optional.of(
                new ConfigException(
                        TaskReason.PUBLICATION_MISSING.addTo(
                                "The publication in publication.name does not exist, and its autocreation"
                                        + " is disabled. Correct publication.name, which defaults to dbz_publication, or create the publication.")));
    }

    /** What to do about an SQL error that has lasted. */
    static String advice(SQLException error) {
        boolean inSnapshot = Stream.of(error.getStackTrace())
                .anyMatch(frame -> frame.getClassName().endsWith(".RelationalSnapshotChangeEventSource"));
        return inSnapshot && INSUFFICIENT_PRIVILEGE.equals(error.getSQLState())
                ? "The role may not read a table for the snapshot. Set snapshot.mode, which defaults to initial, to no_data."
                        + " If you need the snapshot, grant SELECT and restart the task."
                : "Fix the cause and restart the task.";
    }
}
