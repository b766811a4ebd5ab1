package io.outboxcdc.operations.replay;

import io.outboxcdc.pipeline.Words;
import io.outboxcdc.pipeline.operation.OperationException;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.pipeline.postgres.catalog.CatalogReader;
import io.outboxcdc.pipeline.postgres.catalog.ReplicationSlot;
import io.outboxcdc.pipeline.postgres.catalog.ShardReader;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;

/**
 * The WAL that reinserting rows writes, against what a slot may retain.
 *
 * @param limit -1 for none
 * @param retained what the slot retains already
 */
public record WalEstimate(long bytes, long limit, long retained) {
    private static final long MEGABYTE = 1 << 20;

    /**
     * A row costs its size, a deletion, an origin with its index entry, and an entry in each index. The first change of a page after
     * a checkpoint also writes its image: once for a table's pages, and in every checkpoint cycle for those of the indexes.
     */
    private static final String BYTES = """
            WITH moved AS (
                SELECT from_relid AS relid, count(*) AS events, count(DISTINCT (place::text::point)[0]) AS pages FROM %s GROUP BY 1),
            cost AS (
                SELECT sum(events * (300 + 80 * indexes) + pages * 8192
                           + least(events / greatest(reltuples, events) * pg_relation_size(relid), pages * 8192)
                           + least(1, pages * 8192.0 / greatest(pg_relation_size(relid), 1)) * coalesce(pg_relation_size(reltoastrelid), 0) * 2) AS once,
                    sum(least(pg_indexes_size(relid), events * indexes * 8192)) AS per_cycle
                FROM moved JOIN pg_class ON oid = relid, LATERAL (SELECT count(*) AS indexes FROM pg_index WHERE indrelid = relid) AS own)
            SELECT coalesce(once + per_cycle * (1 + 2 * once / pg_size_bytes(current_setting('max_wal_size'))), 0)::bigint FROM cost""";

    /** The server removes whole segments, and none within {@code wal_keep_size}. */
    private static final String LIMIT = """
            SELECT CASE WHEN setting::int < 0 THEN -1
                ELSE greatest(setting::bigint << 20, pg_size_bytes(current_setting('wal_keep_size')), pg_size_bytes(current_setting('wal_segment_size'))) END
            FROM pg_settings WHERE name = 'max_slot_wal_keep_size'""";

    private static final String RETAINED =
            "SELECT coalesce(max(pg_current_wal_lsn() - restart_lsn), 0) FROM pg_replication_slots WHERE slot_name = ?";

    /** For a new slot. {@code rows} is a table with the columns {@code from_relid} and {@code place} of {@link ReplayQueue}. */
    public static WalEstimate of(Connection connection, String rows) throws SQLException {
        return new WalEstimate(Sql.number(connection, BYTES.formatted(rows)), limit(connection), 0);
    }

    /** Fails if reinserting the rows in batches would invalidate a slot. One that is being read retains only a batch at a time. */
    public static void requireRoom(Connection connection, String rows, int batchSize, List<String> slots)
            throws SQLException {
        WalEstimate all = of(connection, rows);
        long batches = Math.max(1, Sql.number(connection, "SELECT count(*) FROM " + rows) / batchSize);
        for (String slot : new ShardReader(connection).slots(slots)) {
            Optional<ReplicationSlot> found = new CatalogReader(connection).slot(slot);
            if (found.isPresent()) {
                long bytes = found.get().activePid().isPresent() ? all.bytes / batches : all.bytes;
                Optional<String> refusal = new WalEstimate(bytes, all.limit, 0)
                        .through(connection, slot)
                        .refusal();
                if (refusal.isPresent()) {
                    throw new OperationException("Nothing was changed. Slot " + slot + ": " + refusal.get());
                }
            }
        }
    }

    /** The most WAL that a slot may retain; -1 if there is no limit. */
    public static long limit(Connection connection) throws SQLException {
        return Sql.number(connection, LIMIT);
    }

    /** The same rows, for a slot that is kept. */
    public WalEstimate through(Connection connection, String slot) throws SQLException {
        return new WalEstimate(bytes, limit, Sql.number(connection, RETAINED, slot));
    }

    /** Why one transaction of this size would invalidate the slot; empty if it fits, or is too small to be the cause. */
    public Optional<String> refusal() {
        if (limit < 0 || bytes < MEGABYTE || retained + bytes <= limit) {
            return Optional.empty();
        }
        // Doubled, for the writers that continue meanwhile and for the error of the estimate.
        long needed = (retained + 2 * bytes) / MEGABYTE + 1;
        return Optional.of("[WAL_LIMIT] reinserting the events writes about " + Words.bytes(bytes)
                + " of WAL, and the slot is lost after "
                + Words.bytes(Math.max(0, limit - retained))
                + ". Make room on the WAL disk, and until the connector has caught up, run:"
                + " ALTER SYSTEM SET max_slot_wal_keep_size = '" + needed + "MB'; SELECT pg_reload_conf();");
    }
}
