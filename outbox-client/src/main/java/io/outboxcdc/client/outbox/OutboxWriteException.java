package io.outboxcdc.client.outbox;

import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Collectors;

/**
 * The database rejected the events. SQLSTATE and error code are preserved for retry logic and exception translators.
 *
 * <p>The driver's exception is not attached, because it quotes payloads.
 */
public final class OutboxWriteException extends SQLException {
    private static final long serialVersionUID = 1L;

    private static final int IDS_NAMED = 3;

    private OutboxWriteException(String message, SQLException cause) {
        super(message, cause.getSQLState(), cause.getErrorCode());
        setStackTrace(cause.getStackTrace());
    }

    static OutboxWriteException of(String table, List<UUID> ids, SQLException failure) {
        SQLException server = Optional.ofNullable(failure.getNextException()).orElse(failure);
        String named = ids.stream().limit(IDS_NAMED).map(UUID::toString).collect(Collectors.joining(", "));
        String more = ids.size() > IDS_NAMED ? " and " + (ids.size() - IDS_NAMED) + " more" : "";
        return new OutboxWriteException(
                "The insert into " + table + " failed for events " + named + more + ": " + firstLine(server) + " ["
                        + server.getSQLState() + "]" + remedy(server),
                server);
    }

    private static String remedy(SQLException server) {
        if ("42P01".equals(server.getSQLState()) || "3F000".equals(server.getSQLState())) {
            return ". Check the database and the table's name, or install the table with outboxctl schema apply."
                    + " With Spring Boot, outbox.sql.init installs it at startup.";
        }
        if ("42501".equals(server.getSQLState())) {
            return ". The application's role needs INSERT on the table, as the role outbox_writer has.";
        }
        // The server's hint names the setting in every language.
        return "53200".equals(server.getSQLState())
                        && String.valueOf(server.getMessage()).contains("max_locks_per_transaction")
                ? ". Lock fewer aggregates per transaction, or raise max_locks_per_transaction."
                : "";
    }

    /** The lines after the first are detail and context, which quote values. */
    private static String firstLine(SQLException server) {
        return Optional.ofNullable(server.getMessage())
                .flatMap(message -> message.lines().findFirst())
                .filter(line -> !line.startsWith("Batch entry"))
                .orElse("no reason given");
    }
}
