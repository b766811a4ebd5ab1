package io.outboxcdc.monitor;

import io.outboxcdc.health.read.DatabaseTarget;
import io.outboxcdc.health.sample.HealthSample;
import io.outboxcdc.monitor.config.Configuration;
import io.outboxcdc.pipeline.model.Shard;
import io.outboxcdc.service.Job;
import io.outboxcdc.sql.TableName;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Audits each pipeline whose Kafka is known, on its own thread. The results reach the sampler through the database. */
final class AuditSchedule implements AutoCloseable {

    private final List<AuditLoop> loops = new ArrayList<>();
    private final List<Job> jobs = new ArrayList<>();

    AuditSchedule(Configuration configuration, Supplier<HealthSample> healthSample) {
        for (DatabaseTarget database : configuration.databases()) {
            Duration interval = configuration.audits().get(database.name());
            if (interval == null) {
                continue;
            }
            database.slots().stream()
                    .filter(slot -> slot.servesOutbox()
                            && configuration.clusterWithKafka(slot).isPresent())
                    .collect(Collectors.groupingBy(slot -> Shard.of(slot.slot()).base()))
                    .forEach((_, shards) ->
                            loops.add(new AuditLoop(database, shards, configuration, interval, healthSample)));
        }
    }

    /**
     * Whether an outbox must keep all its rows, because its audit has not yet run, or has just failed. Otherwise the audit's
     * checkpoint tells retention which rows it may delete.
     */
    boolean delaysRetention(String database, TableName outbox) {
        return loops.stream().anyMatch(loop -> loop.delays(database, outbox));
    }

    /** Why an audit does not run, in sentences for the status page. */
    List<String> obstacles() {
        return loops.stream().flatMap(loop -> loop.obstacle().stream()).toList();
    }

    void start() {
        loops.forEach(loop -> jobs.add(Job.paced("slot-monitor-audit", loop::run, loop::disconnect)));
    }

    /** Interrupts the audits without waiting: an unfinished round stores no checkpoint, and is repeated after the next start. */
    @Override
    public void close() {
        jobs.forEach(Job::close);
    }
}
