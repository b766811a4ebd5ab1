package io.outboxcdc.operations.deploy;

import io.outboxcdc.pipeline.Problem;
import io.outboxcdc.pipeline.Reading;
import io.outboxcdc.pipeline.check.Checks;
import io.outboxcdc.pipeline.check.Facts;
import io.outboxcdc.pipeline.connect.reader.ConnectorFacts;
import io.outboxcdc.pipeline.kafka.KafkaClients;
import io.outboxcdc.pipeline.kafka.KafkaCluster;
import io.outboxcdc.pipeline.kafka.KafkaClusterReader;
import io.outboxcdc.pipeline.kafka.KafkaFailure;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.pipeline.postgres.catalog.Catalog;
import io.outboxcdc.pipeline.postgres.catalog.CatalogReader;
import io.outboxcdc.pipeline.postgres.catalog.CatalogTable;
import org.apache.kafka.common.KafkaException;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.function.Supplier;

/**
 * What {@code deploy} and {@code doctor} know of one connector's pipeline. Each server is read once, and the checks work on the result.
 *
 * @param pipeline the settings that are checked, which may differ from those that are deployed
 * @param connectors all connectors of the Connect cluster
 * @param session for the checks that need more of the database than its catalog
 */
public record Snapshot(
        DeploymentRequest request,
        Pipeline pipeline,
        List<ConnectorFacts> connectors,
        Reading<Catalog> database,
        Reading<KafkaCluster> kafka,
        CheckSession session) {

    /** Reads the database and Kafka, as far as the request names them. */
    public static Snapshot take(
            DeploymentRequest request,
            Pipeline pipeline,
            List<ConnectorFacts> connectors,
            Supplier<Optional<Boolean>> exactlyOnceWorkers,
            CheckSession session)
            throws InterruptedException {
        Reading<Catalog> database = session.reading(connection -> new CatalogReader(connection).read(pipeline));
        Reading<KafkaCluster> kafka = request.kafka().isPresent()
                ? readKafka(request.kafka().get(), pipeline).map(cluster -> cluster.withWorkers(exactlyOnceWorkers))
                : Reading.unknown("no brokers were given");
        return new Snapshot(request, pipeline, connectors, database, kafka, session);
    }

    static Reading<KafkaCluster> readKafka(Properties client, Pipeline pipeline) throws InterruptedException {
        try {
            // An admin client reports a missing TLS setting only as the death of its thread.
            KafkaClients.check(client);
            return Reading.known(KafkaClusterReader.read(client, List.of(pipeline)));
        } catch (KafkaException e) {
            return Reading.failed(KafkaFailure.problem(client, e));
        }
    }

    /** The servers that could not be read, and what the checks find that need no worker. */
    public List<Problem> problems() {
        List<Problem> problems = new ArrayList<>(ofServers());
        problems.addAll(Checks.run(pipeline, new Facts(request.name(), connectors, database.value(), kafka.value())));
        return problems;
    }

    /** The part of {@link #problems} that also applies while the connector's settings are unknown. */
    public List<Problem> ofServers() {
        List<Problem> problems = new ArrayList<>(DatabaseChecks.run(this));
        database.problem().ifPresent(problems::add);
        kafka.problem().ifPresent(problems::add);
        return problems;
    }

    /** Runs a check if the catalog could be read. Otherwise {@link #problems} says why not. */
    public List<Problem> inDatabase(CheckSession.Query<List<Problem>> check) {
        return database.value().isPresent() ? session.check(check) : List.of();
    }

    /** The connector as it is deployed now. */
    Optional<ConnectorFacts> deployed() {
        return connectors.stream()
                .filter(found -> found.name().equals(request.name()))
                .findFirst();
    }

    /** The outboxes, or none if they are unknown. */
    public List<CatalogTable> tables() {
        return database.value().map(Catalog::tables).orElse(List.of());
    }
}
