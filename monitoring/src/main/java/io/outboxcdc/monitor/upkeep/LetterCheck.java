package io.outboxcdc.monitor.upkeep;

import io.outboxcdc.admin.connect.ConnectClient;
import io.outboxcdc.admin.connect.ConnectRestException;
import io.outboxcdc.admin.deadletter.KeptRows;
import io.outboxcdc.admin.internal.read.ConnectTarget;
import io.outboxcdc.admin.internal.state.ExpectedSlot;
import io.outboxcdc.admin.model.Pipeline;
import io.outboxcdc.admin.model.Shard;
import io.outboxcdc.admin.model.TableId;
import io.outboxcdc.monitor.config.Configuration;
import org.apache.kafka.common.KafkaException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Reads the monitored connectors' dead letters before retention runs, so that it keeps their rows. */
record LetterCheck(Configuration configuration) {
    private static final Logger LOG = LoggerFactory.getLogger("slot-monitor.upkeep");
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(10);

    void run(Connection connection, String database, TableId outbox) throws SQLException {
        List<ExpectedSlot> slots = configuration.databases().stream()
                .filter(each -> each.name().equals(database))
                .flatMap(each -> each.slots().stream())
                .filter(slot -> slot.connector().isPresent())
                .toList();
        Set<String> pipelines = new HashSet<>();
        for (ExpectedSlot slot : slots) {
            ExpectedSlot.ConnectorRef connector = slot.connector().orElseThrow();
            for (ConnectTarget cluster : configuration.clusters()) {
                if (cluster.name().equals(connector.cluster())
                        && !cluster.kafka().isEmpty()
                        && pipelines.add(Shard.of(slot.slot()).base())) {
                    check(connection, outbox, cluster, connector.name());
                }
            }
        }
    }

    private static void check(Connection connection, TableId outbox, ConnectTarget cluster, String connector)
            throws SQLException {
        try {
            Optional<Pipeline> pipeline = new ConnectClient(
                            cluster.url(), cluster.user(), cluster.password(), CONNECT_TIMEOUT)
                    .config(connector)
                    .map(Pipeline::of)
                    .filter(found -> found.isOutbox(outbox));
            Optional<KeptRows> kept = KeptRows.of(connection, outbox, pipeline);
            if (pipeline.isPresent() && kept.isPresent()) {
                kept.get().update(cluster.kafka(), pipeline.get().deadLetterTopics(), pipeline);
            }
        } catch (ConnectRestException | KafkaException e) {
            // Maintenance continues, because writers need its partitions.
            LOG.warn(
                    "Cannot read the dead letters of connector {}, so rows that may have one are kept: {}",
                    connector,
                    e.getClass().getSimpleName());
        }
    }
}
