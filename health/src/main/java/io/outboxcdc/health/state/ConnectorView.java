package io.outboxcdc.health.state;

import io.outboxcdc.pipeline.Reading;
import io.outboxcdc.pipeline.connect.reader.ConnectorFacts;

import java.util.Map;
import java.util.Optional;

/** What the monitor sees of a slot's connector. */
public sealed interface ConnectorView {

    /** No Connect cluster is named for the slot. */
    record NotWatched() implements ConnectorView {}

    record Unreachable(Reading<?> failed) implements ConnectorView {}

    /** Connect answers, and has no such connector. */
    record Absent() implements ConnectorView {}

    record Deployed(ConnectorFacts connector) implements ConnectorView {}

    /** The view of one connector in a cluster's answer. */
    static ConnectorView of(Reading<Map<String, ConnectorFacts>> cluster, String name) {
        if (cluster.value().isEmpty()) {
            return new Unreachable(cluster);
        }
        return cluster.value()
                .map(all -> all.get(name))
                .<ConnectorView>map(Deployed::new)
                .orElse(new Absent());
    }

    default Optional<ConnectorFacts> facts() {
        return this instanceof Deployed(ConnectorFacts connector) ? Optional.of(connector) : Optional.empty();
    }

    default boolean isWatched() {
        return !(this instanceof NotWatched);
    }
}
