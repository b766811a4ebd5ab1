package io.outboxcdc.operations.redrive;

import io.outboxcdc.delivery.checkpoint.Checkpoints;
import io.outboxcdc.delivery.rule.Route;
import io.outboxcdc.delivery.rule.Routes;
import io.outboxcdc.delivery.topic.EventTopics;
import io.outboxcdc.operations.redrive.RedrivePlan.Fact;
import io.outboxcdc.pipeline.postgres.Sql;

import java.sql.SQLException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Adds to a redrive's plan what consumers have been sent since. {@link RedrivePlanner} describes the tables {@code plan},
 * {@code history} and {@code neighbour}, {@link SentRecords} the table {@code sent}, and {@link Routes#load} the table {@code route}.
 *
 * @param uncreatedTypes the aggregate types whose topics do not exist yet
 */
record PublishedEvents(LetterSource source, SentRecords sent, Set<String> uncreatedTypes) {
    /** If the row is gone or is being corrected, its topic is unknown, and only a UUID identifies the event. */
    private static final String MARK_IN_TOPIC = """
            UPDATE plan SET facts = facts || ?::text WHERE number IN (
                SELECT number FROM plan JOIN sent ON sent.id = plan.event LEFT JOIN route USING (target, aggregate_type)
                WHERE sent.is_uuid AND (plan.entry IS NULL OR plan.aggregate_type <> plan.original_type OR route.target IS NULL)
                    OR route.target IS NOT NULL AND (route.topics IS NULL OR sent.topic = ANY (route.topics))
                        AND (sent.is_uuid OR sent.record_key = plan.record_key))""";

    /** Whether a planned event's record or its successors may be outside the topics of its route; see {@link #MARK_IN_TOPIC}. */
    private static final String MAY_BE_ANYWHERE = """
            EXISTS (SELECT FROM plan LEFT JOIN route USING (target, aggregate_type)
                WHERE plan.entry IS NULL OR plan.aggregate_type IS DISTINCT FROM plan.original_type OR route.topics IS NULL)""";

    /** Whether a replay of a deleted row lacks its first record, which may be in another topic; see {@link #MARK_OVERTAKEN_BY_RECORD}. */
    private static final String REPLAY_WITHOUT_ORIGINAL = """
            EXISTS (SELECT id FROM sent WHERE replayed EXCEPT SELECT id FROM sent WHERE NOT replayed EXCEPT SELECT id FROM neighbour)""";

    private static final String MARK_UNROUTABLE = """
            UPDATE plan SET facts = facts || ?::text
            WHERE event_id = '' OR aggregate_id !~ '[^[:space:]]'
                OR NOT EXISTS (SELECT FROM route WHERE route.target = plan.target AND route.aggregate_type = plan.aggregate_type)""";

    /** Unlike records, rows include events that are still in the slot. An update changes a row's commit order, but not its creation time. */
    private static final String MARK_OVERTAKEN_BY_ROW = """
            WITH last AS (
                SELECT aggregate_type, aggregate_id,
                    max(origin) FILTER (WHERE published) AS origin,
                    max(rank) FILTER (WHERE origin IS NULL) AS rank,
                    max(written) FILTER (WHERE origin IS NULL) AS written
                FROM neighbour LEFT JOIN history ON history.target = neighbour.target AND history.event = neighbour.id
                WHERE neighbour.id <> ''
                GROUP BY aggregate_type, aggregate_id)
            UPDATE plan SET facts = facts || ?::text WHERE number IN (
                SELECT number FROM plan JOIN last USING (aggregate_type, aggregate_id) LEFT JOIN neighbour AS own USING (from_relid, place)
                WHERE last.origin > plan.origin OR last.rank > own.rank OR last.written > own.written)""";

    /**
     * Records include events whose rows were deleted. If neither capture times nor rows show the order, the other event counts as
     * later. The parameters are the fact, the uncreated types, and whether records have capture times.
     */
    private static final String MARK_OVERTAKEN_BY_RECORD = """
            WITH last AS (
                SELECT topic, record_key, max(origin) AS origin,
                    max(sent.millis) FILTER (WHERE origin IS NULL) AS millis,
                    max(sent.millis) FILTER (WHERE origin IS NULL AND neighbour.id IS NULL) AS millis_without_row
                FROM sent LEFT JOIN history ON history.event = sent.id AND history.published LEFT JOIN neighbour USING (id)
                WHERE NOT replayed OR neighbour.id IS NULL AND sent.id NOT IN (SELECT id FROM sent WHERE NOT replayed)
                GROUP BY topic, record_key)
            UPDATE plan SET facts = facts || ?::text WHERE number IN (
                SELECT number FROM plan JOIN route USING (target, aggregate_type) JOIN last USING (record_key)
                    LEFT JOIN neighbour AS own USING (from_relid, place)
                WHERE plan.aggregate_type <> ALL (?::text[]) AND (route.topics IS NULL OR last.topic = ANY (route.topics))
                    AND (last.origin > plan.origin
                        OR ?::boolean AND last.millis > plan.millis
                        OR plan.millis <= CASE WHEN own.rank IS NULL OR plan.repeated AND own.written IS NULL
                            THEN last.millis ELSE last.millis_without_row END))""";

    /** Reads the routes of the planned events, and their topics from the last of the checkpoints. Reads the other topics only if they can change the plan. */
    static PublishedEvents read(LetterSource source, Checkpoints start) throws SQLException {
        Set<String> existing = source.kafka().topics();
        List<Route> routes = new Routes(source.outbox(), source.topics(), existing, topic -> false)
                .load(
                        source.connection(),
                        source.tables(),
                        table -> "SELECT DISTINCT aggregate_type FROM plan WHERE target = "
                                + source.tables().indexOf(table));
        EventTopics names = source.topics().avoiding(source.kafka().offlineTopics());
        Map<Boolean, List<String>> byExpected = existing.stream()
                .filter(topic -> names.contains(topic) && !names.deadLetters().contains(topic))
                .filter(topic -> names.origin() != EventTopics.Origin.ANY
                        || routes.stream().anyMatch(route -> route.expects(topic)))
                .collect(Collectors.partitioningBy(topic -> routes.stream().anyMatch(route -> route.expects(topic))));

        SentRecords sent = new SentRecords(source);
        sent.load(byExpected.getOrDefault(true, List.of()), start);
        if (Sql.isTrue(source.connection(), MAY_BE_ANYWHERE + " OR " + REPLAY_WITHOUT_ORIGINAL)) {
            sent.load(byExpected.getOrDefault(false, List.of()), start);
        }
        return new PublishedEvents(source, sent, uncreatedTypes(source, routes, existing));
    }

    /** Marks the events that reached their topic in another way, such as a manual reinsert. */
    void markInTopic() throws SQLException {
        source.execute(MARK_IN_TOPIC, Fact.IN_TOPIC.name());
    }

    void markUnroutable() throws SQLException {
        source.execute(MARK_UNROUTABLE, Fact.UNROUTABLE.name());
    }

    /** Marks the events that a later one of their aggregate has overtaken. */
    void markOvertaken() throws SQLException {
        source.execute(MARK_OVERTAKEN_BY_ROW, Fact.OVERTAKEN.name());
        source.execute(
                MARK_OVERTAKEN_BY_RECORD,
                Fact.OVERTAKEN.name(),
                uncreatedTypes.toArray(String[]::new),
                sent.hasCaptureTimes());
    }

    /** No record overtakes the first event of a topic. Without the connector, the absent topic makes its route accept any other. */
    private static Set<String> uncreatedTypes(LetterSource source, List<Route> routes, Set<String> existing) {
        Set<String> types = new HashSet<>();
        routes.forEach(route -> types.add(route.type()));
        routes.stream()
                .filter(route -> !route.facts().isEmpty()
                        || route.topics().stream()
                                .anyMatch(topic -> topic.contains("*")
                                        || existing.contains(topic)
                                        || !source.topics().contains(topic)))
                .forEach(route -> types.remove(route.type()));
        return types;
    }
}
