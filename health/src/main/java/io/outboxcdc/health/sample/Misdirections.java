package io.outboxcdc.health.sample;

import io.outboxcdc.health.sample.HealthSample.ClusterStatus;
import io.outboxcdc.pipeline.Reading;
import io.outboxcdc.pipeline.binding.Misdirection;
import io.outboxcdc.pipeline.connect.reader.ConnectorFacts;
import io.outboxcdc.pipeline.model.ExpectedSlot.ConnectorRef;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** The monitored connectors that read another database, and those for which the monitor has another Kafka cluster. */
record Misdirections(Map<ConnectorRef, Misdirection> connectors, Map<ConnectorRef, Misdirection> kafka) {

    static final Misdirections NONE = new Misdirections(Map.of(), Map.of());

    List<Misdirection> all() {
        return Stream.concat(connectors.values().stream(), kafka.values().stream())
                .distinct()
                .toList();
    }

    /** Removes another environment's facts. A source that serves no monitored pipeline counts as unreadable, which has an alert. */
    ClusterStatus hideFrom(ClusterStatus cluster) {
        return new ClusterStatus(
                cluster.name(),
                unlessAllAreIn(connectors, cluster, cluster.reading().map(all -> own(cluster, all))),
                own(cluster, cluster.lastKnown()),
                cluster.watched().stream().filter(name -> isOwn(cluster, name)).toList(),
                cluster.kafka().map(topics -> unlessAllAreIn(kafka, cluster, topics)),
                cluster.lags());
    }

    /** Makes Connect count as unreadable, for a monitor that sees none of its pipelines. */
    static ClusterStatus unusable(ClusterStatus cluster, Misdirection reason) {
        return new ClusterStatus(
                cluster.name(),
                Reading.unknown(reason.message()),
                Map.of(),
                List.of(),
                cluster.kafka(),
                cluster.lags());
    }

    private Map<String, ConnectorFacts> own(ClusterStatus cluster, Map<String, ConnectorFacts> all) {
        Map<String, ConnectorFacts> own = new HashMap<>(all);
        own.keySet().removeIf(name -> !isOwn(cluster, name));
        return own;
    }

    private boolean isOwn(ClusterStatus cluster, String connector) {
        return !connectors.containsKey(new ConnectorRef(cluster.name(), connector));
    }

    private static <T> Reading<T> unlessAllAreIn(
            Map<ConnectorRef, Misdirection> found, ClusterStatus cluster, Reading<T> reading) {
        List<Optional<Misdirection>> each = cluster.watched().stream()
                .map(name -> Optional.ofNullable(found.get(new ConnectorRef(cluster.name(), name))))
                .toList();
        return each.isEmpty() || each.contains(Optional.empty())
                ? reading
                : Reading.unknown(each.get(0).orElseThrow().message());
    }
}
