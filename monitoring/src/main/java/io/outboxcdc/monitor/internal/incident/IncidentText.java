package io.outboxcdc.monitor.internal.incident;

import io.outboxcdc.admin.internal.health.CommandHints;
import io.outboxcdc.admin.internal.state.Words;
import io.outboxcdc.health.internal.state.Forecast;
import io.outboxcdc.monitor.alert.Alert;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Writes the text of an incident's notifications. */
record IncidentText(AlertGroup group, SlotDependencies dependencies) {

    /** How many alerts or pipelines a text describes. An outage can affect hundreds. */
    private static final int DESCRIBED = 3;

    /** The cause with its remedy, then the effect and the time left. */
    String firing(Member lead, List<Member> news) {
        Stream<Member> causes = news.stream().filter(member -> !member.fault().isSymptom());
        List<Alert> described = Stream.concat(Stream.of(lead), causes)
                .distinct()
                .limit(DESCRIBED)
                .map(Member::alert)
                .toList();
        List<String> lines = new ArrayList<>();
        Alert.withoutRepeats(described).forEach(alert -> lines.add(alert.describe()));
        if (group.concern() == Fault.Concern.DELIVERY) {
            effect().ifPresent(lines::add);
            if (lines.stream().noneMatch(line -> line.contains(Alert.FORECAST))) {
                timeLeft().ifPresent(lines::add);
            }
        }
        return String.join("\n", lines);
    }

    /** How long it lasted, and whether events are missing. */
    String resolved(Duration lasted, FaultHistory history) {
        List<String> sentences = new ArrayList<>();
        String concern = group.concern()
                .name()
                .toLowerCase(Locale.ROOT)
                .replace('_', ' ')
                .replace("wal", "WAL");
        sentences.add("The incident (" + concern + ") ended after " + Words.duration(lasted.abs()) + ".");
        if (group.concern() != Fault.Concern.DELIVERY) {
            // Its subject may have another incident, and this must not read as the end of that one.
            boolean stopped = dependencies
                    .slotsOf(group.subject())
                    .anyMatch(slot -> slot.flow() == SlotDependencies.Flow.STOPPED);
            return sentences.get(0) + (stopped ? " Delivery is still stopped." : "");
        }
        boolean ofSlot =
                group.subject().type() == Scope.Type.PIPELINE || group.subject().type() == Scope.Type.SLOT;
        if (ofSlot && dependencies.slotsOf(group.subject()).findAny().isEmpty()) {
            sentences.add("The slot was dropped, or is no longer watched.");
        } else if (history.losses().isEmpty()) {
            sentences.add("The monitor saw no sign of missing events.");
        }
        history.losses().forEach(scope -> sentences.add(afterLoss(scope)));
        return String.join(" ", sentences);
    }

    private String afterLoss(Scope scope) {
        return dependencies
                .slotsOf(scope)
                .map(SlotDependencies.Slot::expected)
                .filter(slot -> slot.servesOutbox() && slot.connector().isPresent())
                .findFirst()
                .map(
                        slot -> CommandHints.of(slot)
                                .complete(
                                        "Events of " + scope
                                                + " flow again, and no replay is pending. Run outboxctl verify to confirm that none is missing."))
                .orElse("Changes of " + scope + " may be missing, unless they were replayed.");
    }

    private Optional<String> effect() {
        List<String> stopped = slots().filter(slot -> slot.flow() == SlotDependencies.Flow.STOPPED
                        && slot.expected().servesOutbox())
                .map(slot -> slot.expected().key())
                .toList();
        if (stopped.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(
                "Delivery has stopped for " + stopped.stream().limit(DESCRIBED).collect(Collectors.joining(", "))
                        + (stopped.size() > DESCRIBED ? " and " + (stopped.size() - DESCRIBED) + " more." : "."));
    }

    private Optional<String> timeLeft() {
        return slots().flatMap(slot -> slot.forecast().stream())
                .min(Comparator.comparingDouble(Forecast.Event::seconds))
                .map(Alert::forecast);
    }

    private Stream<SlotDependencies.Slot> slots() {
        return group.affected().stream().flatMap(dependencies::slotsOf);
    }
}
