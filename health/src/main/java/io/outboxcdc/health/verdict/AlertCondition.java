package io.outboxcdc.health.verdict;

import io.outboxcdc.health.alert.AlertRule;
import io.outboxcdc.health.alert.MeasurementIndex;
import io.outboxcdc.health.alert.Severity;
import io.outboxcdc.health.alert.Subject;
import io.outboxcdc.health.metric.Measurement;
import io.outboxcdc.health.metric.Metric;
import io.outboxcdc.health.sample.HealthSample;
import io.outboxcdc.health.sample.SlotStatus;
import io.outboxcdc.health.state.Observation;
import io.outboxcdc.pipeline.binding.Misdirection;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.stream.Stream;

/** An alert rule whose condition holds now, and its effect on the verdict. */
public record AlertCondition(String name, Health health, String summary, Map<String, String> labels) {

    /** The rules that do not affect the verdict: advice, past events, and conditions that the stages already report per pipeline. */
    private static final Set<AlertRule> IGNORED = EnumSet.of(
            AlertRule.PREFLIGHT,
            AlertRule.DEAD_LETTERS,
            AlertRule.DEAD_LETTERS_UNRESOLVED,
            AlertRule.AGGREGATES_HELD,
            AlertRule.AGGREGATES_HELD_LONG,
            AlertRule.INBOX_PARKED,
            AlertRule.INBOX_OVERDUE,
            AlertRule.CONNECT_UNREADABLE,
            AlertRule.RELAY_LATE);

    /** Forecasts and escalations, which count only once their alert fires. */
    private static final Set<AlertRule> NEED_HISTORY = EnumSet.of(
            AlertRule.DISK_FULL_IN_A_DAY,
            AlertRule.DISK_FULL_IN_HOURS,
            AlertRule.DISK_FULL_IN_MINUTES,
            AlertRule.SLOT_LOST_IN_HOURS,
            AlertRule.SLOT_LOST_SOON,
            AlertRule.SLOT_INACTIVE_LONG,
            AlertRule.STALLED_DOWNSTREAM_LONG,
            AlertRule.READER_MISSING,
            AlertRule.RECOVERY_SERVICE_GONE,
            AlertRule.AUDIT_STALLED,
            AlertRule.CONSUMER_STALLED,
            AlertRule.DEAD_LETTERS_MANY);

    /** These page, but say nothing about delivery. */
    private static final Set<AlertRule> UNREADABLE =
            EnumSet.of(AlertRule.DATABASE_UNREADABLE, AlertRule.KAFKA_UNREADABLE);

    /** The conditions of a sample, worst first. {@code firing} tests a rule and its labels against the monitor's alerts. */
    public static List<AlertCondition> of(
            HealthSample healthSample,
            List<Measurement> measurements,
            Set<String> disabled,
            BiPredicate<AlertRule, Map<String, String>> firing) {
        MeasurementIndex index = new MeasurementIndex(measurements);
        List<AlertCondition> found = new ArrayList<>();
        for (AlertRule rule : AlertRule.values()) {
            if (IGNORED.contains(rule) || disabled.contains(rule.alertName())) {
                continue;
            }
            for (Subject subject : Subject.of(rule, index)) {
                Map<String, String> labels = subject.labels();
                if (subject.meets(rule.condition(), index)
                        && (!NEED_HISTORY.contains(rule) || firing.test(rule, labels))
                        && applies(rule, labels, healthSample)) {
                    Health health = rule.severity() == Severity.PAGE ? Health.FAILING : Health.DEGRADED;
                    found.add(new AlertCondition(
                            rule.alertName(),
                            UNREADABLE.contains(rule) ? Health.UNKNOWN : health,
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
    boolean harmsServerOf(String database) {
        return database.equals(labels.get("database"))
                && Stream.of(AlertRule.values())
                        .filter(rule -> rule.isAboutServerWal() || rule == AlertRule.COMMITS_DELAYED)
                        .anyMatch(rule -> rule.alertName().equals(name));
    }

    private static boolean applies(AlertRule rule, Map<String, String> labels, HealthSample healthSample) {
        Stream<Observation> samples =
                healthSample.slotsOf(labels.get("database")).stream().map(SlotStatus::observation);
        if (rule == AlertRule.RELAY_VERY_LATE) {
            // A relay's alert counts only if the relay publishes this pipeline. Otherwise it belongs to another
            // service.
            return samples.filter(sample -> sample.expected().servesOutbox()).allMatch(Observation::isRelayed);
        }
        return samples.filter(sample -> sample.expected().slot().equals(labels.get("slot")))
                .allMatch(
                        sample -> !sample.isRelayed() || rule.metrics().contains(Metric.OUTBOX_PARTITIONS_AHEAD_RATIO));
    }
}
