package io.outboxcdc.spring;

import io.outboxcdc.sql.internal.task.Jdbc;
import org.springframework.util.ClassUtils;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.Collections;
import java.util.Map;
import java.util.WeakHashMap;

/**
 * What a server offers to keep an aggregate's events in order. It is read once per connection, because the settings need a
 * restart, and because a failover or a routing data source can lead to another server.
 */
final class ServerOrder {

    /**
     * @param recordsCommitOrder whether replays and the polling relay know the commit order without a lock
     * @param lockLimit the aggregates that one transaction may lock: half of the lock table that all sessions share
     */
    record Facts(boolean recordsCommitOrder, int lockLimit) {}

    /** The relay reads no commit timestamps, so it needs its trigger. A default for published_at leaves the rows to the connector. */
    private static final String FACTS = """
            SELECT CASE
                    WHEN EXISTS (SELECT FROM pg_attribute WHERE attrelid = outbox AND attname = 'published_at' AND NOT atthasdef)
                    THEN EXISTS (SELECT FROM pg_trigger
                        WHERE tgrelid = outbox AND tgname = 'outbox_number_at_commit' AND tgenabled IN ('O', 'A'))
                    ELSE current_setting('track_commit_timestamp')::boolean END,
                current_setting('max_locks_per_transaction')::int * current_setting('max_connections')::int / 2
            FROM to_regclass(?) AS outbox""";

    private static final String DRIVER = "org.postgresql.PGConnection";

    private final Class<?> physical = ClassUtils.isPresent(DRIVER, ServerOrder.class.getClassLoader())
            ? ClassUtils.resolveClassName(DRIVER, ServerOrder.class.getClassLoader())
            : Connection.class;
    private final Map<Object, Facts> known = Collections.synchronizedMap(new WeakHashMap<>());

    Facts of(Connection connection, String table) throws SQLException {
        Object key = connection.isWrapperFor(physical) ? connection.unwrap(physical) : connection;
        Facts facts = known.get(key);
        if (facts == null) {
            facts = Jdbc.first(connection, FACTS, row -> new Facts(row.getBoolean(1), row.getInt(2)), table)
                    .orElseThrow();
            known.put(key, facts);
        }
        return facts;
    }
}
