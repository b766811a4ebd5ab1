package io.outboxcdc.operations.checkpoint;

import io.outboxcdc.admin.catalog.CatalogReader;
import io.outboxcdc.admin.deadletter.DeadLetterJournal;
import io.outboxcdc.admin.internal.jdbc.Sql;
import io.outboxcdc.admin.internal.read.AuditReading;
import io.outboxcdc.admin.model.Shard;
import io.outboxcdc.admin.model.TableId;
import io.outboxcdc.operations.checkpoint.Checkpoints.Stored;
import io.outboxcdc.operations.table.MappedTable;
import io.outboxcdc.operations.table.Transactions;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.OffsetDateTime;
import java.util.List;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.stream.Collectors;

/** Reads {@code outbox_audit_mark}. */
final class CheckpointQuery {

    /** Selects checkpoints. Very old ones are omitted, because rows store only 32 bits of their transaction id. */
    private static final String SELECT = """
            WITH repair (xact) AS MATERIALIZED (%s)
            SELECT before_xid, taken_at, complete, before_xid + age(before_xid::text::xid8::xid) - age(written_xid), stored_at,
                unverified + missing + (SELECT count(*) FROM repair WHERE age(xact) > age(before_xid::text::xid8::xid)),
                unverified - %s, starts, ends
            FROM %s AS mark JOIN %s AS state USING (pipeline)
            WHERE pipeline = ? AND mark.xmin = written_xid
                AND pg_snapshot_xmax(pg_current_snapshot())::text::bigint - before_xid BETWEEN 0 AND %s AND %s
            ORDER BY 1""";

    /**
     * Excludes checkpoints from before a table change. A rename, or attaching an existing table, brings in rows of old
     * transactions that the audit has not seen.
     */
    private static final String SAME_TABLE = """
             AND NOT EXISTS (
                SELECT FROM (
                    SELECT xmin FROM pg_type WHERE typrelid = %1$s::regclass
                    UNION ALL
                    SELECT i.xmin FROM pg_partition_tree(%1$s::regclass) JOIN pg_inherits i ON inhrelid = relid
                    JOIN pg_attribute a ON attrelid = relid AND attnum = -1 WHERE i.xmin <> a.xmin) AS change (xact)
                WHERE age(xact) BETWEEN 0 AND age(before_xid::text::xid8::xid))""";

    static final String NO_REPAIRS = "SELECT NULL::xid";

    private CheckpointQuery() {}

    /**
     * A query for the transactions that reinserted rows. They do not count as verified, because the audit can mistake an earlier
     * record or dead letter for their delivery.
     */
    static String repairs(Connection connection, List<MappedTable> tables) throws SQLException {
        StringJoiner query = new StringJoiner(" UNION ").add(NO_REPAIRS);
        for (MappedTable table : tables) {
            DeadLetterJournal journal = DeadLetterJournal.of(connection, table.id());
            if (journal.exists()) {
                query.add("SELECT xmin FROM " + journal.table().sql() + " WHERE state = 'redriven'");
            }
            TableId origins = DeadLetterJournal.beside(table.id(), "_origin");
            if (Sql.exists(connection, origins, "first_xact") && new CatalogReader(connection).isReadable(origins)) {
                query.add("SELECT xmin FROM " + origins.sql());
            }
        }
        return query.toString();
    }

    /**
     * Reads the checkpoints of these very tables, without the incomplete ones that a complete one follows. The backdated rows that they skipped are counted only in that
     * one, so their own totals do not describe their transactions.
     */
    static List<Stored> countable(
            Connection connection, List<MappedTable> tables, String slot, String repairs, String condition)
            throws SQLException {
        String sameTables = tables.stream()
                .map(table -> " " + SAME_TABLE.formatted(Sql.literal(table.id().sql())))
                .collect(Collectors.joining());
        List<Stored> all = read(connection, tables, slot, repairs, condition + sameTables);
        long swept = all.stream()
                .filter(Stored::complete)
                .mapToLong(Stored::xid)
                .max()
                .orElse(0);
        return all.stream()
                .filter(each -> each.complete() || each.xid() > swept)
                .toList();
    }

    static List<Stored> read(
            Connection connection, List<MappedTable> tables, String slot, String repairs, String condition)
            throws SQLException {
        Optional<TableId> home = AuditReading.home(connection, MappedTable.ids(tables), slot);
        if (home.isEmpty()) {
            return List.of();
        }
        TableId marks = Sql.related(home.get(), "audit_mark");
        return Sql.list(
                connection,
                SELECT.formatted(
                        repairs,
                        Sql.exists(connection, marks, "listed") ? "listed" : "0",
                        marks.sql(),
                        Sql.related(home.get(), "audit_state").sql(),
                        Transactions.MAX_AGE,
                        condition),
                row -> new Stored(
                        row.getLong(1),
                        row.getObject(2, OffsetDateTime.class).toInstant(),
                        row.getBoolean(3),
                        row.getLong(4),
                        row.getObject(5, OffsetDateTime.class).toInstant(),
                        row.getLong(6),
                        row.getLong(7),
                        row.getString(8),
                        row.getString(9)),
                Shard.of(slot).base());
    }
}
