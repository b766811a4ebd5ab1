package io.outboxcdc.monitor;

import io.outboxcdc.health.internal.alert.AlertRule;
import io.outboxcdc.health.internal.metric.MaintenanceCounts;
import io.outboxcdc.health.internal.metric.Measurement;
import io.outboxcdc.health.internal.sample.Snapshot;
import io.outboxcdc.monitor.alert.AlertEngine;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Writes an alert's detail: the finding and the remedy or, once it is resolved, the current state. Secrets from the
 * configuration are removed.
 */
final class AlertDetails {

    /** Matches positions, numbers and generated ids, which vary between samples while the cause stays the same. */
    private static final String VARYING = "[0-9A-F]+/[0-9A-F]+|[0-9A-Fa-f-]*[0-9][0-9A-Fa-f-]*";

    private final Set<String> secrets;
    private final Duration writerAge;

    /** A transaction that has been open for at least {@code writerAge} is reported as a cause. */
    AlertDetails(Set<String> secrets, Duration writerAge) {
        this.secrets = secrets;
        this.writerAge = writerAge;
    }

    AlertEngine.Details of(Snapshot snapshot, List<Measurement> measurements, Map<String, MaintenanceCounts> upkeep) {
        SlotDetails slots = new SlotDetails(snapshot, measurements);
        DatabaseDetails databases = new DatabaseDetails(snapshot, upkeep, writerAge);
        ClusterDetails clusters = new ClusterDetails(snapshot);
        return new AlertEngine.Details() {
            @Override
            public String of(AlertRule rule, Map<String, String> labels, boolean over) {
                if (labels.containsKey("slot")) {
                    return withoutSecrets(slots.of(rule, labels, over));
                }
                return withoutSecrets(
                        labels.containsKey("database")
                                ? databases.of(rule, labels, over)
                                : clusters.of(rule, labels, over));
            }

            @Override
            public String reason(AlertRule rule, Map<String, String> labels) {
                String reason = labels.containsKey("slot") ? slots.reason(rule, labels) : clusters.reason(rule, labels);
                return withoutSecrets(reason).replaceAll(VARYING, "");
            }
        };
    }

    private String withoutSecrets(String text) {
        String clean = text;
        for (String secret : secrets) {
            clean = clean.replace(secret, "***");
        }
        return clean;
    }
}
