package io.outboxcdc.sql.internal.task;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.Optional;

/**
 * A database of a running server. A copy has its original's system identifier, but not its start time. The connector's validation
 * returns the identity of the server that it logs in to, as the recommended value of {@link #REQUEST}.
 */
public record ServerIdentity(Instant started, boolean standby, String database) {
    /**
     * A validation that has this setting asks for the identity. No connector stores it. A connector's own setting cannot carry the
     * answer, because Connect removes the recommended values of those that come from a config provider.
     */
    public static final String REQUEST = "outbox.identify.server";

    /** Debezium attributes every failure of its login to this setting. */
    public static final String HOST = "database.hostname";

    private static final String QUERY = "SELECT pg_postmaster_start_time(), pg_is_in_recovery(), current_database()";

    public static ServerIdentity read(Connection connection) throws SQLException {
        return Jdbc.list(
                        connection,
                        QUERY,
                        row -> new ServerIdentity(
                                row.getObject(1, OffsetDateTime.class).toInstant(),
                                row.getBoolean(2),
                                row.getString(3)))
                .get(0);
    }

    /** Empty unless the text is from {@link #encode}. */
    public static Optional<ServerIdentity> parse(String text) {
        String[] parts = text.split(" ", 3);
        try {
            return parts.length < 3
                    ? Optional.empty()
                    : Optional.of(new ServerIdentity(Instant.parse(parts[0]), parts[1].equals("standby"), parts[2]));
        } catch (DateTimeParseException e) {
            return Optional.empty();
        }
    }

    public String encode() {
        return started + (standby ? " standby " : " primary ") + database;
    }

    /** A promotion does not change this. */
    public boolean isSameAs(ServerIdentity other) {
        return started.equals(other.started) && database.equals(other.database);
    }

    /** Whether one server may be a standby of the other. */
    public boolean mayReplicate(ServerIdentity other) {
        return (standby || other.standby) && database.equals(other.database);
    }

    public String describe() {
        return "database " + database + " of a " + (standby ? "standby" : "server") + " that started at " + started;
    }
}
