package io.outboxcdc.monitor;

import io.outboxcdc.admin.connect.TaskFailure;
import io.outboxcdc.admin.internal.health.CommandHints;
import io.outboxcdc.admin.internal.state.AuditFacts;
import io.outboxcdc.admin.internal.state.ConnectorFacts;
import io.outboxcdc.admin.internal.state.Words;
import io.outboxcdc.health.internal.alert.AlertRule;
import io.outboxcdc.health.internal.metric.Measurement;
import io.outboxcdc.health.internal.metric.Metric;
import io.outboxcdc.health.internal.sample.HealthSample;
import io.outboxcdc.health.internal.sample.SlotStatus;
import io.outboxcdc.health.internal.state.DebeziumServerAdvice;
import io.outboxcdc.health.internal.state.Failover;
import io.outboxcdc.health.internal.state.Mismatch.Skipped;
import io.outboxcdc.health.internal.state.OutboxFacts;
import io.outboxcdc.health.internal.state.Remedy;
import io.outboxcdc.health.internal.state.Retention;
import io.outboxcdc.health.internal.state.ServerFacts;
import io.outboxcdc.health.internal.state.SlotState;
import io.outboxcdc.health.internal.state.StateFinding;
import io.outboxcdc.health.internal.verdict.AuditStage;
import io.outboxcdc.monitor.alert.Alert;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** Alert details for a slot and its outbox: the rule's finding, then the slot's state if it is unhealthy. */
record SlotDetails(HealthSample healthSample, List<Measurement> measurements) {

    String of(AlertRule rule, Map<String, String> labels, boolean over) {
        return slot(labels)
                .map(slot -> CommandHints.of(slot.expected())
                        .complete(
                                over
                                        ? missed(rule, slot) + "Now: " + Remedy.paragraphs(state(slot))
                                        : found(rule, slot)))
                .orElse(over ? "The slot was dropped, or is no longer watched." : "");
    }

    /** Why the slot is in the state that the rule is about. */
    String reason(AlertRule rule, Map<String, String> labels) {
        return rule.metrics().contains(Metric.STATE)
                ? slot(labels).map(slot -> slot.finding().reason()).orElse("")
                : "";
    }

    private Optional<SlotStatus> slot(Map<String, String> labels) {
        return healthSample.slot(labels.get("database"), labels.get("slot"));
    }

    /** Advice for a resolved alert. After some faults, events can still be missing although the slot is healthy again. */
    private static String missed(AlertRule rule, SlotStatus slot) {
        if (!slot.expected().servesOutbox()) {
            return "";
        }
        return switch (rule) {
            case SLOT_MISSING, SLOT_LOST, OFFSET_GAP, OFFSET_AHEAD, PUBLICATION_BROKEN ->
                slot.observation().usesDebeziumServer()
                        ? "Events may be missing unless they were replayed. " + DebeziumServerAdvice.RECOVER + "\n"
                        : "Events may be missing, including some from before this alert. Run outboxctl verify without --since"
                                + " and replay the lost events. Add --at-least-once if events were already replayed.\n";
            default -> "";
        };
    }

    private String found(AlertRule rule, SlotStatus slot) {
        List<String> sentences = new ArrayList<>();
        if (rule.metrics().contains(Metric.LOST_ETA_SECONDS)) {
            slot.measures().forecast().first().map(Alert::forecast).ifPresent(sentences::add);
        }
        for (Metric metric : rule.metrics()) {
            Measurement.ofSlot(measurements, metric, slot.expected())
                    .flatMap(value -> figure(metric, value, slot))
                    .ifPresent(sentences::add);
        }
        if (rule.metrics().contains(Metric.SKIPPED_BYTES) && slot.finding().state() != SlotState.OFFSET_AHEAD) {
            slot.observation().mismatch().skipped().map(Skipped::describe).ifPresent(sentences::add);
        }
        if (rule.metrics().contains(Metric.OWES_EVENTS) && slot.observation().usesDebeziumServer()) {
            sentences.add(
                    "The slot may have skipped events, and retention is suspended. " + DebeziumServerAdvice.RECOVER);
        } else if (rule.metrics().contains(Metric.OWES_EVENTS)) {
            sentences.add("The slot may have skipped events, and retention is suspended. Run outboxctl slot recover "
                    + slot.expected().slot() + ", which replays those that Kafka lacks.");
        }
        Optional<ServerFacts> server = healthSample.lastKnown(slot.expected());
        Optional<AuditFacts> audit =
                server.map(facts -> facts.audits().get(slot.expected().slot()));
        if (rule == AlertRule.EVENTS_MISSING) {
            audit.filter(found -> found.missing().count() > 0)
                    .map(found -> AuditStage.missing(found, slot.expected()))
                    .ifPresent(sentences::add);
        } else if (rule == AlertRule.AUDIT_STALLED) {
            audit.map(AuditFacts::obstacle)
                    .filter(cause -> !cause.isEmpty())
                    .ifPresent(cause -> sentences.add("Retention keeps unaudited rows. Cause: " + cause + "."));
        } else if (rule == AlertRule.EVENTS_DUPLICATED) {
            audit.filter(found -> found.duplicated().count() > 0)
                    .map(AuditStage::duplicated)
                    .ifPresent(sentences::add);
        }
        if (rule.metrics().contains(Metric.OUTBOX_PARTITIONS_AHEAD_RATIO)) {
            server.map(facts -> facts.outboxes().get(slot.expected().slot()))
                    .map(SlotDetails::partitions)
                    .ifPresent(sentences::add);
        }
        if (rule.metrics().contains(Metric.FAILOVER_READY)) {
            server.map(facts ->
                            Failover.problems(slot.expected(), slot.measures().facts(), facts))
                    .ifPresent(problems -> sentences.add(String.join("; ", problems) + "."));
        }
        if (slot.finding().state() != SlotState.OK || sentences.isEmpty()) {
            sentences.add(state(slot));
        }
        if (rule.metrics().contains(Metric.LOST_ETA_SECONDS)
                && slot.finding().state() == SlotState.OK
                && !slot.observation().isSlotActive()) {
            sentences.add(slot.finding().describe() + " Run its client now, or raise max_slot_wal_keep_size.");
        }
        if (rule.metrics().contains(Metric.LOST_ETA_SECONDS)) {
            // Only the sentence: the alert may also offer to drop the slot, and its statements are run together.
            slot.timeAdvice().flatMap(advice -> advice.lines().findFirst()).ifPresent(sentences::add);
        }
        if (rule == AlertRule.READER_MISSING) {
            slot.observation()
                    .connectorFacts()
                    .flatMap(ConnectorFacts::firstFailure)
                    .filter(failure -> !failure.retriable())
                    .flatMap(TaskFailure::fix)
                    .ifPresent(sentences::add);
        }
        return sentences.stream().flatMap(String::lines).distinct().collect(Collectors.joining("\n"));
    }

    private static String state(SlotStatus slot) {
        StateFinding finding = slot.finding();
        List<String> sentences = new ArrayList<>();
        sentences.add(finding.describe());
        Retention retention = slot.observation().retention();
        String held = retention.isOverdue()
                ? retention.describe()
                : Words.bytes(slot.measures().retainedBytes()) + " of WAL";
        if (finding.state() != SlotState.MISSING && !finding.cause().contains(held)) {
            sentences.add("It holds " + held + ".");
        }
        slot.measures().forecast().first().map(Alert::forecast).ifPresent(sentences::add);
        if (!finding.next().isEmpty()) {
            sentences.add(finding.next());
        }
        return String.join("\n", sentences);
    }

    /** Describes a metric that neither the slot's state nor the forecast covers. */
    private static Optional<String> figure(Metric metric, double value, SlotStatus slot) {
        return switch (metric) {
            case DEAD_LETTERS_RECENTLY ->
                Optional.of(Words.count(Math.round(value), "row") + " in the last ten minutes"
                        + (slot.finding().state().flows() ? "; other rows flow." : ".")
                        + " outboxctl deadletters list shows the reasons.");
            case DEAD_LETTERS_UNRESOLVED ->
                Optional.of(Words.count(Math.round(value), "letter") + " to redrive or discard. "
                        + (slot.observation().usesDebeziumServer()
                                ? DebeziumServerAdvice.REDRIVE
                                : "Run outboxctl deadletters list."));
            case HELD_AGGREGATES ->
                Optional.of(Words.count(Math.round(value), "held aggregate") + ". Run outboxctl deadletters list.");
            case RECOVERY_SERVICE_UP ->
                Optional.of(
                        "A lost slot would not be recovered. Start outboxctl slot recover --watch again, or read its log.");
            case HEARTBEAT_OVERDUE_SECONDS -> Optional.of("The next heartbeat is " + Words.duration(value) + " late.");
            case LAG_SECONDS -> Optional.of("The lag is " + Words.duration(value) + ".");
            case SPILLED_RECENTLY_BYTES ->
                Optional.of(Words.bytes(Math.round(value)) + " in the last ten minutes, for large transactions.");
            case CATALOG_XMIN_AGE_TRANSACTIONS ->
                Optional.of("It retains the catalog rows of the last " + Math.round(value) + " transactions.");
            default -> Optional.empty();
        };
    }

    private static String partitions(OutboxFacts outbox) {
        return "The outbox has partitions for the next "
                + Words.duration(outbox.aheadSeconds().orElse(0)) + "; after that no event can be written.";
    }
}
