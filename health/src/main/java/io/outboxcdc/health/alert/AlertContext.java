package io.outboxcdc.health.alert;

import io.outboxcdc.health.metric.MaintenanceCounts;
import io.outboxcdc.health.metric.Measurement;
import io.outboxcdc.health.metric.Metric;
import io.outboxcdc.health.sample.HealthSample;
import io.outboxcdc.health.sample.SlotStatus;
import io.outboxcdc.health.state.RecoveryAdvice;
import io.outboxcdc.pipeline.connect.TaskFailure;
import io.outboxcdc.pipeline.connect.reader.ConnectorFacts;
import io.outboxcdc.sql.TableName;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * One alert, and the facts from which its text is written.
 *
 * @param ended whether its condition has ended, so that the text describes the current state
 * @param upkeep by database, as are the {@code parkedInboxes}
 * @param writerAge a transaction that has been open for this long is reported as a cause
 */
public record AlertContext(
        AlertRule rule,
        Map<String, String> labels,
        boolean ended,
        HealthSample sample,
        List<Measurement> measurements,
        Map<String, MaintenanceCounts> upkeep,
        Map<String, List<TableName>> parkedInboxes,
        Duration writerAge) {

    /** If a task's error quotes an event id, the result is marked, so that outputs can hide its details. */
    public Diagnosis diagnosis() {
        Stream<TaskFailure> failures = Stream.concat(
                sample.slotsAbout(labels).flatMap(slot -> slot.observation().failure().stream()), failure().stream());
        return rule.explain(this).namingEvents(failures.anyMatch(TaskFailure::mayNameEvent));
    }

    /** Why the task has failed, the slot is in its state, or its recovery waits. An alert is sent again when this changes. */
    public String reason() {
        return failure()
                .map(TaskFailure::cause)
                .or(() -> slot().flatMap(this::reason))
                .orElse("");
    }

    private Optional<String> reason(SlotStatus slot) {
        if (rule.fault() == Fault.SLOT_LOSS || rule == AlertRule.EVENTS_OWED) {
            return RecoveryAdvice.obstacle(slot.observation());
        }
        return Optional.of(slot.finding().reason()).filter(_ -> rule.metrics().contains(Metric.STATE));
    }

    Optional<SlotStatus> slot() {
        return sample.slot(labels.get("database"), labels.get("slot"));
    }

    /** Empty for an alert about no connector. */
    Optional<TaskFailure> failure() {
        return sample.cluster(labels.get("cluster"))
                .map(cluster -> cluster.lastKnown().get(labels.getOrDefault("connector", "")))
                .flatMap(ConnectorFacts::firstFailure);
    }
}
