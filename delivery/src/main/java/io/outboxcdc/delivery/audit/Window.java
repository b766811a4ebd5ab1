package io.outboxcdc.delivery.audit;

import io.outboxcdc.delivery.checkpoint.Backdating;
import io.outboxcdc.delivery.rule.Fact;
import io.outboxcdc.delivery.rule.Outcome;
import io.outboxcdc.delivery.table.MappedTable;
import io.outboxcdc.delivery.verify.Absences;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.pipeline.postgres.catalog.CatalogTable;
import io.outboxcdc.sql.TableName;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The rows of the transactions between the last checkpoint and a mark. No index covers transaction ids, so an ordinary window also
 * requires a recent creation time. A sweep scans the table instead, and adds the backdated rows that such windows have skipped.
 *
 * @param history the checkpoints, oldest first
 */
record Window(List<Checkpoint> history, Mark end, boolean sweep) {

    private static final Duration SWEEP_INTERVAL = Duration.ofHours(1);
    private static final Duration CLOCK_SKEW = Duration.ofMinutes(10);

    static Window of(List<Checkpoint> history, Mark end, boolean mustSweep) {
        Instant swept = new Window(history, end, false).lastComplete().time();
        return new Window(
                history,
                end,
                mustSweep || Duration.between(swept, end.time()).abs().compareTo(SWEEP_INTERVAL) >= 0);
    }

    Checkpoint previous() {
        return history.getLast();
    }

    Checkpoint lastComplete() {
        return history.stream().filter(Checkpoint::complete).reduce(history.get(0), (earlier, later) -> later);
    }

    /** Whether this is a sweep after windows that have skipped backdated rows. */
    boolean addsBackdatedRows() {
        return sweep && !previous().complete();
    }

    /** The checkpoint before the transactions of all selected rows. */
    Checkpoint beforeAllRows() {
        return sweep ? lastComplete() : previous();
    }

    /** A checkpoint before the first delivery of every selected row, given the earliest of their creation times. */
    Optional<Checkpoint> beforeCreation(Instant created) {
        long first = beforeAllRows().xid();
        return history.stream()
                .takeWhile(each ->
                        each.xid() <= first && each.time().plus(CLOCK_SKEW).isBefore(created))
                .reduce((earlier, later) -> later);
    }

    /** Whether the window ends where it starts, as when only the rows of a loss are compared. */
    boolean isEmpty() {
        return end.xid() == previous().xid();
    }

    /** The checkpoint at the window's end. Its counts are running totals. Absences can be of older rows, and lower {@code verified}. */
    Checkpoint nextCheckpoint(long newRows, Absences absences) {
        long listed = absences.count(Outcome.UNVERIFIED);
        long unverified = listed + absences.count(Outcome.NOT_AUDITABLE);
        long missing = absences.count(Outcome.MISSING);
        long verified = newRows - unverified - missing - absences.count(Outcome.WITHHELD);
        return new Checkpoint(
                end.xid(),
                end.time(),
                /* complete= */ sweep,
                Math.max(0, previous().verified() + verified),
                // No checkpoint vouches for excluded rows, so a recovery finds them once the filter is corrected.
                previous().unverified() + unverified + absences.decidedBy(Fact.EXCLUDED),
                previous().listed() + listed,
                previous().missing() + missing + absences.held());
    }

    /** The SQL condition for the window's rows. */
    String rows(MappedTable table) {
        String xid = rowXid();
        String selected = xid + " >= " + previous().xid();
        Optional<CatalogTable.Column> time = table.timeColumn();
        if (time.isPresent() && sweep) {
            NavigableMap<Long, Instant> unswept = new TreeMap<>();
            history.subList(history.indexOf(lastComplete()), history.size())
                    .forEach(each -> unswept.put(each.xid(), each.time()));
            selected += " OR " + xid + " >= " + lastComplete().xid() + " AND "
                    + Backdating.skipped(xid, table.time().orElseThrow(), unswept);
        } else if (time.isPresent()) {
            // The bound has the column's own type, so that its index and partition pruning apply.
            selected += " AND " + TableName.quote(time.get().name()) + " >= ("
                    + Sql.timestamp(previous().time().minus(Backdating.SLACK))
                    + (MappedTable.hasTimeZone(time.get()) ? ")" : " AT TIME ZONE 'UTC')");
        }
        return isEmpty() ? "false" : "(" + selected + ") AND " + xid + " < " + end.xid();
    }

    /** The SQL condition that a row's transaction is before the window. */
    String earlierTransactions() {
        return rowXid() + " < " + previous().xid();
    }

    /** SQL for the id of the transaction that wrote a row. */
    private String rowXid() {
        // A row stores only the lower 32 bits of its transaction id.
        return "(" + end.xid() + "::bigint + age('" + (end.xid() & 0xFFFF_FFFFL) + "'::xid) - age(xmin))";
    }
}
