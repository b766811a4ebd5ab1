package io.outboxcdc.client.outbox.internal;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.List;

/** Transaction-scoped advisory locks on aggregates. Writers in other languages compute the same key, so it must not change. */
public record AggregateLocks(List<String> names) {

    private static final String LOCK_ONE = "SELECT pg_advisory_xact_lock(hashtextextended(?, 0))";
    private static final String LOCK_MANY =
            "SELECT count(pg_advisory_xact_lock(hashtextextended(name, 0))) FROM unnest(?::text[]) AS name";

    public AggregateLocks {
        // In sorted order, two batches cannot deadlock.
        names = names.stream().distinct().sorted().toList();
    }

    public static String name(String aggregateType, String aggregateId) {
        return aggregateType + "/" + aggregateId;
    }

    public String sql() {
        return names.size() == 1 ? LOCK_ONE : LOCK_MANY;
    }

    /** Sets the only parameter of {@link #sql}, which must come first in the statement. */
    public void bind(PreparedStatement statement) throws SQLException {
        statement.setObject(
                1, names.size() == 1 ? names.get(0) : statement.getConnection().createArrayOf("text", names.toArray()));
    }

    public void acquire(Connection connection) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(sql())) {
            bind(statement);
            statement.execute();
        }
    }
}
