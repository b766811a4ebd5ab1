package io.outboxcdc.monitor;

import io.outboxcdc.admin.internal.read.ConnectReader;
import io.outboxcdc.admin.internal.read.ConnectTarget;
import io.outboxcdc.admin.internal.state.ConnectorFacts;
import io.outboxcdc.admin.internal.state.ExpectedSlot;
import io.outboxcdc.admin.model.Pipeline;
import io.outboxcdc.health.internal.read.DatabaseTarget;
import io.outboxcdc.monitor.config.Configuration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Replaces the default slot of a configuration that names none with the slots of the default connector and its shards. */
final class SlotDiscovery {

    private static final Logger LOG = LoggerFactory.getLogger(SlotDiscovery.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private SlotDiscovery() {}

    static Configuration apply(Configuration given) {
        if (given.clusters().size() != 1
                || given.databases().size() != 1
                || given.databases().get(0).slots().isEmpty()) {
            return given;
        }
        DatabaseTarget database = given.databases().get(0);
        ConnectTarget cluster = given.clusters().get(0);
        List<ExpectedSlot> slots = slots(database.slots().get(0), cluster);
        if (slots.isEmpty()) {
            LOG.info(
                    "Kafka Connect did not provide the connector's slot name. Until the next start, only the default slot can be compared with its connector.");
            return given;
        }
        return new Configuration(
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
                given.secrets());
    }

    private static List<ExpectedSlot> slots(ExpectedSlot assumed, ConnectTarget cluster) {
        Map<String, ConnectorFacts> deployed = new ConnectReader(cluster.watching(Set.of()), TIMEOUT)
                .read()
                .value()
                .orElse(Map.of());
        String name = assumed.connector().map(ExpectedSlot.ConnectorRef::name).orElse("");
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
