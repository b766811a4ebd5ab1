package io.outboxcdc.relay.database;

import java.sql.SQLException;
import java.util.Optional;

/** The Kafka cluster that an outbox's events go to, as its database records it. */
public record ClusterRecord(Statements sql) {

    /** Registering a slot again voids its receipt. */
    private static final String RECEIPT = """
            SELECT receipt ->> 'cluster' FROM {outbox_slot}
            WHERE delivered_at > registered_at AND receipt ->> 'cluster' <> '' ORDER BY delivered_at DESC LIMIT 1""";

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
        sql.run("UPDATE {outbox_shard} SET kafka_cluster = ? WHERE shard = 0 AND kafka_cluster IS NULL", offered);
        return recorded().orElse(offered);
    }

    /** The statement with which an operator records a deliberate move. */
    public String moveTo(String cluster) {
        return "UPDATE %s SET kafka_cluster = '%s';"
                .formatted(sql.table().related("shard").sql(), cluster.replace("'", "''"));
    }

    private Optional<String> recorded() throws SQLException {
        return first("SELECT kafka_cluster FROM {outbox_shard} WHERE shard = 0 AND kafka_cluster IS NOT NULL");
    }

    private Optional<String> first(String query) throws SQLException {
        return sql.run(query).stream().findFirst();
    }
}
