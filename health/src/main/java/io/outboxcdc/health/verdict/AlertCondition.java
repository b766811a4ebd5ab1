package io.outboxcdc.health.verdict;

import io.outboxcdc.health.alert.AlertRule;
import io.outboxcdc.health.alert.AlertRule.Effect;
import io.outboxcdc.health.alert.Fault;
import io.outboxcdc.health.alert.MeasurementIndex;
import io.outboxcdc.health.alert.Severity;
import io.outboxcdc.health.alert.Subject;
import io.outboxcdc.health.metric.Measurement;
import io.outboxcdc.health.sample.HealthSample;
import io.outboxcdc.health.sample.SlotStatus;
import io.outboxcdc.health.state.Observation;
import io.outboxcdc.pipeline.binding.Misdirection;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.stream.Stream;

/** An alert rule whose condition holds now, and its effect on the verdict. */
public record AlertCondition(String name, Health health, String summary, Map<String, String> labels) {

    /** The conditions of a sample, worst first. {@code firing} tests a rule and its labels against the monitor's alerts. */
    public static List<AlertCondition> of(
            HealthSample healthSample,
            List<Measurement> measurements,
            Set<String> disabled,
            BiPredicate<AlertRule, Map<String, String>> firing) {
        MeasurementIndex index = new MeasurementIndex(measurements);
        List<AlertCondition> found = new ArrayList<>();
        for (AlertRule rule : AlertRule.values()) {
            if (rule.effect() == Effect.NONE || disabled.contains(rule.alertName())) {
                continue;
            }
            for (Subject subject : Subject.of(rule, index)) {
                Map<String, String> labels = subject.labels();
                if (subject.meets(rule.condition(), index)
                        && (rule.effect() != Effect.ONCE_FIRING || firing.test(rule, labels))
                        && applies(rule, labels, healthSample)) {
                    Health health = rule.severity() == Severity.PAGE ? Health.FAILING : Health.DEGRADED;
                    found.add(new AlertCondition(
                            rule.alertName(),
                            rule.effect() == Effect.UNKNOWN ? Health.UNKNOWN : health,
                            rule.summary(),
                            labels));
                }
            }
        }
        for (Misdirection wrong : healthSample.misdirections()) {
            // These alerts fire only if the source serves no pipeline, but one unseen pipeline must change the verdict.
            AlertRule rule =
                    wrong.kind() == Misdirection.Kind.KAFKA ? AlertRule.KAFKA_UNREADABLE : AlertRule.CONNECT_UNREADABLE;
            found.removeIf(other -> other.name.equals(rule.alertName()) && other.summary.equals(rule.summary()));
            found.add(new AlertCondition(rule.alertName(), Health.UNKNOWN, wrong.summary(), Map.of()));
        }
        found.sort(Comparator.comparing(AlertCondition::health).reversed());
        return found;
    }

    /** Whether this is a fault of the database's server: of its WAL or its commits. */
    public boolean harmsServerOf(String database) {
        return database.equals(labels.get("database"))
                && Stream.of(AlertRule.values())
                        .filter(rule -> rule.fault().concern() == Fault.Concern.WAL_DISK
                                || rule.fault() == Fault.DELAYED_COMMITS)
                        .anyMatch(rule -> rule.alertName().equals(name));
    }

    private static boolean applies(AlertRule rule, Map<String, String> labels, HealthSample healthSample) {
        Stream<Observation> samples =
                healthSample.slotsOf(labels.get("database")).stream().map(SlotStatus::observation);
        if (rule.fault() == Fault.RELAY) {
            // A relay's alert counts only if the relay publishes this pipeline. Otherwise it belongs to another
            // service.
            return samples.filter(sample -> sample.expected().servesOutbox()).allMatch(Observation::isRelayed);
        }
        return samples.filter(sample -> sample.expected().slot().equals(labels.get("slot")))
                .allMatch(sample -> !sample.isRelayed() || rule.fault() == Fault.PARTITIONS);
    }
}
