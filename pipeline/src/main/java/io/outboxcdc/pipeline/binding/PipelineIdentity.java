package io.outboxcdc.pipeline.binding;

import io.outboxcdc.pipeline.binding.Misdirection.Kind;
import io.outboxcdc.pipeline.connect.WorkerAnswer;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.sql.TableName;
import io.outboxcdc.sql.internal.task.ServerIdentity;
import org.apache.kafka.clients.admin.AdminClientConfig;

import java.net.URI;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Collections;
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
            Connection connection, List<String> slots, List<TableName> tables, Map<?, ?> client) throws SQLException {
        return RecordedCluster.read(connection, slots, tables)
                .flatMap(recorded ->
                        FoundCluster.ask(client, recorded).flatMap(found -> ofKafka(recorded, found, client)));
    }

    /** A container image can give every cluster the same id, so the cluster must also have one of the recorded topic ids. */
    public static Optional<Misdirection> ofKafka(RecordedCluster recorded, FoundCluster found, Map<?, ?> client) {
        String clusterId = found.id();
        boolean lacksTopics = clusterId.equals(recorded.ids().get(0))
                && !recorded.topics().isEmpty()
                && found.absentTopicIds().containsAll(recorded.topics().values());
        if (recorded.ids().contains(clusterId) && !lacksTopics) {
            return Optional.empty();
        }
        String own = lacksTopics
                ? "a cluster of that id whose topics, such as "
                        + Collections.max(recorded.topics().keySet()) + ", are missing here or have other ids"
                : "cluster " + recorded.ids().get(0);
        return Optional.of(new Misdirection(
                Kind.KAFKA,
                "this is not the pipeline's Kafka: " + client.get(AdminClientConfig.BOOTSTRAP_SERVERS_CONFIG)
                        + " is cluster " + clusterId + ", but the events of " + recorded.subject() + " go to " + own,
                "Check --bootstrap-servers and --jdbc-url, or those settings in the configuration file."
                        + " Only if you have moved the pipeline or recreated its broker or topics, run this as the outbox's owner: "
                        + recorded.recordMove().replace(RecordedCluster.NEW_ID, Sql.literal(clusterId))
                        + " See docs/how-to/recover-and-fail-over.md#move-to-another-kafka-cluster."));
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
}
