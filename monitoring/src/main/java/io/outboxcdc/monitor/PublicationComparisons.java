package io.outboxcdc.monitor;

import io.outboxcdc.delivery.audit.Audit;
import io.outboxcdc.delivery.audit.PublicationComparison;
import io.outboxcdc.health.read.DatabaseTarget;
import io.outboxcdc.health.sample.HealthSample;
import io.outboxcdc.health.sample.Sampler;
import io.outboxcdc.health.sample.SlotStatus;
import io.outboxcdc.monitor.config.Configuration;
import io.outboxcdc.pipeline.connect.reader.ConnectTarget;
import io.outboxcdc.pipeline.model.ExpectedSlot;
import io.outboxcdc.pipeline.operation.ProgressLog;
import io.outboxcdc.pipeline.postgres.DatabaseAddress;
import io.outboxcdc.pipeline.postgres.slot.ComparisonResult;
import io.outboxcdc.service.Job;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.PrintWriter;
import java.io.Writer;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** Compares rows and records in the background after a publication has changed. Only the sampling thread calls it, except to close it. */
final class PublicationComparisons implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger("slot-monitor.audit");
    private static final Duration SHORTEST_PAUSE = Duration.ofSeconds(10);

    /** A comparison that does not settle the matter is repeated, but takes at most a tenth of the time. */
    private static final int PAUSE_PER_DURATION = 9;

    private record Finished(ComparisonResult result, Instant repeatAt) {}

    private final Configuration configuration;
    private final Map<String, Job> jobs = new ConcurrentHashMap<>();
    private final Map<ExpectedSlot, Finished> finished = new ConcurrentHashMap<>();

    /** By slot key, when the next comparison may start. */
    private final Map<String, Instant> notBefore = new HashMap<>();

    PublicationComparisons(Configuration configuration) {
        this.configuration = configuration;
    }

    /** Hands over the results since the last call. */
    void report(Sampler sampler) {
        for (ExpectedSlot slot : List.copyOf(finished.keySet())) {
            Optional.ofNullable(finished.remove(slot)).ifPresent(done -> {
                sampler.compared(slot, done.result());
                notBefore.put(slot.key(), done.repeatAt());
            });
        }
    }

    void startDue(HealthSample sample) {
        for (DatabaseTarget database : configuration.databases()) {
            sample.slotsOf(database.name()).forEach(status -> startIfDue(database.address(), status));
        }
    }

    @Override
    public void close() {
        jobs.values().forEach(Job::close);
    }

    private void startIfDue(DatabaseAddress database, SlotStatus status) {
        ExpectedSlot slot = status.expected();
        Optional<Long> since = status.observation().comparisonDue();
        Optional<ConnectTarget> cluster = configuration.clusterWithKafka(slot);
        boolean waits = Instant.now().isBefore(notBefore.getOrDefault(slot.key(), Instant.MIN));
        if (since.isEmpty() || cluster.isEmpty() || waits) {
            return;
        }
        notBefore.put(slot.key(), Instant.MAX);
        PublicationComparison comparison = new PublicationComparison(
                database,
                status.observation().connectorFacts().orElseThrow().pipeline(),
                slot.slot(),
                cluster.get().kafka(),
                new ProgressLog(new PrintWriter(Writer.nullWriter())));
        jobs.put(slot.key(), Job.once("slot-monitor-comparison", () -> run(slot, comparison, since.get())));
    }

    private void run(ExpectedSlot slot, PublicationComparison comparison, long since) throws InterruptedException {
        Instant started = Instant.now();
        ComparisonResult result = comparison.since(since);
        Instant now = Instant.now();
        Duration pause = SHORTEST_PAUSE.plus(Duration.between(started, now).multipliedBy(PAUSE_PER_DURATION));
        if (result instanceof ComparisonResult.Complete complete) {
            LOG.info("The publication of slot {} was changed, and no event was skipped.", comparison.slot());
            record(comparison, complete);
            pause = Duration.ZERO;
        }
        finished.put(slot, new Finished(result, now.plus(pause)));
    }

    private static void record(PublicationComparison comparison, ComparisonResult.Complete result) {
        try {
            comparison.record(result);
        } catch (SQLException | RuntimeException e) {
            LOG.info(
                    "Only this monitor remembers that comparison of slot {}: {}. To record it, run outboxctl slot recover.",
                    comparison.slot(),
                    Audit.describe(e));
        }
    }
}
