package io.outboxcdc.pipeline.postgres.catalog;

import io.outboxcdc.sql.internal.task.Lsn;

import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Optional;

/**
 * A row of {@code pg_replication_slots}.
 *
 * @param plugin empty text for a physical slot, as is {@code database}
 * @param client the role, application and address of the active process, as far as this login may see them
 * @param synced whether it is a standby's copy of a primary's slot; PostgreSQL leaves its own flag set after a promotion
 */
public record ReplicationSlot(
        String plugin,
        String database,
        Optional<Integer> activePid,
        String client,
        boolean lost,
        boolean failover,
        boolean synced,
        Optional<Lsn> restart,
        Optional<Lsn> confirmed) {

    /** Selects all slots for {@link #of}, with the other columns of the view. Those that an older server lacks are NULL. */
    public static final String QUERY = """
            SELECT coalesce(s.plugin, '') AS plugin, coalesce(s.database, '') AS database, s.active_pid,
                concat_ws(', ', 'pid ' || s.active_pid, 'role ' || a.usename, 'application ' || nullif(a.application_name, ''),
                    'from ' || host(a.client_addr)) AS client,
                coalesce(s.wal_status, '') AS wal_status, j ->> 'invalidation_reason' AS invalidation_reason,
                j ->> 'conflicting' AS conflicting, j ->> 'failover' AS failover, j ->> 'inactive_since' AS inactive_since,
                (j ->> 'synced')::boolean AND pg_is_in_recovery() AS synced,
                s.restart_lsn, s.confirmed_flush_lsn, s.slot_name, s.safe_wal_size, s.temporary,
                coalesce(age(s.xmin), 0) AS xmin_age, coalesce(age(s.catalog_xmin), 0) AS catalog_xmin_age
            FROM pg_replication_slots s CROSS JOIN to_jsonb(s) j LEFT JOIN pg_stat_activity a ON a.pid = s.active_pid
            """;

    /** Whether a slot can never be read again. PostgreSQL 16 added {@code conflicting}, 17 {@code invalidation_reason}. */
    public static boolean isLost(String walStatus, boolean invalidated, boolean conflicting) {
        return walStatus.equals("lost") || invalidated || conflicting;
    }

    public boolean logical() {
        return !plugin.isEmpty();
    }

    /** Maps a row of {@link #QUERY}. */
    public static ReplicationSlot of(ResultSet row) throws SQLException {
        return new ReplicationSlot(
                row.getString("plugin"),
                row.getString("database"),
                Optional.ofNullable(row.getString("active_pid")).map(Integer::valueOf),
                row.getString("client"),
                isLost(
                        row.getString("wal_status"),
                        row.getString("invalidation_reason") != null,
                        row.getBoolean("conflicting")),
                row.getBoolean("failover"),
                row.getBoolean("synced"),
                Optional.ofNullable(row.getString("restart_lsn")).map(Lsn::parse),
                Optional.ofNullable(row.getString("confirmed_flush_lsn")).map(Lsn::parse));
    }
}
