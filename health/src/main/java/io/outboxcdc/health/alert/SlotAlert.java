package io.outboxcdc.health.alert;

import io.outboxcdc.health.metric.Measurement;
import io.outboxcdc.health.metric.Metric;
import io.outboxcdc.health.sample.HealthSample;
import io.outboxcdc.health.sample.SlotStatus;
import io.outboxcdc.health.state.DebeziumServerAdvice;
import io.outboxcdc.health.state.Failover;
import io.outboxcdc.health.state.Forecast;
import io.outboxcdc.health.state.Mismatch;
import io.outboxcdc.health.state.Observation;
import io.outboxcdc.health.state.RecoveryAdvice;
import io.outboxcdc.health.state.SlotState;
import io.outboxcdc.health.state.Steps;
import io.outboxcdc.pipeline.Reading;
import io.outboxcdc.pipeline.Words;
import io.outboxcdc.pipeline.check.finding.CommandHints;
import io.outboxcdc.pipeline.model.ExpectedSlot;
import io.outboxcdc.pipeline.model.Shard;
import io.outboxcdc.pipeline.postgres.slot.VacuumHorizon;
import io.outboxcdc.pipeline.postgres.table.AuditAdvice;
import io.outboxcdc.pipeline.postgres.table.AuditFacts;

import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

import static io.outboxcdc.health.alert.Diagnosis.Kind.BACKGROUND;
import static io.outboxcdc.health.alert.Diagnosis.Kind.CAUSE;
import static io.outboxcdc.health.alert.Diagnosis.Kind.EVENT_IDS;
import static io.outboxcdc.health.alert.Diagnosis.Kind.FINDING;
import static io.outboxcdc.health.alert.Diagnosis.Kind.FORECAST;
import static io.outboxcdc.health.alert.Diagnosis.Kind.STEP;
import static io.outboxcdc.health.alert.Diagnosis.NONE;
import static io.outboxcdc.health.alert.Diagnosis.finding;

/** The texts of the alerts about a slot and its outbox. Each is combined with that of the slot's state, which {@link Causes} has. */
record SlotAlert(AlertContext context, SlotStatus slot, Observation sample) {

    private static final String LIST_LETTERS = "Run outboxctl deadletters list, which shows the reasons.";

    static Diagnosis explain(AlertContext context, Function<SlotAlert, Diagnosis> own) {
        // The polling relay has no slot. Its alerts with that label are about dead letters and their holds.
        if ("".equals(context.labels().get("slot"))) {
            return context.ended()
                    ? NONE
                    : finding("The polling relay has dead letters to redrive or discard.")
                            .step(LIST_LETTERS);
        }
        if (context.slot().isEmpty()) {
            return finding(context.ended() ? "The slot was dropped, or is no longer watched." : "");
        }
        SlotStatus slot = context.slot().get();
        SlotAlert alert = new SlotAlert(context, slot, slot.observation());
        return (context.ended() ? alert.ended() : alert.firing(own.apply(alert)))
                .map(CommandHints.of(slot.expected())::complete);
    }

    /** In {@code a.and(b)}, the operator gets the steps of {@code a} first. */
    private Diagnosis firing(Diagnosis ofRule) {
        Diagnosis own = ofRule.with(FORECAST, slot.nextLimit().map(Forecast.Event::describe));
        String state = slot.finding().describe();
        return switch (context.rule().fault()) {
            // The steps for any other state, such as to start the connector, could make the loss permanent.
            case SLOT_LOSS, OFFSET_AHEAD ->
                slot.finding().state().skipsEvents() ? Causes.ofState(slot).and(own) : own.with(FINDING, state);
            case PUBLICATION -> own.with(FINDING, state).with(slot.finding().steps());
            case CRITICAL_RETENTION, RETENTION ->
                own.with(FINDING, Causes.retainedWal(slot)).and(Causes.ofState(slot));
            case STANDBY, SLOT_LIMIT, STALL -> own.and(Causes.ofState(slot));
            default ->
                slot.finding().state() == SlotState.OK
                        ? own
                        : own.with(BACKGROUND, state).and(Causes.steps(slot));
        };
    }

    /** After some faults, events can still be missing although the slot is healthy again. */
    private Diagnosis ended() {
        Fault fault = context.rule().fault();
        boolean lost = fault.losesEvents() && fault != Fault.MISSING_EVENTS;
        return finding(lost && slot.expected().servesOutbox() ? afterLoss() : "")
                .with(FINDING, "Now: " + slot.finding().describe())
                .with(FINDING, Causes.retainedWal(slot))
                .with(FINDING, slot.nextLimit().map(Forecast.Event::describe))
                .with(slot.finding().steps());
    }

    private String afterLoss() {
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

    /** The slot need not be watched. */
    static Diagnosis blockedVacuum(AlertContext context) {
        Optional<VacuumHorizon> found = context.sample()
                .database(context.labels().get("database"))
                .flatMap(HealthSample.DatabaseStatus::lastKnown)
                .flatMap(server -> server.harms().horizon(context.labels().getOrDefault("slot", "")));
        if (found.isEmpty()) {
            return explain(context, _ -> NONE);
        }
        VacuumHorizon horizon = found.get();
        if (context.ended()) {
            return finding("The slot's oldest xmin is now " + horizon.age() + " transactions old.");
        }
        // If a logical slot's client has stopped, its state has the better step. A standby's problem is on the standby.
        Diagnosis cause = Diagnosis.of(CAUSE, horizon.cause());
        return context.slot()
                .filter(slot -> horizon.logical() && slot.finding().state() != SlotState.OK)
                .map(slot -> cause.with(FINDING, slot.finding().describe()).and(Causes.steps(slot)))
                .filter(explained -> explained.first(STEP).isPresent())
                .orElse(cause.step(horizon.step()).with(STEP, horizon.lastResort()));
    }

    Diagnosis skippedWal() {
        return NONE.with(
                FINDING,
                sample.mismatch()
                        .skipped()
                        .filter(_ -> slot.finding().state() != SlotState.OFFSET_AHEAD)
                        .map(Mismatch.Skipped::describe));
    }

    Diagnosis nearLimit() {
        boolean betweenRuns = slot.finding().state() == SlotState.OK && !sample.isSlotActive();
        return NONE.step(betweenRuns ? "Run its client now, or raise max_slot_wal_keep_size." : "");
    }

    /** Without a receipt, the only sign of another Kafka cluster is that it lacks the heartbeats of a healthy connector. */
    Diagnosis lateHeartbeat() {
        Diagnosis late = finding("The next heartbeat is " + Words.duration(value()) + " late.");
        boolean neverSeen = sample.kafka()
                .flatMap(Reading::value)
                .filter(topics -> topics.newestHeartbeat().isEmpty())
                .isPresent();
        if (!neverSeen || slot.finding().state() != SlotState.OK) {
            return late;
        }
        return Diagnosis.cause(
                        AlertRule.HEARTBEAT_OLD,
                        "The slot is healthy, but the monitor's Kafka has none of its heartbeats.")
                .step(
                        "Check that --bootstrap-servers, or that setting in the configuration file, names the connector's Kafka.")
                .and(late);
    }

    Diagnosis lag() {
        return finding("The lag is " + Words.duration(value()) + ".");
    }

    Diagnosis spill() {
        long files = Math.round(value(Metric.SPILL_ON_DISK_BYTES));
        return finding(Words.bytes(Math.round(value())) + " in the last ten minutes, for large transactions."
                + (files > 0 ? " Their files now take " + Words.bytes(files) + "." : ""));
    }

    Diagnosis failover() {
        Optional<List<String>> problems = sample.server()
                .value()
                .map(server ->
                        Failover.problems(slot.expected(), slot.measures().facts(), server));
        return NONE.with(FINDING, problems.map(all -> String.join("; ", all) + "."))
                .step(Diagnosis.FOLLOW_RUNBOOK);
    }

    Diagnosis newLetters() {
        return letters(count("row") + " in the last ten minutes"
                + (slot.finding().state().flows() ? "; other rows flow." : "."));
    }

    Diagnosis heldAggregates() {
        return letters(count("held aggregate") + ".")
                .step("To see which aggregate waits for which letter, run outboxctl holds list.");
    }

    Diagnosis letters(String found) {
        return finding(found).step(sample.usesDebeziumServer() ? DebeziumServerAdvice.REDRIVE : LIST_LETTERS);
    }

    Diagnosis partitions() {
        Optional<String> ahead = sample.outbox()
                .map(outbox -> Words.duration(outbox.aheadSeconds().orElse(0)));
        return NONE.with(
                        FINDING,
                        ahead.map(
                                "The outbox has partitions for the next %s; after that no event can be written."
                                        ::formatted))
                .step("Run " + ServerAlert.forEach("outboxctl maintain", Stream.of(sample.table())) + ".");
    }

    Diagnosis missingEvents() {
        Shard shard = Shard.of(slot.expected().slot());
        String connector =
                slot.expected().connector().map(ExpectedSlot.ConnectorRef::name).orElse(shard.base());
        return events("event", audit().missing())
                .step(AuditAdvice.missing(audit(), shard, connector).fix());
    }

    Diagnosis duplicatedEvents() {
        return events("duplicated event", audit().duplicated()).step("Run outboxctl doctor.");
    }

    Diagnosis stalledAudit() {
        return finding("Retention keeps unaudited rows.")
                .and(sample.misdirection().map(Causes::misdirected).orElse(NONE))
                .quoting(Optional.of(audit().obstacle()).filter(cause -> !cause.isEmpty()))
                .step("Fix the reported cause; the monitor retries by itself.");
    }

    Diagnosis pendingReplay() {
        String manual =
                "Run outboxctl slot recover " + slot.expected().slot() + ", which replays those that Kafka lacks.";
        return finding(
                        "Events may have been skipped. The shipped retention waits for their replay, but your own cleanup job does not.")
                .step(sample.usesDebeziumServer() ? DebeziumServerAdvice.RECOVER : RecoveryAdvice.or(manual, sample));
    }

    /** The value of the rule's first metric, with its noun. */
    String count(String noun) {
        return Words.count(Math.round(value()), noun);
    }

    private double value() {
        return value(context.rule().metrics().iterator().next());
    }

    private double value(Metric metric) {
        return Measurement.ofSlot(context.measurements(), metric, slot.expected())
                .orElse(0.0);
    }

    private AuditFacts audit() {
        return context.sample()
                .lastKnown(slot.expected())
                .map(server -> server.audits().get(slot.expected().slot()))
                .orElse(AuditFacts.notAudited(""));
    }

    private static Diagnosis events(String noun, AuditFacts.Events events) {
        String ids = Steps.inline(String.join(", ", events.ids())).replaceAll("\\p{Cf}", "?");
        return finding("This concerns " + events.counted(noun) + ".").with(EVENT_IDS, "Event ids: " + ids + ".");
    }
}
