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

/**
 * Completes a configuration that names no slot with the slots of the database's outbox connectors.
 *
 * @param named the connector that the environment names
 */
record SlotDiscovery(Configuration given, Optional<String> named) {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    static SlotDiscovery of(Configuration given, Map<String, String> environment) {
        return new SlotDiscovery(
                given, Optional.ofNullable(environment.get("OUTBOX_CONNECTOR")).filter(name -> !name.isBlank()));
    }

    boolean applies() {
        return given.clusters().size() == 1
                && given.databases().size() == 1
                && !given.databases().get(0).slots().isEmpty();
    }

    /** Empty if Connect is unavailable, or has no such connector yet. */
    Optional<Configuration> find() {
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

    private List<ExpectedSlot> slots(DatabaseTarget database, ConnectTarget cluster) {
        ExpectedSlot assumed = database.slots().get(0);
        Map<String, ConnectorFacts> deployed = new ConnectReader(cluster.watching(Set.of()), TIMEOUT)
                .read()
                .value()
                .orElse(Map.of());
        List<ExpectedSlot> slots = new ArrayList<>();
        for (ConnectorFacts connector : connectors(database, deployed)) {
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

    private List<ConnectorFacts> connectors(DatabaseTarget database, Map<String, ConnectorFacts> deployed) {
        ExpectedSlot assumed = database.slots().get(0);
        String databaseName = database.address().database();
        Map<String, Pipeline> pipelines =
                deployed.values().stream().collect(Collectors.toMap(ConnectorFacts::name, ConnectorFacts::pipeline));
        String name = assumed.connector().map(ExpectedSlot.ConnectorRef::name).orElse("");
        if (name.equals(PipelineChoice.DEFAULT)) {
            name = PipelineChoice.readerOfDefaultSlot(pipelines, databaseName).orElse(name);
        }
        List<ConnectorFacts> found = new ArrayList<>(ConnectorFacts.withShards(deployed, name));
        if (assumed.kind() != ExpectedSlot.Kind.ASSUMED) {
            return found;
        }
        // The variable may be left over from outboxctl, so it only adds slots of this database.
        List<Optional<String>> slots =
                found.stream().map(connector -> connector.pipeline().slot()).toList();
        found.addAll(named.stream()
                .flatMap(each -> ConnectorFacts.withShards(deployed, each).stream())
                .filter(connector -> PipelineChoice.readsDatabase(connector.pipeline(), databaseName))
                .filter(connector -> !slots.contains(connector.pipeline().slot()))
                .toList());
        if (found.isEmpty()) {
            PipelineChoice.withRouter(pipelines, database.address())
                    .forEach(each -> found.addAll(ConnectorFacts.withShards(deployed, each)));
        }
        return found;
    }
}
