package io.outboxcdc.pipeline.binding;

import io.outboxcdc.pipeline.binding.Misdirection.Kind;
import io.outboxcdc.pipeline.connect.WorkerAnswer;
import io.outboxcdc.pipeline.kafka.KafkaClients;
import io.outboxcdc.pipeline.model.TableId;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.sql.internal.task.ServerIdentity;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.common.KafkaException;

import java.net.URI;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Compares a Kafka cluster and a connector with a database. Without a record or an answer, it finds no misdirection. */
public final class PipelineIdentity {

    /** For each question to Kafka or a worker. */
    public static final Duration TIMEOUT = Duration.ofSeconds(10);

    private PipelineIdentity() {}

    /** Asks Kafka only if the database has a record. */
    public static Optional<Misdirection> ofKafka(
            Connection connection, List<String> slots, List<TableId> tables, Map<?, ?> client) throws SQLException {
        return RecordedCluster.read(connection, slots, tables)
                .flatMap(recorded -> clusterId(client).flatMap(id -> ofKafka(recorded, id, client)));
    }

    public static Optional<Misdirection> ofKafka(RecordedCluster recorded, String clusterId, Map<?, ?> client) {
        if (recorded.ids().contains(clusterId)) {
            return Optional.empty();
        }
        return Optional.of(new Misdirection(
                Kind.KAFKA,
                "this is not the pipeline's Kafka: " + client.get(AdminClientConfig.BOOTSTRAP_SERVERS_CONFIG)
                        + " is cluster " + clusterId + ", but the events of " + recorded.subject() + " go to cluster "
                        + recorded.ids().get(0),
                "Check --bootstrap-servers and --jdbc-url, or those settings in the configuration file."
                        + " Only if you have moved the pipeline or recreated its broker, run this as the outbox's owner: "
                        + recorded.recordMove().replace(RecordedCluster.NEW_ID, Sql.literal(clusterId))
                        + " See docs/how-to/recover-from-kafka-data-loss.md#move-to-another-kafka-cluster."));
    }

    /** A standby counts as its primary. */
    public static Optional<Misdirection> ofConnector(URI connect, WorkerAnswer answer, ServerIdentity own) {
        return answer.ignoringReplicasOf(own)
                .otherServer(own)
                .map(read -> new Misdirection(
                        Kind.CONNECTOR,
                        "connector " + answer.connector() + " at " + connect + " reads another "
                                + (read.started().equals(own.started()) ? "database" : "server")
                                + ": its worker logs in to " + read.describe() + ", but this is " + own.describe(),
                        "Check --connect-url and --jdbc-url, or those settings in the configuration file, and the name"
                                + " in --connector or OUTBOX_CONNECTOR. "
                                + WorkerAnswer.afterMove(answer.connector())));
    }

    /** Empty if Kafka does not answer. */
    public static Optional<String> clusterId(Map<?, ?> client) {
        try {
            Admin admin = Admin.create(KafkaClients.withTimeout(
                    KafkaClients.settings(client), KafkaClients.timeout(client).orElse(TIMEOUT)));
            try {
                // As the task records it, also for a broker that reports none.
                return KafkaClients.answer(admin.describeCluster().clusterId().thenApply(String::valueOf));
            } finally {
                admin.close(Duration.ZERO);
            }
        } catch (KafkaException e) {
            return Optional.empty();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Optional.empty();
        }
    }
}
