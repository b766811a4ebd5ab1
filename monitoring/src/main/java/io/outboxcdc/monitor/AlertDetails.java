package io.outboxcdc.monitor;

import io.outboxcdc.health.alert.AlertRule;
import io.outboxcdc.health.metric.MaintenanceCounts;
import io.outboxcdc.health.metric.Measurement;
import io.outboxcdc.health.sample.HealthSample;
import io.outboxcdc.health.sample.HealthSample.DatabaseStatus;
import io.outboxcdc.health.sample.SlotStatus;
import io.outboxcdc.health.state.Remedy;
import io.outboxcdc.health.state.ServerFacts;
import io.outboxcdc.monitor.alert.AlertEngine;
import io.outboxcdc.monitor.alert.Diagnosis;
import io.outboxcdc.monitor.incident.Fault;
import io.outboxcdc.monitor.incident.SlotDependencies;
import io.outboxcdc.pipeline.connect.TaskFailure;
import io.outboxcdc.pipeline.model.ExpectedSlot.ConnectorRef;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

import static io.outboxcdc.monitor.alert.Diagnosis.Kind.FINDING;
import static io.outboxcdc.monitor.alert.Diagnosis.Kind.LOCATION;

/**
 * Builds the text of alerts. An alert's labels name its subject: a Connect cluster, a slot or a database. This class passes the alert
 * to the class for that subject, adds the addresses of the servers, and masks secrets. Immutable; the sampling thread calls it.
 *
 * @param secrets the configuration's secrets, which no text may contain
 * @param writerAge a transaction that has been open for this long is reported as a cause
 * @param servers each database's address
 * @param brokers each cluster's bootstrap servers
 */
record AlertDetails(Set<String> secrets, Duration writerAge, Map<String, String> servers, Map<String, String> brokers) {

    /** Matches positions, numbers and generated ids, which vary between samples while the cause stays the same. */
    private static final String VARYING = "[0-9A-F]+/[0-9A-F]+|[0-9A-Fa-f-]*[0-9][0-9A-Fa-f-]*";

    AlertEngine.Details of(HealthSample sample, List<Measurement> measurements, Map<String, MaintenanceCounts> upkeep) {
        SlotDetails slotDetails = new SlotDetails(sample, measurements);
        DatabaseDetails databaseDetails = new DatabaseDetails(sample, upkeep, writerAge);
        return new AlertEngine.Details() {
            // Diagnoses a firing alert or, if its condition has ended, describes the current state.
            @Override
            public Diagnosis of(AlertRule rule, Map<String, String> labels, boolean ended) {
                Diagnosis diagnosis = clusterDetails(sample, labels)
                        .map(cluster -> cluster.of(rule, ended))
                        .orElseGet(() -> labels.containsKey("slot")
                                ? slotDetails.of(rule, labels, ended)
                                : databaseDetails.of(rule, labels, ended));
                // If a task's error quotes an event id, the diagnosis is marked, so that outputs can hide its details.
                return (ended ? diagnosis : withAddresses(diagnosis, sample, labels))
                        .namingEvents(taskErrors(sample, labels).anyMatch(TaskFailure::mayNameEvent))
                        .map(AlertDetails.this::withoutSecrets);
            }

            @Override
            public String reason(AlertRule rule, Map<String, String> labels) {
                Optional<String> reason = clusterDetails(sample, labels)
                        .flatMap(ClusterDetails::failure)
                        .map(TaskFailure::cause)
                        .or(() -> slotDetails.reason(rule, labels));
                return withoutSecrets(reason.orElse("")).replaceAll(VARYING, "");
            }
        };
    }

    /** Empty unless the alert's subject is a cluster. */
    private static Optional<ClusterDetails> clusterDetails(HealthSample sample, Map<String, String> labels) {
        Optional<SlotStatus> slot = affectedSlots(sample, labels).findFirst();
        return sample.cluster(labels.get("cluster"))
                .map(cluster -> new ClusterDetails(cluster, labels, slot, sample.misdirections()));
    }

    private static Stream<SlotStatus> affectedSlots(HealthSample sample, Map<String, String> labels) {
        return sample.slots().stream().filter(slot -> SlotDependencies.isAbout(labels, slot.expected()));
    }

    private static Stream<TaskFailure> taskErrors(HealthSample sample, Map<String, String> labels) {
        Stream<TaskFailure> ofSlots =
                affectedSlots(sample, labels).flatMap(slot -> slot.observation().failure().stream());
        return Stream.concat(ofSlots, clusterDetails(sample, labels).flatMap(ClusterDetails::failure).stream());
    }

    /**
     * A diagnosis prints its LOCATION, then the quoted ERROR, then its FINDINGs, so the error reads as coming from the LOCATION. If
     * Kafka or Connect is the cause, PostgreSQL's address is therefore added as a FINDING.
     */
    private Diagnosis withAddresses(Diagnosis text, HealthSample sample, Map<String, String> labels) {
        Optional<String> postgres = postgresAddress(sample, labels);
        return switch (text.runbook().map(Fault::of).orElse(Fault.DATABASE_OUTAGE)) {
            case KAFKA_OUTAGE ->
                text.with(LOCATION, kafkaAddress(sample, labels)).with(FINDING, postgres);
            case CONNECT_OUTAGE -> text.with(FINDING, postgres);
            default -> text.with(LOCATION, postgres);
        };
    }

    private Optional<String> kafkaAddress(HealthSample sample, Map<String, String> labels) {
        return affectedSlots(sample, labels)
                .findFirst()
                .flatMap(slot -> slot.expected().connector().map(ConnectorRef::cluster))
                .or(() -> Optional.ofNullable(labels.get("cluster")))
                .map(brokers::get)
                .filter(address -> !address.isEmpty())
                .map(address -> "Brokers " + address + ".");
    }

    /** Names the server and the slot's database, since the label {@code database} is only a name in the configuration. */
    private Optional<String> postgresAddress(HealthSample sample, Map<String, String> labels) {
        String slot = labels.getOrDefault("slot", "");
        String database = sample.database(labels.get("database"))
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
        return secrets.stream().reduce(text, (masked, secret) -> masked.replace(secret, "***"));
    }
}
