package io.outboxcdc.monitor.upkeep;

import io.outboxcdc.monitor.config.Configuration;
import io.outboxcdc.pipeline.connect.ConnectRestException;
import io.outboxcdc.pipeline.connect.reader.ConnectTarget;
import io.outboxcdc.pipeline.deadletter.KeptRows;
import io.outboxcdc.pipeline.model.ExpectedSlot;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.sql.TableName;
import org.apache.kafka.common.KafkaException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/** Reads the monitored connectors' dead letters before retention runs, so that it keeps their rows. */
record LetterCheck(Configuration configuration) {
    private static final Logger LOG = LoggerFactory.getLogger("slot-monitor.upkeep");

    void run(Connection connection, String database, TableName outbox) throws SQLException {
        Set<String> pipelines = new HashSet<>();
        for (ExpectedSlot slot : configuration.database(database).orElseThrow().slots()) {
            Optional<ConnectTarget> cluster = configuration.clusterWithKafka(slot);
            if (cluster.isPresent() && pipelines.add(slot.pipelineKey())) {
                check(connection, outbox, cluster.get(), slot);
            }
        }
    }

    private static void check(Connection connection, TableName outbox, ConnectTarget cluster, ExpectedSlot slot)
            throws SQLException {
        try {
            Optional<Pipeline> pipeline = cluster.deployed(slot).filter(found -> found.isOutbox(outbox));
            Optional<KeptRows> kept = KeptRows.of(connection, outbox, pipeline);
            if (pipeline.isPresent() && kept.isPresent()) {
                kept.get().update(cluster.kafka(), pipeline.get().deadLetterTopics(), pipeline);
            }
        } catch (ConnectRestException | KafkaException e) {
            // Maintenance continues, because writers need its partitions.
            LOG.warn(
                    "Cannot read the dead letters of connector {}, so rows that may have one are kept: {}",
                    slot.connector().orElseThrow().name(),
                    e.getClass().getSimpleName());
        }
    }
}
