package io.outboxcdc.relay.database;

import io.outboxcdc.sql.internal.task.Jdbc;
import io.outboxcdc.sql.internal.task.store.Home;
import org.apache.kafka.common.TopicPartition;

import java.sql.SQLException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

import static io.outboxcdc.sql.internal.task.store.SupportingTable.RELAY_TOPIC;

/**
 * The topics that each aggregate type was published to, in {@code outbox_relay_topic}. An entry is <em>lost</em> if Kafka no longer has
 * a topic with its id, or has truncated it. Any number of instances may use it at once.
 */
public record TopicRecord(Statements sql) {

    /** A topic, and the aggregate type of an event in it. */
    public record Route(String topic, String type) {}

    /** A lost topic, the aggregate types of its events, and when its latest loss was noticed. */
    public record Loss(String topic, List<String> types, long epochMillis) {}

    /** Compares an entry with a row named {@code event}. Types are truncated to fit the index. */
    static final String OF_EVENT = "entry.aggregate_type = left(coalesce(event.aggregate_type::text, ''), 255)";

    private static final String CLUSTER = "(SELECT coalesce(kafka_cluster, '') FROM {outbox_shard} WHERE shard = 0)";
    private static final String INTACT = "lost_at IS NULL AND kafka_cluster = " + CLUSTER;
    private static final String ROUTES = "unnest(?::text[], ?::text[]) AS event (topic, aggregate_type)";
    private static final String FOUND = "unnest(?::text[], ?::text[]) AS found (topic, id)";

    private static final String UNRECORDED = """
            SELECT topic FROM %s WHERE NOT EXISTS (SELECT FROM {outbox_relay_topic} AS entry
                WHERE entry.topic = event.topic AND %s AND %s)""".formatted(ROUTES, OF_EVENT, INTACT);

    private static final String ADD = """
            INSERT INTO {outbox_relay_topic} (topic, aggregate_type, topic_id, kafka_cluster)
            SELECT topic, left(aggregate_type, 255), id, %s FROM %s JOIN %s USING (topic) ORDER BY 1, 2
            ON CONFLICT DO NOTHING""".formatted(CLUSTER, ROUTES, FOUND);

    /** A loss is revoked if the id is back, since a broker's metadata can lag. Before Kafka 2.8, every topic has the id zero. */
    private static final String COMPARE = """
            UPDATE {outbox_relay_topic} AS entry SET lost_at = CASE WHEN lost_at IS NULL THEN now() END FROM %s
            WHERE found.topic = entry.topic AND topic_id = ANY (?::text[])
                AND (lost_at IS NULL) <> (id = topic_id OR id <> '' AND topic_id = repeat('A', 22))""".formatted(FOUND);

    private static final String ENDS = """
            SELECT concat_ws(' ', topic, key, max(value::bigint)) FROM {outbox_relay_topic}, jsonb_each_text(end_offsets)
            WHERE topic = ANY (?::text[]) AND %s GROUP BY topic, key""".formatted(INTACT);

    /**
     * Updates one entry of each topic. Shards lock them in the same order, and do not wait for the WAL: an offset that a crash
     * undoes is only too low.
     */
    private static final String ADVANCE = """
            WITH acked AS (SELECT * FROM unnest(?::text[], ?::text[], ?::text[]::bigint[]) AS acked (topic, part, next)),
            locked AS (
                SELECT topic, aggregate_type, topic_id FROM {outbox_relay_topic} WHERE %1$s AND (topic, aggregate_type) IN (
                    SELECT topic, min(aggregate_type) FROM {outbox_relay_topic}
                    WHERE %1$s AND topic IN (SELECT topic FROM acked) GROUP BY topic)
                ORDER BY 1, 2, 3 FOR UPDATE)
            UPDATE {outbox_relay_topic} AS entry SET end_offsets = end_offsets || (
                SELECT jsonb_object_agg(part, greatest(next, (end_offsets ->> part)::bigint)) FROM acked WHERE acked.topic = entry.topic)
            WHERE (topic, aggregate_type, topic_id) IN (TABLE locked) RETURNING set_config('synchronous_commit', 'off', true)""".formatted(INTACT);

    /** The id is changed, so that {@link #COMPARE} does not revoke the loss, and the topic can get a new entry. */
    private static final String TRUNCATED = """
            UPDATE {outbox_relay_topic} SET lost_at = now(), topic_id = topic_id || ' until ' || now()
            WHERE topic = ANY (?::text[]) AND %s""".formatted(INTACT);

    /** A loss ends when no row remains that was published before it. A row may have been sent then, and not be marked yet. */
    private static final String END_LOSSES = """
            DELETE FROM {outbox_relay_topic} AS entry WHERE lost_at IS NOT NULL AND NOT EXISTS (
                SELECT FROM {outbox} AS event WHERE %s AND coalesce(published_at, created_at) <= lost_at
                    AND NOT EXISTS (SELECT FROM {outbox_kept_row} WHERE event_id = event.id::text) OFFSET 0)""".formatted(OF_EVENT);

    private static final String LOSSES = """
            SELECT topic, array_agg(DISTINCT aggregate_type), (extract(epoch FROM max(lost_at)) * 1000)::bigint
            FROM %s WHERE lost_at IS NOT NULL GROUP BY topic ORDER BY topic""";

    /** The topics of those routes that have no entry, or only lost ones. */
    public Set<String> unrecorded(List<Route> routes) throws SQLException {
        return Set.copyOf(sql.run(UNRECORDED, topicsOf(routes), typesOf(routes)));
    }

    /** Records the routes to these topics, whose ids are given by name. */
    public void add(List<Route> routes, Map<String, String> ids) throws SQLException {
        sql.run(ADD, topicsOf(routes), typesOf(routes), array(ids.keySet()), array(ids.values()));
    }

    /** The recorded topics, each with an id. It first forgets the intact ones of a cluster that the outbox has moved away from. */
    public List<Map.Entry<String, String>> entries() throws SQLException {
        sql.run("DELETE FROM {outbox_relay_topic} WHERE lost_at IS NULL AND kafka_cluster <> " + CLUSTER);
        return sql.run("SELECT DISTINCT topic || ' ' || topic_id FROM {outbox_relay_topic}").stream()
                .map(row -> row.split(" ", 2))
                .map(topic -> Map.entry(topic[0], topic[1]))
                .toList();
    }

    /**
     * Updates which entries are lost.
     *
     * @param entries those that existed before Kafka was asked; its answer says nothing about newer ones
     * @param found Kafka's topic ids by name; empty text for a missing topic
     */
    public void compare(List<Map.Entry<String, String>> entries, Map<String, String> found) throws SQLException {
        List<String> names = entries.stream().map(Map.Entry::getKey).distinct().toList();
        sql.run(
                COMPARE,
                array(names),
                array(names.stream().map(name -> found.getOrDefault(name, "")).toList()),
                array(entries.stream().map(Map.Entry::getValue).toList()));
    }

    /** The offset after the last acknowledged record of each partition, in those of these topics that are not lost. */
    public Map<TopicPartition, Long> ends(Set<String> topics) throws SQLException {
        return sql.run(ENDS, (Object) array(topics)).stream()
                .map(row -> row.split(" ", 3))
                .collect(Collectors.toMap(
                        end -> new TopicPartition(end[0], Integer.parseInt(end[1])), end -> Long.parseLong(end[2])));
    }

    /** Raises the offsets that {@link #ends} returns. */
    public void advance(Map<TopicPartition, Long> ends) throws SQLException {
        sql.run(
                ADVANCE,
                ends.keySet().stream().map(TopicPartition::topic).toArray(String[]::new),
                ends.keySet().stream()
                        .map(each -> Integer.toString(each.partition()))
                        .toArray(String[]::new),
                ends.values().stream().map(String::valueOf).toArray(String[]::new));
    }

    /** Records that the topics of these partitions are lost. */
    public void markTruncated(Set<TopicPartition> partitions) throws SQLException {
        if (!partitions.isEmpty()) {
            sql.run(TRUNCATED, (Object)
                    partitions.stream().map(TopicPartition::topic).toArray(String[]::new));
        }
    }

    /** The losses that have not ended. It forgets the others. */
    public List<Loss> losses() throws SQLException {
        sql.run(END_LOSSES);
        return Jdbc.list(
                sql.connection(),
                LOSSES.formatted(table()),
                row -> new Loss(
                        row.getString(1), List.of((String[]) row.getArray(2).getArray()), row.getLong(3)));
    }

    /** The statement with which an operator gives up a lost topic's events. A topic's name needs no escaping. */
    public String giveUp(String topic) {
        return "DELETE FROM %s WHERE topic = '%s' AND lost_at IS NOT NULL;".formatted(table(), topic);
    }

    private String table() {
        return Home.own(sql.table()).sql(RELAY_TOPIC);
    }

    private static String[] topicsOf(List<Route> routes) {
        return routes.stream().map(Route::topic).toArray(String[]::new);
    }

    private static String[] typesOf(List<Route> routes) {
        return routes.stream().map(Route::type).toArray(String[]::new);
    }

    private static String[] array(Collection<String> values) {
        return values.toArray(String[]::new);
    }
}
