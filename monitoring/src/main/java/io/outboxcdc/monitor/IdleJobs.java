package io.outboxcdc.monitor;

import io.outboxcdc.health.read.DatabaseTarget;
import io.outboxcdc.health.sample.HealthSample;
import io.outboxcdc.health.sample.SlotStatus;
import io.outboxcdc.monitor.config.Configuration;
import io.outboxcdc.monitor.config.InstalledLogins;
import io.outboxcdc.monitor.recovery.DiskGuards;
import io.outboxcdc.monitor.recovery.RecoverySchedule;
import io.outboxcdc.pipeline.model.ExpectedSlot;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Says for the status page why the audit, retention or recovery of an outbox does not run. */
record IdleJobs(Configuration configuration, AuditSchedule audits, RecoverySchedule recoveries, DiskGuards guards) {

    List<String> after(HealthSample healthSample) {
        List<String> reasons = new ArrayList<>();
        for (DatabaseTarget database : configuration.databases()) {
            List<SlotStatus> outboxes = healthSample.slotsOf(database.name()).stream()
                    .filter(slot -> slot.expected().servesOutbox())
                    .toList();
            outboxes.forEach(slot -> reasons.addAll(ofSlot(database, slot)));
            boolean maintained = configuration.upkeeps().stream()
                    .anyMatch(target -> target.database().equals(database.name()));
            if (!outboxes.isEmpty() && !maintained) {
                reasons.add("The monitor deletes no old events of database " + database.name() + ". "
                        + login(database, "maintenance", "upkeep"));
            }
        }
        // Shards have the same reasons.
        return Stream.of(reasons, audits.obstacles(), guards.notices(), recoveries.obstacles())
                .flatMap(List::stream)
                .distinct()
                .map(this::withoutSecrets)
                .toList();
    }

    private String withoutSecrets(String reason) {
        return configuration.secrets().stream().reduce(reason, (text, secret) -> text.replace(secret, "***"));
    }

    private List<String> ofSlot(DatabaseTarget database, SlotStatus status) {
        ExpectedSlot slot = status.expected();
        if (configuration.clusterWithKafka(slot).isEmpty()) {
            return List.of("The monitor neither audits nor recovers " + slot.pipelineKey() + ". " + source(slot));
        }
        if (!recoveries.hasLogin(database.name())
                && status.observation().recoveryService().isEmpty()) {
            return List.of("The monitor would not recover a lost slot of " + slot.pipelineKey() + ". "
                    + login(database, "recovery", "recovery"));
        }
        return List.of();
    }

    private String source(ExpectedSlot slot) {
        if (configuration.clusters().isEmpty()) {
            return "Give it the addresses of Kafka Connect and Kafka, with --connect-url and --bootstrap-servers.";
        }
        return slot.connector()
                .map(connector ->
                        "Give it Kafka's address, in connect." + connector.cluster() + ".kafka.bootstrap.servers.")
                .orElse("It knows no connector that reads this slot.");
    }

    private static String login(DatabaseTarget database, String kind, String section) {
        String option = "database." + database.name() + "." + section + ".user";
        return InstalledLogins.of(database.address().user())
                .map(logins -> "For that, export " + logins.variable(kind) + ", or set " + option + ".")
                .orElse("For that, run it as the outbox's monitor role, or set " + option + ".");
    }
}
