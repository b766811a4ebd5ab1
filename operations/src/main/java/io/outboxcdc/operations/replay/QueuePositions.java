package io.outboxcdc.operations.replay;

import io.outboxcdc.delivery.table.MappedTable;
import io.outboxcdc.pipeline.postgres.Sql;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Carries the original order between a {@link ReplayQueue} and the {@link RowOrigins} of its outboxes. */
final class QueuePositions {
    private static final String UNRECORDED = "replays > 0 AND restored IS NULL";

    /**
     * Estimates the original commit of a row that was replayed without its origin being recorded. Only its creation time is
     * known, so it is assigned to the commit of the row written before it.
     */
    private static final String ESTIMATE = """
            UPDATE %1$s SET first_xact = latest[2]::text::xid, committed = pg_xact_commit_timestamp(latest[2]::text::xid)
            FROM (SELECT ctid AS at, max(ARRAY[extract(epoch FROM committed), first_xact::text::numeric]) FILTER (WHERE committed > written)
                    OVER (PARTITION BY aggregate_type, aggregate_id ORDER BY written) AS latest FROM %1$s) AS earlier
            WHERE ctid = at AND %2$s AND written IS NOT NULL AND extract(epoch FROM committed) < latest[1]""";

    /**
     * Makes the estimated commit times of an aggregate follow its sequence. A row cannot have committed before the transaction of
     * a row with a lower number began. Each step back in creation time adds a microsecond, so that creation times break no tie wrongly.
     */
    private static final String FOLLOW_SEQUENCE = """
            WITH event AS (
                SELECT ctid AS at, aggregate_type, aggregate_id, serial, nth, committed,
                    coalesce(written, 'infinity') < lag(coalesce(written, 'infinity')) OVER %3$s AS steps_back FROM %1$s WHERE %2$s),
            stepped AS (SELECT *, count(*) FILTER (WHERE steps_back) OVER %3$s * interval '1 microsecond' AS steps FROM event),
            raised AS (SELECT at, committed, max(committed - steps) OVER %3$s + steps AS earliest FROM stepped)
            UPDATE %1$s SET committed = earliest FROM raised WHERE ctid = at AND raised.committed < earliest""";

    /**
     * Creation times order the rows of one commit, because a command number and a position can each mislead. A writer may set the
     * times itself, though. Where both of those contradict them, the times of that aggregate's rows are made equal. Only within a page
     * does the position order the rows of one statement.
     */
    private static final String IGNORE_OWN_TIMES = """
            WITH event AS (
                SELECT committed, aggregate_type, aggregate_id, row_time < lag(row_time) OVER inserts AND place > lag(place) OVER inserts
                    AND (nth > lag(nth) OVER inserts OR (place::text::point)[0] = ((lag(place) OVER inserts)::text::point)[0]) AS contradicted
                FROM %1$s WHERE %2$s
                WINDOW inserts AS (PARTITION BY committed, aggregate_id COLLATE "C", aggregate_type COLLATE "C", from_relid ORDER BY nth, place))
            UPDATE %1$s AS queued SET written = own.committed FROM (SELECT DISTINCT committed, aggregate_type, aggregate_id FROM event WHERE contradicted)
                AS own (committed, type, key)
            WHERE (queued.committed, aggregate_type, aggregate_id) = (own.committed, type, key) AND %2$s""";

    /** The relay's rows have the commit of their publication, and a sequence that orders them. */
    private static final String OF_FIRST_COMMIT =
            "restored IS NULL AND pg_xact_commit_timestamp(first_xact) IS NOT NULL AND nth < " + RowOrder.SEQ_OFFSET;

    private static final String OF_RELAY = "nth > " + RowOrder.SEQ_OFFSET;

    /** Whether an aggregate has rows of several transactions without a commit time. The first condition spares most rows a lookup. */
    private static final String SEVERAL_TRANSACTIONS = """
            EXISTS (SELECT FROM %s WHERE committed IS DISTINCT FROM commit_time AND %s AND (%s) IS NOT TRUE
                GROUP BY aggregate_type, aggregate_id HAVING count(DISTINCT first_xact::text) + count(*) - count(first_xact) > 1)""";

    private static final String BY_SEQUENCE = "(PARTITION BY aggregate_type, aggregate_id ORDER BY serial)";

    private final Connection connection;
    private final List<MappedTable> outboxes;
    private final String queue;
    private final boolean commitTimes;
    private final List<Optional<RowOrigins>> origins = new ArrayList<>();
    private final List<String> registrations = new ArrayList<>();
    private final List<InsertOrder> insertOrders = new ArrayList<>();

    QueuePositions(Connection connection, List<MappedTable> outboxes, String queue) throws SQLException {
        this.connection = connection;
        this.outboxes = outboxes;
        this.queue = queue;
        this.commitTimes = Sql.tracksCommitTimes(connection);
        for (MappedTable outbox : outboxes) {
            registrations.add(RowOrder.registrations(connection, outbox));
            insertOrders.add(InsertOrder.of(connection, outbox));
            origins.add(RowOrigins.of(connection, outbox));
        }
    }

    Optional<RowOrigins> origins(int target) {
        return origins.get(target);
    }

    RowOrder order(MappedTable outbox, boolean reduced) {
        int target = outboxes.indexOf(outbox);
        return new RowOrder(outbox, commitTimes, reduced, origins(target), registrations.get(target));
    }

    void restore() throws SQLException {
        for (int target = 0; target < outboxes.size(); target++) {
            Optional<RowOrigins> recorded = origins(target);
            if (recorded.isPresent()) {
                RowOrder order = order(outboxes.get(target), false);
                recorded.get().restore(connection, queue, target, order, insertOrders.get(target));
            }
        }
    }

    /** Corrects the times that would misplace a row among the others. Call {@link #restore} first. */
    void order() throws SQLException {
        if (commitTimes) {
            Sql.execute(connection, IGNORE_OWN_TIMES.formatted(queue, OF_FIRST_COMMIT));
        }
        if (commitTimes && Sql.isTrue(connection, "EXISTS (SELECT FROM " + queue + " WHERE " + UNRECORDED + ")")) {
            Sql.execute(connection, ESTIMATE.formatted(queue, UNRECORDED));
        }
        for (MappedTable outbox : outboxes) {
            if (insertOrder(outbox).isNumbered() && outbox.time().isPresent()) {
                Sql.execute(connection, FOLLOW_SEQUENCE.formatted(queue, lacksCommitTime(outbox), BY_SEQUENCE));
            }
            if (outbox.hasRelayColumns()) {
                // The relay has updated these rows, so their commit time is that of their publication.
                String numbered = OF_RELAY + " AND target = " + outboxes.indexOf(outbox);
                Sql.execute(
                        connection,
                        "UPDATE " + queue + " SET committed = coalesce(written, '-infinity'), serial = NULL WHERE "
                                + numbered);
                Sql.execute(connection, FOLLOW_SEQUENCE.formatted(queue, numbered, "(ORDER BY nth)"));
            }
        }
    }

    InsertOrder insertOrder(MappedTable outbox) {
        return insertOrders.get(outboxes.indexOf(outbox));
    }

    List<InsertOrder> ordersWithoutCommitTime() throws SQLException {
        List<InsertOrder> used = new ArrayList<>();
        for (MappedTable outbox : outboxes) {
            if (Sql.isTrue(connection, SEVERAL_TRANSACTIONS.formatted(queue, lacksCommitTime(outbox), OF_RELAY))) {
                used.add(insertOrder(outbox));
            }
        }
        return used;
    }

    private String lacksCommitTime(MappedTable outbox) {
        return "target = " + outboxes.indexOf(outbox) + " AND "
                + order(outbox, false).timeOf("first_xact") + " IS NULL";
    }

    void save() throws SQLException {
        for (int target = 0; target < outboxes.size(); target++) {
            if (origins(target).isPresent()) {
                Sql.execute(
                        connection,
                        origins(target)
                                .get()
                                .save(
                                        "DISTINCT ON (row_key) row_key",
                                        " FROM " + queue + " AS event WHERE restored IS NULL AND target = ?"),
                        target);
            }
        }
    }
}
