package io.outboxcdc.monitor;

import io.outboxcdc.admin.connect.TaskFailure;
import io.outboxcdc.admin.internal.health.CommandHints;
import io.outboxcdc.admin.internal.state.AuditFacts;
import io.outboxcdc.admin.internal.state.ConnectorFacts;
import io.outboxcdc.admin.internal.state.ExpectedSlot;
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

    Diagnosis of(AlertRule rule, Map<String, String> labels, boolean over) {
        return new VacuumDetails(healthSample)
                .of(rule, labels, over)
                .or(() -> slot(labels)
                        .map(slot -> (over ? ended(rule, slot) : found(rule, slot))
                                .map(CommandHints.of(slot.expected())::complete)))
                .orElse(Diagnosis.of(FINDING, over ? "The slot was dropped, or is no longer watched." : ""));
    }

    /** Why the slot is in the state that the rule is about, or why it is not being recovered. */
    String reason(AlertRule rule, Map<String, String> labels) {
        if (Fault.of(rule) == Fault.SLOT_LOSS) {
            return slot(labels).flatMap(SlotDetails::whyServiceWaits).orElse("");
        }
        return rule.metrics().contains(Metric.STATE)
                ? slot(labels).map(slot -> slot.finding().reason()).orElse("")
                : "";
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
        Fault fault = Fault.of(rule);
        return Diagnosis.of(
                        FINDING,
                        slot.expected().servesOutbox() && fault.losesEvents() && fault != Fault.MISSING_EVENTS
                                ? missed
                                : "")
                .with(FINDING, "Now: " + slot.finding().describe())
                .with(FINDING, held(slot))
                .with(FINDING, slot.nextLimit().map(Forecast.Event::describe))
                .with(slot.finding().remedy());
    }

    private Diagnosis found(AlertRule rule, SlotStatus slot) {
        Diagnosis own = own(rule, slot).with(FORECAST, slot.nextLimit().map(Forecast.Event::describe));
        String state = slot.finding().describe();
        Diagnosis withState = own.with(FINDING, state).with(BACKGROUND, held(slot));
        return switch (Fault.of(rule)) {
            // The advice for any other state, such as to start the connector, could make the loss permanent.
            case SLOT_LOSS, OFFSET_AHEAD -> skipsEvents(slot) ? explained(slot).and(own) : withState;
            case PUBLICATION -> withState.with(slot.finding().remedy());
            case CRITICAL_RETENTION, RETENTION -> own.with(FINDING, held(slot)).and(explained(slot));
            case STANDBY, SLOT_LIMIT, STALL -> own.and(explained(slot));
            default ->
                slot.finding().state() == SlotState.OK
                        ? own
                        : own.with(BACKGROUND, state)
                                .with(BACKGROUND, held(slot))
                                .with(slot.finding().remedy());
        };
    }

    /** The cause of the slot's state, the evidence and the steps. With minutes left, only a higher limit is sure to work in time. */
    static Diagnosis explained(SlotStatus slot) {
        Diagnosis cause = Causes.of(slot);
        // The state's text would quote the error again.
        return cause.with(
                        FINDING,
                        cause.first(ERROR).isPresent() ? "" : slot.finding().describe())
                .with(BACKGROUND, held(slot))
                .with(STEP, slot.timeAdvice())
                .and(steps(slot));
    }

    /** The steps that remove the cause of the slot's state. */
    static Diagnosis steps(SlotStatus slot) {
        Observation sample = slot.observation();
        // If the slot, a pause or Kafka comes first, a restart would fail, lose events, or be refused.
        Optional<TaskFailure> failure = sample.connectorFacts()
                .flatMap(ConnectorFacts::firstFailure)
                .filter(any -> !skipsEvents(slot) && !sample.reported().isHalted() && !sample.isKafkaDown());
        return Diagnosis.NONE
                .with(STEP, failure.map(SlotDetails::remedy))
                .with(
                        STEP,
                        whyServiceWaits(slot)
                                .filter(why -> skipsEvents(slot) && !EventIdFilter.namesEvent(why))
                                .map(why -> "Act on what the recovery service reports, because it is waiting: \"" + why
                                        + "\""))
                .with(slot.finding().remedy())
                .map(CommandHints.of(slot.expected())::complete);
    }

    private static Optional<String> whyServiceWaits(SlotStatus slot) {
        return slot.observation().recoveryService().filter(ServiceReport::waits).map(ServiceReport::reason);
    }

    private static String remedy(TaskFailure failure) {
        return failure.fix()
                .filter(any -> !failure.retriable() || failure.isAccessDenied())
                .orElse(
                        failure.retriable()
                                ? "Run outboxctl restart, unless the task has been restarted by then."
                                : "Fix the task's error, then run outboxctl restart.");
    }

    static boolean skipsEvents(SlotStatus slot) {
        return slot.finding().state().impact() == SlotState.Impact.SKIPS_EVENTS;
    }

    /** Empty if the state already says how much WAL the slot retains. */
    private static String held(SlotStatus slot) {
        Retention retention = slot.observation().retention();
        SlotState state = slot.finding().state();
        if (state == SlotState.MISSING
                || state == SlotState.RETAINING_WAL
                || (state == SlotState.OK && retention.isOverdue())) {
            return "";
        }
        return "It holds "
                + (retention.isOverdue()
                        ? retention.describe()
                        : Words.bytes(slot.measures().retainedBytes()) + " of WAL")
                + ".";
    }

    /** What the slot's state does not cover. */
    private Diagnosis own(AlertRule rule, SlotStatus slot) {
        ExpectedSlot expected = slot.expected();
        double value = Measurement.ofSlot(
                        measurements, rule.metrics().iterator().next(), expected)
                .orElse(0.0);
        long count = Math.round(value);
        boolean standalone = slot.observation().usesDebeziumServer();
        Optional<ServerFacts> server = healthSample.lastKnown(expected);
        AuditFacts audit =
                server.map(facts -> facts.audits().get(expected.slot())).orElse(AuditFacts.notAudited(""));
        return switch (rule) {
            case DEAD_LETTERS, DEAD_LETTERS_MANY ->
                advise(
                        Words.count(count, "row") + " in the last ten minutes"
                                + (slot.finding().state().flows() ? "; other rows flow." : "."),
                        "outboxctl deadletters list shows the reasons.");
            case DEAD_LETTERS_UNRESOLVED ->
                advise(
                        Words.count(count, "letter") + " to redrive or discard.",
                        standalone ? DebeziumServerAdvice.REDRIVE : "Run outboxctl deadletters list.");
            case AGGREGATES_HELD ->
                advise(Words.count(count, "held aggregate") + ".", "Run outboxctl deadletters list.");
            case RECOVERY_SERVICE_GONE ->
                advise(
                        "A lost slot would not be recovered.",
                        "Start outboxctl slot recover --watch again, or read its log.");
            case HEARTBEAT_OLD, HEARTBEAT_DEAD ->
                advise("The next heartbeat is " + Words.duration(value) + " late.", "");
            case LAG_HIGH, LAG_VERY_HIGH -> advise("The lag is " + Words.duration(value) + ".", "");
            case SPILL_STORM ->
                advise(
                        Words.bytes(count) + " in the last ten minutes, for large transactions.",
                        "Raise logical_decoding_work_mem, or use smaller transactions.");
            case SLOT_LOST_SOON, SLOT_LOST_IN_HOURS ->
                slot.finding().state() == SlotState.OK && !slot.observation().isSlotActive()
                        ? advise(slot.finding().describe(), "Run its client now, or raise max_slot_wal_keep_size.")
                        : Diagnosis.NONE;
            case OFFSET_AHEAD ->
                Diagnosis.NONE.with(
                        FINDING,
                        slot.observation()
                                .mismatch()
                                .skipped()
                                .filter(any -> slot.finding().state() != SlotState.OFFSET_AHEAD)
                                .map(Skipped::describe));
            case PUBLICATION_BROKEN ->
                Diagnosis.of(
                        STEP,
                        "Unless you intend this, stop the connector, so that new events do not overtake the skipped ones.");
            case EVENTS_OWED ->
                advise(
                        "The slot may have skipped events, and retention is suspended.",
                        standalone
                                ? DebeziumServerAdvice.RECOVER
                                : RecoveryAdvice.or(
                                        "Run outboxctl slot recover " + expected.slot()
                                                + ", which replays those that Kafka lacks.",
                                        slot.observation()));
            case EVENTS_MISSING ->
                advise(
                                "Kafka lacks " + audit.missing().counted("event") + ".",
                                AuditStage.loss(audit, expected).fix())
                        .with(EVENT_IDS, ids(audit.missing()));
            case EVENTS_DUPLICATED ->
                advise(audit.duplicated().counted("duplicated event") + " in the last hour.", "Run outboxctl doctor.")
                        .with(EVENT_IDS, ids(audit.duplicated()));
            case AUDIT_STALLED ->
                advise("Retention keeps unaudited rows.", "Fix the reported cause; the monitor retries by itself.")
                        .with(FINDING, audit.obstacle().isEmpty() ? "" : "Cause: " + audit.obstacle() + ".");
            case PARTITIONS_SHORT, PARTITIONS_END_SOON ->
                Diagnosis.of(STEP, "Run outboxctl maintain" + CommandHints.option("--table", expected.table()) + ".")
                        .with(FINDING, slot.observation().outbox().map(SlotDetails::partitions));
            case FAILOVER_NOT_READY ->
                Diagnosis.of(STEP, Diagnosis.FOLLOW_RUNBOOK)
                        .with(
                                FINDING,
                                server.map(facts ->
                                        String.join(
                                                        "; ",
                                                        Failover.problems(
                                                                expected,
                                                                slot.measures().facts(),
                                                                facts)) + "."));
            default -> Diagnosis.NONE;
        };
    }

    private static Diagnosis advise(String finding, String step) {
        return Diagnosis.of(FINDING, finding).with(STEP, step);
    }

    private static String ids(AuditFacts.Events events) {
        return "Event ids: " + Remedy.inline(String.join(", ", events.ids())).replaceAll("\\p{Cf}", "?") + ".";
    }

    private static String partitions(OutboxFacts outbox) {
        return "The outbox has partitions for the next "
                + Words.duration(outbox.aheadSeconds().orElse(0)) + "; after that no event can be written.";
    }
}
