package io.outboxcdc.router.internal.connector.hold;

import io.outboxcdc.router.internal.connector.continuity.ContinuityGuard;
import io.outboxcdc.router.internal.connector.continuity.StreamSettings;
import io.outboxcdc.sql.internal.task.HoldPosition;
import io.outboxcdc.sql.internal.task.Jdbc.RowMapper;
import io.outboxcdc.sql.internal.task.ShardNames;
import io.outboxcdc.sql.internal.task.TaskCode;
import org.apache.kafka.connect.errors.RetriableException;

import java.sql.SQLException;
import java.util.Optional;

/**
 * Makes a slot's hold tables agree with its offset before a stream starts. The task's thread runs {@link #align} in one transaction.
 *
 * <p>Each record gets a rising number, its <i>step</i>, which is stored in its offset, and in the rows of {@code {held}} that it adds
 * or marks as removed. The steps that Kafka has committed become final here. Those that no offset can cover are undone.
 */
record HoldStartup(HoldSession session, StreamSettings settings) {

    /** Exceeds the steps that a stream takes without storing an offset, so that no two streams share a step number. */
    private static final long STREAM_GAP = 1L << 32;

    /**
     * Selects this pipeline's slots from before resharding: those with the same base name and another shard count. It returns none
     * if this slot's own publication was replaced, as its comment shows.
     */
    private static final String FORMER_SLOTS = """
            SELECT slot_name, committed_step, EXISTS (SELECT FROM pg_replication_slots s WHERE s.slot_name = r.slot_name AND active)
            FROM {hold_reader} r
            WHERE %s = %s AND %s IS DISTINCT FROM %s
              AND NOT EXISTS (SELECT FROM pg_publication WHERE pubname = {slot} AND obj_description(oid, 'pg_publication') LIKE 'resharding: %%')
            ORDER BY 1 FOR UPDATE OF r""".formatted(
                    ShardNames.baseSql("slot_name"),
                    ShardNames.baseSql("{slot}"),
                    ShardNames.countSql("slot_name"),
                    ShardNames.countSql("{slot}"));

    /** The row filter of 30_publication.sql. */
    private static final String OF_THIS_SHARD = "coalesce(abs(hashtext(aggregate_id) %% %s) + 1 = %s, true)"
            .formatted(ShardNames.countSql("{slot}"), ShardNames.numberSql("{slot}"));

    private static final String STATE = "first_step, start_lsn, committed_step, version, undone_after, undone_before";

    record Result(long firstStep, long finalStep, HeldAggregates held) {}

    /**
     * What the previous stream left in {@code {hold_reader}}. The version counts the writes to the holds. The most recent undo
     * affected the steps between {@code undoneAfter} and {@code undoneBefore}.
     */
    private record PreviousStream(
            long firstStep, long startLsn, long finalStep, long version, long undoneAfter, long undoneBefore) {

        /** Whether it also started at this position, or else created the slot and committed no step. */
        boolean startedAt(long position) {
            return startLsn == position || (startLsn == 0 && finalStep == firstStep);
        }

        /**
         * Whether the tables lack changes that the offset covers. A failover can lose writes. With at-least-once, a frozen worker
         * can also store an offset whose steps its successor has undone.
         */
        boolean lacks(HoldPosition offset) {
            return offset.version() > version || (offset.step() > undoneAfter && offset.step() < undoneBefore);
        }
    }

    /** After a reconnect with at-least-once, {@code sent} is how far the previous stream got. Connect may yet store that offset. */
    Result align(ContinuityGuard.Start start, Optional<HoldPosition> sent) throws SQLException {
        session.allowTableScans();
        PreviousStream previous = lockPreviousStream();
        Optional<HoldPosition> offset = HoldPosition.of(start.stored());
        if (offset.stream().anyMatch(previous::lacks) || sent.stream().anyMatch(previous::lacks)) {
            throw ContinuityGuard.gap(
                    settings,
                    "has an offset that covers held events which the database lacks, as after a failover or restore");
        }
        long offsetStep = offset.map(HoldPosition::step).orElse(0L);
        long committedStep = Math.max(previous.finalStep(), offsetStep);
        long lastKeptStep = Math.max(committedStep, sent.map(HoldPosition::step).orElse(0L));
        boolean resumesAtOffset = offset.isPresent() && !start.skipsAhead();
        boolean rereadsUndoneSteps = resumesAtOffset || previous.startedAt(start.position());
        boolean undone = finalizeAndUndo(settings.slot(), committedStep, lastKeptStep, rereadsUndoneSteps);

        // Unless sent steps await their commit, all remaining rows become final, so that no later start undoes them.
        // Adoption needs that, because adopted rows have another slot's steps.
        boolean allFinal = lastKeptStep == committedStep;
        boolean adopted = allFinal && adoptFromFormerSlots();
        long firstStep = Math.max(previous.firstStep(), Math.max(lastKeptStep, highestAddedStep())) + STREAM_GAP;
        long finalStep = allFinal ? firstStep : committedStep;
        long version = previous.version() + (undone || adopted ? 1 : 0);
        session.execute(
                "UPDATE {hold_reader} SET (" + STATE + ") = (?, ?, ?, ?, ?, ?) WHERE slot_name = {slot}",
                firstStep,
                start.position(),
                finalStep,
                version,
                undone ? lastKeptStep : previous.undoneAfter(),
                undone ? firstStep : previous.undoneBefore());
        session.claimed(firstStep, version);
        HoldLedger.applyDecisionsIn(session);
        return new Result(firstStep, finalStep, HeldAggregates.load(session));
    }

    private PreviousStream lockPreviousStream() throws SQLException {
        session.execute("INSERT INTO {hold_reader} (slot_name) VALUES ({slot}) ON CONFLICT DO NOTHING");
        RowMapper<PreviousStream> mapper = row -> new PreviousStream(
                row.getLong(1), row.getLong(2), row.getLong(3), row.getLong(4), row.getLong(5), row.getLong(6));
        return session.list("SELECT " + STATE + " FROM {hold_reader} WHERE slot_name = {slot} FOR UPDATE", mapper)
                .get(0);
    }

    private long highestAddedStep() throws SQLException {
        return session.list("SELECT max(added_step) FROM {held} WHERE slot_name = {slot}", row -> row.getLong(1))
                .get(0);
    }

    /** Finalizes the steps up to {@code committedStep}, undoes those after {@code lastKeptStep}, and returns whether it undid any. */
    private boolean finalizeAndUndo(String slot, long committedStep, long lastKeptStep, boolean rereadsUndoneSteps)
            throws SQLException {
        session.execute("DELETE FROM {held} WHERE slot_name = ? AND removed_step <= ?", slot, committedStep);
        // A row with place = added_step came from the stream; any other is a copy of a row that is restored below.
        // Keep a streamed row unless the stream reads it again, because a duplicate is better than a gap.
        String delete = "DELETE FROM {held} WHERE slot_name = ? AND added_step > ? AND (? OR place <> added_step)";
        long deleted = session.execute(delete, slot, lastKeptStep, rereadsUndoneSteps);
        long restored = session.execute(
                "UPDATE {held} SET removed_step = NULL WHERE slot_name = ? AND removed_step > ?", slot, lastKeptStep);
        return deleted + restored > 0;
    }

    /** After resharding, takes over the holds of this shard's aggregates. The former slots have delivered everything by now. */
    private boolean adoptFromFormerSlots() throws SQLException {
        record Slot(String name, long finalStep, boolean active) {}
        long adopted = 0;
        for (Slot former :
                session.list(FORMER_SLOTS, row -> new Slot(row.getString(1), row.getLong(2), row.getBoolean(3)))) {
            if (!former.active()) {
                finalizeAndUndo(former.name(), former.finalStep(), former.finalStep(), /* rereadsUndoneSteps= */ false);
            } else if (session.exists(
                    "SELECT FROM {held} WHERE slot_name = ? AND greatest(added_step, removed_step) > ?",
                    former.name(),
                    former.finalStep())) {
                throw new RetriableException(TaskCode.SHARD_CUTOVER_PENDING.message(
                        "the connector of slot " + former.name() + " is still committing held events."));
            }
            adopted += session.execute(
                    "UPDATE {held} SET slot_name = {slot} WHERE slot_name = ? AND " + OF_THIS_SHARD, former.name());
        }
        return adopted > 0;
    }
}
