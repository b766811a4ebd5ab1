package io.outboxcdc.router.internal.connector.hold;

import io.outboxcdc.router.internal.connector.continuity.ContinuityGuard;
import io.outboxcdc.router.internal.connector.continuity.Session;
import io.outboxcdc.router.internal.connector.continuity.StreamSettings;
import io.outboxcdc.sql.internal.task.HoldPosition;
import io.outboxcdc.sql.internal.task.ShardNames;
import io.outboxcdc.sql.internal.task.TaskCode;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.errors.RetriableException;

import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Brings a slot's holds to the state that its offset covers, before the task streams. */
record HoldStartup(HoldSession session, StreamSettings settings) {

    /**
     * The distance between the step numbers of two streams. It exceeds the steps that a stream takes without storing an offset,
     * so no two streams share a number.
     */
    private static final long STREAM_GAP = 1L << 32;

    private static final String READER = "first_step, start_lsn, committed_step, version, undone_after, undone_before";

    /**
     * Selects this pipeline's slots from before resharding. It returns none if this slot's own publication was replaced, as its
     * comment shows.
     */
    private static final String FORMER = """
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

    record Result(HoldSession session, long firstStep, long committedStep, HeldAggregates held) {}

    private record Stored(
            long firstStep, long startLsn, long committed, long version, long undoneAfter, long undoneBefore) {

        /** Whether the previous stream also started at this position, or else created the slot and committed no step. */
        boolean startedAt(long position) {
            return startLsn == position || (startLsn == 0 && committed == firstStep);
        }

        /**
         * Whether the tables lack changes that the offset covers. With at-least-once, a frozen worker can store an offset whose
         * steps its successor has undone.
         */
        boolean lacks(HoldPosition offset) {
            return offset.version() > version || (offset.step() > undoneAfter && offset.step() < undoneBefore);
        }
    }

    private record FormerSlot(String name, long committed, boolean active) {}

    /**
     * Aligns the hold tables with the start offset. Returns a result if and only if {@code holding}, which stands for
     * {@code on.invalid.event=hold}.
     *
     * @param sent how far the previous stream got, if Connect may yet store the offsets of its records
     */
    static Optional<Result> run(
            StreamSettings settings, boolean holding, ContinuityGuard.Start start, Optional<HoldPosition> sent)
            throws SQLException {
        String base = ShardNames.base(settings.slot());
        List<OutboxObjects> found;
        try (Session catalog = Session.plain(settings)) {
            found = OutboxObjects.withHolds(catalog, settings);
            if (!found.isEmpty() && hasEntry(catalog, found.get(0), "slot_name = ?", "")) {
                throw new ConnectException(
                        TaskCode.HOLDS_REMAIN.message(
                                "The polling relay holds aggregates of this outbox. Run it until they are released, then restart the task."));
            }
            if (!holding
                    && HoldPosition.of(start.stored()).isEmpty()
                    && (found.isEmpty() || !hasEntry(catalog, found.get(0), "starts_with(slot_name, ?)", base))) {
                return Optional.empty();
            }
        }
        if (found.isEmpty()) {
            if (!holding) {
                return Optional.empty();
            }
            throw new ConnectException(TaskCode.HOLD_TABLES_MISSING.message(
                    "on.invalid.event=hold needs the table <outbox>_held. Apply sql/55_holds.sql."
                            + " The connector's role needs its grants, the outbox's owner must be a member of its owner,"
                            + " and table.include.list must not match it."));
        }
        try (HoldSession session = new HoldSession(settings, found.get(0))) {
            Result result = session.transaction(() -> new HoldStartup(session, settings).align(start, sent));
            if (!holding && result.held().size() > 0) {
                throw new ConnectException(
                        TaskCode.HOLDS_REMAIN.message(
                                "Slot " + settings.slot() + " holds the events of "
                                        + result.held().size()
                                        + " aggregates. Set the router's on.invalid.event back to hold until their dead letters are resolved."));
            }
            return holding ? Optional.of(result) : Optional.empty();
        }
    }

    private static boolean hasEntry(Session catalog, OutboxObjects tables, String condition, String slot)
            throws SQLException {
        return !catalog.list(
                        "SELECT FROM " + tables.related("held") + " WHERE " + condition + " LIMIT 1", row -> true, slot)
                .isEmpty();
    }

    private Result align(ContinuityGuard.Start start, Optional<HoldPosition> sent) throws SQLException {
        session.allowTableScans();
        Stored stored = lock();
        Optional<HoldPosition> offset = HoldPosition.of(start.stored());
        if (offset.filter(stored::lacks).or(() -> sent.filter(stored::lacks)).isPresent()) {
            throw ContinuityGuard.gap(
                    settings,
                    "has an offset that covers held events which the database lacks, as after a failover or restore");
        }
        long committed =
                Math.max(stored.committed(), offset.map(HoldPosition::step).orElse(0L));
        long covered = Math.max(committed, sent.map(HoldPosition::step).orElse(0L));
        boolean repeats = (offset.isPresent() && !start.skipsAhead()) || stored.startedAt(start.position());
        boolean undone = settle(settings.slot(), committed, covered, repeats);
        boolean adopted = covered == committed && adopt();
        long highest = session.list(
                        "SELECT max(added_step) FROM {held} WHERE slot_name = {slot}", row -> row.getLong(1))
                .get(0);
        long first = Math.max(stored.firstStep(), Math.max(covered, highest)) + STREAM_GAP;
        long finalStep = covered == committed ? first : committed;
        long version = stored.version() + (undone || adopted ? 1 : 0);
        session.execute(
                "UPDATE {hold_reader} SET (" + READER + ") = (?, ?, ?, ?, ?, ?) WHERE slot_name = {slot}",
                first,
                start.position(),
                finalStep,
                version,
                undone ? covered : stored.undoneAfter(),
                undone ? first : stored.undoneBefore());
        session.claimed(first, version);
        HoldLedger.decide(session);
        return new Result(session, first, finalStep, load());
    }

    private Stored lock() throws SQLException {
        session.execute("INSERT INTO {hold_reader} (slot_name) VALUES ({slot}) ON CONFLICT DO NOTHING");
        return session.list(
                        "SELECT " + READER + " FROM {hold_reader} WHERE slot_name = {slot} FOR UPDATE",
                        row -> new Stored(
                                row.getLong(1),
                                row.getLong(2),
                                row.getLong(3),
                                row.getLong(4),
                                row.getLong(5),
                                row.getLong(6)))
                .get(0);
    }

    /**
     * Finalizes the changes to the holds up to number {@code committed}, and undoes those after {@code step}. Events that came
     * from the stream stay held unless it will repeat them: a duplicate is better than a gap. Returns whether anything was
     * undone.
     */
    private boolean settle(String slot, long committed, long step, boolean streamRepeats) throws SQLException {
        session.execute("DELETE FROM {held} WHERE slot_name = ? AND removed_step <= ?", slot, committed);
        long added = session.execute(
                "DELETE FROM {held} WHERE slot_name = ? AND added_step > ? AND (? OR place <> added_step)",
                slot,
                step,
                streamRepeats);
        long removed = session.execute(
                "UPDATE {held} SET removed_step = NULL WHERE slot_name = ? AND removed_step > ?", slot, step);
        return added + removed > 0;
    }

    /** After resharding, takes over the holds of this shard's aggregates. The former slots have delivered everything by now. */
    private boolean adopt() throws SQLException {
        long adopted = 0;
        for (FormerSlot former :
                session.list(FORMER, row -> new FormerSlot(row.getString(1), row.getLong(2), row.getBoolean(3)))) {
            if (!former.active()) {
                settle(former.name(), former.committed(), former.committed(), false);
            } else if (session.exists(
                    "SELECT FROM {held} WHERE slot_name = ? AND greatest(added_step, removed_step) > ?",
                    former.name(),
                    former.committed())) {
                throw new RetriableException(TaskCode.SHARD_CUTOVER_PENDING.message(
                        "the connector of slot " + former.name() + " is still committing held events."));
            }
            adopted += session.execute(
                    "UPDATE {held} SET slot_name = {slot} WHERE slot_name = ? AND " + OF_THIS_SHARD, former.name());
        }
        return adopted > 0;
    }

    private HeldAggregates load() throws SQLException {
        HeldAggregates held = new HeldAggregates();
        session.list(
                        "SELECT hold_key, aggregate_type, bool_or(reason IS NULL) FROM {held} WHERE slot_name = {slot} AND removed_step IS NULL GROUP BY 1, 2",
                        row -> Map.entry(HoldLedger.aggregate(row), row.getBoolean(3)))
                .forEach(followed -> {
                    held.add(followed.getKey());
                    if (followed.getValue()) {
                        held.markDue(followed.getKey().key());
                    }
                });
        return held;
    }
}
