package io.outboxcdc.monitor;

import io.outboxcdc.admin.connect.TaskFailure;
import io.outboxcdc.admin.internal.health.CommandHints;
import io.outboxcdc.admin.internal.state.AuditFacts;
import io.outboxcdc.admin.internal.state.ServiceReport;
import io.outboxcdc.admin.internal.state.Words;
import io.outboxcdc.health.internal.alert.AlertRule;
import io.outboxcdc.health.internal.metric.Measurement;
import io.outboxcdc.health.internal.metric.Metric;
import io.outboxcdc.health.internal.sample.HealthSample;
import io.outboxcdc.health.internal.sample.SlotStatus;
import io.outboxcdc.health.internal.state.DebeziumServerAdvice;
import io.outboxcdc.health.internal.state.Failover;
import io.outboxcdc.health.internal.state.Forecast;
import io.outboxcdc.health.internal.state.Mismatch.Skipped;
import io.outboxcdc.health.internal.state.Observation;
import io.outboxcdc.health.internal.state.OutboxFacts;
import io.outboxcdc.health.internal.state.RecoveryAdvice;
import io.outboxcdc.health.internal.state.Remedy;
import io.outboxcdc.health.internal.state.Retention;
import io.outboxcdc.health.internal.state.ServerFacts;
import io.outboxcdc.health.internal.state.SlotState;
import io.outboxcdc.health.internal.verdict.AuditStage;
import io.outboxcdc.monitor.alert.Causes;
import io.outboxcdc.monitor.alert.Diagnosis;
import io.outboxcdc.monitor.inspect.EventIdFilter;
import io.outboxcdc.monitor.internal.incident.Fault;

import java.util.List;
import java.util.Map;
import java.util.Optional;

import static io.outboxcdc.monitor.alert.Diagnosis.Kind.BACKGROUND;
import static io.outboxcdc.monitor.alert.Diagnosis.Kind.ERROR;
import static io.outboxcdc.monitor.alert.Diagnosis.Kind.EVENT_IDS;
import static io.outboxcdc.monitor.alert.Diagnosis.Kind.FINDING;
import static io.outboxcdc.monitor.alert.Diagnosis.Kind.FORECAST;
import static io.outboxcdc.monitor.alert.Diagnosis.Kind.STEP;

/** Diagnoses the alerts of a slot and its outbox: the rule's own finding and step, then those of the slot's state. */
record SlotDetails(HealthSample healthSample, List<Measurement> measurements) {

    private static final String LIST_LETTERS = "Run outboxctl deadletters list, which shows the reasons.";

    Diagnosis of(AlertRule rule, Map<String, String> labels, boolean over) {
        return new VacuumDetails(healthSample)
                .of(rule, labels, over)
                .or(() -> slot(labels)
                        .map(slot -> (over ? ended(rule, slot) : found(rule, slot))
                                .map(CommandHints.of(slot.expected())::complete)))
                .orElse(Diagnosis.of(FINDING, over ? "The slot was dropped, or is no longer watched." : ""));
    }

    /** Why the slot is in the state that the rule is about, or why it is not being recovered. */
    Optional<String> reason(AlertRule rule, Map<String, String> labels) {
        return Fault.of(rule) == Fault.SLOT_LOSS
                ? slot(labels).flatMap(SlotDetails::whyServiceWaits)
                : slot(labels)
                        .filter(any -> rule.metrics().contains(Metric.STATE))
                        .map(slot -> slot.finding().reason());
    }

    private Optional<SlotStatus> slot(Map<String, String> labels) {
        return healthSample.slot(labels.get("database"), labels.get("slot"));
    }

    /** After some faults, events can still be missing although the slot is healthy again. */
    private static Diagnosis ended(AlertRule rule, SlotStatus slot) {
        String missed = slot.observation().usesDebeziumServer()
                ? "Events may be missing unless they were replayed. " + DebeziumServerAdvice.RECOVER
                : "Events may be missing, including some from before this alert. Run outboxctl verify without --since"
                        + " and replay the lost events. Add --at-least-once if events were already replayed.";
        boolean lost = Fault.of(rule).losesEvents() && Fault.of(rule) != Fault.MISSING_EVENTS;
        return Diagnosis.of(FINDING, lost && slot.expected().servesOutbox() ? missed : "")
                .with(FINDING, "Now: " + slot.finding().describe())
                .with(FINDING, held(slot))
                .with(FINDING, slot.nextLimit().map(Forecast.Event::describe))
                .with(slot.finding().remedy());
    }

    private Diagnosis found(AlertRule rule, SlotStatus slot) {
        Diagnosis own = own(rule, slot).with(FORECAST, slot.nextLimit().map(Forecast.Event::describe));
        Diagnosis withState = own.with(FINDING, slot.finding().describe());
        return switch (Fault.of(rule)) {
            // The advice for any other state, such as to start the connector, could make the loss permanent.
            case SLOT_LOSS, OFFSET_AHEAD -> skipsEvents(slot) ? explained(slot).and(own) : withState;
            case PUBLICATION -> withState.with(slot.finding().remedy());
            case CRITICAL_RETENTION, RETENTION -> own.with(FINDING, held(slot)).and(explained(slot));
            case STANDBY, SLOT_LIMIT, STALL -> own.and(explained(slot));
            default ->
                slot.finding().state() == SlotState.OK
                        ? own
                        : own.with(BACKGROUND, slot.finding().describe()).and(steps(slot));
        };
    }

    /** The cause of the slot's state, the evidence and the steps. With minutes left, only a higher limit is sure to work in time. */
    static Diagnosis explained(SlotStatus slot) {
        Diagnosis cause = Causes.of(slot);
        // The state's text would quote the error again.
        String state = cause.first(ERROR).isPresent() ? "" : slot.finding().describe();
        return Diagnosis.of(FINDING, state)
                .with(BACKGROUND, held(slot))
                .with(STEP, slot.timeAdvice())
                .and(cause)
                .and(steps(slot));
    }

    /** The steps that remove the cause of the slot's state. */
    static Diagnosis steps(SlotStatus slot) {
        Observation sample = slot.observation();
        // If the slot, a pause or Kafka comes first, a restart would fail, lose events, or be refused.
        boolean mayRestart = !skipsEvents(slot) && !sample.reported().isHalted() && !sample.isKafkaDown();
        return whyServiceWaits(slot)
                .filter(why -> skipsEvents(slot) && !EventIdFilter.namesEvent(why))
                .map(why -> "Act on what the recovery service reports, because it is waiting: \"" + why + "\"")
                .or(() -> Causes.of(slot).first(STEP))
                .or(() -> sample.failure().filter(any -> mayRestart).map(SlotDetails::remedy))
                .map(Diagnosis.NONE::step)
                .orElse(Diagnosis.NONE)
                .with(slot.finding().remedy())
                .map(CommandHints.of(slot.expected())::complete);
    }

    private static Optional<String> whyServiceWaits(SlotStatus slot) {
        return RecoveryAdvice.service(slot.observation())
                .filter(ServiceReport::waits)
                .map(ServiceReport::reason);
    }

    private static String remedy(TaskFailure failure) {
        String restart = failure.retriable()
                ? "Run outboxctl restart, unless the task has been restarted by then."
                : "Fix the task's error, then run outboxctl restart.";
        return failure.fix()
                .filter(any -> !failure.retriable() || failure.isAccessDenied())
                .orElse(restart);
    }

    private static boolean skipsEvents(SlotStatus slot) {
        return slot.finding().state().impact() == SlotState.Impact.SKIPS_EVENTS;
    }

    /** Empty if the state already says how much WAL the slot retains. */
    private static String held(SlotStatus slot) {
        Retention retention = slot.observation().retention();
        String amount = retention.isOverdue()
                ? retention.describe()
                : Words.bytes(slot.measures().retainedBytes()) + " of WAL";
        return switch (slot.finding().state()) {
            case MISSING, RETAINING_WAL -> "";
            case OK -> retention.isOverdue() ? "" : "It holds " + amount + ".";
            default -> "It holds " + amount + ".";
        };
    }

    /** What the slot's state does not cover. */
    private Diagnosis own(AlertRule rule, SlotStatus slot) {
        Optional<ServerFacts> server = healthSample.lastKnown(slot.expected());
        AuditFacts audit =
                server.map(facts -> facts.audits().get(slot.expected().slot())).orElse(AuditFacts.notAudited(""));
        return switch (rule) {
            case EVENTS_MISSING ->
                events(
                        "event",
                        audit.missing(),
                        AuditStage.loss(audit, slot.expected()).fix());
            case EVENTS_DUPLICATED -> events("duplicated event", audit.duplicated(), "Run outboxctl doctor.");
            case AUDIT_STALLED ->
                Diagnosis.of(FINDING, "Retention keeps unaudited rows.")
                        .quoting(Optional.of(audit.obstacle()).filter(cause -> !cause.isEmpty()))
                        .step("Fix the reported cause; the monitor retries by itself.");
            default -> Diagnosis.of(FINDING, finding(rule, slot)).step(step(rule, slot));
        };
    }

    private static Diagnosis events(String noun, AuditFacts.Events events, String step) {
        String ids = Remedy.inline(String.join(", ", events.ids())).replaceAll("\\p{Cf}", "?");
        return Diagnosis.of(FINDING, "This concerns " + events.counted(noun) + ".")
                .with(EVENT_IDS, "Event ids: " + ids + ".")
                .step(step);
    }

    private String finding(AlertRule rule, SlotStatus slot) {
        Observation sample = slot.observation();
        Metric metric = rule.metrics().iterator().next();
        double figure =
                Measurement.ofSlot(measurements, metric, slot.expected()).orElse(0.0);
        long value = Math.round(figure);
        String others = slot.finding().state().flows() ? "; other rows flow." : ".";
        return switch (rule) {
            case DEAD_LETTERS, DEAD_LETTERS_MANY -> Words.count(value, "row") + " in the last ten minutes" + others;
            case DEAD_LETTERS_UNRESOLVED -> Words.count(value, "letter") + " to redrive or discard.";
            case AGGREGATES_HELD -> Words.count(value, "held aggregate") + ".";
            case RECOVERY_SERVICE_GONE -> "A lost slot would not be recovered.";
            case HEARTBEAT_OLD, HEARTBEAT_DEAD -> "The next heartbeat is " + Words.duration(figure) + " late.";
            case LAG_HIGH, LAG_VERY_HIGH -> "The lag is " + Words.duration(figure) + ".";
            case SPILL_STORM -> Words.bytes(value) + " in the last ten minutes, for large transactions.";
            case EVENTS_OWED ->
                "Events may have been skipped. The shipped retention waits for their replay, but your own cleanup job does not.";
            case OFFSET_AHEAD ->
                slot.finding().state() == SlotState.OFFSET_AHEAD
                        ? ""
                        : sample.mismatch().skipped().map(Skipped::describe).orElse("");
            case PARTITIONS_SHORT, PARTITIONS_END_SOON ->
                sample.outbox().map(SlotDetails::partitions).orElse("");
            case FAILOVER_NOT_READY ->
                sample.server().value().map(server -> failover(slot, server)).orElse("");
            default -> "";
        };
    }

    private static String step(AlertRule rule, SlotStatus slot) {
        Observation sample = slot.observation();
        boolean standalone = sample.usesDebeziumServer();
        boolean betweenRuns = slot.finding().state() == SlotState.OK && !sample.isSlotActive();
        String recover =
                "Run outboxctl slot recover " + slot.expected().slot() + ", which replays those that Kafka lacks.";
        return switch (rule) {
            case DEAD_LETTERS, DEAD_LETTERS_MANY, AGGREGATES_HELD -> LIST_LETTERS;
            case DEAD_LETTERS_UNRESOLVED -> standalone ? DebeziumServerAdvice.REDRIVE : LIST_LETTERS;
            case RECOVERY_SERVICE_GONE -> "Start outboxctl slot recover --watch again, or read its log.";
            case SPILL_STORM -> "Raise logical_decoding_work_mem, or use smaller transactions.";
            case SLOT_LOST_SOON, SLOT_LOST_IN_HOURS ->
                betweenRuns ? "Run its client now, or raise max_slot_wal_keep_size." : "";
            case EVENTS_OWED -> standalone ? DebeziumServerAdvice.RECOVER : RecoveryAdvice.or(recover, sample);
            case PARTITIONS_SHORT, PARTITIONS_END_SOON ->
                "Run outboxctl maintain"
                        + CommandHints.option("--table", slot.expected().table()) + ".";
            case FAILOVER_NOT_READY -> Diagnosis.FOLLOW_RUNBOOK;
            default -> "";
        };
    }

    private static String failover(SlotStatus slot, ServerFacts server) {
        return String.join(
                        "; ", Failover.problems(slot.expected(), slot.measures().facts(), server)) + ".";
    }

    private static String partitions(OutboxFacts outbox) {
        return "The outbox has partitions for the next "
                + Words.duration(outbox.aheadSeconds().orElse(0)) + "; after that no event can be written.";
    }
}
