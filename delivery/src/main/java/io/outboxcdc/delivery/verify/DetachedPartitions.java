package io.outboxcdc.delivery.verify;

import io.outboxcdc.delivery.table.MappedTable;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.sql.TableName;
import io.outboxcdc.sql.internal.task.store.OutboxStore;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;

import static io.outboxcdc.sql.internal.task.store.SupportingTable.PARTITION;
import static io.outboxcdc.sql.internal.task.store.SupportingTable.SLOT;

/** Partitions that maintenance detached before their events were delivered. Queries of the outbox do not return their rows. */
final class DetachedPartitions {

    private static final String IS_PARTITIONED = "SELECT FROM pg_class WHERE oid = to_regclass(?) AND relkind = 'p'";

    /**
     * Selects the detached partitions that wait for a slot. Rows leave the outbox when detaching begins, before {@code sealed_at}
     * is set. Only the first reason to keep a partition is recorded, so slots are checked too.
     */
    private static final String WAITING = """
            SELECT partition_name FROM %s
            CROSS JOIN LATERAL to_regclass(format('%%I.%%I', %s, partition_name)) AS relation
            WHERE dropped_at IS NULL AND range_to > ? AND range_from < ? AND CASE
                WHEN sealed_at IS NULL THEN relation IS NOT NULL
                    AND NOT EXISTS (SELECT FROM pg_inherits WHERE inhrelid = relation AND NOT inhdetachpending)
                ELSE kept_because LIKE 'not dropped: slot%%' OR EXISTS (
                    SELECT FROM unnest(?::text[]) AS wanted
                    LEFT JOIN pg_replication_slots slot ON slot.slot_name::text = wanted
                    LEFT JOIN %s registered ON registered.slot_name::text = wanted
                    WHERE owes_events OR coalesce(confirmed_flush_lsn < sealed_lsn, true)) END
            ORDER BY range_to""";

    private DetachedPartitions() {}

    /** Whether the table may have such partitions, and the role may not see their list. */
    static boolean areHidden(Connection connection, TableName table) throws SQLException {
        OutboxStore store = OutboxStore.open(connection, table);
        return store.table(PARTITION).exists()
                && !store.canRead(PARTITION, SLOT)
                && Sql.hasRows(connection, IS_PARTITIONED, table.sql());
    }

    /** The statement that makes the list readable; empty text if it already is. */
    static String missingGrant(Connection connection, TableName table, String role) throws SQLException {
        return areHidden(connection, table)
                ? " GRANT SELECT ON %s, %s TO %s;"
                        .formatted(table.related(connection, PARTITION), table.related(connection, SLOT), role)
                : "";
    }

    /** The partitions that may have rows in the selected time range. */
    static List<String> read(Connection connection, List<MappedTable> tables, VerifyOptions options)
            throws SQLException {
        List<String> partitions = new ArrayList<>();
        for (MappedTable table : tables) {
            if (OutboxStore.open(connection, table.id()).canRead(PARTITION, SLOT)) {
                partitions.addAll(waiting(connection, table.id(), options));
            }
        }
        return partitions;
    }

    private static List<String> waiting(Connection connection, TableName table, VerifyOptions options)
            throws SQLException {
        return Sql.texts(
                connection,
                WAITING.formatted(
                        PARTITION.sql(connection, table), Sql.literal(table.schema()), SLOT.sql(connection, table)),
                options.since()
                        .map(time ->
                                time.minus(RowSelection.LONGEST_TRANSACTION).atOffset(ZoneOffset.UTC))
                        .orElse(OffsetDateTime.MIN),
                options.until().map(time -> time.atOffset(ZoneOffset.UTC)).orElse(OffsetDateTime.MAX),
                options.slots().toArray(String[]::new));
    }
}
