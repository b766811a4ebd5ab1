package io.outboxcdc.monitor;

import io.outboxcdc.admin.internal.health.CommandHints;
import io.outboxcdc.admin.internal.state.Words;
import io.outboxcdc.health.internal.alert.AlertRule;
import io.outboxcdc.health.internal.metric.MaintenanceCounts;
import io.outboxcdc.health.internal.metric.Metric;
import io.outboxcdc.health.internal.sample.HealthSample;
import io.outboxcdc.health.internal.sample.HealthSample.DatabaseStatus;
import io.outboxcdc.health.internal.sample.SlotStatus;
import io.outboxcdc.health.internal.state.EscalationPolicy;
import io.outboxcdc.health.internal.state.ServerFacts;
import io.outboxcdc.health.internal.state.ServerFacts.Holder;
import io.outboxcdc.health.internal.state.StateFinding;
import io.outboxcdc.health.internal.state.WalCleanup;
import io.outboxcdc.health.internal.state.WalHolder;
import io.outboxcdc.monitor.alert.Alert;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Alert details for a database server, limited to the subject of the rule. */
record DatabaseDetails(HealthSample healthSample, Map<String, MaintenanceCounts> upkeep, Duration writerAge) {

    private static final int HOLDERS = 3;

    String of(AlertRule rule, Map<String, String> labels, boolean over) {
        return healthSample
                .database(labels.get("database"))
                .map(database -> over ? now(rule, database) : found(rule, database))
                .orElse("");
    }

    private String now(AlertRule rule, DatabaseStatus database) {
        return database.reading()
                .reason()
                .map(reason -> Words.sentence("The database is now unreadable: " + reason))
                .orElseGet(() -> ResolvedDatabaseDetails.of(rule, database, writerAge));
    }

    private String found(AlertRule rule, DatabaseStatus database) {
        List<String> sentences = new ArrayList<>();
        database.reading().reason().ifPresent(reason -> sentences.add(Words.sentence("It cannot be read: " + reason)));
        if (rule == AlertRule.CHECKPOINT_BLOCKED) {
            database.lastKnown().flatMap(WalCleanup::unblock).ifPresent(sentences::add);
        } else if (rule.isAboutServerWal()) {
            if (rule == AlertRule.DISK_NEARLY_FULL) {
                database.lastKnown().ifPresent(facts -> sentences.add(room(facts)));
            }
            full(database).ifPresent(sentences::add);
            database.lastKnown()
                    .ifPresent(facts -> sentences.addAll(held(
                            database,
                            facts,
                            rule.metrics().contains(Metric.WAL_HELD_BY_OTHERS_BYTES)
                                    ? healthSample.otherHolders(database)
                                    : facts.holders())));
        }
        if (rule.metrics().contains(Metric.RELAY_OLDEST_EVENT_SECONDS)) {
            database.lastKnown()
                    .flatMap(ServerFacts::relay)
                    .ifPresent(relay -> sentences.add(relay.value()
                            .map(facts -> facts.describe() + " " + facts.next())
                            .orElse(Words.sentence("The backlog cannot be read: "
                                    + relay.reason().orElse("")))));
        }

        if (rule == AlertRule.UPKEEP_FAILING) {
            Optional.ofNullable(upkeep.get(database.name()))
                    .flatMap(MaintenanceCounts::failure)
                    .ifPresent(why -> sentences.add(Words.sentence("The last maintenance run failed: " + why)));
        }
        if (rule == AlertRule.INBOX_PARKED) {
            sentences.add("Later messages with the same keys are blocked. Run outboxctl inbox list.");
        }
        if (rule == AlertRule.PREFLIGHT) {
            sentences.addAll(database.preflight());
        }
        return String.join("\n", sentences);
    }

    static Optional<String> full(DatabaseStatus database) {
        return database.diskFullSeconds().isEmpty()
                ? Optional.empty()
                : Optional.of(Alert.FORECAST + "the WAL disk will be full in "
                        + Words.duration(database.diskFullSeconds().getAsDouble()) + ".");
    }

    private static String room(ServerFacts facts) {
        return "The WAL disk has a capacity of "
                + Words.bytes(facts.wal().diskTotal().orElse(0)) + "; "
                + Words.bytes(facts.wal().diskFree().orElse(0)) + " are free, and "
                + Words.bytes(facts.heldBytes()) + " are retained WAL.";
    }

    private List<String> held(DatabaseStatus database, ServerFacts facts, List<Holder> among) {
        List<String> sentences = new ArrayList<>();
        // A much smaller holder is not the cause, and naming it would cast doubt on a healthy slot.
        List<Holder> largest = among.stream()
                .filter(holder -> holder.retainedBytes() > among.get(0).retainedBytes() / 2
                        || database.retention(holder).isCostly())
                .limit(HOLDERS)
                .toList();
        for (WalHolder holder : WalHolder.of(largest, facts, writerAge)) {
            String where = holder.slot()
                    .flatMap(slot -> AlertDetails.databaseOf(facts, slot))
                    .map(" of database "::concat)
                    .orElse("");
            sentences.add("WAL is held by " + holder.who() + where + ".");
            sentences.add(next(database, holder));
        }
        EscalationPolicy.limitAdvice(facts, database.diskFullSeconds().orElse(Double.POSITIVE_INFINITY))
                .ifPresent(sentences::add);
        return sentences;
    }

    /** The remedy for retained WAL. A monitored slot has a more specific one than other holders. */
    private String next(DatabaseStatus database, WalHolder holder) {
        return holder.slot()
                .flatMap(name -> healthSample.slot(database.name(), name))
                .map(DatabaseDetails::advice)
                .orElse(holder.next());
    }

    private static String advice(SlotStatus slot) {
        StateFinding finding = slot.finding();
        return CommandHints.of(slot.expected())
                .complete("Slot " + slot.expected().slot() + " is " + finding.describe() + " " + finding.next())
                .strip();
    }
}
