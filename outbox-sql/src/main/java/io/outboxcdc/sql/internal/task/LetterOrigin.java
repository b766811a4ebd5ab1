package io.outboxcdc.sql.internal.task;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.Map;
import java.util.Optional;

/** Names the database that a dead letter came from, because several pipelines can share a dead-letter topic. */
public final class LetterOrigin {

    public static final String HEADER = "outbox.source.database";

    private LetterOrigin() {}

    /** Empty if the offset does not name its server, as under Debezium's connector class. */
    public static Optional<String> of(String database, Map<String, ?> offset) {
        return new ConnectorOffset(offset).systemId().map(system -> database + "@" + system);
    }

    /** The server's part of an offset. Empty if the login may not read it. */
    public static Map<String, String> serverOf(Connection connection) throws SQLException {
        // PostgreSQL checks the privilege even in a branch that it does not take, so this needs two statements.
        return first(connection, "SELECT has_function_privilege('pg_control_system()', 'EXECUTE')::text")
                        .equals("true")
                ? Map.of(
                        OffsetKey.SYSTEM_ID.key,
                        first(connection, "SELECT system_identifier::text FROM pg_control_system()"))
                : Map.of();
    }

    private static String first(Connection connection, String query) throws SQLException {
        return Jdbc.list(connection, query, row -> row.getString(1)).get(0);
    }
}
