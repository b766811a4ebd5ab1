package io.outboxcdc.monitor;

import io.outboxcdc.admin.internal.read.ConnectTarget;
import io.outboxcdc.admin.internal.state.ExpectedSlot;
import io.outboxcdc.admin.model.Pipeline;
import io.outboxcdc.health.internal.read.DatabaseTarget;
import io.outboxcdc.health.internal.sample.HealthSample;
import io.outboxcdc.health.internal.state.AcceptedFilter;
import io.outboxcdc.monitor.config.Configuration;
import io.outboxcdc.operations.audit.Audit;
import io.outboxcdc.operations.verify.KafkaTopicLog;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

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
        String reported = "";
        try {
            while (true) {
                long started = System.nanoTime();
                String failure = attempt(audit);
                if (Thread.currentThread().isInterrupted()) {
                    return;
                }
                if (failure.isEmpty() && !reported.isEmpty()) {
                    LOG.info("The audit of {} has resumed.", name);
                } else if (!failure.equals(reported)) {
                    LOG.warn("Cannot audit {}: {}", name, failure);
                }
                reported = failure;
                // Slow rounds, such as scans of a table without an index, must not keep the database busy.
                long took = Duration.ofNanos(System.nanoTime() - started).toMillis();
                Thread.sleep(Math.max(interval.toMillis(), Math.min(took, MAX_EXTENDED_PAUSE.toMillis())));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Returns why the round failed, or empty text. Shards share their routing, so the configuration of any shard will do. */
    private String attempt(Audit audit) throws InterruptedException {
        try {
            for (ExpectedSlot shard : shards) {
                Optional<ConnectTarget> cluster = configuration.clusterWithKafka(shard);
                Optional<Pipeline> pipeline = cluster.flatMap(found -> found.deployed(shard));
                if (pipeline.isPresent()) {
                    Optional<Set<String>> filters = AcceptedFilter.of(
                            shard,
                            healthSample
                                    .get()
                                    .lastKnown(shard)
                                    .map(server -> server.publications().get(shard.slot())));
                    if (filters.isEmpty()) {
                        // Without the filter, the rows that it excludes would be reported missing.
                        return "";
                    }
                    audit.round(
                            pipeline.get(),
                            filters.get()::contains,
                            () -> new KafkaTopicLog(cluster.orElseThrow().kafka(), pipeline.get()));
                    return "";
                }
            }
            return "it needs a deployed connector, and kafka.bootstrap.servers for its Connect cluster";
        } catch (SQLException | RuntimeException e) {
            return Audit.describe(e);
        }
    }
}
