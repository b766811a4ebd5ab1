package io.outboxcdc.operations.replay;

import io.outboxcdc.delivery.table.MappedTable;
import io.outboxcdc.pipeline.model.ColumnRole;
import io.outboxcdc.pipeline.postgres.Sql;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.StringJoiner;

/**
 * Extends a replay with the later events of its aggregates, where a topic may be compacted. A replayed event would otherwise become
 * its key's last value. The selected events are in the temporary table {@code chosen}, and {@code followed} marks those of such topics.
 */
record LaterEvents(Connection connection) {

    /** A query for the aggregate types of the selected events. */
    static final String TYPES = "SELECT DISTINCT chosen_type FROM chosen";

    /** A query for their aggregate ids. */
    static final String KEYS = "SELECT chosen_key FROM chosen";

    private static final String SELECT =
            "SELECT DISTINCT coalesce(%s, '') AS chosen_id, %s AS chosen_type, %s AS chosen_key, true AS followed FROM %s AS event WHERE %s";

    /**
     * Keeps the selected rows and those that follow one. A row that this replay has already marked is replayed again after an earlier
     * one. It still has followers if it is not, because the replay may have been interrupted.
     */
    private static final String TRIM = """
            WITH ranked AS (
                SELECT event.ctid AS at, chosen_id IS NOT NULL AS selected,
                    bool_or(followed AND coalesce(refusal = 'ALREADY_REPLAYED', true)) OVER earlier AS follows,
                    bool_or(followed AND refusal IS NULL) OVER earlier AS follows_now
                FROM %1$s AS event LEFT JOIN chosen
                    ON (chosen_id, chosen_type, chosen_key) = (coalesce(id, ''), coalesce(aggregate_type, ''), coalesce(aggregate_id, ''))
                WINDOW earlier AS (PARTITION BY aggregate_type, aggregate_id ORDER BY %2$s)),
            again AS (UPDATE %1$s SET refusal = NULL FROM ranked WHERE ctid = at AND follows_now AND refusal = 'ALREADY_REPLAYED')
            DELETE FROM %1$s USING ranked WHERE ctid = at AND NOT selected AND follows IS NOT TRUE""";

    private static final String KEEP_PLANNED = """
            DELETE FROM chosen WHERE NOT followed OR NOT EXISTS (
                SELECT FROM planned WHERE number > ? AND (aggregate_type, aggregate_id) = (chosen_type, chosen_key))""";

    private static final String PENDING =
            "FROM %s AS event WHERE published_at IS NULL AND %s AND NOT EXISTS (SELECT FROM planned WHERE planned.id = event.id::text)";

    private static final Duration RELAY_WAIT = Duration.ofSeconds(5);
    private static final long POLL_MILLIS = 100;

    void choose(List<MappedTable> tables, ReplaySelection selection) throws SQLException {
        StringJoiner queries = new StringJoiner(" UNION ");
        for (EventTable source : EventTable.all(connection, tables)) {
            MappedTable table = source.outbox();
            queries.add(SELECT.formatted(
                    table.idText(), type(table), key(table), source.name(), selection.condition(table)));
        }
        Sql.execute(connection, "CREATE TEMPORARY TABLE chosen AS " + queries);
    }

    /** Exempts these aggregate types, and returns whether any selected event still needs its later ones. */
    boolean exempt(List<String> types) throws SQLException {
        Object names = types.toArray(String[]::new);
        Sql.execute(connection, "UPDATE chosen SET followed = false WHERE chosen_type = ANY (?)", names);
        Sql.execute(connection, "ANALYZE chosen");
        return Sql.isTrue(connection, "EXISTS (SELECT FROM chosen WHERE followed)");
    }

    /** Keeps only the aggregates that have a planned event after this number, and returns whether there are any. */
    boolean narrowToPlannedAfter(long number) throws SQLException {
        Sql.execute(connection, KEEP_PLANNED, number);
        return Sql.isTrue(connection, "EXISTS (SELECT FROM chosen)");
    }

    /** Waits until the relay has published the aggregates' new events, which cannot be replayed before. Returns false if it has not. */
    boolean awaitRelay(List<MappedTable> tables) throws SQLException, InterruptedException {
        long start = System.nanoTime();
        for (MappedTable table : tables.stream().filter(MappedTable::isRelayed).toList()) {
            String pending = PENDING.formatted(table.id().sql(), condition(table));
            long last = Sql.number(connection, "SELECT coalesce(max(seq), 0) " + pending);
            while (Sql.hasRows(connection, "SELECT " + pending + " AND seq <= ? LIMIT 1", last)) {
                connection.commit();
                if (System.nanoTime() - start > RELAY_WAIT.toNanos()) {
                    return false;
                }
                Thread.sleep(POLL_MILLIS);
            }
        }
        return true;
    }

    /** Selects all rows of the aggregates, for {@link #trim}. */
    static String condition(MappedTable table) {
        return "(%s, %s) IN (SELECT chosen_type, chosen_key FROM chosen)".formatted(type(table), key(table));
    }

    void trim(ReplayQueue queue) throws SQLException {
        Sql.execute(connection, TRIM.formatted(queue.table(), RowOrder.ORIGINAL));
    }

    /** How many planned events were not selected. */
    long count() throws SQLException {
        return Sql.number(
                connection,
                "SELECT count(*) FROM planned WHERE NOT EXISTS (SELECT FROM chosen WHERE chosen_id = coalesce(id, ''))");
    }

    private static String type(MappedTable table) {
        return "coalesce(" + table.text(ColumnRole.AGGREGATE_TYPE) + ", '')";
    }

    private static String key(MappedTable table) {
        return "coalesce(" + table.text(ColumnRole.KEY) + ", '')";
    }
}
