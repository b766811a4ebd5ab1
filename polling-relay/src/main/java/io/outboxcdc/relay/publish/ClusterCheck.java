package io.outboxcdc.relay.publish;

import io.outboxcdc.relay.database.ClusterRecord;
import io.outboxcdc.relay.database.Statements;
import org.apache.kafka.clients.CommonClientConfigs;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeClusterOptions;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.InterruptException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.sql.SQLException;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutionException;

/** Compares the relay's Kafka cluster with the one that the outbox's events go to. Thread-safe. */
public final class ClusterCheck {

    private static final Logger LOG = LoggerFactory.getLogger(ClusterCheck.class);
    private static final int BRIEF_MILLIS = 5_000;

    private final ClientSettings settings;

    /** The id in Kafka's last answer; empty until there is one. */
    private volatile String lastId = "";

    public ClusterCheck(ClientSettings settings) {
        this.settings = settings;
    }

    /** Asks Kafka for its id, and keeps the previous one if it does not answer within seconds. */
    public void refresh() {
        try {
            ask(new DescribeClusterOptions().timeoutMs(BRIEF_MILLIS));
        } catch (KafkaException e) {
            LOG.warn("Cannot identify the Kafka cluster yet: {}", e.getMessage());
        }
    }

    /** Compares Kafka's last answer with the database's record, which it creates if there is none. Returns any mismatch. */
    public Optional<String> compare(Statements sql) throws SQLException {
        return compare(sql, lastId);
    }

    /**
     * Asks Kafka, and compares its answer. Call it before creating a producer, which would fence that of another environment.
     *
     * @throws KafkaException if Kafka is unavailable, or is another cluster
     */
    public void require(Statements sql) throws SQLException {
        Optional<String> mismatch = compare(sql, ask(new DescribeClusterOptions()));
        if (mismatch.isPresent()) {
            throw new KafkaException(mismatch.get());
        }
    }

    private Optional<String> compare(Statements sql, String id) throws SQLException {
        ClusterRecord record = new ClusterRecord(sql);
        String recorded = id.isEmpty() ? id : record.claim(id);
        if (recorded.equals(id)) {
            return Optional.empty();
        }
        String servers = settings.given().get(CommonClientConfigs.BOOTSTRAP_SERVERS_CONFIG);
        return Optional.of("kafka.bootstrap.servers (" + servers + ") leads to Kafka cluster " + id
                + ", but the events of " + sql.table() + " go to cluster " + recorded
                + ". Correct that setting or jdbc.url. If you have moved the pipeline or recreated its broker, stop"
                + " every relay and run this as the outbox's owner: " + record.moveTo(id)
                + " See docs/how-to/recover-from-kafka-data-loss.md#move-to-another-kafka-cluster");
    }

    /** Uses a new client, because an older one stays with its brokers after the bootstrap address has moved to others. */
    private String ask(DescribeClusterOptions options) {
        Admin admin = Admin.create(settings.admin());
        try {
            String id = Objects.requireNonNullElse(
                    admin.describeCluster(options).clusterId().get(), "");
            lastId = id;
            return id;
        } catch (ExecutionException e) {
            throw e.getCause() instanceof KafkaException cause ? cause : new KafkaException(e);
        } catch (InterruptedException e) {
            throw new InterruptException(e);
        } finally {
            admin.close(Duration.ZERO);
        }
    }
}
