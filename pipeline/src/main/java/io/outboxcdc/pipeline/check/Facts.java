package io.outboxcdc.pipeline.check;

import io.outboxcdc.pipeline.connect.reader.ConnectorFacts;
import io.outboxcdc.pipeline.kafka.KafkaCluster;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.pipeline.postgres.catalog.Catalog;

import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * What is known about a pipeline's surroundings. Checks skip whatever is empty.
 *
 * @param name the connector's name
 * @param connectors all connectors of the Connect cluster
 */
public record Facts(
        String name, List<ConnectorFacts> connectors, Optional<Catalog> database, Optional<KafkaCluster> kafka) {

    public static Facts none(String name) {
        return new Facts(name, List.of(), Optional.empty(), Optional.empty());
    }

    public Facts with(Catalog catalog) {
        return new Facts(name, connectors, Optional.of(catalog), kafka);
    }

    /** The connector as it is deployed now, which may differ from the pipeline being checked. */
    Optional<ConnectorFacts> deployed() {
        return connectors.stream()
                .filter(connector -> connector.name().equals(name))
                .findFirst();
    }

    boolean isDeployedWith(Predicate<Pipeline> property) {
        return deployed().map(ConnectorFacts::pipeline).filter(property).isPresent();
    }
}
