package io.outboxcdc.operations.recovery.selection;

import io.outboxcdc.delivery.checkpoint.Checkpoints;
import io.outboxcdc.delivery.rule.Fact;
import io.outboxcdc.delivery.rule.FactColumn;
import io.outboxcdc.delivery.rule.Outcome;
import io.outboxcdc.delivery.table.MappedTable;
import io.outboxcdc.operations.replay.InsertOrder;
import io.outboxcdc.operations.replay.ReplayQueue;
import io.outboxcdc.operations.replay.RowOrder;
import io.outboxcdc.pipeline.operation.ProgressLog;
import io.outboxcdc.pipeline.postgres.Sql;
import org.jspecify.annotations.Nullable;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;

/**
 * The rows that a recovery must look at. Kafka has all other surveyed events, and none of those follows a gap. Including too many is
 * harmless, because {@link MissingEvents} decides about each. It owns three temporary tables of ids: {@code examined} has those that
 * the latest comparison has selected, {@code following} those among them that are not absent, and {@code affected} those of all
 * comparisons.
 */
final class AffectedRows {
    /**
     * Selects the events that are absent from Kafka. Recent duplicates and dead letters are selected too, with {@code absent} false,
     * for the plan and the verification.
     */
    private static final String EXAMINE = """
            DROP TABLE IF EXISTS pg_temp.examined;
            CREATE TEMPORARY TABLE examined AS
            SELECT id, absent
            FROM (SELECT id, count(*) AS copies, max(replays) AS replays, max(xact::text) AS xact, bool_or(%s) AS recent
                  FROM pg_temp.surveyed WHERE %s GROUP BY id HAVING bool_or(own)) AS event
            LEFT JOIN (SELECT id, count(*) FILTER (WHERE replays = 0 OR kind = 'DEAD_LETTER') AS records,
                           max(replays) FILTER (WHERE kind <> 'DEAD_LETTER') AS replays, max(letter_xact) FILTER (WHERE kind = 'DEAD_LETTER') AS letter_xact
                       FROM pg_temp.evidence GROUP BY id) AS seen USING (id),
            LATERAL (SELECT copies > 1 OR NOT %s AS absent) AS verdict
            WHERE absent OR recent AND (records > 1 OR letter_xact IS NOT NULL);
            ANALYZE examined""";

    /**
     * Adds the delivered events that follow a gap in their aggregate. It misses none, because a repair can only move a row's times
     * forward, and creation times are ignored if a sequence gives the order.
     * It also adds the newest delivered event, from which {@link RemovedRecords} learns how far delivery had come.
     */
    private static final String FOLLOWING = """
            DROP TABLE IF EXISTS pg_temp.following;
            CREATE TEMPORARY TABLE following AS
            WITH delivered AS (SELECT * FROM pg_temp.surveyed AS event WHERE own AND id IN (SELECT id FROM pg_temp.evidence)
                AND NOT EXISTS (SELECT FROM examined WHERE id = event.id)),
            gap AS (SELECT coalesce(aggregate_type, '') AS type, coalesce(aggregate_id, '') AS key, min(least(committed, written)) AS first
                FROM %s GROUP BY 1, 2),
            event AS (SELECT delivered.*, key IS NOT NULL AND (greatest(committed, written) < first AND (committed IS NOT NULL OR ?)) IS NOT TRUE AS after_gap
                FROM delivered LEFT JOIN gap ON (type, key) = (coalesce(aggregate_type, ''), coalesce(aggregate_id, '')))
            SELECT id FROM examined WHERE NOT absent
            UNION ALL SELECT id FROM event WHERE after_gap
            UNION ALL (SELECT id FROM event WHERE NOT after_gap AND replays = 0 AND %s ORDER BY committed DESC NULLS LAST LIMIT 1);
            ANALYZE following""";

    /** The dead letters before a checkpoint are not affected. */
    private static final String OTHER_LETTERS = """
            SELECT count(DISTINCT id) FROM pg_temp.surveyed JOIN pg_temp.evidence USING (id)
            WHERE own AND kind = 'DEAD_LETTER' AND letter_xact = xact::text AND NOT EXISTS (SELECT FROM pg_temp.affected WHERE id = surveyed.id)""";

    /** Whether there are several ids for each page of the outboxes, so that a scan costs less than their lookups. */
    private static final String MANY = """
            SELECT count(*) > greatest(10000, (
                SELECT 3 * sum(pg_relation_size(coalesce(relid, root))) / 8192
                FROM unnest(?::text[]::regclass[]) AS root LEFT JOIN pg_partition_tree(root) ON true))
            FROM (%s) AS ids""";

    /** These rows are certainly absent, and much cheaper to find than all that are. */
    private static final String WITHOUT_EVIDENCE = """
            SELECT xact, written FROM pg_temp.surveyed WHERE own AND NOT EXISTS (SELECT FROM pg_temp.evidence WHERE id = surveyed.id)""";

    private static final String AFFECTED_IDS = "SELECT id FROM pg_temp.affected";
    private static final String ABSENT_IDS = "SELECT id FROM pg_temp.examined WHERE absent";
    private static final String FOLLOWING_IDS = "SELECT id FROM pg_temp.following";

    private final Connection connection;
    private final List<MappedTable> tables;
    private final Function<RowOrder, String> own;
    private final ProgressLog progress;
    private @Nullable ReplayQueue rows;
    private boolean all;
    private boolean many;

    AffectedRows(SelectionScope scope, ProgressLog progress) {
        this.connection = scope.connection();
        this.tables = scope.tables();
        this.own = scope::includes;
        this.progress = progress;
    }

    /**
     * Compares all surveyed rows, and returns the checkpoints that precede the absent ones. Later checkpoints are unsafe: a row that
     * precedes a checkpoint may have a record that was not read, as after an UPDATE, or later verified events that must be
     * replayed with it.
     */
    Checkpoints find(Checkpoints used) throws SQLException {
        Sql.execute(connection, "DROP TABLE IF EXISTS pg_temp.affected; CREATE TEMPORARY TABLE affected (id text)");
        ReplayQueue found = ReplayQueue.ofSession(connection, tables, "affected_row");
        Checkpoints earlier = examine("true", found, used);
        select(found, FOLLOWING_IDS);
        rows = found;
        return earlier;
    }

    /**
     * A quick first answer of {@link #find}, which may keep more checkpoints. Beside a writer, the audit has usually stored its last
     * ones after the first absent rows were written, and a whole comparison from them would be wasted.
     */
    Checkpoints narrow(Checkpoints used) throws SQLException {
        return before(used, WITHOUT_EVIDENCE);
    }

    /** Like {@link #find}, for the rows of {@link RowSurvey#addNewRows}. All of them are affected, since any may follow a gap. */
    Checkpoints findNew(Checkpoints used) throws SQLException {
        add(RowSurvey.NEW_IDS);
        return examine(
                "id IN (" + RowSurvey.NEW_IDS + ")", ReplayQueue.ofSession(connection, tables, "new_absent_row"), used);
    }

    /** The rows as {@link #find} saw them. */
    ReplayQueue rows() {
        return Objects.requireNonNull(rows, "nothing has been compared");
    }

    /** Queues the rows with the ids of a query, or all rows if ids cannot identify them. */
    void select(ReplayQueue queue, String ids) throws SQLException {
        queue.select(ownAmong(ids));
        queue.analyze();
    }

    /** Counts the surveyed rows besides the affected ones, which the queue holds. */
    Map<SkipReason, Long> countOthers(ReplayQueue queue) throws SQLException {
        if (all) {
            return Map.of();
        }
        long others = Sql.number(connection, "SELECT count(*) FROM pg_temp.surveyed WHERE own") - queue.size();
        long letters = others > 0 ? Sql.number(connection, OTHER_LETTERS) : 0;
        return Map.of(SkipReason.RECORD, others - letters, SkipReason.DEAD_LETTER, letters);
    }

    /** Leaves the settled events out of the verification, which cannot tell their removed records from lost ones. */
    void removeSettled() throws SQLException {
        Sql.execute(connection, "DELETE FROM pg_temp.affected WHERE id IN (TABLE pg_temp.settled_id)");
    }

    void add(String ids) throws SQLException {
        Sql.execute(connection, "INSERT INTO affected " + ids);
    }

    String condition(MappedTable table) {
        return among(table, AFFECTED_IDS, many);
    }

    /** The condition that a queued row is not affected. */
    String omit(ReplayQueue queue) {
        return "NOT EXISTS (SELECT FROM affected WHERE id = " + queue.table() + ".id)";
    }

    private Checkpoints examine(String surveyed, ReplayQueue absent, Checkpoints used) throws SQLException {
        // Treat all rows as affected if ids cannot identify them, because they are NULL or may overlap between tables.
        all = MappedTable.idsMayClash(tables)
                || Sql.isTrue(connection, "EXISTS (SELECT FROM " + RowSurvey.TABLE + " WHERE own AND id IS NULL)");
        if (all) {
            return Checkpoints.NONE;
        }
        String recent = used.isEmpty() ? "true" : used.sinceLast("xact");
        Map<Fact, String> facts =
                Map.of(Fact.RECORD, "seen.replays >= event.replays", Fact.DEAD_LETTER, "letter_xact = xact");
        String delivered = new FactColumn(facts).hasOutcome(Outcome.DELIVERED);
        Sql.execute(connection, EXAMINE.formatted(recent, surveyed, delivered));
        progress.say("reading the order of the rows that lack a record");
        boolean byTimes = timesGiveTheOrder();
        if (byTimes) {
            // Ordering can only raise these times, so unordered rows find every event that follows a gap.
            absent.addUnordered(ownAmong(ABSENT_IDS));
        } else {
            absent.select(ownAmong(ABSENT_IDS));
        }
        absent.analyze();
        Sql.execute(connection, FOLLOWING.formatted(absent.table(), recent), byTimes);
        add(ABSENT_IDS + " UNION ALL " + FOLLOWING_IDS);
        Sql.execute(connection, "ANALYZE affected");
        many = areMany(AFFECTED_IDS);
        return before(used, "SELECT row_xact, written FROM " + absent.table());
    }

    /** The checkpoints that precede the rows of a query for transaction ids and creation times. */
    private Checkpoints before(Checkpoints used, String absent) throws SQLException {
        String written = "SELECT xact, written - interval '" + MappedTable.clockMargin(tables) + "' FROM (" + absent
                + ") AS absent (xact, written)";
        return used.isEmpty() ? used : used.beforeRows(connection, written).orElse(used);
    }

    private boolean timesGiveTheOrder() throws SQLException {
        for (MappedTable table : tables) {
            if (table.hasRelayColumns() || InsertOrder.of(connection, table).isNumbered()) {
                return false;
            }
        }
        return true;
    }

    /** The planner has no statistics for converted ids, and would look up a million of them in the index, in random order. */
    private boolean areMany(String ids) throws SQLException {
        Object names = tables.stream().map(table -> table.id().sql()).toArray(String[]::new);
        return Sql.isTrue(connection, MANY.formatted(ids), names);
    }

    private Function<RowOrder, String> ownAmong(String ids) throws SQLException {
        boolean scan = !all && areMany(ids);
        return order -> own.apply(order) + " AND " + among(order.table(), ids, scan);
    }

    private String among(MappedTable table, String ids, boolean scan) {
        if (all) {
            return "true";
        }
        if (scan) {
            return table.idText() + " IN (" + ids + ")";
        }
        // The ids come from these tables, so with one type they need no check.
        return tables.size() == 1 ? table.ownIdAmong(ids) : table.idAmong(ids);
    }
}
