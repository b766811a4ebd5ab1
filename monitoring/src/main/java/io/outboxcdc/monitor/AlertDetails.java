package io.outboxcdc.monitor;

import io.outboxcdc.admin.connect.TaskFailure;
import io.outboxcdc.admin.internal.state.ExpectedSlot.ConnectorRef;
import io.outboxcdc.health.internal.alert.AlertRule;
import io.outboxcdc.health.internal.metric.MaintenanceCounts;
import io.outboxcdc.health.internal.metric.Measurement;
import io.outboxcdc.health.internal.sample.HealthSample;
import io.outboxcdc.health.internal.sample.HealthSample.DatabaseStatus;
import io.outboxcdc.health.internal.sample.SlotStatus;
import io.outboxcdc.health.internal.state.Remedy;
import io.outboxcdc.health.internal.state.ServerFacts;
import io.outboxcdc.monitor.alert.AlertEngine;
import io.outboxcdc.monitor.alert.Diagnosis;
import io.outboxcdc.monitor.inspect.EventIdFilter;
import io.outboxcdc.monitor.internal.incident.Fault;
import io.outboxcdc.monitor.internal.incident.SlotDependencies;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

import static io.outboxcdc.monitor.alert.Diagnosis.Kind.FINDING;
import static io.outboxcdc.monitor.alert.Diagnosis.Kind.LOCATION;

/**
 * Diagnoses an alert or, once it is resolved, describes the current state.
 *
 * @param secrets from the configuration; they are removed
 * @param writerAge a transaction that has been open for this long is reported as a cause
 * @param servers each database's address
 * @param brokers each cluster's bootstrap servers
 */
record AlertDetails(Set<String> secrets, Duration writerAge, Map<String, String> servers, Map<String, String> brokers) {

    /** Matches positions, numbers and generated ids, which vary between samples while the cause stays the same. */
    private static final String VARYING = "[0-9A-F]+/[0-9A-F]+|[0-9A-Fa-f-]*[0-9][0-9A-Fa-f-]*";

    AlertEngine.Details of(HealthSample sample, List<Measurement> measurements, Map<String, MaintenanceCounts> upkeep) {
        SlotDetails slots = new SlotDetails(sample, measurements);
        DatabaseDetails databases = new DatabaseDetails(sample, upkeep, writerAge);
        return new AlertEngine.Details() {
            @Override
            public Diagnosis of(AlertRule rule, Map<String, String> labels, boolean over) {
                Diagnosis found = cluster(sample, labels)
                        .map(cluster -> cluster.of(rule, over))
                        .orElseGet(() -> labels.containsKey("slot")
                                ? slots.of(rule, labels, over)
                                : databases.of(rule, labels, over));
                Stream<String> failures = Stream.concat(
                        slots(sample, labels)
                                .flatMap(slot -> slot.observation().failure().stream())
                                .map(TaskFailure::cause),
                        cluster(sample, labels).flatMap(ClusterDetails::failure).stream());
                return (over ? found : located(found, labels, sample))
                        .namingEvents(failures.anyMatch(EventIdFilter::namesEvent))
                        .map(AlertDetails.this::withoutSecrets);
            }

            @Override
            public String reason(AlertRule rule, Map<String, String> labels) {
                Optional<String> reason =
                        cluster(sample, labels).flatMap(ClusterDetails::failure).or(() -> slots.reason(rule, labels));
                return withoutSecrets(reason.orElse("")).replaceAll(VARYING, "");
            }
        };
    }

    private static Optional<ClusterDetails> cluster(HealthSample sample, Map<String, String> labels) {
        return sample.cluster(labels.get("cluster"))
                .map(cluster -> new ClusterDetails(
                        cluster, labels, slots(sample, labels).findFirst()));
    }

    private static Stream<SlotStatus> slots(HealthSample sample, Map<String, String> labels) {
        return sample.slots().stream().filter(slot -> SlotDependencies.isAbout(labels, slot.expected()));
    }

    /** An error follows the address of its source, so PostgreSQL's address comes after an error of Kafka or Connect. */
    private Diagnosis located(Diagnosis found, Map<String, String> labels, HealthSample sample) {
        Optional<String> server = server(labels, sample);
        return switch (found.runbook().map(Fault::of).orElse(Fault.DATABASE_OUTAGE)) {
            case KAFKA_OUTAGE -> found.with(LOCATION, brokers(labels, sample)).with(FINDING, server);
            case CONNECT_OUTAGE -> found.with(FINDING, server);
            default -> found.with(LOCATION, server);
        };
    }

    private Optional<String> brokers(Map<String, String> labels, HealthSample sample) {
        return slots(sample, labels)
                .findFirst()
                .flatMap(slot -> slot.expected().connector().map(ConnectorRef::cluster))
                .or(() -> Optional.ofNullable(labels.get("cluster")))
                .map(brokers::get)
                .filter(address -> !address.isEmpty())
                .map(address -> "Brokers " + address + ".");
    }

    /** Names the server and the slot's database, since the label {@code database} is only a name in the configuration. */
    private Optional<String> server(Map<String, String> labels, HealthSample healthSample) {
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
