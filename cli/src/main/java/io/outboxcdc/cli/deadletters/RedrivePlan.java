package io.outboxcdc.cli.deadletters;

import io.outboxcdc.admin.deadletter.DeadLetter;
import io.outboxcdc.admin.deadletter.DeadLetterJournal;
import io.outboxcdc.admin.model.ColumnRole;
import io.outboxcdc.cli.replay.ReplayQueue;
import io.outboxcdc.cli.replay.RowOrder;
import io.outboxcdc.cli.tables.MappedTable;
import io.outboxcdc.cli.tables.Sql;

import java.sql.SQLException;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Builds the temporary table {@code plan}: one row per selected event, numbered in the order of the events' first letters. Its
 * {@code outcome} is an {@link Obstacle}, {@code DELIVERED}, or NULL for an event to redrive.
 */
record RedrivePlan(LetterSource source, Corrections corrections, boolean rebuild, boolean outOfOrder) {

    /** An event that is rejected again keeps the place of its first letter. */
    private static final String HISTORY = """
            CREATE TEMPORARY TABLE history AS
            SELECT target, event, min(record_offset) AS origin, min(record_millis) AS millis, count(*) > 1 AS repeated,
                bool_and(state IN ('redriven', 'delivered')) AS published
            FROM (SELECT target, event, record_offset, record_millis, 'unresolved' AS state FROM letter %s) AS letters GROUP BY 1, 2;
            ANALYZE history""";

    private static final String RESOLVED = " UNION ALL SELECT %s, event_id, record_offset, record_millis, state FROM %s"
            + " WHERE state <> 'unresolved' AND topic_id IN (SELECT topic_id FROM letter)";

    private static final String CREATE = """
            CREATE TEMPORARY TABLE plan AS
            SELECT row_number() OVER (ORDER BY origin, record_partition) AS number, target, event, event_id, origin, millis, repeated,
                aggregate_type, aggregate_id, aggregate_type AS original_type, aggregate_id AS original_key, record_key, body::jsonb AS body,
                NULL::oid AS from_relid, NULL::tid AS place, NULL::text AS entry, NULL::text AS outcome
            FROM (SELECT DISTINCT ON (target, event) * FROM letter WHERE selected ORDER BY target, event, body IS NULL, record_offset DESC) AS newest
            JOIN history USING (target, event);
            ANALYZE plan""";

    private static final String ATTACH_ROWS = """
            UPDATE plan SET entry = found.entry, from_relid = found.from_relid, place = found.place,
                aggregate_type = coalesce(found.aggregate_type, ''), aggregate_id = coalesce(found.aggregate_id, ''),
                outcome = CASE WHEN matches > 1 THEN 'ROW_AMBIGUOUS' END
            FROM (SELECT *, again::text AS entry, count(*) OVER (PARTITION BY target, id) AS matches FROM again) AS found
            WHERE found.target = plan.target AND plan.event_id = CASE WHEN found.id ~ '[^[:space:]]' THEN found.id ELSE '' END""";

    /** Redriving these would put the earlier letter out of order. An unselected letter may need the same correction as its siblings. */
    private static final String HOLD_BACK = """
            UPDATE plan SET outcome = 'HELD_BACK'
            FROM (SELECT aggregate_type, aggregate_id, min(origin) AS origin FROM (
                SELECT aggregate_type, aggregate_id, origin FROM plan WHERE outcome <> 'DELIVERED'
                UNION ALL SELECT aggregate_type, aggregate_id, origin FROM letter JOIN history USING (target, event) WHERE NOT selected
                UNION ALL SELECT corrected.aggregate_type, corrected.aggregate_id, origin FROM letter JOIN history USING (target, event)
                    JOIN (SELECT DISTINCT original_type, original_key, aggregate_type, aggregate_id FROM plan) AS corrected
                    ON (original_type, original_key) = (letter.aggregate_type, letter.aggregate_id)
                    WHERE NOT selected AND original_key ~ '[^[:space:]]'
                ) AS staying GROUP BY 1, 2) AS first
            WHERE outcome IS NULL AND (plan.aggregate_type, plan.aggregate_id) = (first.aggregate_type, first.aggregate_id) AND plan.origin > first.origin""";

    /** The letter's copy of the row is needed to rebuild the row, or to recognize one that has no id. */
    String body(DeadLetter letter, LetterRow row) {
        boolean needed = rebuild || letter.id().isEmpty();
        // An undecodable column looks like NULL.
        return needed && !letter.reason().equals("COLUMN_UNDECODABLE")
                ? row.restored(corrections.columns(), source.outbox().pipeline().settings())
                        .orElse("")
                : "";
    }

    void build() throws SQLException {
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
        PublishedEvents published = new PublishedEvents(source);
        published.load();
        published.markDelivered();
        block(
                Obstacle.STILL_INVALID,
                "event_id = '' OR aggregate_id !~ '[^[:space:]]' OR NOT EXISTS (SELECT FROM route WHERE (target, aggregate_type) = (plan.target, plan.aggregate_type))");
        block(
                rebuild ? Obstacle.LETTER_INCOMPLETE : Obstacle.ROW_MISSING,
                rebuild ? "entry IS NULL AND body IS NULL" : "entry IS NULL");
        if (!outOfOrder) {
            published.markOutOfOrder();
        }
        holdBack();
        source.execute("CREATE INDEX ON plan (number); ANALYZE plan");
    }

    long block(Obstacle obstacle, String condition) throws SQLException {
        return source.execute(
                "UPDATE plan SET outcome = ? WHERE outcome IS NULL AND (" + condition + ")", obstacle.name());
    }

    void holdBack() throws SQLException {
        if (!outOfOrder) {
            source.execute(HOLD_BACK);
        }
    }

    int target(MappedTable table) {
        return source.tables().indexOf(table);
    }

    /** Finds each letter's row, and lists all rows of the corrected aggregates in {@code neighbour}. */
    private void findRows() throws SQLException {
        source.progress().say("finding the rows");
        source.connection().setAutoCommit(false);
        ReplayQueue queue = new ReplayQueue(source.connection(), source.tables());
        queue.select(order -> isLetter(order.table()));
        source.execute("ANALYZE again");
        source.execute(ATTACH_ROWS);
        for (MappedTable table : source.tables()) {
            correct(table, ColumnRole.ID, "event_id");
            correct(table, ColumnRole.AGGREGATE_TYPE, "aggregate_type");
            correct(table, ColumnRole.KEY, "aggregate_id");
        }
        source.execute(
                "UPDATE plan SET record_key = encode(convert_to(aggregate_id, 'UTF8'), 'hex') WHERE aggregate_id <> original_key; ANALYZE plan");
        queue.select(order -> order.table().text(ColumnRole.KEY) + " IN (SELECT aggregate_id FROM plan)"
                + " AND NOT EXISTS (SELECT FROM plan WHERE from_relid = event.tableoid AND place = event.ctid)");
        source.execute(
                "CREATE TEMPORARY TABLE neighbour AS SELECT target, id, aggregate_type, aggregate_id, written, from_relid, place,"
                        + " row_number() OVER (ORDER BY " + RowOrder.COLUMNS
                        + ") AS rank FROM again; ANALYZE neighbour");
        // Commits, so that no transaction stays open while Kafka is read or the operator decides.
        source.connection().setAutoCommit(true);
    }

    private String isLetter(MappedTable table) {
        if (corrections.of(table, ColumnRole.ID).isEmpty()) {
            return "%s IN (SELECT event_id FROM plan WHERE event_id <> '' AND target = %s)"
                    .formatted(table.idText(), target(table));
        }
        return Stream.of(ColumnRole.AGGREGATE_TYPE, ColumnRole.KEY, ColumnRole.PAYLOAD)
                .filter(role -> corrections.of(table, role).isEmpty())
                .map(role -> " AND %s IS NOT DISTINCT FROM (SELECT body ->> %s FROM plan)"
                        .formatted(
                                table.text(role), Sql.literal(table.column(role).name())))
                .collect(Collectors.joining("", "coalesce(" + table.idText() + ", '') !~ '[^[:space:]]'", ""));
    }

    private void correct(MappedTable table, ColumnRole role, String column) throws SQLException {
        Optional<String> value = corrections.of(table, role);
        if (value.isPresent()) {
            source.execute("UPDATE plan SET " + column + " = ? WHERE target = " + target(table), value.get());
        }
    }
}
