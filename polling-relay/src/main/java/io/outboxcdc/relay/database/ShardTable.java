package io.outboxcdc.relay.database;

import io.outboxcdc.sql.TableName;
import io.outboxcdc.sql.internal.task.Jdbc;
import io.outboxcdc.sql.internal.task.store.Home;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

import static io.outboxcdc.sql.internal.task.store.SupportingTable.RELAY;
import static io.outboxcdc.sql.internal.task.store.SupportingTable.SHARD;

/**
 * Manages leases and instances in {@code outbox_shard} and {@code outbox_relay}. All times come from the database, so
 * the instances' clocks need not agree. Leases distribute the work. With transactions, Kafka's fencing prevents duplicates.
 */
public final class ShardTable {

    private final Connection connection;
    private final String shards;
    private final String instances;
    private final String instance;
    private final Duration lease;

    /** Acts for one instance. The connection must be in auto-commit mode. */
    public ShardTable(Connection connection, TableName table, String instance, Duration lease) {
        this.connection = connection;
        this.shards = Home.own(table).sql(SHARD);
        this.instances = Home.own(table).sql(RELAY);
        this.instance = instance;
        this.lease = lease;
    }

    /** Records this instance's heartbeat, and returns all live instances. */
    public Set<String> join() throws SQLException {
        Jdbc.execute(connection, """
                INSERT INTO %s (instance, alive_until)
                VALUES (?, clock_timestamp() + ? * interval '1 millisecond')
                ON CONFLICT (instance) DO UPDATE SET alive_until = excluded.alive_until""".formatted(instances), instance, lease.toMillis());
        String alive = """
                WITH gone AS (DELETE FROM %1$s WHERE %2$s RETURNING instance)
                SELECT instance FROM %1$s WHERE instance NOT IN (SELECT instance FROM gone)""".formatted(instances, isExpired("alive_until"));
        return new HashSet<>(Jdbc.list(connection, alive, row -> row.getString(1), lease.toMillis()));
    }

    /** Renews this instance's leases and returns them. */
    public Set<Lease> renew() throws SQLException {
        String renew = """
                UPDATE %s SET leased_until = clock_timestamp() + ? * interval '1 millisecond'
                WHERE owner = ? RETURNING shard, epoch""".formatted(shards);
        return new HashSet<>(leases(renew, lease.toMillis(), instance));
    }

    /** Acquires shards that have no valid lease. */
    public List<Lease> claim(int limit) throws SQLException {
        String claim = """
                UPDATE %1$s SET owner = ?, epoch = epoch + 1,
                    leased_until = clock_timestamp() + ? * interval '1 millisecond'
                WHERE shard IN (SELECT shard FROM %1$s
                    WHERE owner IS NULL OR %2$s
                    ORDER BY shard LIMIT ? FOR UPDATE SKIP LOCKED)
                RETURNING shard, epoch""".formatted(shards, isExpired("leased_until"));
        return leases(claim, instance, lease.toMillis(), lease.toMillis(), limit);
    }

    /**
     * A lease or heartbeat also expires if it ends implausibly far in the future. The clock has then moved back, as it
     * can after a failover, and a dead instance would keep its shards until the clock caught up.
     */
    private static String isExpired(String time) {
        return """
                (%1$s < clock_timestamp() OR %1$s > clock_timestamp()
                    + greatest(2 * ? * interval '1 millisecond', interval '1 minute'))""".formatted(time);
    }

    /** Releases a shard, unless another instance has acquired it since. */
    public static void release(Connection connection, TableName table, Lease lease) throws SQLException {
        new Statements(connection, table)
                .run(
                        "UPDATE {outbox_shard} SET owner = NULL, leased_until = NULL WHERE shard = ? AND epoch = ?",
                        lease.shard(),
                        lease.epoch());
    }

    /**
     * Returns what distinguishes this outbox's transactional ids and groups from those of others. The first relay chooses it, so call
     * it before acquiring a shard. It is empty if a relay has run without one, whose last batch notes must still be found.
     */
    public static String installation(Statements sql) throws SQLException {
        String query = "SELECT installation FROM {outbox_shard} WHERE shard = 0 AND installation IS NOT NULL";
        if (sql.run(query).isEmpty()) {
            sql.run("""
                    UPDATE {outbox_shard} SET installation = CASE WHEN EXISTS (SELECT FROM {outbox_shard} WHERE epoch > 0) THEN ''
                        ELSE right(gen_random_uuid()::text, 12) END
                    WHERE shard = 0 AND installation IS NULL""");
        }
        return sql.run(query).stream().findFirst().orElse("");
    }

    /** The name that {@code schema apply} gave the outbox, which its owner's name begins with. Empty for the default. */
    public static Optional<String> pipelineName(Statements sql) throws SQLException {
        return sql.run("""
                SELECT replace(regexp_replace(rolname, '_outbox_owner$', ''), '_', '-')
                FROM pg_class JOIN pg_roles ON pg_roles.oid = relowner
                WHERE pg_class.oid IN (SELECT tableoid FROM {outbox_shard}) AND rolname ~ '_outbox_owner$'""").stream().findFirst();
    }

    /** Deregisters this instance. */
    public void leave() throws SQLException {
        Jdbc.execute(connection, "DELETE FROM %s WHERE instance = ?".formatted(instances), instance);
    }

    /**
     * The number of the last batch marked as published; empty if the lease was lost. The row lock makes this a write, whose commit
     * flushes the WAL of every event that was read before.
     */
    public static OptionalLong batchIfLeased(Connection connection, TableName table, Lease lease) throws SQLException {
        String query = "SELECT batch FROM %s WHERE shard = ? AND epoch = ? FOR KEY SHARE"
                .formatted(Home.own(table).sql(SHARD));
        return Jdbc.first(connection, query, row -> OptionalLong.of(row.getLong(1)), lease.shard(), lease.epoch())
                .orElse(OptionalLong.empty());
    }

    private List<Lease> leases(String sql, Object... values) throws SQLException {
        return Jdbc.list(connection, sql, row -> new Lease(row.getInt(1), row.getLong(2)), values);
    }
}
