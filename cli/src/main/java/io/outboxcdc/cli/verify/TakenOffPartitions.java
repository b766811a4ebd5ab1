package io.outboxcdc.cli.verify;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;

/** Partitions that upkeep has taken off the outbox before their events were delivered: no query of the outbox has their rows. */
final class TakenOffPartitions {

    /** Who may not read the list of a plain outbox misses nothing. */
    private enum Listing {
        READABLE,
        FORBIDDEN,
        NONE
    }

    private static final String LISTING = """
            SELECT CASE WHEN has_table_privilege(to_regclass('public.outbox_partition'), 'SELECT')
                    AND has_table_privilege(to_regclass('public.outbox_slot'), 'SELECT') THEN 'READABLE'
                WHEN relkind = 'p' AND to_regclass('public.outbox_partition') IS NOT NULL THEN 'FORBIDDEN' ELSE 'NONE' END
            FROM pg_class WHERE oid = to_regclass(?) AND oid = to_regclass('public.outbox')""";

    /**
     * Rows leave the outbox when the detaching begins, which is before the seal. Of a sealed one upkeep notes only its
     * first reason to keep it, so the slots are asked too.
     */
    private static final String WAITING = """
            SELECT partition_name FROM public.outbox_partition
            CROSS JOIN LATERAL to_regclass(format('public.%I', partition_name)) AS relation
            WHERE dropped_at IS NULL AND range_to > ? AND range_from < ? AND CASE
                WHEN sealed_at IS NULL THEN relation IS NOT NULL
                    AND NOT EXISTS (SELECT FROM pg_inherits WHERE inhrelid = relation AND NOT inhdetachpending)
                ELSE kept_because LIKE 'not dropped: slot%' OR EXISTS (
                    SELECT FROM unnest(?::text[]) AS wanted
                    LEFT JOIN pg_replication_slots slot ON slot.slot_name::text = wanted
                    LEFT JOIN public.outbox_slot registered ON registered.slot_name::text = wanted
                    WHERE owes_events OR coalesce(confirmed_flush_lsn < sealed_lsn, true)) END
            ORDER BY range_to""";

    private TakenOffPartitions() {}

    /** Whether the table may have such partitions, and the role may not see their list. */
    static boolean areHidden(Connection connection, String table) throws SQLException {
        return listing(connection, table) == Listing.FORBIDDEN;
    }

    /** Those that may have rows of the time that is asked for. */
    static List<String> read(Connection connection, VerifyOptions options) {
        try {
            return listing(connection, options.table()) == Listing.READABLE ? waiting(connection, options) : List.of();
        } catch (SQLException e) {
            throw new CannotVerifyException("Table public.outbox_partition cannot be read: " + e.getMessage(), e);
        }
    }

    private static Listing listing(Connection connection, String table) throws SQLException {
        try (PreparedStatement query = connection.prepareStatement(LISTING)) {
            query.setString(1, table);
            try (ResultSet row = query.executeQuery()) {
                return row.next() ? Listing.valueOf(row.getString(1)) : Listing.NONE;
            }
        }
    }

    private static List<String> waiting(Connection connection, VerifyOptions options) throws SQLException {
        try (PreparedStatement query = connection.prepareStatement(WAITING)) {
            query.setObject(
                    1,
                    options.since()
                            .map(time ->
                                    time.minus(RowChoice.LONGEST_TRANSACTION).atOffset(ZoneOffset.UTC))
                            .orElse(OffsetDateTime.MIN));
            query.setObject(
                    2,
                    options.until().map(time -> time.atOffset(ZoneOffset.UTC)).orElse(OffsetDateTime.MAX));
            query.setObject(3, options.slots().toArray(String[]::new));
            List<String> partitions = new ArrayList<>();
            try (ResultSet row = query.executeQuery()) {
                while (row.next()) {
                    partitions.add(row.getString(1));
                }
            }
            return partitions;
        }
    }
}
