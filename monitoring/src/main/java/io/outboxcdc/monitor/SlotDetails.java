package io.outboxcdc.monitor;

import io.outboxcdc.health.alert.AlertRule;
import io.outboxcdc.health.metric.Measurement;
import io.outboxcdc.health.metric.Metric;
import io.outboxcdc.health.sample.HealthSample;
import io.outboxcdc.health.sample.SlotStatus;
import io.outboxcdc.health.state.DebeziumServerAdvice;
import io.outboxcdc.health.state.Failover;
import io.outboxcdc.health.state.Forecast;
import io.outboxcdc.health.state.Mismatch.Skipped;
import io.outboxcdc.health.state.Observation;
import io.outboxcdc.health.state.OutboxFacts;
import io.outboxcdc.health.state.RecoveryAdvice;
import io.outboxcdc.health.state.Remedy;
import io.outboxcdc.health.state.Retention;
import io.outboxcdc.health.state.ServerFacts;
import io.outboxcdc.health.state.SlotState;
import io.outboxcdc.health.verdict.AuditStage;
import io.outboxcdc.monitor.alert.Causes;
import io.outboxcdc.monitor.alert.Diagnosis;
import io.outboxcdc.monitor.incident.Fault;
import io.outboxcdc.monitor.inspect.EventIdFilter;
import io.outboxcdc.pipeline.Words;
import io.outboxcdc.pipeline.check.finding.CommandHints;
import io.outboxcdc.pipeline.connect.TaskFailure;
import io.outboxcdc.pipeline.postgres.slot.ServiceReport;
import io.outboxcdc.pipeline.postgres.table.AuditFacts;

import java.util.List;
import java.util.Map;
import java.util.Optional;

import static io.outboxcdc.monitor.alert.Diagnosis.Kind.BACKGROUND;
import static io.outboxcdc.monitor.alert.Diagnosis.Kind.ERROR;
import static io.outboxcdc.monitor.alert.Diagnosis.Kind.EVENT_IDS;
import static io.outboxcdc.monitor.alert.Diagnosis.Kind.FINDING;
import static io.outboxcdc.monitor.alert.Diagnosis.Kind.FORECAST;
import static io.outboxcdc.monitor.alert.Diagnosis.Kind.STEP;
import static io.outboxcdc.monitor.alert.Diagnosis.NONE;

/**
 * Diagnoses the alerts of a slot and its outbox from one sample. It combines two texts: that of the alert's rule ({@link #ofRule}),
 * and that of the slot's state, such as INACTIVE or LOST ({@link #ofState}). Immutable; the sampling thread calls it.
 *
 * <p>A {@link Diagnosis} drops empty and duplicate parts. In {@code a.and(b)}, the operator gets the steps of {@code a} first.
 */
record SlotDetails(HealthSample healthSample, List<Measurement> measurements) {

    private static final String LIST_LETTERS = "Run outboxctl deadletters list, which shows the reasons.";

    /** Diagnoses a firing alert or, if its condition has ended, describes the current state. */
    Diagnosis of(AlertRule rule, Map<String, String> labels, boolean ended) {
        // The polling relay has no slot. Its alerts with that label are about dead letters, and the aggregates that
        // they hold.
        if ("".equals(labels.get("slot"))) {
            return ended
                    ? NONE
                    : stating("The polling relay has dead letters to redrive or discard.")
                            .step(LIST_LETTERS);
        }
        return new VacuumDetails(healthSample)
                .of(rule, labels, ended)
                .or(() -> slot(labels)
                        .map(slot -> (ended ? ofEnded(rule, slot) : ofFiring(rule, slot))
                                .map(CommandHints.of(slot.expected())::complete)))
                .orElse(stating(ended ? "The slot was dropped, or is no longer watched." : ""));
    }

    /** Why the slot is in the state that the rule is about, or why it is not being recovered. */
    Optional<String> reason(AlertRule rule, Map<String, String> labels) {
        if (Fault.of(rule) == Fault.SLOT_LOSS) {
            return slot(labels).flatMap(SlotDetails::whyServiceWaits);
        }
        boolean isAboutState = rule.metrics().contains(Metric.STATE);
        return isAboutState ? slot(labels).map(slot -> slot.finding().reason()) : Optional.empty();
    }

    private Optional<SlotStatus> slot(Map<String, String> labels) {
        return healthSample.slot(labels.get("database"), labels.get("slot"));
    }

    /** After some faults, events can still be missing although the slot is healthy again. */
    private static Diagnosis ofEnded(AlertRule rule, SlotStatus slot) {
        boolean lost = Fault.of(rule).losesEvents() && Fault.of(rule) != Fault.MISSING_EVENTS;
        return stating(lost && slot.expected().servesOutbox() ? afterLoss(slot) : "")
                .with(FINDING, "Now: " + slot.finding().describe())
                .with(FINDING, retainedWal(slot))
                .with(FINDING, slot.nextLimit().map(Forecast.Event::describe))
                .with(slot.finding().remedy());
    }

    private static String afterLoss(SlotStatus slot) {
        Observation sample = slot.observation();
        if (sample.usesDebeziumServer()) {
            return "Events may be missing unless they were replayed. " + DebeziumServerAdvice.RECOVER;
        }
        // Only a registered slot records that it has skipped events.
        boolean replayed = sample.registration().isPresent()
                && !sample.isReplayPending()
                && sample.recovery().isEmpty()
                && slot.finding().state().flows();
        return replayed
                ? "No replay is pending. Run outboxctl verify to confirm that no event is missing."
                : "Events may be missing, including some from before this alert. Run outboxctl verify without --since"
                        + " and replay the lost events. Add --at-least-once if events were already replayed.";
    }

    private Diagnosis ofFiring(AlertRule rule, SlotStatus slot) {
        Diagnosis own = ofRule(rule, slot).with(FORECAST, slot.nextLimit().map(Forecast.Event::describe));
        String state = slot.finding().describe();
        return switch (Fault.of(rule)) {
            // The steps for any other state, such as to start the connector, could make the loss permanent.
            case SLOT_LOSS, OFFSET_AHEAD -> skipsEvents(slot) ? ofState(slot).and(own) : own.with(FINDING, state);
            case PUBLICATION -> own.with(FINDING, state).with(slot.finding().remedy());
            case CRITICAL_RETENTION, RETENTION ->
                own.with(FINDING, retainedWal(slot)).and(ofState(slot));
            case STANDBY, SLOT_LIMIT, STALL -> own.and(ofState(slot));
            default ->
                slot.finding().state() == SlotState.OK
                        ? own
                        : own.with(BACKGROUND, state).and(stateSteps(slot));
        };
    }

    /** The cause of the slot's state, the evidence and the steps. */
    static Diagnosis ofState(SlotStatus slot) {
        Diagnosis cause = Causes.of(slot);
        // The state's text would quote the error again.
        String state = cause.first(ERROR).isPresent() ? "" : slot.finding().describe();
        return stating(state)
                .with(BACKGROUND, retainedWal(slot))
                // This step is first: with minutes left, only a higher WAL limit is sure to work in time.
                .with(STEP, slot.timeAdvice())
                .and(cause)
                .and(stateSteps(slot));
    }

    /** The steps that remove the cause of the slot's state: the most specific one, then the state's general remedy. */
    static Diagnosis stateSteps(SlotStatus slot) {
        Optional<String> specific =
                recoveryServiceStep(slot).or(() -> Causes.of(slot).first(STEP)).or(() -> failedTaskStep(slot));
        return Diagnosis.of(STEP, specific.orElse(""))
                .with(slot.finding().remedy())
                .map(CommandHints.of(slot.expected())::complete);
    }

    private static Optional<String> recoveryServiceStep(SlotStatus slot) {
        Observation sample = slot.observation();
        if (skipsEvents(slot) && sample.recoveryService().isPresent() && sample.isKafkaDown()) {
            return Optional.of("Restore Kafka, which is unreachable. The unattended recovery is waiting for it.");
        }
        return whyServiceWaits(slot)
                .filter(why -> skipsEvents(slot) && !EventIdFilter.namesEvent(why))
                // The report can quote the task's failure.
                .filter(why ->
                        sample.failure().filter(TaskFailure::mayNameEvent).isEmpty())
                .map(why -> "Act on what the unattended recovery reports, because it is waiting: \"" + why + "\"");
    }

    private static Optional<String> whyServiceWaits(SlotStatus slot) {
        return RecoveryAdvice.service(slot.observation())
                .filter(ServiceReport::waits)
                .map(ServiceReport::reason);
    }

    private static Optional<String> failedTaskStep(SlotStatus slot) {
        Observation sample = slot.observation();
        // Until the slot, the pause or Kafka is dealt with, a restart would lose events, be refused, or fail.
        if (sample.failure().isEmpty() || skipsEvents(slot) || sample.reported().isHalted() || sample.isKafkaDown()) {
            return Optional.empty();
        }
        TaskFailure failure = sample.failure().get();
        String restart = failure.retriable()
                ? "Run outboxctl restart, unless the task has been restarted by then."
                : "Fix the task's error, then run outboxctl restart.";
        boolean needsFix = !failure.retriable() || failure.isAccessDenied();
        return Optional.of(needsFix ? failure.fix().orElse(restart) : restart);
    }

    private static boolean skipsEvents(SlotStatus slot) {
        return slot.finding().state().impact() == SlotState.Impact.SKIPS_EVENTS;
    }

    /** Empty if the state already says how much WAL the slot retains. */
    private static String retainedWal(SlotStatus slot) {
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

    /** The rule's own finding and step, which the slot's state does not cover. A figure is that of the rule's first metric. */
    private Diagnosis ofRule(AlertRule rule, SlotStatus slot) {
        Observation sample = slot.observation();
        AuditFacts audit = healthSample
                .lastKnown(slot.expected())
                .map(server -> server.audits().get(slot.expected().slot()))
                .orElse(AuditFacts.notAudited(""));
        Metric first = rule.metrics().iterator().next();
        double value = Measurement.ofSlot(measurements, first, slot.expected()).orElse(0.0);
        long count = Math.round(value);
        SlotState state = slot.finding().state();
        return switch (rule) {
            case EVENTS_MISSING ->
                events("event", audit.missing())
                        .step(AuditStage.loss(audit, slot.expected()).fix());
            case EVENTS_DUPLICATED ->
                events("duplicated event", audit.duplicated()).step("Run outboxctl doctor.");
            case AUDIT_STALLED ->
                stating("Retention keeps unaudited rows.")
                        .and(sample.misdirection().map(Causes::misdirected).orElse(NONE))
                        .quoting(Optional.of(audit.obstacle()).filter(cause -> !cause.isEmpty()))
                        .step("Fix the reported cause; the monitor retries by itself.");
            case EVENTS_OWED ->
                stating("Events may have been skipped. The shipped retention waits for their replay,"
                                + " but your own cleanup job does not.")
                        .step(sample.usesDebeziumServer() ? DebeziumServerAdvice.RECOVER : replayStep(slot));
            case DEAD_LETTERS, DEAD_LETTERS_MANY ->
                stating(Words.count(count, "row") + " in the last ten minutes"
                                + (state.flows() ? "; other rows flow." : "."))
                        .step(LIST_LETTERS);
            case DEAD_LETTERS_UNRESOLVED ->
                stating(Words.count(count, "letter") + " to redrive or discard.")
                        .step(sample.usesDebeziumServer() ? DebeziumServerAdvice.REDRIVE : LIST_LETTERS);
            case AGGREGATES_HELD, AGGREGATES_HELD_LONG ->
                stating(Words.count(count, "held aggregate") + ".").step(LIST_LETTERS);
            case RECOVERY_SERVICE_GONE ->
                stating("A lost slot would not be recovered.")
                        .step("Check the monitor's recovery login, or start outboxctl slot recover --watch again.");
            case HEARTBEAT_OLD, HEARTBEAT_DEAD ->
                stating("The next heartbeat is " + Words.duration(value) + " late.")
                        .and(Causes.ofLateHeartbeat(slot));
            case LAG_HIGH, LAG_VERY_HIGH -> stating("The lag is " + Words.duration(value) + ".");
            case SPILL_STORM -> {
                String files = Measurement.ofSlot(measurements, Metric.SPILL_ON_DISK_BYTES, slot.expected())
                        .filter(bytes -> bytes > 0)
                        .map(bytes -> " Their files now take " + Words.bytes(Math.round(bytes)) + ".")
                        .orElse("");
                yield stating(Words.bytes(count) + " in the last ten minutes, for large transactions." + files)
                        .step("Raise logical_decoding_work_mem, or use smaller transactions.");
            }
            case SLOT_LOST_SOON, SLOT_LOST_IN_HOURS -> {
                boolean betweenRuns = state == SlotState.OK && !sample.isSlotActive();
                yield Diagnosis.of(STEP, betweenRuns ? "Run its client now, or raise max_slot_wal_keep_size." : "");
            }
            case OFFSET_AHEAD ->
                state == SlotState.OFFSET_AHEAD
                        ? NONE
                        : NONE.with(FINDING, sample.mismatch().skipped().map(Skipped::describe));
            case PARTITIONS_SHORT, PARTITIONS_END_SOON ->
                NONE.with(FINDING, sample.outbox().map(SlotDetails::partitions))
                        .step("Run outboxctl maintain"
                                + CommandHints.option("--table", slot.expected().table()) + ".");
            case FAILOVER_NOT_READY ->
                NONE.with(FINDING, sample.server().value().map(server -> failover(slot, server)))
                        .step(Diagnosis.FOLLOW_RUNBOOK);
            // The slot's state explains these rules.
            case SLOT_MISSING, SLOT_LOST, SLOT_UNRESERVED, OFFSET_GAP, PUBLICATION_BROKEN, READER_MISSING -> NONE;
            case SLOT_INACTIVE, SLOT_INACTIVE_LONG, STALLED_DOWNSTREAM, STALLED_DOWNSTREAM_LONG, HUNG_CLIENT -> NONE;
            case RETAINED_MUCH, RETAINED_TOO_MUCH, BLOCKED_BY_STANDBY, HELD_BY_TRANSACTION -> NONE;
            // VacuumDetails, ClusterDetails and DatabaseDetails have the text of these rules.
            case CATALOG_XMIN_OLD, CATALOG_XMIN_VERY_OLD, TASK_FAILED, TASK_FAILS_AGAIN, CONSUMER_STALLED -> NONE;
            case KAFKA_UNREADABLE, CONNECT_UNREADABLE, DATABASE_UNREADABLE, PREFLIGHT, UPKEEP_FAILING -> NONE;
            case DISK_FULL_IN_MINUTES, DISK_FULL_IN_HOURS, DISK_FULL_IN_A_DAY, DISK_NEARLY_FULL, WAL_HELD_MUCH -> NONE;
            case WAL_HELD_TOO_MUCH, ARCHIVER_FAILING, CHECKPOINT_BLOCKED, COMMITS_DELAYED -> NONE;
            case RELAY_LATE, RELAY_VERY_LATE, INBOX_PARKED, INBOX_OVERDUE -> NONE;
        };
    }

    private static Diagnosis stating(String text) {
        return Diagnosis.of(FINDING, text);
    }

    private static Diagnosis events(String noun, AuditFacts.Events events) {
        String ids = Remedy.inline(String.join(", ", events.ids())).replaceAll("\\p{Cf}", "?");
        return stating("This concerns " + events.counted(noun) + ".").with(EVENT_IDS, "Event ids: " + ids + ".");
    }

    private static String replayStep(SlotStatus slot) {
        String command = "outboxctl slot recover " + slot.expected().slot();
        return RecoveryAdvice.or("Run " + command + ", which replays those that Kafka lacks.", slot.observation());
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
