package io.outboxcdc.relay.database;

import io.outboxcdc.sql.internal.task.Receipt;
import io.outboxcdc.sql.internal.task.store.Home;

import java.sql.SQLException;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

import static io.outboxcdc.sql.internal.task.store.SupportingTable.SHARD;

/** The Kafka cluster that an outbox's events go to, as its database records it. */
public record ClusterRecord(Statements sql) {

    private static final String RECEIPT = """
            SELECT cluster FROM {outbox_slot} r, to_jsonb(r) j, jsonb_extract_path_text(%s, 'cluster') AS cluster
            WHERE cluster <> '' ORDER BY delivered_at DESC LIMIT 1""".formatted(Receipt.IF_VALID);

    /** As in a receipt, other text may follow a topic's id. */
    private static final String TOPICS =
            "jsonb_each_text(kafka_topics), split_part(value, ' ', 1) AS id WHERE id <> ''";

    /**
     * Returns the id of the outbox's cluster: the one that a relay has recorded, or else that of the connector's receipt, or else
     * {@code offered}. Of several relays that offer different clusters at once, only one succeeds.
     */
    public String claim(String offered) throws SQLException {
        Optional<String> known = recorded();
        if (known.isEmpty()) {
            known = first(RECEIPT).filter(cluster -> !cluster.equals(offered));
        }
        if (known.isPresent()) {
            return known.get();
        }
        sql.run(
                "UPDATE {outbox_shard} SET kafka_cluster = ?, kafka_topics = NULL WHERE shard = 0 AND kafka_cluster IS NULL",
                offered);
        return recorded().orElse(offered);
    }

    /** The ids of topics that the recorded cluster had, by name. */
    public Map<String, String> topics() throws SQLException {
        String query =
                "SELECT key || ' ' || id FROM {outbox_shard}, " + TOPICS + " AND shard = 0 AND kafka_cluster <> ''";
        return sql.run(query).stream()
                .map(row -> row.split(" ", 2))
                .collect(Collectors.toMap(topic -> topic[0], topic -> topic[1]));
    }

    /** Records this topic instead of the others, if there are none or the caller's cluster has one of them. */
    public void replaceTopics(Collection<String> idsInCluster, String name, String id) throws SQLException {
        sql.run(
                "UPDATE {outbox_shard} SET kafka_topics = jsonb_build_object(?::text, ?::text)"
                        + " WHERE shard = 0 AND (SELECT bool_or(id = ANY (?::text[])) FROM " + TOPICS
                        + ") IS NOT FALSE",
                name,
                id,
                idsInCluster.toArray(String[]::new));
    }

    /** The statement with which an operator records a deliberate move. */
    public String moveTo(String cluster) {
        return "UPDATE %s SET kafka_cluster = '%s', kafka_topics = NULL;"
                .formatted(Home.own(sql.table()).sql(SHARD), cluster.replace("'", "''"));
    }

    private Optional<String> recorded() throws SQLException {
        return first("SELECT kafka_cluster FROM {outbox_shard} WHERE shard = 0 AND kafka_cluster IS NOT NULL");
    }

    private Optional<String> first(String query) throws SQLException {
        return sql.run(query).stream().findFirst();
    }
}
