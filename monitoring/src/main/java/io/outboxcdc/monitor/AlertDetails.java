package io.outboxcdc.monitor;

import io.outboxcdc.admin.internal.state.ConnectorFacts;
import io.outboxcdc.health.internal.alert.AlertRule;
import io.outboxcdc.health.internal.metric.MaintenanceCounts;
import io.outboxcdc.health.internal.metric.Measurement;
import io.outboxcdc.health.internal.sample.HealthSample;
import io.outboxcdc.health.internal.sample.HealthSample.DatabaseStatus;
import io.outboxcdc.health.internal.state.Remedy;
import io.outboxcdc.health.internal.state.ServerFacts;
import io.outboxcdc.monitor.alert.AlertEngine;
import io.outboxcdc.monitor.alert.Diagnosis;
import io.outboxcdc.monitor.inspect.EventIdFilter;
import io.outboxcdc.monitor.internal.incident.SlotDependencies;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

import static io.outboxcdc.monitor.alert.Diagnosis.Kind.LOCATION;

/**
 * Writes an alert's detail: the finding and the remedy or, once it is resolved, the current state. Secrets from the
 * configuration are removed.
 */
final class AlertDetails {

    /** Matches positions, numbers and generated ids, which vary between samples while the cause stays the same. */
    private static final String VARYING = "[0-9A-F]+/[0-9A-F]+|[0-9A-Fa-f-]*[0-9][0-9A-Fa-f-]*";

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
            public Diagnosis of(AlertRule rule, Map<String, String> labels, boolean over) {
                Diagnosis found = labels.containsKey("slot")
                        ? slots.of(rule, labels, over)
                        : labels.containsKey("database")
                                ? databases.of(rule, labels, over)
                                : clusters.of(rule, labels, over);
                return found.with(LOCATION, over ? Optional.empty() : location(rule, labels, healthSample))
                        .namingEvents(quotesEvent(rule, labels, healthSample))
                        .map(AlertDetails.this::withoutSecrets);
            }

            @Override
            public String reason(AlertRule rule, Map<String, String> labels) {
                String reason = labels.containsKey("slot") ? slots.reason(rule, labels) : clusters.reason(labels);
                return withoutSecrets(reason).replaceAll(VARYING, "");
            }
        };
    }

    /** Whether the alert can quote a task's failure that names an event. */
    private static boolean quotesEvent(AlertRule rule, Map<String, String> labels, HealthSample healthSample) {
        Stream<ConnectorFacts> ofSlots = healthSample.slots().stream()
                .filter(slot -> labels.containsKey("slot") || rule.isAboutServerWal())
                .filter(slot -> SlotDependencies.isAbout(labels, slot.expected()))
                .flatMap(slot -> slot.observation().connectorFacts().stream());
        Optional<ConnectorFacts> named = ClusterDetails.connector(healthSample, labels);
        return Stream.concat(ofSlots, named.stream())
                .flatMap(EventIdFilter::failuresNamingEvents)
                .findAny()
                .isPresent();
    }

    /** Names the server and the slot's database, since the label {@code database} is only a name in the configuration. */
    private Optional<String> location(AlertRule rule, Map<String, String> labels, HealthSample healthSample) {
        if (rule == AlertRule.KAFKA_UNREADABLE) {
            return Optional.ofNullable(brokers.get(labels.get("cluster")))
                    .filter(address -> !address.isEmpty())
                    .map(address -> "Brokers " + address + ".");
        }
        String slot = labels.getOrDefault("slot", "");
        String database = healthSample
                .database(labels.get("database"))
                .flatMap(DatabaseStatus::lastKnown)
                .flatMap(facts -> databaseOf(facts, slot))
                .map(", database "::concat)
                .orElse("");
        return Optional.ofNullable(labels.get("database"))
                .map(servers::get)
                .map(server -> "Server " + server + database + (slot.isEmpty() ? "" : ", slot " + slot) + ".");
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
