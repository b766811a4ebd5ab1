package io.outboxcdc.pipeline.postgres.table;

import io.outboxcdc.pipeline.model.Shard;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.sql.TableName;
import io.outboxcdc.sql.internal.task.ShardNames;
import io.outboxcdc.sql.internal.task.store.Home;
import io.outboxcdc.sql.internal.task.store.OutboxStore;
import io.outboxcdc.sql.internal.task.store.StoredTable;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;

import static io.outboxcdc.sql.internal.task.store.SupportingTable.HELD;
import static io.outboxcdc.sql.internal.task.store.SupportingTable.WAITING;

/** The outboxes of a pipeline that have the tables of {@code 55_holds.sql}. */
public record HoldTables(List<Home> homes) {

    private static final String LIST = """
            SELECT aggregate_id, coalesce(string_agg(DISTINCT nullif(aggregate_type, ''), ', '), ''),
                coalesce((array_agg(event_id ORDER BY place) FILTER (WHERE reason IS NOT NULL))[1], ''),
                coalesce((array_agg(reason ORDER BY place) FILTER (WHERE reason IS NOT NULL))[1], ''),
                min(held_at), count(*) FILTER (WHERE reason IS NULL),
                coalesce((array_agg(event_id ORDER BY place) FILTER (WHERE reason IS NULL))[1:%d], '{}')
            FROM %s AS waiting WHERE NOT releasing AND aggregate_id = coalesce(?::text, aggregate_id)
            GROUP BY aggregate_id, held_type ORDER BY min(held_at), aggregate_id, held_type LIMIT ? OFFSET ?""";
    private static final String COUNT = """
            SELECT count(*), coalesce(sum(events), 0) FROM (
                SELECT count(*) FILTER (WHERE reason IS NULL) AS events FROM %s AS waiting WHERE NOT releasing GROUP BY aggregate_id, held_type) AS held""";

    /** Adds {@code held_type}, which identifies a held aggregate together with its id. It is empty if a dead letter holds all types. */
    private static final String BY_AGGREGATE = """
            (SELECT *, CASE WHEN bool_or(aggregate_type = '' AND reason IS NOT NULL) OVER (PARTITION BY aggregate_id)
                THEN '' ELSE aggregate_type END AS held_type FROM %s AS waiting)""";

    /**
     * Finds the outboxes that have hold tables. Tables that the role cannot read are omitted if their size shows that they are
     * empty, unless {@code holds} requires them.
     */
    public static HoldTables of(Connection connection, Predicate<TableName> isOutbox, boolean holds)
            throws SQLException {
        return among(connection, OutboxStore.search(connection, WAITING), isOutbox, holds);
    }

    /** The same among known outboxes, without a scan of the catalog. */
    public static HoldTables of(Connection connection, Collection<TableName> outboxes, boolean holds)
            throws SQLException {
        List<String> views = outboxes.stream().map(WAITING::nameBeside).toList();
        return among(connection, OutboxStore.search(connection, WAITING, views), outboxes::contains, holds);
    }

    /** The same among views that the caller has looked up. */
    public static HoldTables among(
            Connection connection, List<StoredTable> views, Predicate<TableName> isOutbox, boolean holds)
            throws SQLException {
        List<Home> found = new ArrayList<>();
        for (StoredTable view : views) {
            TableName outbox = view.outbox(TableName::new);
            if (view.exists()
                    && isOutbox.test(outbox)
                    && (holds || view.isReadable() || OutboxStore.mayHaveRows(connection, outbox, HELD))) {
                found.add(view.home());
            }
        }
        return new HoldTables(List.copyOf(found));
    }

    public List<TableName> outboxes() {
        return homes.stream()
                .map(home -> new TableName(home.outbox().schema(), home.outbox().table()))
                .toList();
    }

    public boolean isEmpty() {
        return homes.isEmpty();
    }

    /** A condition on {@code slot_name} for the relay and all shards of these slots. */
    public static String ofSlots(List<String> slots) {
        return slots.stream()
                .map(slot -> "|" + Shard.of(slot).base() + "(" + ShardNames.SUFFIX + ")?")
                .collect(Collectors.collectingAndThen(
                        Collectors.joining("", "^(", ")$"), names -> "slot_name ~ " + Sql.literal(names)));
    }

    /** A subquery for these slots' rows of {@code outbox_waiting}, over all outboxes. There must be at least one outbox. */
    public String waiting(List<String> slots) {
        return homes.stream()
                .map(home -> "SELECT * FROM " + home.sql(WAITING) + " WHERE " + ofSlots(slots))
                .collect(Collectors.joining(" UNION ALL ", "(", ")"));
    }

    /** As {@link #waiting}, with the column of {@link #BY_AGGREGATE}. */
    public String byAggregate(List<String> slots) {
        return BY_AGGREGATE.formatted(waiting(slots));
    }

    /**
     * An aggregate whose events wait for a dead letter.
     *
     * @param letter the event id of its first dead letter
     * @param events the ids of the first waiting events, in order
     */
    public record Held(
            String id, String type, String letter, String reason, String since, long waiting, List<String> events) {}

    /** A page of the held aggregates, oldest first, each with up to {@code events} ids. {@code id} selects one. */
    public List<Held> list(
            Connection connection, List<String> slots, Optional<String> id, int events, int limit, long offset)
            throws SQLException {
        return isEmpty()
                ? List.of()
                : Sql.list(
                        connection,
                        LIST.formatted(events, byAggregate(slots)),
                        row -> new Held(
                                row.getString(1),
                                row.getString(2),
                                row.getString(3),
                                row.getString(4),
                                row.getTimestamp(5)
                                        .toInstant()
                                        .truncatedTo(ChronoUnit.SECONDS)
                                        .toString(),
                                row.getLong(6),
                                List.of((String[]) row.getArray(7).getArray())),
                        id.orElse(null),
                        limit,
                        offset);
    }

    public HeldCount count(Connection connection, List<String> slots) throws SQLException {
        return isEmpty()
                ? HeldCount.NONE
                : Sql.list(
                                connection,
                                COUNT.formatted(byAggregate(slots)),
                                row -> new HeldCount(row.getLong(1), row.getLong(2)))
                        .get(0);
    }
}
