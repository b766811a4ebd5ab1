package io.outboxcdc.pipeline.postgres.catalog;

import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.OptionalLong;

/**
 * The server settings that affect replication slots.
 *
 * @param maxSlotWalKeepBytes empty when there is no limit
 * @param walSenderTimeoutMillis 0 when disabled
 * @param idleSlotTimeoutSeconds 0 when disabled, and before PostgreSQL 18
 * @param connectionsTaken whether only reserved connections remain
 */
public record ServerSettings(
        String walLevel,
        OptionalLong maxSlotWalKeepBytes,
        long maxWalBytes,
        long walSenderTimeoutMillis,
        long idleSlotTimeoutSeconds,
        long walSegmentBytes,
        int maxSlots,
        int usedSlots,
        int maxWalSenders,
        int usedWalSenders,
        boolean connectionsTaken) {

    /** It avoids {@code pg_settings}, which formats every setting of the server. */
    public static final String SQL = """
            SELECT current_setting('wal_level') AS wal_level,
                pg_size_bytes(current_setting('max_slot_wal_keep_size')) AS keep_bytes,
                pg_size_bytes(current_setting('max_wal_size')) AS max_wal_bytes,
                pg_size_bytes(current_setting('wal_segment_size')) AS segment_bytes,
                (1000 * extract(epoch FROM current_setting('wal_sender_timeout')::interval))::bigint AS sender_timeout,
                extract(epoch FROM current_setting('idle_replication_slot_timeout', true)::interval)::bigint AS idle_timeout,
                current_setting('max_replication_slots')::int AS max_slots, (SELECT count(*) FROM pg_replication_slots) AS slots,
                current_setting('max_wal_senders')::int AS max_senders, (SELECT count(*) FROM pg_stat_replication) AS senders,
                (SELECT count(*) FROM pg_stat_activity WHERE backend_type = 'client backend') >= current_setting('max_connections')::int
                    - current_setting('superuser_reserved_connections')::int - coalesce(current_setting('reserved_connections', true)::int, 0) AS taken
            """;

    public static ServerSettings of(ResultSet row) throws SQLException {
        long keep = row.getLong("keep_bytes");
        return new ServerSettings(
                row.getString("wal_level"),
                keep < 0 ? OptionalLong.empty() : OptionalLong.of(keep),
                row.getLong("max_wal_bytes"),
                row.getLong("sender_timeout"),
                row.getLong("idle_timeout"),
                row.getLong("segment_bytes"),
                row.getInt("max_slots"),
                row.getInt("slots"),
                row.getInt("max_senders"),
                row.getInt("senders"),
                row.getBoolean("taken"));
    }
}
