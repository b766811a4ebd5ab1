package io.outboxcdc.monitor;

import io.outboxcdc.delivery.audit.Audit;
import io.outboxcdc.delivery.table.OutboxTables;
import io.outboxcdc.delivery.verify.AddressCheck;
import io.outboxcdc.delivery.verify.KafkaTopicLog;
import io.outboxcdc.health.read.DatabaseTarget;
import io.outboxcdc.health.sample.HealthSample;
import io.outboxcdc.health.state.AcceptedFilter;
import io.outboxcdc.monitor.config.Configuration;
import io.outboxcdc.pipeline.connect.ConnectRestException;
import io.outboxcdc.pipeline.connect.reader.ConnectTarget;
import io.outboxcdc.pipeline.model.ExpectedSlot;
import io.outboxcdc.pipeline.model.Pipeline;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/** Repeats the audit of one pipeline until its thread is interrupted. */
record AuditLoop(
        DatabaseTarget database,
        List<ExpectedSlot> shards,
        Configuration configuration,
        Duration interval,
        Supplier<HealthSample> healthSample) {

    private static final Logger LOG = LoggerFactory.getLogger("slot-monitor.audit");
    private static final Duration MAX_EXTENDED_PAUSE = Duration.ofMinutes(1);

    void run() {
        String name = shards.get(0).key();
        Audit audit = new Audit(database.address(), shards.get(0).slot(), Audit.SMALL_TABLE_BYTES);
        AuditLog log = new AuditLog(name, this::log);
        long begin = System.nanoTime();
        try {
            // A sample establishes that the connector reads this database.
            while (healthSample.get().databases().isEmpty()) {
                Thread.sleep(100);
            }
            while (true) {
                long started = System.nanoTime();
                attempt(audit, log, Duration.ofNanos(started - begin));
                // Slow rounds, such as scans of a table without an index, must not keep the database busy.
                long took = Duration.ofNanos(System.nanoTime() - started).toMillis();
                Thread.sleep(Math.max(interval.toMillis(), Math.min(took, MAX_EXTENDED_PAUSE.toMillis())));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Closing the monitor interrupts a round, which is no failure. */
    private void log(Level level, String message) {
        if (Thread.currentThread().isInterrupted()) {
            return;
        }
        if (level == Level.WARN) {
            LOG.warn(message);
        } else {
            LOG.info(message);
        }
    }

    /** Shards share their routing, so the configuration of any shard will do. */
    private void attempt(Audit audit, AuditLog log, Duration uptime) throws InterruptedException {
        try {
            for (ExpectedSlot shard : shards) {
                Optional<ConnectTarget> cluster = configuration.clusterWithKafka(shard);
                Optional<Pipeline> pipeline =
                        cluster.filter(found -> isSampled(shard)).flatMap(found -> found.deployed(shard));
                if (pipeline.isPresent()) {
                    round(audit, shard, pipeline.get(), cluster.orElseThrow());
                    log.succeeded();
                    return;
                }
            }
            log.lacksConnector("its connector is not deployed", uptime);
        } catch (ConnectRestException e) {
            log.lacksConnector(Audit.describe(e), uptime);
        } catch (SQLException | RuntimeException e) {
            log.failed(Audit.describe(e));
        }
    }

    private boolean isSampled(ExpectedSlot shard) {
        return shard.connector()
                .flatMap(connector -> healthSample
                        .get()
                        .cluster(connector.cluster())
                        .map(cluster -> cluster.lastKnown().get(connector.name())))
                .isPresent();
    }

    private void round(Audit audit, ExpectedSlot shard, Pipeline pipeline, ConnectTarget cluster)
            throws SQLException, InterruptedException {
        AddressCheck.refuse(new AddressCheck(database.address())
                .ofKafka(OutboxTables.of(Optional.of(pipeline)), List.of(shard.slot()), cluster.kafka()));
        Optional<Set<String>> filters = AcceptedFilter.of(
                shard,
                healthSample
                        .get()
                        .lastKnown(shard)
                        .map(server -> server.publications().get(shard.slot())));
        // Without the filter, the rows that it excludes would be reported missing.
        if (filters.isPresent()) {
            audit.round(pipeline, filters.get()::contains, () -> new KafkaTopicLog(cluster.kafka(), pipeline));
        }
    }
}
