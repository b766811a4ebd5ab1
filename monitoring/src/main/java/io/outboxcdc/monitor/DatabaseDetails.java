package io.outboxcdc.monitor;

import io.outboxcdc.health.alert.AlertRule;
import io.outboxcdc.health.metric.MaintenanceCounts;
import io.outboxcdc.health.sample.HealthSample;
import io.outboxcdc.health.sample.HealthSample.DatabaseStatus;
import io.outboxcdc.health.sample.SlotStatus;
import io.outboxcdc.health.state.EscalationPolicy;
import io.outboxcdc.health.state.Forecast;
import io.outboxcdc.health.state.RelayFacts;
import io.outboxcdc.health.state.ServerFacts;
import io.outboxcdc.health.state.ServerFacts.Holder;
import io.outboxcdc.health.state.WalCleanup;
import io.outboxcdc.health.state.WalHolder;
import io.outboxcdc.monitor.alert.Causes;
import io.outboxcdc.monitor.alert.Diagnosis;
import io.outboxcdc.monitor.incident.Fault;
import io.outboxcdc.pipeline.Reading;
import io.outboxcdc.pipeline.Words;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.stream.Collectors;

import static io.outboxcdc.monitor.alert.Diagnosis.Kind.BACKGROUND;
import static io.outboxcdc.monitor.alert.Diagnosis.Kind.CAUSE;
import static io.outboxcdc.monitor.alert.Diagnosis.Kind.FINDING;
import static io.outboxcdc.monitor.alert.Diagnosis.Kind.FORECAST;
import static io.outboxcdc.monitor.alert.Diagnosis.Kind.STEP;

/** Diagnoses the alerts of a database server, limited to the subject of the rule. */
record DatabaseDetails(HealthSample healthSample, Map<String, MaintenanceCounts> upkeep, Duration writerAge) {

    private static final int HOLDERS = 3;
    private static final String ADD_SPACE = "Add space to the WAL disk now.";
    private static final String OR_LIMIT =
            " If you cannot, set the WAL limit from the alert's details on the monitor's page, which can cost the slot.";

    Diagnosis of(AlertRule rule, Map<String, String> labels, boolean ended) {
        return healthSample
                .database(labels.get("database"))
                .map(database -> ended
                        ? Diagnosis.of(FINDING, ResolvedDatabaseDetails.of(rule, database, writerAge))
                        : found(rule, database))
                .orElse(Diagnosis.NONE);
    }

    private Diagnosis found(AlertRule rule, DatabaseStatus database) {
        Optional<ServerFacts> server = database.lastKnown();
        return switch (rule) {
            case DATABASE_UNREADABLE -> Causes.database(database.reading().reason());
            case CHECKPOINT_BLOCKED -> Diagnosis.NONE.with(STEP, server.flatMap(WalCleanup::unblock));
            case COMMITS_DELAYED ->
                server.flatMap(facts -> facts.harms().commits().delay())
                        .map(delay -> Diagnosis.of(CAUSE, delay.cause()).with(STEP, delay.step()))
                        .orElse(Diagnosis.NONE);
            case RELAY_LATE, RELAY_VERY_LATE ->
                server.flatMap(ServerFacts::relay).map(DatabaseDetails::relay).orElse(Diagnosis.NONE);
            case UPKEEP_FAILING ->
                Diagnosis.of(STEP, "Fix the reported cause; the monitor retries by itself.")
                        .quoting(Optional.ofNullable(upkeep.get(database.name()))
                                .flatMap(MaintenanceCounts::failure)
                                .map("The last maintenance run failed: "::concat));
            case INBOX_PARKED ->
                Diagnosis.of(FINDING, "Later messages with the same keys are blocked.")
                        .step("Run outboxctl inbox list.");
            case INBOX_OVERDUE ->
                Diagnosis.of(
                                FINDING,
                                "Its handler keeps failing, its key is blocked, or its consumer is stopped or slow.")
                        .step("Run outboxctl inbox list --include-retrying.");
            case PREFLIGHT ->
                Diagnosis.NONE
                        .with(FINDING, database.preflight().stream().findFirst())
                        .with(BACKGROUND, database.preflight().stream().skip(1).collect(Collectors.joining("\n")));
            default -> server.map(facts -> wal(rule, database, facts)).orElse(Diagnosis.NONE);
        };
    }

    private static Diagnosis relay(Reading<RelayFacts> relay) {
        return relay.value()
                .map(facts -> Diagnosis.of(FINDING, facts.describe()).with(STEP, facts.next()))
                .orElse(Diagnosis.NONE.quoting(relay.reason().map("The backlog cannot be read: "::concat)));
    }

    private Diagnosis wal(AlertRule rule, DatabaseStatus database, ServerFacts facts) {
        OptionalDouble secondsLeft = database.diskFullSeconds();
        Optional<String> limit = EscalationPolicy.limitAdvice(facts, secondsLeft.orElse(Double.POSITIVE_INFINITY));
        boolean nearlyFull = rule == AlertRule.DISK_NEARLY_FULL;
        boolean urgent = nearlyFull || (rule == AlertRule.DISK_FULL_IN_MINUTES && database.fullDiskImminent());
        Diagnosis found = Diagnosis.of(FINDING, nearlyFull ? room(facts) : "")
                .with(FORECAST, database.fullDisk().map(Forecast.Event::describe))
                .step(urgent ? ADD_SPACE + (limit.isPresent() ? OR_LIMIT : "") : "");
        List<Holder> among =
                Fault.of(rule) == Fault.OTHER_HOLDER ? healthSample.otherHolders(database) : facts.holders();
        // A much smaller holder is not the cause, and naming it would cast doubt on a healthy slot.
        List<Holder> largest = among.stream()
                .filter(holder -> holder.retainedBytes() > among.get(0).retainedBytes() / 2
                        || database.retention(holder).isCostly())
                .limit(HOLDERS)
                .toList();
        for (WalHolder holder : WalHolder.of(largest, facts, writerAge)) {
            Optional<String> owner = holder.slot().flatMap(slot -> AlertDetails.databaseOf(facts, slot));
            String held = "WAL is held by " + holder.who()
                    + owner.map(" of database "::concat).orElse("") + ".";
            // A monitored slot has a known cause, and a more specific remedy.
            Optional<SlotStatus> watched = holder.slot().flatMap(name -> healthSample.slot(database.name(), name));
            Diagnosis steps = watched.map(SlotDetails::stateSteps).orElse(Diagnosis.NONE.with(holder.remedy()));
            Optional<String> why = watched.flatMap(slot -> Causes.of(slot).first(CAUSE));
            String harm = rule.isForecast() ? "The WAL disk is filling up. " : rule.summary() + ". ";
            found = found.first(CAUSE).isPresent()
                    ? found.step(held + "\n" + steps.text())
                    : found.with(CAUSE, harm + why.orElse(held))
                            .with(FINDING, why.map(any -> held))
                            .and(steps);
            found = found.with(BACKGROUND, watched.map(DatabaseDetails::state));
        }
        return found.with(STEP, limit);
    }

    private static String state(SlotStatus slot) {
        return "Slot " + slot.expected().slot() + " is " + slot.finding().describe();
    }

    private static String room(ServerFacts facts) {
        return "The WAL disk has a capacity of "
                + Words.bytes(facts.wal().diskTotal().orElse(0)) + "; "
                + Words.bytes(facts.wal().diskFree().orElse(0)) + " are free, and "
                + Words.bytes(facts.heldBytes()) + " are retained WAL.";
    }
}
