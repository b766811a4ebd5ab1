package io.outboxcdc.operations.replay;

import io.outboxcdc.admin.catalog.CatalogTable;
import io.outboxcdc.admin.internal.jdbc.Sql;
import io.outboxcdc.admin.model.ColumnRole;
import io.outboxcdc.operations.table.MappedTable;

import java.time.Instant;

/**
 * SQL for the original order of an outbox's rows, which the query must alias as {@code event}.
 *
 * @param commitTimes whether the server tracks commit timestamps
 */
public record RowOrder(MappedTable table, boolean commitTimes) {
    /**
     * The sort columns of {@link ReplayQueue}. The command number only breaks ties: a rolled-back DELETE overwrites it, and a function
     * called by an INSERT writes first with a higher one. The physical position comes last, because a later row can fill an earlier gap.
     */
    public static final String COLUMNS = "committed, written, serial, nth, place";

    /** A row older than its table comes from a dump, which restores tables in any order. System columns are as old as the table. */
    private static final String TABLE_CREATED =
            "(SELECT pg_xact_commit_timestamp(a.xmin) FROM pg_attribute AS a WHERE a.attrelid = event.tableoid AND a.attnum = -1)";

    private static final String COMMIT_TIME = "pg_xact_commit_timestamp(event.xmin)";

    /** The values of {@link #COLUMNS}. */
    String values() {
        return "coalesce(%s, '-infinity'), %s, %s, cmin::text::bigint, ctid"
                .formatted(committed(), written(), serial());
    }

    /** Selects the rows that may have been written or committed since then, which includes rows without a time. */
    public String since(Instant time) {
        boolean unknownZone = table.timeColumn()
                .filter(column -> !MappedTable.hasTimeZone(column))
                .isPresent();
        String latest = written() + (unknownZone ? " + interval '12 hours'" : "");
        return "(greatest(%s, %s) < %s) IS NOT TRUE".formatted(latest, committed(), Sql.timestamp(time));
    }

    /** The time of the row's own commit; NULL if the server does not know it, or the row comes from a dump. */
    String commitTime() {
        return commitTimes
                ? "CASE WHEN (%s < %s) IS NOT TRUE THEN %s END".formatted(written(), TABLE_CREATED, COMMIT_TIME)
                : "NULL";
    }

    private String written() {
        return table.time().orElse("NULL::timestamptz");
    }

    private String committed() {
        if (!commitTimes) {
            return written();
        }
        // The commit of a replayed row is that of its replay.
        return "coalesce(CASE WHEN %1$s < %2$s OR %3$s THEN %1$s END, %4$s, %1$s)"
                .formatted(written(), TABLE_CREATED, ReplayMarker.isOnRow(table), COMMIT_TIME);
    }

    /** An id that the database assigns follows the insert order. Without any time, the transaction id approximates it. */
    private String serial() {
        CatalogTable.Column id = table.column(ColumnRole.ID);
        if (table.hasIntegerIds() && (id.identity() || id.hasDefault())) {
            return table.sql(ColumnRole.ID);
        }
        return "CASE WHEN coalesce(%s, %s) IS NULL THEN -age(event.xmin) END"
                .formatted(written(), commitTimes ? COMMIT_TIME : "NULL");
    }
}
