package io.outboxcdc.operations.audit;

import io.outboxcdc.admin.catalog.CatalogTable;
import io.outboxcdc.admin.internal.jdbc.Sql;
import io.outboxcdc.admin.model.TableId;
import io.outboxcdc.operations.table.MappedTable;
import io.outboxcdc.operations.verify.WindowComparison;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The rows of the transactions between the last checkpoint and a mark. No index covers transaction ids, so an ordinary window also
 * requires a recent creation time. A sweep scans the table instead, and adds the backdated rows that such windows have skipped.
 *
 * @param history the checkpoints, oldest first
 */
record Window(List<Checkpoint> history, Mark end, boolean sweep) {

    /** How far a row's time may precede its transaction id before the row counts as backdated. */
    private static final Duration SLACK = Duration.ofMinutes(1);

    private static final Duration SWEEP_INTERVAL = Duration.ofHours(1);
    private static final Duration CLOCK_SKEW = Duration.ofMinutes(10);

    static Window of(List<Checkpoint> history, Mark end, boolean mustSweep) {
        Instant swept = new Window(history, end, false).lastComplete().time();
        return new Window(
                history,
                end,
                mustSweep || Duration.between(swept, end.time()).abs().compareTo(SWEEP_INTERVAL) >= 0);
    }

    Checkpoint start() {
        return history.get(history.size() - 1);
    }

    Checkpoint lastComplete() {
        return history.stream().filter(Checkpoint::complete).reduce(history.get(0), (earlier, later) -> later);
    }

    /** The checkpoint before the transactions of all selected rows. */
    Checkpoint first() {
        return sweep ? lastComplete() : start();
    }

    /** A checkpoint before the first delivery of every selected row, given the earliest of their creation times. */
    Optional<Checkpoint> before(Instant created) {
        long first = first().xid();
        return history.stream()
                .takeWhile(each ->
                        each.xid() <= first && each.time().plus(CLOCK_SKEW).isBefore(created))
                .reduce((earlier, later) -> later);
    }

    WindowComparison.Rows rows(MappedTable table, long routedSince) {
        String xid = rowXid();
        String selected = xid + " >= " + start().xid();
        Optional<CatalogTable.Column> time = table.timeColumn();
        if (time.isPresent()) {
            CatalogTable.Column column = time.get();
            String name = TableId.quote(column.name());
            List<Checkpoint> unswept = history.subList(history.indexOf(lastComplete()), history.size());
            selected += sweep
                    ? " OR %1$s >= %2$s AND (%3$s >= (ARRAY[%4$s])[width_bucket(%1$s, ARRAY%5$s::bigint[])]) IS NOT TRUE"
                            .formatted(
                                    xid,
                                    lastComplete().xid(),
                                    name,
                                    unswept.stream()
                                            .map(each -> floor(each, column))
                                            .collect(Collectors.joining(", ")),
                                    unswept.stream().map(Checkpoint::xid).toList())
                    : " AND " + name + " >= " + floor(start(), column);
        }
        return new WindowComparison.Rows(
                table, "(" + selected + ") AND " + xid + " < " + end.xid(), xid + " >= " + routedSince, false);
    }

    /** A condition for the rows that earlier windows have compared. */
    String earlierRows(MappedTable table) {
        return rowXid() + " < " + start().xid() + " AND (" + rows(table, 0).selected() + ") IS NOT TRUE";
    }

    /** SQL for the id of the transaction that wrote a row. */
    String rowXid() {
        // A row stores only the lower 32 bits of its transaction id.
        return "(" + end.xid() + "::bigint + age('" + (end.xid() & 0xFFFF_FFFFL) + "'::xid) - age(xmin))";
    }

    /** SQL for the window's earliest creation time. It has the column's own type, so that its index and partition pruning apply. */
    private static String floor(Checkpoint start, CatalogTable.Column column) {
        return "(" + Sql.timestamp(start.time().minus(SLACK))
                + (MappedTable.hasTimeZone(column) ? ")" : " AT TIME ZONE 'UTC')");
    }
}
