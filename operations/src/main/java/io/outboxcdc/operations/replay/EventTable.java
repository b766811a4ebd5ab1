package io.outboxcdc.operations.replay;

import io.outboxcdc.delivery.table.MappedTable;
import io.outboxcdc.pipeline.model.ColumnRole;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.pipeline.postgres.catalog.CatalogReader;
import io.outboxcdc.pipeline.postgres.catalog.CatalogTable.Column;
import io.outboxcdc.sql.TableName;
import io.outboxcdc.sql.internal.task.store.OutboxStore;
import io.outboxcdc.sql.internal.task.store.StoredTable;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

import static io.outboxcdc.sql.internal.task.store.SupportingTable.PARTITION;

/**
 * A table that holds rows to replay: an outbox, or a detached partition, which has missed later changes to the outbox.
 *
 * @param name the name for SQL
 * @param reduced whether retention has replaced the partition with a copy of the rows that dead letters need
 */
public record EventTable(MappedTable outbox, String name, boolean detached, boolean reduced) {
    private static final Set<String> ADDED_BY_REDUCTION = Set.of("original_xmin", "original_commit");

    /** Partitions that maintenance has detached, or is detaching, and has not dropped yet. */
    private static final String DETACHED = """
            SELECT name, EXISTS (SELECT FROM pg_attribute WHERE attrelid = to_regclass(name) AND attname = 'original_xmin')
            FROM %s, format('%%I.%%I', ?, partition_name) AS name
            WHERE dropped_at IS NULL AND to_regclass(name) IS NOT NULL AND NOT EXISTS (
                SELECT FROM pg_inherits WHERE inhparent = ?::regclass AND inhrelid = to_regclass(name) AND NOT inhdetachpending)
            ORDER BY range_from DESC""";

    /** The value for a column that was added later; NULL if it needs one and has no default. */
    private static final String DEFAULT = """
            SELECT coalesce(pg_get_expr(adbin, adrelid), pg_get_expr(typdefaultbin, 0),
                'nextval(' || quote_literal(pg_get_serial_sequence(attrelid::regclass::text, attname)) || ')',
                CASE WHEN NOT (attnotnull OR typnotnull) THEN 'NULL::text' END)
            FROM pg_attribute LEFT JOIN pg_attrdef ON adrelid = attrelid AND adnum = attnum JOIN pg_type t ON t.oid = atttypid
            WHERE attrelid = ?::regclass AND attname = ?""";

    /** Each outbox, followed by its detached partitions. */
    public static List<EventTable> all(Connection connection, List<MappedTable> outboxes) throws SQLException {
        List<EventTable> tables = new ArrayList<>();
        for (MappedTable outbox : outboxes) {
            tables.add(new EventTable(outbox, outbox.id().sql(), false, false));
            StoredTable partitions = OutboxStore.probe(connection, outbox.id(), PARTITION);
            if (partitions.exists()) {
                tables.addAll(Sql.list(
                        connection,
                        DETACHED.formatted(partitions.sql()),
                        row -> new EventTable(outbox, row.getString(1), true, row.getBoolean(2)),
                        outbox.id().schema(),
                        outbox.id().sql()));
            }
        }
        return tables;
    }

    /** The rows' order, for a query that only filters by their times. */
    public RowOrder order(Connection connection) throws SQLException {
        return new RowOrder(
                outbox,
                Sql.tracksCommitTimes(connection),
                reduced,
                RowOrigins.of(connection, outbox),
                RowOrder.NO_REGISTRATIONS);
    }

    /** SQL for a row's creation time and commit time. */
    public String times(Connection connection) throws SQLException {
        return order(connection).times();
    }

    /** The columns that a replay preserves. The relay's {@code seq} is the publishing order, so it is assigned again. */
    static List<Column> preserved(MappedTable outbox) {
        boolean ofRelay = outbox.columns().keySet().containsAll(Set.of("published_at", "attempts"));
        return outbox.columns().values().stream()
                .filter(column -> !column.generated())
                .filter(column ->
                        !(ofRelay && column.identity() && column.name().equals("seq"))
                                || column.equals(outbox.column(ColumnRole.ID)))
                .toList();
    }

    /** The columns whose values a caller can replace in a reinserted row. */
    public static List<String> settableColumns(MappedTable outbox) {
        return preserved(outbox).stream()
                .filter(column -> !isCreatedAt(column))
                .map(Column::name)
                .toList();
    }

    /** The default expression of each preserved column, in the order of the record in a queue's {@code data}. */
    public static Map<String, String> defaults(Connection connection, MappedTable outbox) throws SQLException {
        Map<String, String> defaults = new LinkedHashMap<>();
        for (Column column : preserved(outbox)) {
            defaults.put(
                    column.name(), defaultOf(connection, outbox, column.name()).orElse("NULL"));
        }
        return defaults;
    }

    static Optional<String> defaultOf(Connection connection, MappedTable outbox, String column) throws SQLException {
        return Sql.texts(connection, DEFAULT, outbox.id().sql(), column).stream()
                .findFirst();
    }

    /** Whether this is the shipped time column, the only one whose value a replay may adjust. */
    static boolean isCreatedAt(Column column) {
        return column.name().equals("created_at") && MappedTable.hasTimeZone(column);
    }

    /** The {@code created_at} of a reinserted row. Sealed and detached partitions accept none, so their rows get the current time. */
    String newCreatedAt() {
        if (outbox.timeColumn().filter(EventTable::isCreatedAt).isEmpty()) {
            return "NULL";
        }
        return detached
                ? "now()"
                : "CASE WHEN tableoid IN (SELECT conrelid FROM pg_constraint WHERE conname = 'outbox_sealed') THEN now() ELSE created_at END";
    }

    /**
     * An expression for each preserved column, by name.
     *
     * @throws SQLException if a required column has no value, or a column may have been renamed, which the catalog does not record
     */
    Map<String, String> values(Connection connection) throws SQLException {
        List<String> own = detached
                ? new CatalogReader(connection)
                        .columns(Sql.number(connection, "SELECT " + Sql.literal(name) + "::regclass::oid")).stream()
                                .map(Column::name)
                                .toList()
                : List.copyOf(outbox.columns().keySet());
        List<String> surplus = own.stream()
                .filter(column -> !outbox.columns().containsKey(column) && !ADDED_BY_REDUCTION.contains(column))
                .toList();
        Map<String, String> values = new LinkedHashMap<>();
        for (Column column : preserved(outbox)) {
            values.put(
                    column.name(),
                    own.contains(column.name())
                            ? TableName.quote(column.name())
                            : added(connection, column.name(), surplus));
        }
        if (outbox.isRelayed()) {
            // The relay publishes only unmarked rows.
            values.replace("published_at", "NULL");
            values.replace("attempts", "0");
        }
        return values;
    }

    private String added(Connection connection, String column, List<String> surplus) throws SQLException {
        if (!surplus.isEmpty()) {
            throw new SQLException(
                    ("Detached partition %1$s holds events to replay, but has column %2$s where the outbox has %3$s."
                                    + " Make them match (ALTER TABLE %1$s RENAME COLUMN, or DROP COLUMN) and retry.")
                            .formatted(name, String.join(", ", surplus), column));
        }
        return defaultOf(connection, outbox, column)
                .orElseThrow(() -> new SQLException(
                        ("Detached partition %1$s holds events to replay, but lacks the outbox's NOT NULL column %2$s."
                                        + " Add it (ALTER TABLE %1$s ADD COLUMN ... DEFAULT ...) and retry.")
                                .formatted(name, column)));
    }
}
