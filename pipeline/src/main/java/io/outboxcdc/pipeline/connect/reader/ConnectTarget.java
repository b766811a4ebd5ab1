package io.outboxcdc.pipeline.connect.reader;

import io.outboxcdc.pipeline.connect.ConnectClient;
import io.outboxcdc.pipeline.model.ExpectedSlot;
import io.outboxcdc.pipeline.model.Pipeline;

import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * A Connect cluster to read.
 *
 * @param connectors those whose offsets are read
 * @param kafka client settings; empty if Kafka is not monitored
 * @param groups the consumer groups whose lag is read
 * @param admission which of {@code connectors} are known to be the slots' own
 */
public record ConnectTarget(
        String name,
        URI url,
        Optional<String> user,
        Optional<String> password,
        Set<String> connectors,
        Map<String, String> kafka,
        List<String> groups,
        Admission admission) {

    public ConnectTarget(
            String name,
            URI url,
            Optional<String> user,
            Optional<String> password,
            Set<String> connectors,
            Map<String, String> kafka,
            List<String> groups) {
        this(name, url, user, password, connectors, kafka, groups, Admission.ALL);
    }

    /** The cluster of a slot's connector. */
    public static Optional<ConnectTarget> of(ExpectedSlot slot, List<ConnectTarget> clusters) {
        String name = slot.connector().map(ExpectedSlot.ConnectorRef::cluster).orElse("");
        return clusters.stream().filter(cluster -> cluster.name.equals(name)).findFirst();
    }

    /** Asks Connect for the pipeline of a slot's connector; empty if that is not deployed. */
    public Optional<Pipeline> deployed(ExpectedSlot slot) {
        return slot.connector()
                .filter(connector -> admission.admits(connector.name()))
                .flatMap(connector -> client(Duration.ofSeconds(10)).config(connector.name()))
                .map(Pipeline::of);
    }

    public ConnectClient client(Duration timeout) {
        return new ConnectClient(url, user, password, timeout);
    }

    /** A copy that reads the offsets of those connectors of these slots that run in this cluster. */
    public ConnectTarget watching(List<ExpectedSlot> slots) {
        return watching(slots.stream()
                .flatMap(slot -> slot.connector().stream())
                .filter(connector -> connector.cluster().equals(name))
                .map(ExpectedSlot.ConnectorRef::name)
                .collect(Collectors.toSet()));
    }

    public ConnectTarget watching(Set<String> names) {
        return new ConnectTarget(name, url, user, password, names, kafka, groups, admission);
    }

    public ConnectTarget admitting(Admission other) {
        return new ConnectTarget(name, url, user, password, connectors, kafka, groups, other);
    }

    @Override
    public String toString() {
        return "Connect cluster " + name + " at " + url;
    }
}
