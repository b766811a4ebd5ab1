package io.outboxcdc.client.outbox;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.List;

/** Transaction-scoped advisory locks on aggregates. Writers in other languages compute the same key, so it must not change. */
final class AggregateLocks {

    private static final String LOCK_ONE = "SELECT pg_advisory_xact_lock(hashtextextended(?, 0))";
    private static final String LOCK_MANY =
            "SELECT count(pg_advisory_xact_lock(hashtextextended(name, 0))) FROM unnest(?::text[]) AS name";

    private AggregateLocks() {}

    static String name(String aggregateType, String aggregateId) {
        return aggregateType + "/" + aggregateId;
    }

    /** Locks in sorted order, so that two batches cannot deadlock. */
    static void acquire(Connection connection, List<String> names) throws SQLException {
        String[] sorted = names.stream().distinct().sorted().toArray(String[]::new);
        boolean one = sorted.length == 1;
        try (PreparedStatement statement = connection.prepareStatement(one ? LOCK_ONE : LOCK_MANY)) {
            statement.setObject(1, one ? sorted[0] : connection.createArrayOf("text", sorted));
            statement.execute();
        }
    }
}
