package io.outboxcdc.client.outbox.internal;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.List;

/**
 * Transaction-scoped advisory locks on aggregates. Writers in other languages compute the same key, so it must not change.
 *
 * <p>Each comes with a shared lock on its aggregate type, so that a bulk transaction can lock the type instead. That lock comes
 * second, so that a writer which waits for one of the bulk's aggregates does not block the bulk.
 */
public record AggregateLocks(List<String> names) {

    private static final String LOCK_ONE = """
            SELECT pg_advisory_xact_lock(hashtextextended(name, 0)),
                pg_advisory_xact_lock_shared(hashtextextended(split_part(name, '/', 1) || '/', 0))
            FROM (SELECT ?::text AS name) AS aggregate""";
    private static final String LOCK_MANY = """
            WITH aggregate AS (SELECT unnest(?::text[]) AS name)
            SELECT (SELECT count(pg_advisory_xact_lock(hashtextextended(name, 0))) FROM aggregate),
                (SELECT count(pg_advisory_xact_lock_shared(hashtextextended(split_part(name, '/', 1) || '/', 0))) FROM aggregate)""";

    /**
     * Limits the wait if the session does not. Later writers queue behind it, and one of them can be the inner transaction of a
     * thread that holds the shared lock, which PostgreSQL cannot recognize as a deadlock.
     */
    private static final String LOCK_TYPES = """
            WITH session AS MATERIALIZED (SELECT current_setting('lock_timeout') AS timeout),
            limited AS MATERIALIZED (
                SELECT timeout, set_config('lock_timeout', coalesce(nullif(timeout, '0'), '30s'), true) FROM session),
            locked AS MATERIALIZED (
                SELECT timeout, pg_advisory_xact_lock(hashtextextended(name, 0)) FROM limited, unnest(?::text[]) AS name)
            SELECT set_config('lock_timeout', max(timeout), true) FROM locked""";

    public AggregateLocks {
        // In sorted order, two batches cannot deadlock.
        names = names.stream().distinct().sorted().toList();
    }

    public static String name(String aggregateType, String aggregateId) {
        return aggregateType + "/" + aggregateId;
    }

    /** The names of the locks on the aggregates' types. No aggregate has an empty id. */
    public List<String> types() {
        return names.stream()
                .map(name -> name.substring(0, name.indexOf('/') + 1))
                .distinct()
                .toList();
    }

    /** Locks every aggregate of these types, with one entry of the server's lock table for each type. */
    public void acquireTypes(Connection connection) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(LOCK_TYPES)) {
            statement.setArray(1, connection.createArrayOf("text", types().toArray()));
            statement.execute();
        }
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
