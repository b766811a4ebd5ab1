package io.outboxcdc.operations.redrive;

import io.outboxcdc.delivery.checkpoint.Checkpoints;
import io.outboxcdc.delivery.table.MappedTable;
import io.outboxcdc.operations.redrive.RedrivePlan.Fact;
import io.outboxcdc.operations.replay.ReplayQueue;
import io.outboxcdc.operations.replay.RowOrder;
import io.outboxcdc.pipeline.deadletter.DeadLetter;
import io.outboxcdc.pipeline.deadletter.DeadLetterJournal;
import io.outboxcdc.pipeline.model.ColumnRole;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.sql.internal.task.SqlTransactions;
import io.outboxcdc.sql.internal.task.store.OutboxStore;

import java.sql.SQLException;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import static io.outboxcdc.sql.internal.task.store.SupportingTable.KEPT_COPY;

/**
 * Builds the temporary table {@code plan}: one row per selected event, numbered in the order of the events' first letters. Queries
 * collect each event's {@link Fact facts}, and {@link RedrivePlan#outcome} decides. There may be more events than the heap holds.
 */
record RedrivePlanner(LetterSource source, RedriveOptions options) {

    /** The columns by which a row without an id is recognized. */
    private static final List<ColumnRole> IDENTIFYING =
            List.of(ColumnRole.AGGREGATE_TYPE, ColumnRole.KEY, ColumnRole.PAYLOAD);

    /**
     * Creates {@code history}, with a row for each event that has or had a dead letter. An event that is rejected again keeps the
     * place of its first letter.
     *
     * <ul>
     *   <li>{@code target} and {@code event}: the outbox's index, and what identifies the event in it
     *   <li>{@code origin} and {@code millis}: the offset and the time of its first letter
     *   <li>{@code repeated}: whether it has several letters
     *   <li>{@code published}: whether it has been redriven or delivered since
     * </ul>
     */
    private static final String HISTORY = """
            CREATE TEMPORARY TABLE history AS
            SELECT target, event, min(record_offset) AS origin, min(record_millis) AS millis, count(*) > 1 AS repeated,
                bool_and(state IN ('redriven', 'delivered')) AS published
            FROM (SELECT target, event, record_offset, record_millis, 'unresolved' AS state FROM letter %s) AS letters GROUP BY 1, 2;
            ANALYZE history""";

    private static final String RESOLVED = " UNION ALL SELECT %s, event_id, record_offset, record_millis, state FROM %s"
            + " WHERE state <> 'unresolved' AND topic_id IN (SELECT topic_id FROM letter)";

    /**
     * Creates {@code plan}. Besides the columns from {@code history}, it has:
     *
     * <ul>
     *   <li>{@code number}: the event's turn
     *   <li>{@code event_id}, {@code aggregate_type}, {@code aggregate_id} and {@code record_key}: the values after corrections
     *   <li>{@code original_type}, {@code original_key} and {@code body}: the letter's values, and its copy of the row
     *   <li>{@code from_relid}, {@code place} and {@code entry}: the row's table, position and queue entry; NULL without a row
     *   <li>{@code facts} and {@code outcome}: names of {@link Fact} and {@link RedriveOutcome}
     * </ul>
     */
    private static final String CREATE = """
            CREATE TEMPORARY TABLE plan AS
            SELECT row_number() OVER (ORDER BY origin, record_partition) AS number, target, event, event_id, origin, millis, repeated,
                aggregate_type, aggregate_id, aggregate_type AS original_type, aggregate_id AS original_key, record_key, body::jsonb AS body,
                NULL::oid AS from_relid, NULL::tid AS place, NULL::text AS entry, '{}'::text[] AS facts, 'REDRIVE'::text AS outcome
            FROM (SELECT DISTINCT ON (target, event) * FROM letter WHERE selected ORDER BY target, event, body IS NULL, record_offset DESC) AS newest
            JOIN history USING (target, event);
            ANALYZE plan""";

    /** Creates {@code neighbour}: all rows of the planned aggregates, with columns of the queue and their {@code rank} in commit order. */
    private static final String NEIGHBOURS = """
            CREATE TEMPORARY TABLE neighbour AS
            SELECT target, id, aggregate_type, aggregate_id, written, from_relid, place, row_number() OVER (ORDER BY %s) AS rank FROM %s;
            ANALYZE neighbour""";

    private static final String ATTACH_ROWS = """
            UPDATE plan SET entry = found.entry, from_relid = found.from_relid, place = found.place,
                aggregate_type = coalesce(found.aggregate_type, ''), aggregate_id = coalesce(found.aggregate_id, ''),
                facts = CASE WHEN matches > 1 THEN '{SEVERAL_ROWS}' ELSE facts END
            FROM (SELECT *, queued::text AS entry, count(*) OVER (PARTITION BY target, id) AS matches FROM %s AS queued) AS found
            WHERE found.target = plan.target AND plan.event_id = CASE WHEN found.id ~ '[^[:space:]]' THEN found.id ELSE '' END""";

    private static final String USE_COPIES = """
            UPDATE plan SET body = kept.columns::jsonb FROM %s AS kept
            WHERE target = ? AND kept.event_id = plan.event AND entry IS NULL""";

    /**
     * Marks the events that follow an unresolved dead letter of their aggregate, because redriving them would overtake it. An
     * unselected dead letter may need the same correction as the selected ones, and so belong to the corrected aggregate.
     */
    private static final String HOLD_BACK = """
            UPDATE plan SET facts = facts || '{AFTER_UNRESOLVED}'
            FROM (SELECT aggregate_type, aggregate_id, min(origin) AS origin FROM (
                SELECT aggregate_type, aggregate_id, origin FROM plan WHERE outcome NOT IN ('REDRIVE', 'DELIVERED', 'SHARED_OUTBOX')
                UNION ALL SELECT aggregate_type, aggregate_id, origin FROM letter JOIN history USING (target, event) WHERE NOT selected
                UNION ALL SELECT corrected.aggregate_type, corrected.aggregate_id, origin FROM letter JOIN history USING (target, event)
                    JOIN (SELECT DISTINCT original_type, original_key, aggregate_type, aggregate_id FROM plan) AS corrected
                    ON (original_type, original_key) = (letter.aggregate_type, letter.aggregate_id)
                    WHERE NOT selected AND original_key ~ '[^[:space:]]'
                ) AS staying GROUP BY 1, 2) AS first
            WHERE outcome = 'REDRIVE' AND (plan.aggregate_type, plan.aggregate_id) = (first.aggregate_type, first.aggregate_id) AND plan.origin > first.origin""";

    /**
     * The dead letter's copy of the row as JSON, for rebuilding the row or recognizing a row without an id. Empty text if it is
     * not needed or cannot be restored.
     */
    String body(DeadLetter letter, LetterRow row) {
        boolean needed = options.rebuild() || letter.id().isEmpty();
        Set<String> ignored = new HashSet<>(options.corrections().columns());
        if (!options.rebuild()) {
            List<String> compared = IDENTIFYING.stream()
                    .map(role -> row.table().column(role).name())
                    .toList();
            row.table().columns().keySet().stream()
                    .filter(name -> !compared.contains(name))
                    .forEach(ignored::add);
        }
        // An undecodable column looks like NULL.
        return needed && !letter.reason().equals("COLUMN_UNDECODABLE")
                ? row.restored(ignored, source.outbox().pipeline().settings()).orElse("")
                : "";
    }

    /** Builds the plan, and returns the checkpoints that precede the first dead letter. Kafka was read from the last of those. */
    Checkpoints build(Checkpoints candidates) throws SQLException, InterruptedException {
        StringBuilder resolved = new StringBuilder();
        for (MappedTable table : source.tables()) {
            DeadLetterJournal journal = DeadLetterJournal.of(source.connection(), table.id());
            if (journal.exists()) {
                resolved.append(
                        RESOLVED.formatted(target(table), journal.table().sql()));
            }
        }
        source.execute(HISTORY.formatted(resolved));
        source.execute(CREATE);
        findRows();

        Checkpoints start = candidates
                .beforeOffset(
                        source.topics().deadLetters(), Sql.number(source.connection(), "SELECT min(origin) FROM plan"))
                .validIn(source.log(), source.topics());
        PublishedEvents published = PublishedEvents.read(source, start);
        published.markInTopic();
        source.execute(
                "UPDATE history SET published = true FROM plan WHERE 'IN_TOPIC' = ANY (facts) AND (plan.target, plan.event) = (history.target, history.event)");
        if (!new OtherPipelines(source).slots().isEmpty()) {
            mark(Fact.SHARED, "'IN_TOPIC' = ANY (facts)");
        }
        published.markUnroutable();
        useKeptCopies();
        mark(Fact.ROW_DELETED, "entry IS NULL");
        mark(Fact.PARTIAL_LETTER, "entry IS NULL AND body IS NULL");
        if (!options.outOfOrder()) {
            published.markOvertaken();
            mark(Fact.FOLLOWERS_HELD, HeldLetters.of(source).holdsItsAggregate());
        }
        decide();
        source.execute("CREATE INDEX ON plan (number); ANALYZE plan");
        return start;
    }

    /** Adds the fact to the planned events that meet an SQL condition, and returns their number. */
    long mark(Fact fact, String condition) throws SQLException {
        return source.execute("UPDATE plan SET facts = facts || ?::text WHERE " + condition, fact.name());
    }

    /** Decides twice, because a blocked event is a new fact about the later events of its aggregate. */
    void decide() throws SQLException {
        storeOutcomes();
        if (!options.outOfOrder() && source.execute(HOLD_BACK) > 0) {
            storeOutcomes();
        }
    }

    RedrivePlan summary() throws SQLException {
        return new RedrivePlan(Sql.list(
                source.connection(),
                "SELECT outcome, count(*), ARRAY(SELECT event FROM plan WHERE outcome = grouped.outcome ORDER BY number LIMIT 3)"
                        + " FROM plan AS grouped GROUP BY 1 ORDER BY 1",
                row -> new RedrivePlan.Group(
                        RedriveOutcome.valueOf(row.getString(1)), row.getLong(2), List.of((String[])
                                row.getArray(3).getArray()))));
    }

    private void storeOutcomes() throws SQLException {
        for (String[] facts :
                Sql.list(source.connection(), "SELECT DISTINCT facts FROM plan WHERE outcome = 'REDRIVE'", row ->
                        (String[]) row.getArray(1).getArray())) {
            RedriveOutcome outcome =
                    RedrivePlan.outcome(Stream.of(facts).map(Fact::valueOf).collect(Collectors.toSet()), options);
            if (outcome != RedriveOutcome.REDRIVE) {
                source.execute(
                        "UPDATE plan SET outcome = ? WHERE outcome = 'REDRIVE' AND facts = ?::text[]",
                        outcome.name(),
                        facts);
            }
        }
    }

    /** A deleted row whose dead letter is incomplete can be rebuilt from the copy that its publisher stored. */
    private void useKeptCopies() throws SQLException {
        for (MappedTable table : source.tables()) {
            if (options.rebuild()
                    && OutboxStore.probe(source.connection(), table.id(), KEPT_COPY)
                            .isReadable()) {
                source.execute(USE_COPIES.formatted(KEPT_COPY.sql(source.connection(), table.id())), target(table));
            }
        }
    }

    int target(MappedTable table) {
        return source.tables().indexOf(table);
    }

    /** Finds each letter's row, and lists all rows of the corrected aggregates in {@code neighbour}. */
    private void findRows() throws SQLException {
        source.progress().say("finding the rows");
        SqlTransactions.begin(source.connection());
        ReplayQueue queue = new ReplayQueue(source.connection(), source.tables());
        queue.select(order -> isLetter(order.table()));
        queue.analyze();
        source.execute(ATTACH_ROWS.formatted(queue.table()));
        for (MappedTable table : source.tables()) {
            correct(table, ColumnRole.ID, "event_id");
            correct(table, ColumnRole.AGGREGATE_TYPE, "aggregate_type");
            correct(table, ColumnRole.KEY, "aggregate_id");
        }
        source.execute(
                "UPDATE plan SET record_key = encode(convert_to(aggregate_id, 'UTF8'), 'hex') WHERE aggregate_id <> original_key; ANALYZE plan");
        queue.select(order -> order.table().text(ColumnRole.KEY) + " IN (SELECT aggregate_id FROM plan)"
                + " AND NOT EXISTS (SELECT FROM plan WHERE from_relid = event.tableoid AND place = event.ctid)");
        source.execute(NEIGHBOURS.formatted(RowOrder.COLUMNS, queue.table()));
        // Commits, so that no transaction stays open while Kafka is read or the operator decides.
        SqlTransactions.commitAndEnd(source.connection());
    }

    private String isLetter(MappedTable table) {
        if (options.corrections().of(table, ColumnRole.ID).isEmpty()) {
            return table.idAmong("SELECT event_id FROM plan WHERE event_id <> '' AND target = " + target(table));
        }
        return IDENTIFYING.stream()
                .filter(role -> options.corrections().of(table, role).isEmpty())
                .map(role -> " AND %s IS NOT DISTINCT FROM (SELECT body ->> %s FROM plan)"
                        .formatted(
                                table.text(role), Sql.literal(table.column(role).name())))
                .collect(Collectors.joining("", "coalesce(" + table.idText() + ", '') !~ '[^[:space:]]'", ""));
    }

    private void correct(MappedTable table, ColumnRole role, String column) throws SQLException {
        Optional<String> value = options.corrections().of(table, role);
        if (value.isPresent()) {
            source.execute("UPDATE plan SET " + column + " = ? WHERE target = " + target(table), value.get());
        }
    }
}
