package io.outboxcdc.monitor;

import io.outboxcdc.admin.connect.TaskFailure;
import io.outboxcdc.admin.internal.health.CommandHints;
import io.outboxcdc.admin.internal.state.ConnectorFacts;
import io.outboxcdc.health.internal.alert.AlertRule;
import io.outboxcdc.health.internal.sample.HealthSample;
import io.outboxcdc.health.internal.sample.SlotStatus;
import io.outboxcdc.health.internal.state.EscalationPolicy;
import io.outboxcdc.health.internal.state.Remedy;
import io.outboxcdc.health.internal.state.SlotState;
import io.outboxcdc.monitor.alert.Alert;
import io.outboxcdc.monitor.internal.incident.Brief;
import io.outboxcdc.monitor.internal.incident.Fault;
import io.outboxcdc.monitor.internal.incident.SlotDependencies;

import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Shortens an alert to its finding and one next step. A detail has its location first, then the finding, then the advice. */
record AlertBriefs(HealthSample healthSample) {

    Brief of(Alert alert) {
        List<String> lines = alert.detail()
                .lines()
                .filter(line -> !line.startsWith(Alert.FORECAST))
                .toList();
        List<String> location =
                lines.stream().takeWhile(AlertDetails::isPreamble).toList();
        Brief body = shorten(alert, lines.subList(location.size(), lines.size()));
        String connector = alert.labels().containsKey("connector")
                ? " in connector " + alert.labels().get("connector")
                : "";
        String what = alert.rule().summary() + connector + ". " + String.join(" ", location);
        return new Brief(
                (what.strip() + " " + body.what()).strip(), body.step().isEmpty() ? Brief.FOLLOW_RUNBOOK : body.step());
    }

    private Brief shorten(Alert alert, List<String> lines) {
        String finding = lines.isEmpty() ? "" : lines.get(0);
        List<String> advice = lines.stream().skip(1).toList();
        return switch (Fault.of(alert.rule())) {
            case SLOT_LOSS, OFFSET_AHEAD ->
                // The advice for any other state, such as to start the connector, could make the loss permanent.
                new Brief(
                        finding,
                        slotOf(alert)
                                .filter(AlertBriefs::skipsEvents)
                                .map(AlertBriefs::stepFor)
                                .orElse(""));
            case STANDBY, CRITICAL_RETENTION, WRAPAROUND, SLOT_LIMIT, STALL, RETENTION ->
                slotOf(alert)
                        .map(slot -> new Brief(withState(finding, slot, alert), stepFor(slot)))
                        .orElse(new Brief(finding, firstStep(advice)));
            case FAILED_TASK ->
                new Brief(finding, slotOf(alert).map(AlertBriefs::stepFor).orElse(firstStep(advice)));
            case PUBLICATION ->
                new Brief(
                        finding,
                        "Unless you intend this, stop the connector, so that new events do not overtake the skipped ones.");
            case DATABASE_OUTAGE ->
                new Brief(finding, "Check that the server is running and accepts the monitor's login.");
            case CONNECT_OUTAGE -> new Brief(finding, "Check the Connect workers.");
            case KAFKA_OUTAGE, DISK_FORECAST, ARCHIVER, OTHER_HOLDER -> new Brief(finding, firstStep(advice));
            case DISK_EMERGENCY -> new Brief(finding, leavesTime(alert) ? firstStep(advice) : addSpace(advice));
            case BLOCKED_CHECKPOINT -> new Brief("", firstStep(lines));
            case PARTITIONS ->
                new Brief(
                        finding,
                        "Run outboxctl maintain"
                                + slotOf(alert)
                                        .map(slot -> CommandHints.option(
                                                "--table", slot.expected().table()))
                                        .orElse("")
                                + ".");
            case MAINTENANCE, STALLED_AUDIT -> new Brief(finding, "Fix that cause; the monitor retries by itself.");
            case SPILL -> new Brief(finding, "Raise logical_decoding_work_mem, or use smaller transactions.");
            case SETTINGS -> new Brief(finding, Brief.FOLLOW_RUNBOOK);
            case MISSING_EVENTS,
                    NEW_DEAD_LETTERS,
                    HELD_AGGREGATES,
                    OLD_DEAD_LETTERS,
                    RELAY,
                    CONSUMER,
                    DUPLICATES,
                    RECOVERY_SERVICE -> {
                // These details have their step after the finding's first sentence.
                int end = finding.indexOf(". ") + 1;
                yield end == 0
                        ? new Brief(finding, "")
                        : new Brief(
                                finding.substring(0, end),
                                finding.substring(end).strip());
            }
        };
    }

    private Optional<SlotStatus> slotOf(Alert alert) {
        return healthSample.slots().stream()
                .filter(slot -> SlotDependencies.isAbout(alert.labels(), slot.expected()))
                .findFirst();
    }

    /** Adds the slot's state to a finding that is only a figure, such as the lag. */
    private static String withState(String finding, SlotStatus slot, Alert alert) {
        String state = slot.finding().state() + ", ";
        return finding.startsWith(state) || slot.finding().state() == SlotState.OK
                ? finding
                : alert.detail()
                        .lines()
                        .filter(line -> line.startsWith(state))
                        .limit(1)
                        .reduce(finding, (all, line) -> all + " " + line);
    }

    /** With minutes left, only a higher limit is sure to work in time. */
    private static String stepFor(SlotStatus slot) {
        String step = slot.timeAdvice()
                .or(() -> stepForFailure(slot))
                .orElse(firstStep(slot.finding().next().lines().toList()));
        return CommandHints.of(slot.expected()).complete(step);
    }

    /** Empty if the slot or a pause comes first: a restart would then fail, lose events, or be refused. */
    private static Optional<String> stepForFailure(SlotStatus slot) {
        if (skipsEvents(slot)
                || slot.observation().reported().isHalted()
                || slot.observation().isKafkaDown()) {
            return Optional.empty();
        }
        return slot.observation()
                .connectorFacts()
                .flatMap(ConnectorFacts::firstFailure)
                .map(AlertBriefs::remedy);
    }

    private static boolean skipsEvents(SlotStatus slot) {
        return slot.finding().state().impact() == SlotState.Impact.SKIPS_EVENTS;
    }

    private static String remedy(TaskFailure failure) {
        return failure.fix()
                .filter(any -> !failure.retriable() || failure.isAccessDenied())
                .orElse(
                        failure.retriable()
                                ? "Run outboxctl restart, unless the task has been restarted by then."
                                : "Fix that cause, then run outboxctl restart.");
    }

    private boolean leavesTime(Alert alert) {
        return alert.rule() != AlertRule.DISK_NEARLY_FULL
                && healthSample
                        .database(alert.labels().get("database"))
                        .filter(database -> EscalationPolicy.isImminent(database.diskFullSeconds()))
                        .isEmpty();
    }

    private static String addSpace(List<String> advice) {
        boolean canLimit = advice.stream().anyMatch(line -> line.startsWith("ALTER SYSTEM"));
        return "Add space to the WAL disk now."
                + (canLimit
                        ? " If you cannot, set the WAL limit from the monitor's page, which can cost the slot."
                        : "");
    }

    /** The first line, with the statements that it introduces. An optional destructive step has a later line. */
    private static String firstStep(List<String> advice) {
        Stream<String> statements = advice.stream().skip(1).takeWhile(Remedy::isStatement);
        return Stream.concat(advice.stream().limit(1), statements).collect(Collectors.joining("\n"));
    }
}
