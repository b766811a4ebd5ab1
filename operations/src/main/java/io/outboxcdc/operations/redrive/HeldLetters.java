package io.outboxcdc.operations.redrive;

import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.pipeline.postgres.table.HoldTables;
import io.outboxcdc.sql.TableName;

import java.sql.SQLException;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

import static io.outboxcdc.sql.internal.task.store.SupportingTable.HOLD_DECISION;
import static io.outboxcdc.sql.internal.task.store.SupportingTable.HOLD_READER;
import static io.outboxcdc.sql.internal.task.store.SupportingTable.WAITING;

/**
 * The dead letters that hold their aggregate. The connector or relay recognizes a redrive by its id and key, and must be told of
 * any other resolution.
 */
record HeldLetters(LetterSource source, HoldTables holds) {

    private static final String HOLDS = """
            EXISTS (SELECT FROM letter JOIN %s AS waiting USING (event_id, source_lsn)
                WHERE (letter.target, letter.event) = (plan.target, plan.event) AND waiting.reason IS NOT NULL
                  AND plan.aggregate_id IN (plan.original_key, waiting.aggregate_id) AND waiting.aggregate_type IN ('', plan.aggregate_type))""";

    /**
     * Records the operator's decision for the publisher. If a connector may hold, the decision is recorded even without
     * a stored hold, because a restarting task may be about to recreate the hold.
     */
    private static final String DECIDE = """
            INSERT INTO %s (event_id, source_lsn, new_event_id)
            SELECT DISTINCT event_id, source_lsn, new_id FROM letter JOIN (%s) AS decided (target, event, new_id) USING (target, event)
            WHERE %s AND source_lsn <> '' OR EXISTS (
                SELECT FROM %s AS waiting WHERE (waiting.event_id, waiting.source_lsn) = (letter.event_id, letter.source_lsn))""";

    /**
     * Selects the redriven events whose id or key was corrected. A new key takes the event out of its held aggregate. The stored
     * hold is consulted too, because a dead letter formats a binary key differently from the row.
     */
    private static final String CHANGED = """
            SELECT target, event, CASE WHEN NOT moved THEN event_id END FROM plan, LATERAL (
                SELECT aggregate_id <> original_key AND NOT EXISTS (
                    SELECT FROM %s AS waiting WHERE (waiting.event_id, waiting.aggregate_id) = (plan.event, plan.aggregate_id))) AS key (moved)
            WHERE (moved OR event_id <> event) AND (target, event) IN (%s)""";

    private static final String HOLDING_SLOTS = """
            SELECT slot_name FROM %s AS reader WHERE slot_name IN (SELECT slot_name FROM pg_replication_slots)
                OR EXISTS (SELECT FROM %s AS waiting WHERE waiting.slot_name = reader.slot_name AND reason IS NOT NULL)""";

    static HeldLetters of(LetterSource source) throws SQLException {
        return new HeldLetters(
                source,
                HoldTables.of(
                        source.connection(),
                        source.tableIds(),
                        source.outbox().pipeline().requiresHolds()));
    }

    /** A condition on {@code plan}: the later events of the corrected aggregate wait for this one. */
    String holdsItsAggregate() {
        return holds.homes().stream()
                .map(home -> " OR " + HOLDS.formatted(home.sql(WAITING)))
                .collect(Collectors.joining("", "false", ""));
    }

    /**
     * The slots of all pipelines that use {@code hold} on these outboxes, including those without a stored hold, which may only
     * be lagging.
     */
    Set<String> holdingSlots() throws SQLException {
        Set<String> slots = new TreeSet<>();
        for (TableName outbox : holds.outboxes()) {
            Sql.texts(
                            source.connection(),
                            HOLDING_SLOTS.formatted(
                                    HOLD_READER.sql(source.connection(), outbox),
                                    WAITING.sql(source.connection(), outbox)))
                    .forEach(slots::add);
        }
        return slots;
    }

    /** Tells the publishers that these dead letters are resolved. {@code events} is a query for {@code (target, event)}. */
    void resolve(String state, String events) throws SQLException {
        for (TableName outbox : holds.outboxes()) {
            String waiting = WAITING.sql(source.connection(), outbox);
            String decided = state.equals("redriven")
                    ? CHANGED.formatted(waiting, events)
                    : "SELECT *, NULL::text FROM (" + events + ") AS resolved";
            source.execute(DECIDE.formatted(
                    HOLD_DECISION.sql(source.connection(), outbox),
                    decided,
                    source.outbox().pipeline().mayHold(),
                    waiting));
        }
    }
}
