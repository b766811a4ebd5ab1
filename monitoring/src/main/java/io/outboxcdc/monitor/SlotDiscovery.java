package io.outboxcdc.monitor;

import io.outboxcdc.admin.internal.read.ConnectReader;
import io.outboxcdc.admin.internal.read.ConnectTarget;
import io.outboxcdc.admin.internal.state.ConnectorFacts;
import io.outboxcdc.admin.internal.state.ExpectedSlot;
import io.outboxcdc.admin.model.Pipeline;
import io.outboxcdc.health.internal.read.DatabaseTarget;
import io.outboxcdc.health.internal.verdict.PipelineChoice;
import io.outboxcdc.monitor.config.Configuration;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Completes a configuration that names no slot with the slots of the default connector, or with the connector of the default slot. */
final class SlotDiscovery {

    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private SlotDiscovery() {}

    static boolean appliesTo(Configuration given) {
        return given.clusters().size() == 1
                && given.databases().size() == 1
                && !given.databases().get(0).slots().isEmpty();
    }

    /** Empty if Connect is unavailable, or has no such connector yet. */
    static Optional<Configuration> find(Configuration given) {
        DatabaseTarget database = given.databases().get(0);
        ConnectTarget cluster = given.clusters().get(0);
        List<ExpectedSlot> slots = slots(database, cluster);
        if (slots.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(new Configuration(
                given.sampleInterval(),
                given.httpAddress(),
                given.httpPort(),
                given.httpToken(),
                given.stateFile(),
                List.of(database.watching(slots)),
                List.of(cluster.watching(slots)),
                given.thresholds(),
                given.alerts(),
                given.actions(),
                given.upkeeps(),
                given.audits(),
                given.secrets()));
    }

    private static List<ExpectedSlot> slots(DatabaseTarget database, ConnectTarget cluster) {
        ExpectedSlot assumed = database.slots().get(0);
        Map<String, ConnectorFacts> deployed = new ConnectReader(cluster.watching(Set.of()), TIMEOUT)
                .read()
                .value()
                .orElse(Map.of());
        String name = assumed.connector().map(ExpectedSlot.ConnectorRef::name).orElse("");
        if (name.equals(PipelineChoice.DEFAULT)) {
            Map<String, Pipeline> pipelines = deployed.values().stream()
                    .collect(Collectors.toMap(ConnectorFacts::name, ConnectorFacts::pipeline));
            name = PipelineChoice.readerOfDefaultSlot(
                            pipelines, database.address().database())
                    .orElse(name);
        }
        List<ExpectedSlot> slots = new ArrayList<>();
        for (ConnectorFacts connector : ConnectorFacts.withShards(deployed, name)) {
            Pipeline pipeline = connector.pipeline();
            pipeline.slot()
                    .ifPresent(slot -> slots.add(new ExpectedSlot(
                            assumed.database(),
                            slot,
                            pipeline.publication().orElse(assumed.publication()),
                            assumed.table(),
                            Optional.of(new ExpectedSlot.ConnectorRef(cluster.name(), connector.name())),
                            assumed.failoverRequired(),
                            Optional.of(pipeline),
                            assumed.accepted())));
        }
        return slots;
    }
}
