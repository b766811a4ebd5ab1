package io.outboxcdc.health.alert;

import io.outboxcdc.health.metric.MaintenanceCounts;
import io.outboxcdc.health.sample.HealthSample;
import io.outboxcdc.health.sample.SlotStatus;
import io.outboxcdc.health.state.EscalationPolicy;
import io.outboxcdc.health.state.Forecast;
import io.outboxcdc.health.state.RelayFacts;
import io.outboxcdc.health.state.ServerFacts;
import io.outboxcdc.health.state.WalCleanup;
import io.outboxcdc.health.state.WalHolder;
import io.outboxcdc.pipeline.Reading;
import io.outboxcdc.pipeline.Words;
import io.outboxcdc.pipeline.check.finding.CommandHints;
import io.outboxcdc.sql.TableName;
import io.outboxcdc.sql.internal.task.ShellCommand;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import static io.outboxcdc.health.alert.Diagnosis.Kind.BACKGROUND;
import static io.outboxcdc.health.alert.Diagnosis.Kind.CAUSE;
import static io.outboxcdc.health.alert.Diagnosis.Kind.FINDING;
import static io.outboxcdc.health.alert.Diagnosis.Kind.FORECAST;
import static io.outboxcdc.health.alert.Diagnosis.Kind.STEP;
import static io.outboxcdc.health.alert.Diagnosis.NONE;
import static io.outboxcdc.health.alert.Diagnosis.finding;

/** The texts of the alerts about a database server. The methods named {@code ...Now} describe it once an alert has ended. */
record ServerAlert(AlertContext context, HealthSample.DatabaseStatus database) {

    private static final int HOLDERS = 3;
    private static final String ADD_SPACE = "Add space to the WAL disk now.";
    private static final String OR_LIMIT =
            " If you cannot, set the WAL limit from the alert's details on the monitor's page, which can cost the slot.";

    static Diagnosis explain(
            AlertContext context, Function<ServerAlert, Diagnosis> firing, Function<ServerAlert, String> ended) {
        return context.sample()
                .database(context.labels().get("database"))
                .map(database -> new ServerAlert(context, database))
                .map(alert -> context.ended()
                        ? finding(alert.unreadable().orElseGet(() -> ended.apply(alert)))
                        : firing.apply(alert))
                .orElse(NONE);
    }

    private Optional<String> unreadable() {
        return database.reading().reason().map(why -> Words.sentence("The database is now unreadable: " + why));
    }

    Diagnosis blockedCheckpoint() {
        return NONE.with(STEP, database.lastKnown().flatMap(WalCleanup::unblock));
    }

    Diagnosis delayedCommits() {
        return database.lastKnown()
                .flatMap(server -> server.harms().commits().delay())
                .map(delay -> Diagnosis.of(CAUSE, delay.cause()).step(delay.step()))
                .orElse(NONE);
    }

    Diagnosis failedMaintenance() {
        Optional<String> failure =
                Optional.ofNullable(context.upkeep().get(database.name())).flatMap(MaintenanceCounts::failure);
        Stream<TableName> outboxes = context.sample().slotsOf(database.name()).stream()
                .filter(slot -> slot.expected().servesOutbox())
                .map(slot -> slot.observation().table());
        return NONE.quoting(failure.map("The last maintenance run failed: "::concat))
                .step("Fix the reported cause; the monitor retries by itself.")
                .step("To retry sooner, run " + forEach("outboxctl maintain", outboxes) + ".");
    }

    Diagnosis parkedMessages() {
        Stream<TableName> inboxes = context.parkedInboxes().getOrDefault(database.name(), List.of()).stream();
        return finding("Later messages with the same keys are blocked.")
                .step("Run " + forEach("outboxctl inbox list", inboxes) + ".");
    }

    static String forEach(String command, Stream<TableName> tables) {
        return tables.distinct()
                .map(table -> table.unquoted().matches("[a-z_]+\\.[a-z_]+") ? table.unquoted() : table.sql())
                .map(name -> new ShellCommand(command).with("--table", name).text())
                .reduce((one, other) -> one + " and " + other)
                .orElse(command);
    }

    Diagnosis preflight() {
        return NONE.with(FINDING, database.preflight().stream().findFirst())
                .with(BACKGROUND, database.preflight().stream().skip(1).collect(Collectors.joining("\n")))
                .step(Diagnosis.FOLLOW_RUNBOOK)
                .step(context.sample().slotsOf(database.name()).stream()
                        .filter(slot -> slot.expected().servesOutbox()
                                && !slot.observation().usesDebeziumServer())
                        .findFirst()
                        .map(slot -> CommandHints.of(slot.expected())
                                .complete("For every finding and its fix, run outboxctl doctor."))
                        .orElse(""));
    }

    Diagnosis relay() {
        Optional<Reading<RelayFacts>> relay = database.lastKnown().flatMap(ServerFacts::relay);
        return relay.flatMap(Reading::value)
                .map(facts -> finding(facts.describe()).step(facts.next()))
                .orElse(NONE.quoting(relay.flatMap(Reading::reason).map("The backlog cannot be read: "::concat)));
    }

    String relayNow() {
        return now().relay()
                .flatMap(Reading::value)
                .map(relay -> "Now: " + relay.describe())
                .orElse("");
    }

    /** Names what holds the WAL, and the step for each holder. */
    Diagnosis wal() {
        if (database.lastKnown().isEmpty()) {
            return NONE;
        }
        ServerFacts server = database.lastKnown().get();
        AlertRule rule = context.rule();
        boolean nearlyFull = rule == AlertRule.DISK_NEARLY_FULL;
        String harm = rule.isForecast() ? "The WAL disk is filling up. " : rule.summary() + ". ";
        Diagnosis found = finding(nearlyFull ? room(server) : "")
                .with(FORECAST, database.fullDisk().map(Forecast.Event::describe));
        for (WalHolder holder : largestHolders(server)) {
            Optional<String> owner = holder.slot().flatMap(server::databaseOf);
            String held = "WAL is held by " + holder.who()
                    + owner.map(" of database "::concat).orElse("") + ".";
            // A monitored slot has a known cause, and a more specific remedy.
            Optional<SlotStatus> watched =
                    holder.slot().flatMap(name -> context.sample().slot(database.name(), name));
            Diagnosis steps = watched.map(Causes::steps).orElse(NONE.with(holder.steps()));
            Optional<String> why = watched.flatMap(slot -> Causes.of(slot).first(CAUSE));
            found = found.first(CAUSE).isPresent()
                    ? found.step(held + "\n" + steps.text())
                    : found.with(CAUSE, harm + why.orElse(held))
                            .with(FINDING, why.map(_ -> held))
                            .and(steps);
            found = found.with(
                    BACKGROUND,
                    watched.map(slot -> "Slot " + slot.expected().slot() + " is "
                            + slot.finding().describe()));
        }
        Optional<String> limit =
                EscalationPolicy.limitAdvice(server, database.diskFullSeconds().orElse(Double.POSITIVE_INFINITY));
        boolean urgent = nearlyFull || (rule == AlertRule.DISK_FULL_IN_MINUTES && database.fullDiskImminent());
        return found.urging(urgent ? ADD_SPACE + (limit.isPresent() ? OR_LIMIT : "") : "")
                .with(STEP, limit);
    }

    /** A much smaller holder is not the cause, and naming it would cast doubt on a healthy slot. */
    private List<WalHolder> largestHolders(ServerFacts server) {
        List<ServerFacts.Holder> among = context.rule().fault() == Fault.OTHER_HOLDER
                ? context.sample().otherHolders(database)
                : server.holders();
        List<ServerFacts.Holder> largest = among.stream()
                .filter(holder -> holder.retainedBytes() > among.getFirst().retainedBytes() / 2
                        || database.retention(holder).isCostly())
                .limit(HOLDERS)
                .toList();
        return WalHolder.of(largest, server, context.writerAge());
    }

    private static String room(ServerFacts server) {
        return "The WAL disk has a capacity of "
                + Words.bytes(server.wal().diskTotal().orElse(0)) + "; "
                + Words.bytes(server.wal().diskFree().orElse(0)) + " are free, and " + Words.bytes(server.heldBytes())
                + " are retained WAL.";
    }

    String archiverNow() {
        return "Now: " + Words.count(now().wal().readyToArchive(), "WAL file") + " to archive, and the archiver "
                + (now().wal().archiverFailing() ? "still fails." : "works.");
    }

    String diskNow() {
        List<String> sentences = new ArrayList<>();
        now().wal()
                .diskFree()
                .ifPresent(free -> sentences.add("Now " + Words.bytes(free) + " of the WAL disk are free."));
        database.fullDisk().ifPresent(full -> sentences.add(full.describe()));
        List<WalHolder> holders = WalHolder.of(now(), context.writerAge());
        sentences.add(
                holders.isEmpty()
                        ? "No WAL is retained any more."
                        : "Most WAL is held by " + holders.getFirst().who() + ".");
        return String.join("\n", sentences);
    }

    private ServerFacts now() {
        return database.reading().value().orElseThrow();
    }
}
