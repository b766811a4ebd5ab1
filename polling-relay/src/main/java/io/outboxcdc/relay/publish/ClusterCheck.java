package io.outboxcdc.relay.publish;

import io.outboxcdc.relay.database.ClusterRecord;
import io.outboxcdc.relay.database.Statements;
import org.apache.kafka.clients.CommonClientConfigs;
import org.apache.kafka.common.KafkaException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.sql.SQLException;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Compares the relay's Kafka cluster with the one that the outbox's events go to. A container image can give every cluster the same
 * id, so it also compares the position topic's id, which is random. Thread-safe.
 */
public final class ClusterCheck {

    private static final Logger LOG = LoggerFactory.getLogger(ClusterCheck.class);
    private static final int BRIEF_MILLIS = 5_000;

    private final ClientSettings settings;
    private volatile ClusterIds last = ClusterIds.UNKNOWN;

    public ClusterCheck(ClientSettings settings) {
        this.settings = settings;
    }

    /** Asks Kafka, and returns whether it has answered within seconds. Otherwise its previous answer is kept. */
    public boolean refresh(Statements sql) throws SQLException {
        try {
            ask(new ClusterRecord(sql).topics().keySet(), BRIEF_MILLIS);
            return true;
        } catch (KafkaException e) {
            LOG.warn("Cannot identify the Kafka cluster yet: {}", e.getMessage());
            return false;
        }
    }

    /** Compares Kafka's last answer with the database's record, which it creates if there is none. Returns any mismatch. */
    public Optional<String> compare(Statements sql) throws SQLException {
        return compare(sql, last);
    }

    /**
     * Asks Kafka, compares its answer, and records the position topic. Call it before creating a producer, which would fence that of
     * another environment.
     *
     * @throws KafkaException if Kafka is unavailable, is another cluster, or cannot have that topic
     */
    public void require(Statements sql, Topics topics, String position) throws SQLException {
        ClusterRecord record = new ClusterRecord(sql);
        Set<String> recorded = record.topics().keySet();
        ClusterIds found = ask(recorded, null);
        requireMatch(sql, found);
        topics.problem(position, 0).ifPresent(problem -> {
            throw new KafkaException("Cannot publish without " + position + ": " + problem);
        });
        if (!recorded.equals(Set.of(position))) {
            ClusterIds own = ask(Set.of(position), null);
            String id = own.topics().getOrDefault(position, ClusterIds.MISSING);
            if (id.equals(ClusterIds.MISSING)) {
                throw new KafkaException("Topic " + position + " is not available yet");
            }
            record.replaceTopics(found.topics().values(), position, id);
            // A relay of another cluster may have been first.
            requireMatch(sql, own);
        }
    }

    /**
     * Asks the outbox's cluster for the ids of these topics, as in {@link ClusterIds#topics}.
     *
     * @throws KafkaException if Kafka does not answer within seconds, or is another cluster
     */
    Map<String, String> topicIds(Statements sql, Set<String> names) throws SQLException {
        Set<String> asked = new HashSet<>(names);
        asked.addAll(new ClusterRecord(sql).topics().keySet());
        ClusterIds found = ask(asked, BRIEF_MILLIS);
        requireMatch(sql, found);
        return found.topics();
    }

    private void requireMatch(Statements sql, ClusterIds found) throws SQLException {
        Optional<String> mismatch = compare(sql, found);
        if (mismatch.isPresent()) {
            throw new KafkaException(mismatch.get());
        }
    }

    private Optional<String> compare(Statements sql, ClusterIds found) throws SQLException {
        String id = found.cluster();
        if (id.isEmpty()) {
            return Optional.empty();
        }
        ClusterRecord record = new ClusterRecord(sql);
        String recorded = record.claim(id);
        Map<String, String> topics = record.topics();
        boolean sameId = recorded.equals(id);
        if (sameId && !found.lacksAll(topics)) {
            return Optional.empty();
        }
        String servers = settings.given().get(CommonClientConfigs.BOOTSTRAP_SERVERS_CONFIG);
        String own = sameId ? "a cluster of that id with the topics and topic ids " + topics : "cluster " + recorded;
        return Optional.of("kafka.bootstrap.servers (" + servers + ") leads to Kafka cluster " + id
                + ", but the events of " + sql.table() + " go to " + own
                + ". Correct that setting or jdbc.url. If you have moved the pipeline, recreated its broker or deleted"
                + " its position topic, stop every relay and run this as the outbox's owner: " + record.moveTo(id)
                + " See docs/how-to/recover-and-fail-over.md#move-to-another-kafka-cluster");
    }

    private ClusterIds ask(Set<String> topics, @Nullable Integer timeoutMillis) {
        ClusterIds found = ClusterIds.read(settings, topics, timeoutMillis);
        last = found;
        return found;
    }
}
