package io.outboxcdc.pipeline.check;

import io.outboxcdc.pipeline.kafka.KafkaCluster;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.pipeline.postgres.catalog.Catalog;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * What is known about a pipeline's surroundings. Checks skip whatever is empty.
 *
 * @param name the connector's name
 * @param connectors all connectors of the Connect cluster
 */
public record Facts(String name, List<Connector> connectors, Optional<Catalog> database, Optional<KafkaCluster> kafka) {

    /**
     * A deployed connector.
     *
     * @param version of the plugin; empty text before Connect 4.1
     */
    public record Connector(
            String name,
            String state,
            String version,
            Pipeline pipeline,
            Optional<Boolean> deliveryGuard,
            Set<String> safeguardsOff) {

        /** A connector whose offset lists no safeguard as off. */
        public Connector(
                String name, String state, String version, Pipeline pipeline, Optional<Boolean> deliveryGuard) {
            this(name, state, version, pipeline, deliveryGuard, Set.of());
        }

        /** A connector whose offset does not say whether its task has a delivery guard. */
        public Connector(String name, String state, String version, Pipeline pipeline) {
            this(name, state, version, pipeline, Optional.empty());
        }
    }

    public static Facts none(String name) {
        return new Facts(name, List.of(), Optional.empty(), Optional.empty());
    }

    public Facts with(Catalog catalog) {
        return new Facts(name, connectors, Optional.of(catalog), kafka);
    }

    /** The connector as it is deployed now, which may differ from the pipeline being checked. */
    Optional<Connector> deployed() {
        return connectors.stream()
                .filter(connector -> connector.name().equals(name))
                .findFirst();
    }

    boolean isDeployedWith(Predicate<Pipeline> property) {
        return deployed().map(Connector::pipeline).filter(property).isPresent();
    }
}
