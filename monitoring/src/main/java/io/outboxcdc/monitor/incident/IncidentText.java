package io.outboxcdc.monitor.incident;

import io.outboxcdc.health.alert.AlertRule;
import io.outboxcdc.health.alert.Diagnosis;
import io.outboxcdc.health.alert.Fault;
import io.outboxcdc.health.state.Forecast;
import io.outboxcdc.health.state.Steps;
import io.outboxcdc.monitor.alert.Alert;
import io.outboxcdc.monitor.incident.SlotDependencies.Flow;
import io.outboxcdc.monitor.incident.SlotDependencies.Safety;
import io.outboxcdc.monitor.incident.SlotDependencies.Slot;
import io.outboxcdc.pipeline.Words;
import io.outboxcdc.pipeline.check.finding.CommandHints;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import static io.outboxcdc.health.alert.Diagnosis.Kind.ERROR;
import static io.outboxcdc.health.alert.Diagnosis.Kind.EVENT_IDS;
import static io.outboxcdc.health.alert.Diagnosis.Kind.FINDING;
import static io.outboxcdc.health.alert.Diagnosis.Kind.LOCATION;
import static io.outboxcdc.health.alert.Diagnosis.Kind.STEP;

/** Writes the text of an incident, for its notifications and the page. */
public record IncidentText(AlertGroup group, SlotDependencies dependencies) {

    /** How many alerts or pipelines a text describes. An outage can affect hundreds. */
    private static final int DESCRIBED = 3;

    private static final String RELAYED = "The outbox table keeps the events until the relay publishes them.";

    /** The first line has what broke, the time left and one next step. The evidence, what becomes of events, and other news follow. */
    String firing(Member lead, List<Member> news) {
        Alert first = lead.alert();
        List<String> lines = new ArrayList<>(List.of(headline(first) + " Next: " + step(first), evidence(first)));
        safety().ifPresent(lines::add);
        news.stream()
                .filter(member -> !member.fault().isSymptom())
                .map(Member::alert)
                .filter(alert -> !alert.cause().equals(first.cause()))
                .limit(DESCRIBED - 1)
                .forEach(alert -> lines.add(alert.cause() + " " + evidence(alert)));
        lines.add(Stream.concat(Stream.of(lead), group.active())
                .map(member -> member.alert().rule().alertName())
                .distinct()
                .collect(Collectors.joining(", ", "Alerts: ", "")));
        return lines.stream().filter(line -> !line.isEmpty()).collect(Collectors.joining("\n"));
    }

    /** What broke, and the time left. */
    public String headline(Alert lead) {
        return lead.cause()
                + nearestLimit().map(limit -> " " + limit.describe()).orElse("");
    }

    public static String step(Alert lead) {
        return lead.detail().first(STEP).orElse(Diagnosis.FOLLOW_RUNBOOK);
    }

    public static String evidence(Alert lead) {
        return Steps.paragraphs(
                lead.detail().only(LOCATION, ERROR, FINDING, EVENT_IDS).text());
    }

    /** What ended, and whether events are missing. A fault that remains comes first, because this must not read as its end. */
    String resolved(AlertRule cause, Duration lasted, FaultHistory history, List<AlertGroup> all) {
        List<Slot> slots = dependencies.dependentsOf(group.subject()).toList();
        Optional<String> stopped = names(slots, slot -> slot.flow() == Flow.STOPPED);
        List<String> sentences = new ArrayList<>();
        stopped.ifPresent(names -> sentences.add("Delivery is still stopped for " + names + "."));
        sentences.addAll(whyStopped(slots, all));
        sentences.add((stopped.isPresent() ? "Only the" : "The") + " incident \"" + cause.summary() + "\" ended after "
                + Words.duration(lasted.abs()) + ".");
        if (group.concern() != Fault.Concern.DELIVERY) {
            return String.join(" ", sentences);
        }
        boolean ofSlot =
                group.subject().type() == Scope.Type.PIPELINE || group.subject().type() == Scope.Type.SLOT;
        if (ofSlot && slots.isEmpty()) {
            sentences.add("The slot was dropped, or is not watched.");
        } else if (history.losses().isEmpty()) {
            names(slots, slot -> slot.safety() == Safety.MAY_BE_MISSING || slot.safety() == Safety.IN_OUTBOX)
                    .map(names -> "Events of " + names + " may still be missing.")
                    .or(() -> Optional.of("The monitor saw no sign of missing events.")
                            .filter(any -> stopped.isEmpty()))
                    .ifPresent(sentences::add);
        }
        history.losses().forEach(scope -> sentences.add(afterLoss(scope)));
        return String.join(" ", sentences);
    }

    /** The causes that the open incidents of these slots name. */
    private static List<String> whyStopped(List<Slot> slots, List<AlertGroup> all) {
        List<Scope> stopped = slots.stream()
                .filter(slot -> slot.flow() == Flow.STOPPED)
                .map(Slot::scope)
                .toList();
        return all.stream()
                .filter(other -> other.concern() == Fault.Concern.DELIVERY)
                .filter(other -> other.affected().stream().anyMatch(stopped::contains))
                .flatMap(other -> other.active().limit(1))
                .map(member -> member.alert().cause())
                .distinct()
                .limit(DESCRIBED)
                .toList();
    }

    private String afterLoss(Scope scope) {
        return dependencies
                .slotsOf(scope)
                .map(Slot::expected)
                .filter(slot -> slot.servesOutbox() && slot.connector().isPresent())
                .findFirst()
                .map(
                        slot -> CommandHints.of(slot)
                                .complete(
                                        "Events of " + scope
                                                + " flow again, and no replay is pending. Run outboxctl verify to confirm that none is missing."))
                .orElse("Changes of " + scope + " may be missing, unless they were replayed.");
    }

    /** Empty if the incident concerns no watched slot. */
    public Optional<String> safety() {
        if (group.concern() == Fault.Concern.RELAY) {
            return Optional.of(RELAYED);
        }
        List<Slot> slots = slots().toList();
        String stopped = names(slots, slot -> slot.flow() == Flow.STOPPED)
                .map(names -> "Delivery has stopped for " + names + ". ")
                .orElse("");
        return slots.stream()
                .map(this::safetyOf)
                .min(Comparator.naturalOrder())
                .map(worst -> stopped + describe(worst, slots));
    }

    /** A slot looks intact after the audit has found a loss, or while a replay is pending. */
    private Safety safetyOf(Slot slot) {
        boolean losing = group.active()
                .anyMatch(
                        member -> member.fault().losesEvents() && member.scope().equals(slot.scope()));
        return losing && slot.safety() == Safety.IN_SLOT ? Safety.MAY_BE_MISSING : slot.safety();
    }

    private String describe(Safety worst, List<Slot> slots) {
        String names = names(slots, slot -> safetyOf(slot) == worst).orElseThrow();
        String events = slots.stream().anyMatch(slot -> slot.expected().servesOutbox()) ? "events" : "changes";
        boolean flowing = group.concern() != Fault.Concern.COMMITS
                && slots.stream()
                        .allMatch(slot ->
                                slot.flow() == Flow.FLOWING && slot.outage().isEmpty());
        return switch (worst) {
            case MAY_BE_MISSING -> "Some " + events + " of " + names + " may be missing.";
            case IN_OUTBOX ->
                "The undelivered events of " + names
                        + " are safe in the outbox table, unless your own code deletes its rows.";
            case UNKNOWN -> "The monitor cannot see whether " + events + " flow.";
            case IN_SLOT ->
                flowing ? "Delivery continues." : "Undelivered " + events + " are safe while their slot is valid.";
            case RELAYED -> RELAYED;
        };
    }

    /** The time left that a notification gives now. */
    OptionalDouble secondsLeft() {
        return nearestLimit().stream().mapToDouble(Forecast.Event::seconds).findFirst();
    }

    private Optional<Forecast.Event> nearestLimit() {
        return switch (group.concern()) {
            case DELIVERY ->
                slots().flatMap(slot -> slot.forecast().stream())
                        .min(Comparator.comparingDouble(Forecast.Event::seconds));
            case WAL_DISK ->
                Optional.ofNullable(dependencies.fullDisks().get(group.subject().name()));
            default -> Optional.empty();
        };
    }

    private Stream<Slot> slots() {
        return group.affected().stream().flatMap(dependencies::dependentsOf).distinct();
    }

    /** The first few slots that match; empty if none does. */
    private static Optional<String> names(List<Slot> slots, Predicate<Slot> matches) {
        List<String> keys = slots.stream()
                .filter(matches)
                .map(slot -> slot.expected().key())
                .toList();
        if (keys.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(keys.stream().limit(DESCRIBED).collect(Collectors.joining(", "))
                + (keys.size() > DESCRIBED ? " and " + (keys.size() - DESCRIBED) + " more" : ""));
    }
}
