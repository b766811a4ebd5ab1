package io.outboxcdc.operations.replay;

import io.outboxcdc.delivery.table.MappedTable;
import io.outboxcdc.delivery.table.ReplayCount;
import io.outboxcdc.pipeline.model.ColumnRole;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.pipeline.postgres.catalog.CatalogTable;
import io.outboxcdc.sql.TableName;
import io.outboxcdc.sql.internal.task.store.OutboxStore;
import io.outboxcdc.sql.internal.task.store.StoredTable;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

import static io.outboxcdc.sql.internal.task.store.SupportingTable.SLOT;

/**
 * SQL for the original order of an outbox's rows, which the query must alias as {@code event}.
 *
 * @param commitTimes whether the server tracks commit timestamps
 * @param reduced whether the rows are in a partition that retention has copied
 * @param registrations an SQL array of the times at which slots were registered for the outbox
 */
public record RowOrder(
        MappedTable table, boolean commitTimes, boolean reduced, Optional<RowOrigins> origins, String registrations) {
    /**
     * The sort columns of {@link ReplayQueue}. The command number only breaks ties: a rolled-back DELETE overwrites it, and a function
     * called by an INSERT writes first with a higher one. The physical position comes last, because a later row can fill an earlier gap.
     */
    public static final String ORIGINAL = "committed, written, serial, nth, first_place, place";

    /** The order of reinsertion. Only a redrive sets {@code turn}. */
    public static final String COLUMNS = "turn, " + ORIGINAL;

    /** The reverse of {@link #COLUMNS}. */
    public static final String NEWEST_FIRST = COLUMNS.replace(",", " DESC,") + " DESC";

    /**
     * SQL for the table's creation time, taken from its system columns, which never change. An older row comes from a dump, which
     * restores tables in any order.
     */
    private static final String TABLE_CREATED = """
            CASE WHEN event.tableoid = ANY (ARRAY(SELECT a.attrelid %1$s))
                THEN (ARRAY(SELECT pg_xact_commit_timestamp(a.xmin) %1$s))[array_position(ARRAY(SELECT a.attrelid %1$s), event.tableoid)]
                ELSE (SELECT pg_xact_commit_timestamp(a.xmin) FROM pg_attribute AS a WHERE a.attrelid = event.tableoid AND a.attnum = -1) END""";

    /** The outbox and its partitions, whose times are read once per statement instead of once per row. */
    private static final String OWN_TABLES = """
            FROM pg_attribute AS a WHERE a.attnum = -1
            AND a.attrelid = ANY (ARRAY(SELECT inhrelid FROM pg_inherits WHERE inhparent = %1$s::regclass) || %1$s::regclass::oid) ORDER BY a.attrelid""";

    /** The queue's columns for {@link #values}. */
    static final String VALUES =
            "committed, written, serial, nth, first_place, place, first_xact, row_xact, row_time, commit_time";

    /**
     * A reinserted row of the relay gets a new {@code seq}, so {@code nth} takes the first one to {@link RowOrigins}. This offset tells
     * it from a command number.
     */
    static final long SEQ_OFFSET = 1L << 32;

    static final String NO_REGISTRATIONS = "'{}'::timestamptz[]";

    private static final String REGISTRATIONS = """
            SELECT quote_literal(ARRAY(
                SELECT unnest(ARRAY[registered_at, first_registered_at]) FROM %s)) || '::timestamptz[]'""";

    static String registrations(Connection connection, MappedTable table) throws SQLException {
        StoredTable registry = OutboxStore.probe(connection, table.id(), SLOT);
        return registry.isReadable() ? Sql.text(connection, REGISTRATIONS.formatted(registry.sql())) : NO_REGISTRATIONS;
    }

    /** SQL for the columns of {@link #VALUES}, computed from the row alone, without {@link RowOrigins}. */
    String values(InsertOrder inserts) {
        // The commit of a replayed row is that of its replay.
        String first = "CASE WHEN (%s AND NOT %s OR %s > 0 AND %s IS NOT NULL) IS NOT TRUE THEN %s END"
                .formatted(fromDump(), followsRegistration(), ReplayCount.of(table), written(), xact());
        return String.join(
                ", ",
                committed(first, written()),
                written(),
                inserts.isNumbered()
                        ? TableName.quote(inserts.column())
                        : serial(table.sql(ColumnRole.ID), xact(), written()),
                nth(),
                "ctid, ctid",
                first,
                xact(),
                written(),
                commitTime());
    }

    /**
     * The relay's {@code seq} is the commit order, except on the rows that a connector has published from the same table. Their
     * {@code published_at} is the start of their transaction, and so precedes their creation.
     */
    private String nth() {
        return table.hasRelayColumns()
                ? "CASE WHEN published_at < %s THEN cmin::text::bigint ELSE seq + %s END"
                        .formatted(written(), SEQ_OFFSET)
                : "cmin::text::bigint";
    }

    /** SQL for the row's creation time and commit time. Unlike {@link #values}, these are cheap to compute. */
    String times() {
        return written() + ", " + timeOf(xact());
    }

    String key() {
        return key(table, xact());
    }

    /** Like {@link #key()}, but NULL for a row that was written after the last repair. The digest costs more than all other values. */
    String keyIfRepaired() {
        return origins.map(each -> "CASE WHEN (%1$s > %2$s AND %1$s <= %3$s) IS NOT TRUE THEN %4$s END"
                        .formatted(written(), each.lastMove(), commitTime(), key()))
                .orElse("NULL::uuid");
    }

    /** Identifies a row in {@link RowOrigins}. An id alone may be shared, or reused after a deletion. */
    static String key(MappedTable table, String xact) {
        return "encode(substr(sha256(textsend(ROW(%s, %s, coalesce(extract(epoch FROM %s)::text, %s::text))::text)), 1, 16), 'hex')::uuid"
                .formatted(
                        table.idText(), table.text(ColumnRole.KEY), table.time().orElse("NULL::timestamptz"), xact);
    }

    /**
     * Selects the rows that may have been written, committed or reinserted since {@code time}, which includes rows without a
     * time.
     */
    public String since(Instant time) {
        boolean unknownZone = table.timeColumn()
                .filter(column -> !MappedTable.hasTimeZone(column))
                .isPresent();
        String latest = written() + (unknownZone ? " + interval '12 hours'" : "");
        return "(greatest(%s, %s) < %s) IS NOT TRUE".formatted(latest, commitTime(), Sql.timestamp(time))
                + origins.map(each -> " OR " + each.movedSince(key(), time)).orElse("");
    }

    /** The time of the row's own commit; NULL if the server does not know it, or the row comes from a dump. */
    private String commitTime() {
        return "CASE WHEN (%s) IS NOT TRUE THEN %s END".formatted(fromDump(), timeOf(xact()));
    }

    private String written() {
        return table.time().orElse("NULL::timestamptz");
    }

    String committed(String xact, String written) {
        return "coalesce(%s, %s, '-infinity')".formatted(timeOf(xact), written);
    }

    /**
     * SQL for a number that approximates the insert order. An id that the database assigns follows the insert order. Without any
     * time, the transaction id approximates it.
     */
    String serial(String id, String xact, String written) {
        return hasSerialIds(table)
                ? id
                : "CASE WHEN coalesce(%s, %s) IS NULL THEN -age(%s) END".formatted(written, timeOf(xact), xact);
    }

    String predatesTable(String time) {
        return commitTimes ? time + " < " + tableCreated() : "false";
    }

    /** Whether, in any of the tables, only command numbers may order the rows of one transaction. */
    public static boolean needsCommandNumbers(Connection connection, List<MappedTable> tables) throws SQLException {
        for (MappedTable table : tables) {
            String time = table.timeColumn().map(CatalogTable.Column::name).orElse("");
            if (!hasSerialIds(table)
                    && !EventTable.defaultOf(connection, table, time).equals(Optional.of("clock_timestamp()"))) {
                return true;
            }
        }
        return false;
    }

    private static boolean hasSerialIds(MappedTable table) {
        CatalogTable.Column id = table.column(ColumnRole.ID);
        return table.hasIntegerIds() && (id.identity() || id.hasDefault());
    }

    private String fromDump() {
        return reduced ? "(" + timeOf(xact()) + " = original_commit) IS NOT TRUE" : predatesTable(written());
    }

    /**
     * The SQL condition that a slot was registered for this table before the row committed. A row older than its table was then
     * backdated rather than restored, and delivered in commit order.
     */
    private String followsRegistration() {
        return reduced || !commitTimes
                ? "false"
                : "EXISTS (SELECT FROM unnest(%s) AS slot (since) WHERE slot.since BETWEEN %s AND %s)"
                        .formatted(registrations, tableCreated(), timeOf(xact()));
    }

    private String tableCreated() {
        return TABLE_CREATED.formatted(
                OWN_TABLES.formatted(Sql.literal(table.id().sql())));
    }

    private String xact() {
        return reduced ? "original_xmin" : "event.xmin";
    }

    String timeOf(String xact) {
        return commitTimes ? "pg_xact_commit_timestamp(" + xact + ")" : "NULL::timestamptz";
    }
}
