package io.outboxcdc.router.internal.connector.hold;

import io.outboxcdc.router.internal.connector.continuity.ContinuityGuard;
import io.outboxcdc.router.internal.connector.offset.SourceOffset;
import io.outboxcdc.sql.internal.task.HoldPosition;
import io.outboxcdc.sql.internal.task.Jdbc.RowMapper;

import java.sql.SQLException;

/**
 * A slot's row in {@code {hold_reader}}, which describes its latest stream. A <i>step</i> is the rising number of a record. Immutable.
 *
 * @param startLsn where the stream started; 0 if it started where the slot was created
 * @param committedStep changes up to this step are never undone
 * @param version counts the writes to the held events
 * @param undoneAfter the steps between this one and {@code undoneBefore} were undone, and so may be earlier tasks' steps before it
 */
record HoldReaderRow(
        long firstStep, long startLsn, long committedStep, long version, long undoneAfter, long undoneBefore) {

    private static final String COLUMNS = "first_step, start_lsn, committed_step, version, undone_after, undone_before";

    /** Reads and locks the row. A new slot gets a row of zeros. */
    static HoldReaderRow lock(HoldSession session) throws SQLException {
        session.execute("INSERT INTO {hold_reader} (slot_name) VALUES ({slot}) ON CONFLICT DO NOTHING");
        String select = "SELECT " + COLUMNS + " FROM {hold_reader} WHERE slot_name = {slot} FOR UPDATE";
        RowMapper<HoldReaderRow> mapper = row -> new HoldReaderRow(
                row.getLong(1), row.getLong(2), row.getLong(3), row.getLong(4), row.getLong(5), row.getLong(6));
        return session.list(select, mapper).get(0);
    }

    void store(HoldSession session) throws SQLException {
        String update = "UPDATE {hold_reader} SET (" + COLUMNS + ") = (?, ?, ?, ?, ?, ?) WHERE slot_name = {slot}";
        session.execute(update, firstStep, startLsn, committedStep, version, undoneAfter, undoneBefore);
    }

    /** The next stream, while steps that were sent still await their commit. */
    HoldReaderRow reconnected(long first, long lsn, long committed) {
        return new HoldReaderRow(first, lsn, committed, version, undoneAfter, undoneBefore);
    }

    /** The next stream, if no step awaits its commit. The whole table then counts as committed, so that no later start undoes a row. */
    HoldReaderRow restarted(long first, long lsn) {
        return reconnected(first, lsn, first);
    }

    HoldReaderRow writtenIf(boolean changed) {
        return changed
                ? new HoldReaderRow(firstStep, startLsn, committedStep, version + 1, undoneAfter, undoneBefore)
                : this;
    }

    /** Records that the earlier streams' later steps were undone, because a frozen worker can still store an offset for them. */
    HoldReaderRow withUndoneAfter(long step) {
        return new HoldReaderRow(firstStep, startLsn, committedStep, version, step, firstStep);
    }

    /** Begins the undone range no later than the stored offset's step, so that an older step is never valid. */
    HoldReaderRow voidingStepsAfter(long step) {
        return new HoldReaderRow(
                firstStep, startLsn, committedStep, version, Math.min(undoneAfter, step), undoneBefore);
    }

    /** Whether a new stream from {@code lsn} starts where this one did, and so reads its events again. */
    boolean isRepeatedFrom(long lsn) {
        boolean slotStillAtCreation = startLsn == 0 && committedStep == firstStep; // no step committed since
        return startLsn == lsn || slotStillAtCreation;
    }

    /** Whether the offset covers changes that a failover lost. */
    boolean lacks(HoldPosition offset) {
        return offset.version() > version;
    }

    /** Whether the offset covers changes that were undone before a frozen worker stored it. */
    boolean hasUndone(HoldPosition offset) {
        return offset.step() > undoneAfter && offset.step() < undoneBefore;
    }

    /**
     * Whether resuming at the offset could skip events that were undone before the recorded range. Only a frozen worker stores such
     * an old step, and that is harmless unless it had read further than where this stream started.
     */
    boolean mayLackEarlierSteps(HoldPosition offset, ContinuityGuard.Start start) {
        // The offsets inside one transaction share their position.
        boolean mayBeFurther = start.position() > startLsn
                || (start.position() == startLsn && !SourceOffset.isBetweenTransactions(start.stored()));
        return offset.step() < Math.min(undoneAfter, committedStep) && mayBeFurther;
    }
}
