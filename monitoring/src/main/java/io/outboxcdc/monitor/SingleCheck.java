package io.outboxcdc.monitor;

import io.outboxcdc.health.metric.KafkaHistory;
import io.outboxcdc.health.metric.Measurements;
import io.outboxcdc.health.sample.HealthSample;
import io.outboxcdc.health.sample.Sampler;
import io.outboxcdc.health.sample.Sources;
import io.outboxcdc.health.state.SlotState;
import io.outboxcdc.health.verdict.AlertCondition;
import io.outboxcdc.health.verdict.Health;
import io.outboxcdc.health.verdict.HealthReport;
import io.outboxcdc.health.verdict.ServerAdvice;
import io.outboxcdc.health.verdict.Stage;
import io.outboxcdc.monitor.config.Configuration;
import io.outboxcdc.monitor.serve.SlotSummary;
import io.outboxcdc.pipeline.Words;

import java.io.PrintStream;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/** {@code --once}: samples for a few seconds and prints the slots. It takes no action, sends no alert and stores nothing. */
final class SingleCheck {

    private static final Duration INTERVAL = Duration.ofMillis(300);

    /** Enough for a write rate, and to tell an inactive slot's growth. */
    private static final int SAMPLES = 12;

    /** Long enough to recognize a stall of a connector that stores its offsets once a minute. */
    private static final Duration LONGEST_WAIT = Duration.ofSeconds(100);

    private SingleCheck() {}

    /** Returns the exit code, as {@code outboxctl status} defines it. {@code unwatched} are discovery's notices. */
    static int run(
            Configuration configuration, List<String> unwatched, boolean json, PrintStream out, PrintStream err) {
        KafkaHistory kafka = new KafkaHistory();
        HealthSample healthSample = observe(configuration, kafka, err).withUnwatched(unwatched);
        List<AlertCondition> conditions = AlertCondition.of(
                healthSample,
                Measurements.of(healthSample, new Measurements.Extras(kafka)),
                configuration.alerts().disabled(),
                (rule, labels) -> rule.isForecast());
        Health verdict = Health.worst(Stream.of(
                        healthSample.databases().stream()
                                .map(database ->
                                        Stage.database(database.reading()).health()),
                        healthSample.slots().stream().map(HealthReport::ofShard),
                        conditions.stream().map(AlertCondition::health))
                .flatMap(part -> part));
        List<String> errors = healthSample.databases().stream()
                .flatMap(database ->
                        database
                                .reading()
                                .reason()
                                .map(why -> "Cannot read database " + database.name() + ": " + why)
                                .stream())
                .toList();
        errors.forEach(err::println);
        List<String> notices = new ArrayList<>(
                ServerAdvice.of(healthSample, configuration.thresholds().writerAge()));
        for (HealthSample.ClusterStatus cluster : healthSample.clusters()) {
            cluster.reading().reason().map(Words::sentence).ifPresent(notices::add);
            cluster.kafkaFailure().map(Words::sentence).ifPresent(notices::add);
        }
        SlotTable table = new SlotTable(verdict, SlotSummary.watched(healthSample), conditions, errors, notices);
        out.println(json ? table.json() : table.text());
        if (!errors.isEmpty()) {
            return 1;
        }
        return switch (verdict) {
            case HEALTHY, NOT_MONITORED -> 0;
            case DEGRADED, FAILING -> 3;
            case UNKNOWN -> 4;
        };
    }

    private static HealthSample observe(Configuration configuration, KafkaHistory kafka, PrintStream err) {
        try (Sources sources = new Sources(configuration.databases(), configuration.clusters())) {
            Sampler sampler = new Sampler(
                    Clock.systemUTC(), sources, configuration.databases(), configuration.thresholds(), INTERVAL);
            Instant deadline = Instant.now().plus(LONGEST_WAIT);
            for (int samples = 1; ; samples++) {
                HealthSample healthSample = sampler.sample();
                kafka.take(healthSample);
                boolean decided = healthSample.slots().stream()
                        .noneMatch(slot -> slot.finding().state() == SlotState.OK
                                && (slot.measures().lag().atLeast()
                                        || slot.observation().reconnections() > 0));
                if ((decided && samples >= SAMPLES) || healthSample.time().isAfter(deadline)) {
                    return healthSample;
                }
                if (samples == SAMPLES) {
                    err.println("Waiting up to " + Words.duration(LONGEST_WAIT) + " for a slot to advance ...");
                }
                LockSupport.parkNanos(
                        INTERVAL.multipliedBy(samples < SAMPLES ? 1 : 3).toNanos());
            }
        }
    }
}
