package io.outboxcdc.monitor;

import io.outboxcdc.health.read.DatabaseTarget;
import io.outboxcdc.health.sample.HealthSample;
import io.outboxcdc.monitor.config.Configuration;
import io.outboxcdc.pipeline.model.Shard;
import io.outboxcdc.service.Daemons;
import io.outboxcdc.sql.TableName;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Audits each pipeline whose Kafka is known, on its own thread. The results reach the sampler through the database. */
final class AuditSchedule implements AutoCloseable {

    private record Key(String database, String pipeline) {}

    private final List<Thread> threads = new ArrayList<>();
    private final List<AuditLog> logs = new ArrayList<>();
    private final Map<Key, Predicate<TableName>> delayed = new ConcurrentHashMap<>();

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
                    .forEach((name, shards) -> {
                        Key key = new Key(database.name(), name);
                        delayed.put(key, AuditLoop.ALL);
                        AuditLoop loop = new AuditLoop(
                                database,
                                shards,
                                configuration,
                                interval,
                                healthSample,
                                outboxes -> delayed.put(key, outboxes));
                        AuditLog log = loop.newLog();
                        logs.add(log);
                        threads.add(Daemons.named("slot-monitor-audit-" + name).newThread(() -> loop.run(log)));
                    });
        }
    }

    /**
     * Whether an outbox must keep all its rows, because its audit has not yet run, or has just failed. Otherwise the audit's
     * checkpoint tells retention which rows it may delete.
     */
    boolean delaysRetention(String database, TableName outbox) {
        return delayed.entrySet().stream()
                .anyMatch(audit -> audit.getKey().database().equals(database)
                        && audit.getValue().test(outbox));
    }

    /** Why an audit does not run, in sentences for the status page. */
    List<String> obstacles() {
        return logs.stream().flatMap(log -> log.obstacle().stream()).toList();
    }

    void start() {
        threads.forEach(Thread::start);
    }

    /** Interrupts the audits without waiting: an unfinished round stores no checkpoint, and is repeated after the next start. */
    @Override
    public void close() {
        threads.forEach(Thread::interrupt);
    }
}
