package io.outboxcdc.operations.redrive;

import io.outboxcdc.admin.internal.jdbc.Sql;
import io.outboxcdc.admin.internal.state.Words;
import io.outboxcdc.admin.kafka.RecordText;
import io.outboxcdc.admin.kafka.TopicScanner.Range;
import io.outboxcdc.admin.model.ColumnRole;
import io.outboxcdc.operations.checkpoint.Checkpoints;
import io.outboxcdc.operations.delivery.DeliveryRule;
import io.outboxcdc.operations.delivery.Fact;
import io.outboxcdc.operations.delivery.Outcome;
import io.outboxcdc.operations.delivery.Route;
import io.outboxcdc.operations.delivery.Routes;
import io.outboxcdc.operations.topic.EventId;
import io.outboxcdc.operations.topic.EventTopics;
import io.outboxcdc.operations.topic.HeaderText;
import io.outboxcdc.operations.topic.IdFilter;
import io.outboxcdc.operations.topic.RecordTable;
import io.outboxcdc.operations.topic.RecordTable.Field;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;

import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;

import static java.nio.charset.StandardCharsets.UTF_8;

/** Compares the events of a {@link RedrivePlanner} with what consumers have been sent since. */
record PublishedEvents(LetterSource source) {

    private static final Duration CLOCK_SKEW = Duration.ofMinutes(10);

    /**
     * Events that reached their topic in another way, such as a manual reinsert. If the row is gone or is being corrected, that topic
     * is unknown, and only a UUID identifies the event.
     */
    static final String DELIVERED = """
            number IN (
                SELECT number FROM plan JOIN sent ON sent.id = plan.event LEFT JOIN route USING (target, aggregate_type) WHERE %s)""".formatted(DeliveryRule.is(
            Outcome.DELIVERED, Map.of(Fact.RECORD, """
                    CASE WHEN is_uuid AND (entry IS NULL OR aggregate_type <> original_type OR route.target IS NULL) THEN true
                    ELSE route.target IS NOT NULL AND %s AND (is_uuid OR sent.record_key = plan.record_key) END""".formatted(Routes.accepts("sent.topic")))));

    static final String HAS_ROUTE =
            "EXISTS (SELECT FROM route WHERE (target, aggregate_type) = (plan.target, plan.aggregate_type))";

    /**
     * Finds events that a later row of their aggregate has overtaken. Unlike records, rows include events that are still in the
     * slot. An update changes a row's commit order, but not its creation time.
     */
    static final String LATER_ROWS = """
            number IN (
                SELECT number FROM plan JOIN (
                    SELECT aggregate_type, aggregate_id, max(origin) FILTER (WHERE published) AS origin,
                        max(rank) FILTER (WHERE origin IS NULL) AS rank, max(written) FILTER (WHERE origin IS NULL) AS written
                    FROM neighbour LEFT JOIN history ON (history.target, event) = (neighbour.target, id) WHERE id <> '' GROUP BY 1, 2
                ) AS last USING (aggregate_type, aggregate_id) LEFT JOIN neighbour AS own USING (from_relid, place)
                WHERE last.origin > plan.origin OR last.rank > own.rank OR last.written > own.written)""";

    /**
     * Finds events that a later record of their aggregate has overtaken, even if its row was deleted. If neither capture times
     * nor rows show the order, the other event counts as later.
     */
    private static final String LATER_RECORDS = """
            number IN (
                SELECT number FROM plan JOIN route USING (target, aggregate_type) JOIN (
                    SELECT topic, record_key, max(origin) AS origin, max(sent.millis) FILTER (WHERE origin IS NULL) AS millis,
                        max(sent.millis) FILTER (WHERE origin IS NULL AND neighbour.id IS NULL) AS millis_without_row
                    FROM sent LEFT JOIN history ON event = sent.id AND published LEFT JOIN neighbour USING (id)
                    WHERE NOT replayed OR neighbour.id IS NULL AND sent.id NOT IN (SELECT id FROM sent WHERE NOT replayed) GROUP BY 1, 2
                ) AS last USING (record_key) LEFT JOIN neighbour AS own USING (from_relid, place)
                WHERE NOT route.uncreated AND %s AND (last.origin > plan.origin OR %s AND last.millis > plan.millis OR plan.millis <=
                    CASE WHEN own.rank IS NULL OR repeated AND own.written IS NULL THEN last.millis ELSE millis_without_row END))""";

    /** The record's key in hexadecimal, because it can be binary. */
    static String key(ConsumerRecord<?, ?> record) {
        return HexFormat.of().formatHex(RecordText.key(record).getBytes(UTF_8));
    }

    /** Fills {@code route} with the topics of the planned events, and {@code sent} with the records that may share an id or key with one. */
    void load(Checkpoints start) throws SQLException {
        Set<String> existing = source.kafka().topics();
        List<Route> routes = new Routes(source.outbox(), source.topics(), existing, topic -> false)
                .load(
                        source.connection(),
                        source.tables(),
                        table -> "SELECT DISTINCT aggregate_type FROM plan WHERE target = "
                                + source.tables().indexOf(table));
        IdFilter filter = idsAndKeys();
        long since = Sql.number(source.connection(), "SELECT min(millis) FROM plan") - CLOCK_SKEW.toMillis();
        EventTopics names = source.topics();
        markUncreated(routes, existing);
        List<String> topics = existing.stream()
                .filter(topic -> names.contains(topic) && !names.deadLetters().contains(topic))
                .filter(topic -> names.origin() != EventTopics.Origin.ANY
                        || routes.stream().anyMatch(route -> route.expects(topic)))
                .toList();
        boolean timed = hasCaptureTimes();
        Map<TopicPartition, Long> offsets = start.isEmpty() ? Map.of() : start.starts();
        List<Range> ranges = source.kafka().ranges(topics).stream()
                .map(range -> range.from(offsets.getOrDefault(range.partition(), 0L)))
                .toList();
        RecordTable sent = new RecordTable(
                source.connection(),
                "sent",
                List.of(
                        Field.of("topic", "text", ConsumerRecord::topic),
                        Field.of("record_key", "text", PublishedEvents::key),
                        Field.of("id", "text", HeaderText::id),
                        Field.of(
                                "is_uuid",
                                "boolean",
                                record -> EventId.parse(HeaderText.id(record)).isPresent()),
                        Field.of("millis", "bigint", record -> timed ? record.timestamp() : Long.MAX_VALUE),
                        Field.of(
                                "replayed",
                                "boolean",
                                record -> record.headers().lastHeader(HeaderText.REPLAY) != null)));
        sent.createIfAbsent();
        // One partition at a time, because this reader keeps the payloads of a fetch.
        for (Range range : timed ? source.log().since(ranges, Instant.ofEpochMilli(since)) : ranges) {
            sent.load(
                    source.log(),
                    List.of(range),
                    record -> filter.mayContain(HeaderText.id(record)) || filter.mayContain(key(record)),
                    read -> source.progress()
                            .say(Words.count(read, "published event") + " checked in " + range.partition()));
        }
        source.execute("ANALYZE sent");
    }

    /** No record overtakes the first event of a topic. Without the connector, the absent topic makes its route accept any other. */
    private void markUncreated(List<Route> routes, Set<String> existing) throws SQLException {
        Set<String> types = new HashSet<>();
        routes.forEach(route -> types.add(route.type()));
        routes.stream()
                .filter(route -> !route.facts().isEmpty()
                        || route.topics().stream()
                                .anyMatch(topic -> topic.contains("*")
                                        || existing.contains(topic)
                                        || !source.topics().contains(topic)))
                .forEach(route -> types.remove(route.type()));
        source.execute("ALTER TABLE route ADD uncreated boolean");
        Sql.execute(source.connection(), "UPDATE route SET uncreated = aggregate_type = ANY (?::text[])", (Object)
                types.toArray(String[]::new));
    }

    String laterRecords() {
        return LATER_RECORDS.formatted(Routes.accepts("last.topic"), hasCaptureTimes());
    }

    /**
     * Whether record timestamps are capture times. With a timestamp column, a record's time says nothing about when it was
     * published.
     */
    private boolean hasCaptureTimes() {
        return source.tables().stream()
                .allMatch(table -> table.find(ColumnRole.TIMESTAMP).isEmpty());
    }

    /** A fixed-size filter of the planned events' ids and keys. A false match only costs a row in {@code sent}. */
    private IdFilter idsAndKeys() throws SQLException {
        IdFilter filter = new IdFilter(1 << 26);
        // The driver streams rows only inside a transaction.
        source.connection().setAutoCommit(false);
        Sql.forEach(
                source.connection(),
                "SELECT unnest(ARRAY[event, record_key]) FROM plan",
                row -> filter.add(row.getString(1)));
        source.connection().setAutoCommit(true);
        return filter;
    }
}
