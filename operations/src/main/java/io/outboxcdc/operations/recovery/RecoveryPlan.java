package io.outboxcdc.operations.recovery;

import io.outboxcdc.delivery.rule.ReusedIds;
import io.outboxcdc.operations.recovery.RecoveryFacts.ConnectorStatus;
import io.outboxcdc.operations.recovery.RecoveryFacts.OffsetStatus;
import io.outboxcdc.operations.recovery.RecoveryFacts.SlotStatus;
import io.outboxcdc.operations.recovery.selection.SkipReason;
import io.outboxcdc.pipeline.Words;
import io.outboxcdc.pipeline.connect.ReportedState;
import io.outboxcdc.pipeline.connect.TaskFailure;
import io.outboxcdc.pipeline.postgres.slot.ServiceReport;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What a recovery would do: a pure function of the facts and the options. Facts that are expensive to read are added in steps.
 *
 * @param blockers problems that no option overrides
 * @param losses ways in which events may be lost
 * @param afterDrop whether the monitor dropped the slot. It promised a recovery, so doubtful rows are replayed without asking
 */
public record RecoveryPlan(
        Action action,
        RecoveryOptions options,
        List<String> blockers,
        List<String> losses,
        Optional<Rehearsal> rehearsal,
        boolean afterDrop) {
    public enum Action {
        NONE,
        RESUME,
        RESTART,
        /** Replays through the existing slot. */
        REPLAY,
        /** Creates a slot, and replays through it or from a list that precedes it. */
        RECREATE;

        public boolean replays() {
            return this == REPLAY || this == RECREATE;
        }
    }

    static RecoveryPlan of(RecoveryFacts facts, RecoveryOptions options) {
        Action action = action(facts);
        Optional<String> blocker = blocker(facts, action, options);
        List<String> losses = new ArrayList<>();
        if (facts.slot() == SlotStatus.UNDECODABLE) {
            losses.add("the server cannot decode the slot, so it is dropped with the events that only it holds");
        }
        options.since()
                .filter(time -> action.replays())
                .ifPresent(time -> losses.add("events written before " + time + " are not replayed"));
        return new RecoveryPlan(
                action, options, blocker.stream().toList(), List.copyOf(losses), Optional.empty(), facts.dropped());
    }

    RecoveryPlan withRisks(List<String> moreBlockers, List<String> moreLosses) {
        return new RecoveryPlan(
                action, options, concat(blockers, moreBlockers), concat(losses, moreLosses), rehearsal, afterDrop);
    }

    RecoveryPlan withRehearsal(Rehearsal result) {
        List<String> rejected = result.refused().isEmpty()
                ? List.of()
                : List.of("the outbox rejects " + Words.count(result.refused().size(), "event"));
        // Only a new slot has the snapshot that completes a list.
        Action next = result.reinsertion().isEmpty() ? Action.RECREATE : action;
        return new RecoveryPlan(next, options, blockers, concat(losses, rejected), Optional.of(result), afterDrop);
    }

    /** Whether applying it would start the connector without a replay. */
    boolean onlyResumes() {
        return blockers.isEmpty() && (action == Action.RESUME || action == Action.RESTART);
    }

    /** Whether the connector reads the rows from a list, so that none is reinserted. */
    public boolean lists() {
        return rehearsal.filter(each -> each.reinsertion().isEmpty()).isPresent();
    }

    boolean skipsUncertainRows() {
        return rehearsal
                .filter(each -> each.account().skipped().containsKey(SkipReason.UNCERTAIN))
                .isPresent();
    }

    /** The warning that a replay leaves rows out. Nothing records that choice, so later recoveries find them again. */
    Optional<String> omission() {
        String advice =
                " is not remembered. Until the rows that it left out are deleted, the next recovery finds them again, and --watch ";
        if (skipsUncertainRows()) {
            return Optional.of("--removed-records=skip" + advice + "waits for an operator.");
        }
        return options.since()
                .filter(time -> action.replays())
                .map(time -> "--since" + advice + "replays those that Kafka lacks, or waits for an operator.");
    }

    /** The skipped rows whose records may be those of earlier rows. A verification finds those records. */
    public long skippedUnproven() {
        return skipsUncertainRows() ? unproven() : 0;
    }

    /** The replayed events that arrive after a later one. A verification cannot see that, because reinserted rows commit again. */
    public long late() {
        return rehearsal.map(each -> each.account().late()).orElse(0L);
    }

    private long unproven() {
        return rehearsal.map(each -> each.account().unproven()).orElse(0L);
    }

    public String summary() {
        return switch (action) {
            case NONE -> "Nothing to recover: the connector is reading the slot, and no event is known to be lost.";
            case RESUME -> "The slot is intact. Only the connector needs to be resumed.";
            case RESTART -> "The slot is intact. Only the connector needs to be restarted.";
            case REPLAY -> "The slot is usable and will be kept, but it may have skipped events.";
            case RECREATE -> "The slot is missing or unusable and will be recreated.";
        };
    }

    /** Why the plan must not be applied with these options; empty if it may. */
    public List<String> refusals() {
        return concat(concat(refusalsOnceStarted(), republishedHistory()), unattendedDisorder());
    }

    /**
     * The refusals that still apply after the connector was stopped. Duplicates that only the second plan finds were delivered
     * after the incident, and must not leave the connector stopped.
     */
    List<String> refusalsOnceStarted() {
        List<String> refusals = new ArrayList<>(blockers);
        rehearsal.flatMap(Rehearsal::walRefusal).ifPresent(refusals::add);
        if (!losses.isEmpty() && (options.unattended() || !options.acceptLoss())) {
            refusals.add(String.join("; ", losses) + ". To proceed, "
                    + (options.unattended() ? "run outboxctl slot recover --accept-loss." : "pass --accept-loss."));
        }
        if (afterDrop || options.removed().isPresent()) {
            return refusals;
        }
        long uncertain = rehearsal.map(each -> each.removed().uncertain()).orElse(0L);
        String choice =
                " Pass --removed-records=replay to risk duplicates, or --removed-records=skip to risk their loss.";
        if (uncertain > 0) {
            refusals.add(Words.count(uncertain, "row")
                    + " may have been delivered, and then compacted, expired, rerouted or hidden by ACLs." + choice);
        }
        if (unproven() > 0) {
            refusals.add(ReusedIds.describeUnproven(unproven()) + choice);
        }
        return refusals;
    }

    /**
     * Why an unattended recovery must not republish delivered or older events, or reused ids. In a manual recovery, the operator sees them in
     * the plan and confirms them.
     */
    private List<String> republishedHistory() {
        if (!options.unattended()
                || afterDrop
                || rehearsal.isEmpty()
                || options.removed().equals(Optional.of(RecoveryOptions.Removed.REPLAY))) {
            return List.of();
        }
        List<String> reasons = new ArrayList<>();
        rehearsal.get().older().ifPresent(rows -> reasons.add(rows.message()));
        rehearsal.get().account().reused().message().ifPresent(reasons::add);
        if (rehearsal.get().duplicates() > 0) {
            reasons.add(
                    "The replay would duplicate " + Words.count(rehearsal.get().duplicates(), "delivered event")
                            + " after a row without a record, or with a shared id.");
        }
        return reasons.isEmpty()
                ? List.of()
                : List.of(String.join(" ", reasons) + " Review the plan with --dry-run, and recover without --watch.");
    }

    /** Only an operator can accept that, with an option of the command. */
    private List<String> unattendedDisorder() {
        return rehearsal.filter(any -> options.unattended()).flatMap(Rehearsal::disorder).stream()
                .map(doubt -> doubt + " To accept that, run outboxctl slot recover --accept-reordering.")
                .toList();
    }

    private static Action action(RecoveryFacts facts) {
        if (facts.slot() == SlotStatus.GONE || facts.slot() == SlotStatus.UNDECODABLE) {
            return Action.RECREATE;
        }
        if (facts.replayPending() || facts.offset() != OffsetStatus.COVERED) {
            return Action.REPLAY;
        }
        return switch (facts.connector()) {
            case RUNNING -> facts.slot() == SlotStatus.ACTIVE ? Action.NONE : Action.RESTART;
            case FAILED -> Action.RESTART;
            case STOPPED, INTERRUPTED, UNASSIGNED -> Action.RESUME;
        };
    }

    private static Optional<String> blocker(RecoveryFacts facts, Action action, RecoveryOptions options) {
        if (facts.connector() == ConnectorStatus.UNASSIGNED) {
            return Optional.of(ReportedState.NO_WORKER);
        }
        return options.unattended() ? needsOperator(facts, action) : wrongServer(facts);
    }

    private static Optional<String> wrongServer(RecoveryFacts facts) {
        boolean foreign = facts.offset() == OffsetStatus.OTHER_HISTORY || facts.offset() == OffsetStatus.OTHER_SYSTEM;
        return foreign && facts.connector() == ConnectorStatus.RUNNING && facts.slot() != SlotStatus.ACTIVE
                ? Optional.of(
                        "the connector is running with an offset that is not from this server, so it may be reading another one."
                                + " Check --jdbc-url and --connector. Only if both are right, stop the connector and rerun the command.")
                : Optional.empty();
    }

    private static Optional<String> needsOperator(RecoveryFacts facts, Action action) {
        if (facts.connector() == ConnectorStatus.STOPPED) {
            return Optional.of("an operator has stopped or paused the connector. Resume it to allow a recovery.");
        }
        if (facts.connector() == ConnectorStatus.RUNNING && facts.slot() != SlotStatus.ACTIVE) {
            return Optional.of(ServiceReport.AWAITS_FAILURE
                    + ", and is not reading this server's slot. It may be starting, or reading another server.");
        }
        String cause = facts.failure().map(TaskFailure::cause).orElse("no cause is given");
        if (facts.failure()
                .filter(failure -> failure.origin() == TaskFailure.Origin.SETTINGS)
                .isPresent()) {
            // A recovery would create a mistyped slot, and the task could deliver nothing afterwards.
            return Optional.of("the task refuses its settings, so the connector may name the wrong slot: " + cause);
        }
        if (facts.offset() == OffsetStatus.OTHER_SYSTEM) {
            return Optional.of(
                    "the offset is from a server with another system identifier. Check --jdbc-url, then recover without --watch.");
        }
        if (facts.formerDelivery().isPresent()) {
            return Optional.of(facts.formerDelivery().get()
                    + " If you have renamed or moved the pipeline, recover without --watch.");
        }
        return action == Action.RESTART
                ? Optional.of(ServiceReport.SLOT_INTACT + ", and the task failed for another reason: " + cause)
                : Optional.empty();
    }

    private static List<String> concat(List<String> first, List<String> second) {
        return Stream.concat(first.stream(), second.stream()).toList();
    }
}
