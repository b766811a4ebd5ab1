package io.outboxcdc.operations.recovery.selection;

import io.outboxcdc.delivery.rule.ReusedIds;
import io.outboxcdc.delivery.table.MappedTable;
import io.outboxcdc.operations.recovery.selection.Selected.Account;
import io.outboxcdc.operations.recovery.selection.Selected.RemovedCounts;
import io.outboxcdc.operations.replay.ReplayQueue;
import io.outboxcdc.operations.replay.RowOrder;
import io.outboxcdc.operations.replay.Skipped;
import io.outboxcdc.pipeline.model.ColumnRole;
import io.outboxcdc.pipeline.model.ConnectorSettings;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.pipeline.model.Router;
import io.outboxcdc.pipeline.postgres.Sql;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/** Removes the rows that need no replay from one queue, and counts them by reason. Its statements see the queue as the view {@code queued}. */
final class QueueReduction {
    /** A record that was read before its row existed is that of an earlier row. */
    private static final String FORGET_EARLIER_RECORDS = """
            WITH earlier AS (DELETE FROM pg_temp.evidence WHERE without_row AND id IN (SELECT id FROM queued) RETURNING id)
            INSERT INTO pg_temp.reused_id TABLE earlier""";

    /**
     * Leaves rejected rows to a redrive, which checks their order and resolves their letters. A row that was redriven or corrected
     * since has another transaction id. A dead letter whose hold was lost is replayed, so that it holds its aggregate again.
     * One without a key never had a hold.
     */
    private static final String MARK_LETTERS = """
            WITH letter AS (SELECT id, letter_xact FROM pg_temp.evidence WHERE kind = 'DEAD_LETTER')
            UPDATE queued SET refusal = 'DEAD_LETTER'
            WHERE refusal IS NULL AND NOT ambiguous_id AND (id, row_xact::text) IN (TABLE letter)
              AND id NOT IN (SELECT id FROM queued WHERE id IN (SELECT id FROM letter) GROUP BY id HAVING count(*) > 1)
              AND (NOT ? OR coalesce(aggregate_id, '') !~ '[^[:space:]]' OR id IN (SELECT id FROM pg_temp.waiting_event))""";

    /**
     * Removes the delivered events. Events after a gap in their aggregate stay queued, so that the newest comes last. A redrive or
     * replay that has not arrived stays, but is not a gap. An id that several rows share is a gap, because its records cannot be
     * attributed.
     */
    private static final String REMOVE_DELIVERED = """
            WITH seen AS (SELECT DISTINCT id FROM pg_temp.known_row),
            latest AS (SELECT id, max(replays) AS replays, min(kind) AS reason FROM pg_temp.delivery JOIN seen USING (id) GROUP BY id),
            event AS (
                SELECT id, reason, latest.replays >= queued.replays AS delivered,
                    bool_or(seen.id IS NULL OR shared_id.id IS NOT NULL OR ambiguous_id)
                        OVER (PARTITION BY aggregate_type, aggregate_id ORDER BY %s) AS after_gap
                FROM queued LEFT JOIN seen USING (id) LEFT JOIN latest USING (id) LEFT JOIN pg_temp.shared_id USING (id)
                WHERE coalesce(aggregate_id, '') IN (SELECT coalesce(aggregate_id, '') FROM pg_temp.known_row)),
            removed AS (DELETE FROM queued USING event WHERE queued.id = event.id AND delivered AND NOT after_gap RETURNING reason)
            SELECT reason, count(*) FROM removed GROUP BY reason""".formatted(RowOrder.COLUMNS);

    private static final String FIND_KNOWN = """
            CREATE TEMPORARY TABLE known_row AS SELECT id, aggregate_id FROM queued WHERE id IN (SELECT id FROM pg_temp.evidence);
            ANALYZE pg_temp.known_row;
            CREATE TEMPORARY VIEW shared_id AS SELECT id FROM (%s) AS every_row GROUP BY id HAVING count(*) > 1""";

    private static final String DUPLICATES = """
            SELECT count(*) FROM queued WHERE EXISTS (SELECT FROM pg_temp.delivery WHERE id = queued.id AND replays >= queued.replays)""";

    /** Counts the missing events that a delivered one of their aggregate follows. Consumers that deduplicate get them late. */
    private static final String OVERTAKEN = """
            SELECT count(*) FROM (
                SELECT id, bool_or(delivered.id IS NOT NULL) OVER (PARTITION BY aggregate_type, aggregate_id ORDER BY %s) AS overtaken
                FROM queued LEFT JOIN (SELECT DISTINCT id FROM pg_temp.delivery) AS delivered USING (id)) AS event
            WHERE overtaken AND NOT EXISTS (
                SELECT FROM (SELECT id FROM pg_temp.evidence UNION ALL TABLE pg_temp.unproven_id UNION ALL TABLE pg_temp.removable_id) AS known
                WHERE known.id = event.id)""".formatted(RowOrder.NEWEST_FIRST);

    private static final String UNPROVEN =
            " FROM queued WHERE id IN (TABLE pg_temp.unproven_id EXCEPT SELECT id FROM pg_temp.evidence)";
    private static final String REUSED = "SELECT id FROM pg_temp.reused_id WHERE id IN (SELECT id FROM queued)";

    private final SelectionScope scope;
    private final Connection connection;
    private final ReplayQueue queue;
    private final Map<SkipReason, Long> skipped = new EnumMap<>(SkipReason.class);
    private final List<Skipped> letters = new ArrayList<>();

    /** {@code unqueued} counts the rows that the comparison has already skipped. */
    QueueReduction(SelectionScope scope, ReplayQueue queue, Map<SkipReason, Long> unqueued) {
        this.scope = scope;
        this.connection = scope.connection();
        this.queue = queue;
        unqueued.forEach(this::count);
    }

    /** Runs in the caller's transaction. Delivered rows are removed last, because only the rows that remain until then are gaps. */
    Selected run(RemovedRecords removed) throws SQLException {
        Sql.execute(connection, "CREATE TEMPORARY VIEW queued AS SELECT ctid AS at, * FROM " + queue.table());
        boolean reusable = scope.tables().stream().anyMatch(MappedTable::mayReuseIds);
        // The rows of a table with other ids were not looked up.
        if (reusable && scope.tables().stream().allMatch(table -> table.mayReuseIds() || table.hasUuids())) {
            Sql.execute(connection, FORGET_EARLIER_RECORDS);
        }
        HoldChanges holds = removeWithheld();
        addFiltered();
        RemovedCounts absent = removed.skip(scope, this::count);
        long unproven = reusable ? Sql.number(connection, "SELECT count(*)" + UNPROVEN) : 0;
        boolean skipsUnproven = unproven > 0 && removed.policy().mode() == AbsencePolicy.Mode.SKIP_UNCERTAIN;
        if (skipsUnproven) {
            count(SkipReason.UNCERTAIN, Sql.execute(connection, "DELETE" + UNPROVEN));
        }
        removeDelivered();
        ReusedIds reused = new ReusedIds();
        if (reusable) {
            Sql.forEach(connection, REUSED, row -> reused.add(row.getString("id")));
        }
        long duplicates = Sql.number(connection, DUPLICATES);
        long late = duplicates > 0 ? Sql.number(connection, OVERTAKEN) : 0;
        Selected selected = new Selected(
                queue,
                duplicates + (skipsUnproven ? 0 : unproven),
                new Account(skipped, reused, unproven, late),
                absent,
                letters,
                OlderRows.inQueue(scope),
                holds);
        Sql.execute(connection, "DROP VIEW pg_temp.queued");
        return selected;
    }

    /** Removes the events that wait for an operator, or that one has given up. */
    private HoldChanges removeWithheld() throws SQLException {
        queue.markDiscarded();
        removeMarked(SkipReason.DISCARDED);
        HeldRows holds = HeldRows.of(scope);
        HoldChanges changes = holds.settle();
        count(SkipReason.HELD, holds.removeFollowers());
        Sql.execute(connection, MARK_LETTERS, holds.areInUse());
        removeMarked(SkipReason.DEAD_LETTER);
        return changes;
    }

    private void removeMarked(SkipReason reason) throws SQLException {
        for (Skipped group : Skipped.remove(connection, queue)) {
            letters.add(group);
            count(reason, group.events());
        }
    }

    /**
     * Records the rows that a header filter drops, so that their absence from Kafka is not a gap. They are still replayed, so that
     * the filter itself decides and nothing can be lost.
     */
    private void addFiltered() throws SQLException {
        HeaderFilters filters = new HeaderFilters(scope.outbox().pipeline());
        String dropped =
                queue.ids(table -> "(" + filters.drops(table) + ") AND " + table.idAmong("SELECT id FROM queued"));
        Sql.execute(
                connection,
                "INSERT INTO pg_temp.evidence (id, kind) SELECT id, 'FILTERED' FROM (" + dropped + ") AS dropped");
    }

    private void removeDelivered() throws SQLException {
        Sql.execute(connection, FIND_KNOWN.formatted(queue.idsAmong("SELECT id FROM pg_temp.known_row")));
        Sql.counts(connection, REMOVE_DELIVERED).forEach((reason, rows) -> count(SkipReason.valueOf(reason), rows));
        Sql.execute(connection, "DELETE FROM pg_temp.settled_id WHERE id IN (SELECT id FROM queued)");
        // A view that outlived the transaction would keep maintenance from dropping a partition.
        Sql.execute(connection, "DROP TABLE pg_temp.known_row CASCADE");
    }

    private void count(SkipReason reason, long rows) {
        if (rows > 0) {
            skipped.merge(reason, rows, Long::sum);
        }
    }

    /** Evaluates Kafka's {@code Filter} with a {@code HasHeaderKey} predicate against rows, where the headers column alone decides. */
    record HeaderFilters(Pipeline pipeline) {
        private static final Set<String> FILTER = Set.of("Filter", "org.apache.kafka.connect.transforms.Filter");
        private static final Pattern KEEPS_HEADERS = Pattern.compile(
                "Filter|(Outbox|Regex|Timestamp)Router|(Cast|Flatten|(Extract|Hoist|Insert|Mask|Replace)Field)\\$(Key|Value)");

        /** The router sets or removes these headers itself. */
        private static final Pattern RESERVED =
                Pattern.compile("(?i)id|content-type|trace(parent|state)|baggage|(ce_|outbox\\.|__).*");

        /** The condition for the rows that a filter is known to drop. */
        String drops(MappedTable table) {
            List<String> conditions = new ArrayList<>(List.of("false"));
            boolean routed = false;
            for (String alias : pipeline.settings().list("transforms")) {
                ConnectorSettings transform = pipeline.settings().under("transforms." + alias + ".");
                if (!KEEPS_HEADERS.matcher(transform.plugin("type")).matches()) {
                    break;
                }
                if (routed && FILTER.contains(transform.text("type").orElse("")) && !transform.isReference("negate")) {
                    testedHeader(transform)
                            .filter(name -> comesFromColumn(name, table))
                            .ifPresent(name -> conditions.add(
                                    (transform.flag("negate", false) ? "%s -> %s IS NULL" : "%s ->> %s IS NOT NULL")
                                            .formatted(table.sql(ColumnRole.HEADERS), Sql.literal(name))));
                }
                routed |= alias.equals(table.router().alias());
            }
            return String.join(" OR ", conditions);
        }

        private Optional<String> testedHeader(ConnectorSettings transform) {
            return transform
                    .text("predicate")
                    .map(name -> pipeline.settings().under("predicates." + name + "."))
                    .filter(predicate -> predicate.plugin("type").equals("HasHeaderKey"))
                    .flatMap(predicate -> predicate.resolved("name", ""));
        }

        private static boolean comesFromColumn(String header, MappedTable table) {
            Router router = table.router();
            return table.find(ColumnRole.HEADERS)
                            .filter(column -> column.type().equals("jsonb"))
                            .isPresent()
                    && !RESERVED.matcher(header).matches()
                    && !header.equalsIgnoreCase(
                            router.options().text("event.type.header").orElse(""))
                    && router.placements().stream()
                            .noneMatch(placed -> placed.name().equalsIgnoreCase(header));
        }
    }
}
