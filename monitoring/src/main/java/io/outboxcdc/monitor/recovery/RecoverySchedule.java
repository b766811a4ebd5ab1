package io.outboxcdc.monitor.recovery;

import io.outboxcdc.health.read.DatabaseTarget;
import io.outboxcdc.health.sample.HealthSample;
import io.outboxcdc.monitor.config.Configuration;
import io.outboxcdc.pipeline.model.ExpectedSlot;
import io.outboxcdc.pipeline.model.ExpectedSlot.ConnectorRef;
import io.outboxcdc.pipeline.model.Shard;
import io.outboxcdc.service.Job;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Gives each pipeline that has a recovery login and a known Kafka cluster a thread of its own, so that a recovery delays no sample. */
public final class RecoverySchedule implements AutoCloseable {

    private final Set<String> databasesWithLogin;
    private final List<RecoveryLoop> loops = new ArrayList<>();
    private final List<Job> jobs = new ArrayList<>();

    /** @param named whether the user has named a slot's connector. Any other must be confirmed before each change */
    public RecoverySchedule(
            Configuration configuration, Predicate<ExpectedSlot> named, Supplier<HealthSample> healthSample) {
        this.databasesWithLogin = Set.copyOf(configuration.recoveries().keySet());
        for (DatabaseTarget database : configuration.databases()) {
            if (!hasLogin(database.name())) {
                continue;
            }
            pipelines(configuration, database)
                    .forEach((_, shards) -> loops.add(new RecoveryLoop(
                            configuration, shards, shards.stream().allMatch(named), healthSample)));
        }
    }

    /** The slots of each connector, or of its shards. */
    private static Map<String, List<ExpectedSlot>> pipelines(Configuration configuration, DatabaseTarget database) {
        return database.slots().stream()
                .filter(slot -> slot.kind() == ExpectedSlot.Kind.OUTBOX
                        && configuration.clusterWithKafka(slot).isPresent())
                .collect(Collectors.groupingBy(RecoverySchedule::pipeline, TreeMap::new, Collectors.toList()));
    }

    private static String pipeline(ExpectedSlot slot) {
        ConnectorRef connector = slot.connector().orElseThrow();
        return connector.cluster() + "/" + Shard.of(connector.name()).base();
    }

    public void start() {
        loops.forEach(loop -> jobs.add(loop.start()));
    }

    public boolean hasLogin(String database) {
        return databasesWithLogin.contains(database);
    }

    /** Why a recovery cannot run now, in sentences for the status page. */
    public List<String> obstacles() {
        return loops.stream().flatMap(loop -> loop.obstacles().stream()).toList();
    }

    /** Does not wait. An interrupted recovery is recorded in the database, and the next service continues it. */
    @Override
    public void close() {
        jobs.forEach(Job::close);
    }
}
