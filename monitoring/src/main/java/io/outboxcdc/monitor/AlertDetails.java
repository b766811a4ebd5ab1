package io.outboxcdc.monitor;

import io.outboxcdc.health.alert.AlertContext;
import io.outboxcdc.health.alert.AlertRule;
import io.outboxcdc.health.alert.Diagnosis;
import io.outboxcdc.health.alert.Fault;
import io.outboxcdc.health.metric.MaintenanceCounts;
import io.outboxcdc.health.metric.Measurement;
import io.outboxcdc.health.sample.HealthSample;
import io.outboxcdc.monitor.alert.AlertEngine;
import io.outboxcdc.pipeline.model.ExpectedSlot;
import io.outboxcdc.sql.TableName;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

import static io.outboxcdc.health.alert.Diagnosis.Kind.FINDING;
import static io.outboxcdc.health.alert.Diagnosis.Kind.LOCATION;

/**
 * Adds the addresses of the servers to the text that each {@link AlertRule} declares, and masks secrets. Immutable.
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
        return of(sample, measurements, upkeep, Map.of());
    }

    AlertEngine.Details of(
            HealthSample sample,
            List<Measurement> measurements,
            Map<String, MaintenanceCounts> upkeep,
            Map<String, List<TableName>> parkedInboxes) {
        return new AlertEngine.Details() {
            @Override
            public Diagnosis of(AlertRule rule, Map<String, String> labels, boolean ended) {
                Diagnosis diagnosis = context(rule, labels, ended).diagnosis();
                return (ended ? diagnosis : withAddresses(diagnosis, sample, labels))
                        .map(AlertDetails.this::withoutSecrets);
            }

            @Override
            public String reason(AlertRule rule, Map<String, String> labels) {
                return withoutSecrets(context(rule, labels, false).reason()).replaceAll(VARYING, "");
            }

            private AlertContext context(AlertRule rule, Map<String, String> labels, boolean ended) {
                return new AlertContext(rule, labels, ended, sample, measurements, upkeep, parkedInboxes, writerAge);
            }
        };
    }

    /**
     * A diagnosis prints its LOCATION, then the quoted ERROR, then its FINDINGs, so the error reads as coming from the LOCATION. If
     * Kafka or Connect is the cause, PostgreSQL's address is therefore added as a FINDING.
     */
    private Diagnosis withAddresses(Diagnosis text, HealthSample sample, Map<String, String> labels) {
        Optional<String> postgres = postgresAddress(sample, labels);
        return switch (text.runbook().map(AlertRule::fault).orElse(Fault.DATABASE_OUTAGE)) {
            case KAFKA_OUTAGE ->
                text.with(LOCATION, kafkaAddress(sample, labels)).with(FINDING, postgres);
            case CONNECT_OUTAGE -> text.with(FINDING, postgres);
            default -> text.with(LOCATION, postgres);
        };
    }

    private Optional<String> kafkaAddress(HealthSample sample, Map<String, String> labels) {
        return sample.slotsAbout(labels)
                .findFirst()
                .flatMap(slot -> slot.expected().connector().map(ExpectedSlot.ConnectorRef::cluster))
                .or(() -> Optional.ofNullable(labels.get("cluster")))
                .map(brokers::get)
                .filter(address -> !address.isEmpty())
                .map(address -> "Brokers " + address + ".");
    }

    /** Names the server and the slot's database, since the label {@code database} is only a name in the configuration. */
    private Optional<String> postgresAddress(HealthSample sample, Map<String, String> labels) {
        String slot = labels.getOrDefault("slot", "");
        String database = sample.database(labels.get("database"))
                .flatMap(HealthSample.DatabaseStatus::lastKnown)
                .flatMap(facts -> facts.databaseOf(slot))
                .map(", database "::concat)
                .orElse("");
        return Optional.ofNullable(labels.get("database"))
                .map(servers::get)
                .map(server -> "Server " + server + database + (slot.isEmpty() ? "" : ", slot " + slot) + ".");
    }

    private String withoutSecrets(String text) {
        return secrets.stream().reduce(text, (masked, secret) -> masked.replace(secret, "***"));
    }
}
