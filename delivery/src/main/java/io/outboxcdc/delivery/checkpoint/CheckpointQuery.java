package io.outboxcdc.delivery.checkpoint;

import io.outboxcdc.delivery.table.MappedTable;
import io.outboxcdc.delivery.table.Transactions;
import io.outboxcdc.pipeline.deadletter.DeadLetterJournal;
import io.outboxcdc.pipeline.model.Shard;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.pipeline.postgres.table.AuditReading;
import io.outboxcdc.sql.TableName;
import io.outboxcdc.sql.internal.task.store.OutboxStore;
import io.outboxcdc.sql.internal.task.store.StoredTable;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.OffsetDateTime;
import java.util.List;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.UUID;

import static io.outboxcdc.sql.internal.task.store.SupportingTable.AUDIT_MARK;
import static io.outboxcdc.sql.internal.task.store.SupportingTable.AUDIT_STATE;
import static io.outboxcdc.sql.internal.task.store.SupportingTable.ORIGIN;

/** Reads a pipeline's rows of {@code outbox_audit_mark}, whose columns {@code sql/57_audit.sql} describes. */
final class CheckpointQuery {
    /**
     * Omits the checkpoints that a logical restore has copied, and very old ones, because rows store only 32 bits of their transaction
     * id.
     */
    private static final String SELECT = """
            WITH repair AS (SELECT unnest(?::text[])::xid AS xact),
            outbox AS (SELECT unnest(?::text[])::regclass AS root),
            table_change AS MATERIALIZED (
                SELECT pg_type.xmin AS xact FROM outbox JOIN pg_type ON typrelid = root
                UNION ALL
                SELECT i.xmin FROM outbox, pg_partition_tree(root) JOIN pg_inherits i ON inhrelid = relid
                    JOIN pg_attribute a ON attrelid = relid AND attnum = -1
                WHERE i.xmin <> a.xmin)
            SELECT before_xid, taken_at, complete, stored_at, starts, ends,
                before_xid + mark_age - age(written_xid) AS stored_by,
                unverified + missing + (SELECT count(*) FROM repair WHERE age(xact) > mark_age) AS unproven,
                unverified - listed AS unlisted,
                verified > 0 AS has_verified,
                NOT EXISTS (SELECT FROM table_change WHERE age(xact) BETWEEN 0 AND mark_age) AS same_tables,
                CASE WHEN before_xid >= routed_xid THEN routing END AS routing
            FROM %s AS mark JOIN %s AS state USING (pipeline), age(before_xid::text::xid8::xid) AS mark_age
            WHERE pipeline = ? AND mark.xmin = written_xid
                AND pg_snapshot_xmax(pg_current_snapshot())::text::bigint - before_xid BETWEEN 0 AND ?
            ORDER BY before_xid""";

    private CheckpointQuery() {}

    /** Reads the checkpoints, oldest first. Each transaction of {@code repairs} counts as unproven. */
    static List<StoredCheckpoint> read(
            Connection connection, List<MappedTable> tables, String slot, List<String> repairs) throws SQLException {
        Optional<TableName> home = AuditReading.home(connection, MappedTable.ids(tables), slot);
        if (home.isEmpty()) {
            return List.of();
        }
        return Sql.list(
                connection,
                SELECT.formatted(AUDIT_MARK.sql(connection, home.get()), AUDIT_STATE.sql(connection, home.get())),
                CheckpointQuery::checkpoint,
                repairs.toArray(String[]::new),
                tables.stream().map(table -> table.id().sql()).toArray(String[]::new),
                Shard.of(slot).base(),
                Transactions.MAX_AGE);
    }

    /**
     * The checkpoints whose totals describe their transactions. An incomplete one that a complete one follows does not, because the
     * backdated rows that it skipped are counted only in the later one.
     */
    static List<StoredCheckpoint> countable(List<StoredCheckpoint> candidates) {
        List<StoredCheckpoint> all =
                candidates.stream().filter(StoredCheckpoint::sameTables).toList();
        long swept = all.stream()
                .filter(StoredCheckpoint::complete)
                .mapToLong(StoredCheckpoint::xid)
                .max()
                .orElse(0);
        return all.stream()
                .filter(each -> each.complete() || each.xid() > swept)
                .toList();
    }

    /**
     * A query for the transactions that reinserted rows. They do not count as verified, because the audit can mistake an earlier
     * record or dead letter for their delivery.
     */
    static String repairs(Connection connection, List<MappedTable> tables) throws SQLException {
        StringJoiner query = new StringJoiner(" UNION ").add("SELECT NULL::xid");
        for (MappedTable table : tables) {
            DeadLetterJournal journal = DeadLetterJournal.of(connection, table.id());
            if (journal.exists()) {
                query.add("SELECT xmin FROM " + journal.table().sql() + " WHERE state = 'redriven'");
            }
            StoredTable origins = OutboxStore.probe(connection, table.id(), ORIGIN);
            if (origins.isReadable()) {
                query.add("SELECT xmin FROM " + origins.sql());
            }
        }
        return query.toString();
    }

    private static StoredCheckpoint checkpoint(ResultSet row) throws SQLException {
        return new StoredCheckpoint(
                row.getLong("before_xid"),
                row.getObject("taken_at", OffsetDateTime.class).toInstant(),
                row.getBoolean("complete"),
                row.getLong("stored_by"),
                row.getObject("stored_at", OffsetDateTime.class).toInstant(),
                row.getLong("unproven"),
                row.getLong("unlisted"),
                row.getString("starts"),
                row.getString("ends"),
                row.getBoolean("has_verified"),
                row.getBoolean("same_tables"),
                Optional.ofNullable(row.getObject("routing", UUID.class)));
    }
}
