package io.outboxcdc.monitor;

import io.outboxcdc.health.internal.alert.AlertRule;
import io.outboxcdc.health.internal.metric.MaintenanceCounts;
import io.outboxcdc.health.internal.metric.Measurement;
import io.outboxcdc.health.internal.sample.HealthSample;
import io.outboxcdc.health.internal.sample.HealthSample.DatabaseStatus;
import io.outboxcdc.health.internal.state.Remedy;
import io.outboxcdc.health.internal.state.ServerFacts;
import io.outboxcdc.monitor.alert.Alert;
import io.outboxcdc.monitor.alert.AlertEngine;
import io.outboxcdc.monitor.internal.incident.Brief;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * Writes an alert's detail: the finding and the remedy or, once it is resolved, the current state. Secrets from the
 * configuration are removed.
 */
final class AlertDetails {

    /** Matches positions, numbers and generated ids, which vary between samples while the cause stays the same. */
    private static final String VARYING = "[0-9A-F]+/[0-9A-F]+|[0-9A-Fa-f-]*[0-9][0-9A-Fa-f-]*";

    private static final String SERVER = "Server ";
    private static final String BROKERS = "Brokers ";

    private final Set<String> secrets;
    private final Duration writerAge;
    private final Map<String, String> servers;
    private final Map<String, String> brokers;

    /**
     * A transaction that has been open for at least {@code writerAge} is reported as a cause. {@code servers} has each database's
     * address, and {@code brokers} each cluster's bootstrap servers.
     */
    AlertDetails(Set<String> secrets, Duration writerAge, Map<String, String> servers, Map<String, String> brokers) {
        this.servers = servers;
        this.brokers = brokers;
        this.secrets = secrets;
        this.writerAge = writerAge;
    }

    AlertEngine.Details of(
            HealthSample healthSample, List<Measurement> measurements, Map<String, MaintenanceCounts> upkeep) {
        SlotDetails slots = new SlotDetails(healthSample, measurements);
        DatabaseDetails databases = new DatabaseDetails(healthSample, upkeep, writerAge);
        ClusterDetails clusters = new ClusterDetails(healthSample);
        return new AlertEngine.Details() {
            @Override
            public String of(AlertRule rule, Map<String, String> labels, boolean over) {
                if (labels.containsKey("slot")) {
                    return withoutSecrets(located(slots.of(rule, labels, over), healthSample, labels, over));
                }
                return withoutSecrets(
                        labels.containsKey("database")
                                ? located(databases.of(rule, labels, over), healthSample, labels, over)
                                : brokersOf(rule, labels, over) + clusters.of(rule, labels, over));
            }

            @Override
            public String reason(AlertRule rule, Map<String, String> labels) {
                String reason = labels.containsKey("slot") ? slots.reason(rule, labels) : clusters.reason(rule, labels);
                return withoutSecrets(reason).replaceAll(VARYING, "");
            }
        };
    }

    /** The short form of the sample's alerts, for notifications. */
    Function<Alert, Brief> briefs(HealthSample healthSample) {
        return alert -> {
            Brief brief = new AlertBriefs(healthSample).of(alert);
            return new Brief(brief.what(), withoutSecrets(brief.step()));
        };
    }

    /** Whether this line of a detail precedes the finding. */
    static boolean isPreamble(String line) {
        return line.startsWith(SERVER) || line.startsWith(BROKERS) || line.equals(Alert.CAUSE_CHANGED);
    }

    private String brokersOf(AlertRule rule, Map<String, String> labels, boolean over) {
        String address = brokers.getOrDefault(labels.getOrDefault("cluster", ""), "");
        return rule == AlertRule.KAFKA_UNREADABLE && !over && !address.isEmpty() ? BROKERS + address + ".\n" : "";
    }

    /** Names the server and the slot's database, since the label {@code database} is only a name in the configuration. */
    private String located(String detail, HealthSample healthSample, Map<String, String> labels, boolean over) {
        String server = servers.get(labels.get("database"));
        if (server == null || over) {
            return detail;
        }
        String slot = labels.getOrDefault("slot", "");
        String database = healthSample
                .database(labels.get("database"))
                .flatMap(DatabaseStatus::lastKnown)
                .flatMap(facts -> databaseOf(facts, slot))
                .map(", database "::concat)
                .orElse("");
        List<String> lines = new ArrayList<>(detail.lines().toList());
        lines.add(
                detail.startsWith(Alert.FORECAST) ? 1 : 0,
                SERVER + server + database + (slot.isEmpty() ? "" : ", slot " + slot) + ".");
        return String.join("\n", lines);
    }

    /** Empty for a physical or missing slot. */
    static Optional<String> databaseOf(ServerFacts server, String slot) {
        return Optional.ofNullable(server.allSlots().get(slot))
                .map(found -> Remedy.inline(found.slot().database()))
                .filter(name -> !name.isEmpty());
    }

    private String withoutSecrets(String text) {
        String clean = text;
        for (String secret : secrets) {
            clean = clean.replace(secret, "***");
        }
        return clean;
    }
}
