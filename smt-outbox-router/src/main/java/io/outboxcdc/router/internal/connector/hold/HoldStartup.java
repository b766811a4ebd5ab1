package io.outboxcdc.router.internal.connector.hold;

import io.outboxcdc.router.internal.connector.continuity.ContinuityGuard;
import io.outboxcdc.router.internal.connector.continuity.StreamSettings;
import io.outboxcdc.sql.internal.task.HoldPosition;
import io.outboxcdc.sql.internal.task.ShardNames;
import io.outboxcdc.sql.internal.task.TaskCode;
import org.apache.kafka.connect.errors.RetriableException;

import java.sql.SQLException;
import java.util.List;
import java.util.Optional;

/**
 * Makes a slot's held events agree with its offset before a stream starts. The task's thread runs {@link #align} in one transaction.
 *
 * <p>Each record gets a rising number, its <i>step</i>, which is stored in its offset, and in the rows of {@code {held}} that it adds
 * or marks as removed. The previous stream's steps form three ranges. Those that Kafka has committed become final. Those that were
 * only sent stay as they are, because Connect may yet store their offset. The later ones are undone.
 */
record HoldStartup(HoldSession session, StreamSettings settings) {

    /** Exceeds the steps that a stream takes without storing an offset, so that no two streams share a step number. */
    private static final long STREAM_GAP = 1L << 32;

    private static final String ALL_ROWS = "true";

    /** A row from the stream has its step as its place in the queue. A copy of a held row, as for a redrive, has an older place. */
    private static final String ONLY_COPIES = "place <> added_step";

    record Result(long firstStep, long committedStep, HeldAggregates held) {}

    /**
     * Returns empty if the offset is <i>stale</i>: a frozen worker has stored it after a successor undid steps that it covers. The
     * slot still has those events, so the stream must start at the {@link RewoundOffset} instead.
     *
     * @param sent how far the previous stream got; present only after a reconnect with at-least-once
     * @param keepsRows whether rows must stay even if the stream reads them again. Those of a snapshot must, wherever a stale
     *     offset can follow, because the slot lacks them
     */
    Optional<Result> align(ContinuityGuard.Start start, Optional<HoldPosition> sent, boolean keepsRows)
            throws SQLException {
        session.allowTableScans();
        HoldReaderRow previous = HoldReaderRow.lock(session);
        Optional<HoldPosition> offset = HoldPosition.of(start.stored());
        boolean resumesAtOffset = offset.isPresent() && !start.skipsAhead();
        if (offset.stream().anyMatch(previous::lacks) || sent.stream().anyMatch(previous::lacks)) {
            throw ContinuityGuard.gap(
                    settings,
                    "has an offset that covers held events which the database lacks, as after a failover or restore");
        }
        if (offset.stream().anyMatch(previous::hasUndone)
                || (resumesAtOffset && previous.mayLackEarlierSteps(offset.get(), start))) {
            return Optional.empty();
        }

        long offsetStep = offset.map(HoldPosition::step).orElse(0L);
        long committedStep = Math.max(previous.committedStep(), offsetStep);
        finalizeUpTo(settings.slot(), committedStep);

        // A row that the stream does not read again stays held, because a duplicate is better than a gap.
        long sentStep = Math.max(committedStep, sent.map(HoldPosition::step).orElse(0L));
        boolean readsAgain = resumesAtOffset || previous.isRepeatedFrom(start.position());
        boolean undone = undoAfter(settings.slot(), sentStep, readsAgain && !keepsRows ? ALL_ROWS : ONLY_COPIES);

        HoldReaderRow next;
        if (sentStep > committedStep) {
            // This undid only the task's own unsent steps, which no offset can cover.
            next = previous.reconnected(stepAfter(previous, sentStep), start.position(), committedStep)
                    .writtenIf(undone);
        } else {
            // Only now can rows be adopted, because their steps are another slot's and say nothing about this offset.
            boolean adopted = adoptFromFormerSlots();
            next = previous.restarted(stepAfter(previous, sentStep), start.position())
                    .writtenIf(undone || adopted);
            if (undone) {
                next = next.withUndoneAfter(sentStep);
            }
            if (offset.isPresent()) {
                next = next.voidingStepsAfter(offsetStep);
            }
        }
        next.store(session);
        if (next.version() == previous.version()) {
            // No offset depends on this start. A synchronous standby may be down, or be this very connector.
            session.list("SELECT set_config('synchronous_commit', 'local', true)", row -> true);
        }
        session.claimed(next.firstStep(), next.version());
        new HoldDecisions(session).apply();
        return Optional.of(new Result(next.firstStep(), next.committedStep(), HeldAggregates.load(session)));
    }

    private void finalizeUpTo(String slot, long step) throws SQLException {
        session.execute("DELETE FROM {held} WHERE slot_name = ? AND removed_step <= ?", slot, step);
    }

    /** Deletes those rows added after the step that match the SQL condition, restores removed rows, and returns whether any changed. */
    private boolean undoAfter(String slot, long step, String deletable) throws SQLException {
        String delete = "DELETE FROM {held} WHERE slot_name = ? AND added_step > ? AND " + deletable;
        String restore = "UPDATE {held} SET removed_step = NULL WHERE slot_name = ? AND removed_step > ?";
        return session.execute(delete, slot, step) + session.execute(restore, slot, step) > 0;
    }

    /** After resharding, takes over the held events of this shard's aggregates, and returns whether there were any. */
    private boolean adoptFromFormerSlots() throws SQLException {
        long adopted = 0;
        for (FormerSlot former : FormerSlot.lockAll(session)) {
            if (former.active()) {
                former.requireAllCommitted(session);
            } else {
                finalizeUpTo(former.name(), former.committedStep());
                undoAfter(former.name(), former.committedStep(), ONLY_COPIES); // no stream reads its events again
            }
            adopted += former.handOver(session);
        }
        return adopted > 0;
    }

    /** The new stream's first step. */
    private long stepAfter(HoldReaderRow previous, long sentStep) throws SQLException {
        long added = session.list("SELECT max(added_step) FROM {held} WHERE slot_name = {slot}", row -> row.getLong(1))
                .get(0);
        return Math.max(previous.firstStep(), Math.max(sentStep, added)) + STREAM_GAP;
    }

    /** A slot that this pipeline used before resharding, and that may have left held events. Immutable. */
    private record FormerSlot(String name, long committedStep, boolean active) {

        /** Locks the slots with the base name of the session's slot and another shard count. A slot that is being replaced finds none. */
        static List<FormerSlot> lockAll(HoldSession session) throws SQLException {
            String samePipeline = ShardNames.baseSql("slot_name") + " = " + ShardNames.baseSql("{slot}");
            String otherCount = ShardNames.countSql("slot_name") + " IS DISTINCT FROM " + ShardNames.countSql("{slot}");
            // A shard's publication has its slot's name, and the resharding scripts mark it with COMMENT ON
            // PUBLICATION.
            String resharding = "SELECT FROM pg_publication WHERE pubname = {slot}"
                    + " AND obj_description(oid, 'pg_publication') LIKE 'resharding: %'";
            String select = """
                SELECT slot_name, committed_step, EXISTS (SELECT FROM pg_replication_slots s WHERE s.slot_name = r.slot_name AND active)
                FROM {hold_reader} r WHERE %s AND %s AND NOT EXISTS (%s)
                ORDER BY 1 FOR UPDATE OF r""".formatted(samePipeline, otherCount, resharding);
            return session.list(select, row -> new FormerSlot(row.getString(1), row.getLong(2), row.getBoolean(3)));
        }

        /** Makes the start retry while the slot's connector has changed held events, but not yet recorded Kafka's commit of that. */
        void requireAllCommitted(HoldSession session) throws SQLException {
            String uncommitted = "SELECT FROM {held} WHERE slot_name = ? AND greatest(added_step, removed_step) > ?";
            if (session.exists(uncommitted, name, committedStep)) {
                throw new RetriableException(TaskCode.SHARD_CUTOVER_PENDING.message(
                        "the connector of slot " + name + " is still committing held events."));
            }
        }

        /** Moves the rows of the session's shard, by the row filter of 30_publication.sql, to the session's slot. Returns their number. */
        long handOver(HoldSession session) throws SQLException {
            String ofShard = "coalesce(abs(hashtext(aggregate_id) % " + ShardNames.countSql("{slot}") + ") + 1 = "
                    + ShardNames.numberSql("{slot}") + ", true)";
            return session.execute("UPDATE {held} SET slot_name = {slot} WHERE slot_name = ? AND " + ofShard, name);
        }
    }
}
