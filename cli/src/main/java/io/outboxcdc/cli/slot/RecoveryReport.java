package io.outboxcdc.cli.slot;

import io.outboxcdc.cli.console.CommandOutput;
import io.outboxcdc.cli.console.TerminalText;
import io.outboxcdc.cli.report.VerifyReport;
import io.outboxcdc.delivery.checkpoint.Checkpoints;
import io.outboxcdc.delivery.ledger.Finding.Kind;
import io.outboxcdc.delivery.table.MappedTable;
import io.outboxcdc.delivery.verify.VerifyResult;
import io.outboxcdc.operations.recovery.ListOutcome;
import io.outboxcdc.operations.recovery.RecoveryFacts;
import io.outboxcdc.operations.recovery.RecoveryPlan;
import io.outboxcdc.operations.recovery.RecoveryPlanner;
import io.outboxcdc.operations.recovery.RecoveryTarget;
import io.outboxcdc.operations.recovery.SlotReplay;
import io.outboxcdc.operations.recovery.SlotWatcher;
import io.outboxcdc.operations.recovery.selection.OlderRows;
import io.outboxcdc.operations.replay.InsertOrder;
import io.outboxcdc.operations.replay.Skipped;
import io.outboxcdc.pipeline.Words;
import io.outboxcdc.pipeline.postgres.table.AuditFacts;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** The output of {@code slot recover}, as text or JSON. */
record RecoveryReport(CommandOutput output) {
    void plan(RecoveryTarget target, RecoveryPlanner.Planned planned, boolean undecided) {
        RecoveryPlan plan = planned.plan();
        SlotReport report = new SlotReport(output.text(), target.slot());
        report.found(target.address(), planned.context());
        planned.facts().failure().ifPresent(failure -> output.say("  task       failed: " + failure.cause()));
        RecoveryFacts.OffsetStatus offset = planned.facts().offset();
        if (offset == RecoveryFacts.OffsetStatus.OTHER_HISTORY || offset == RecoveryFacts.OffsetStatus.OTHER_SYSTEM) {
            output.say(
                    "  The offset is from another server, or from before a restore or failover. It will be deleted.");
        }
        planned.facts().formerDelivery().ifPresent(warning -> output.say("warning: " + warning));
        output.say(undecided ? "The connector is reading the slot, but events may be lost." : plan.summary());
        if (plan.action().replays() && target.scope().tables().pipeline().takesSnapshot()) {
            output.say(
                    "  Sets the connector's snapshot.mode to no_data, because a snapshot would duplicate or skip events.");
        }
        output.put("slot", target.slot());
        output.put("action", lowerCase(plan.action()));
        output.put("replayed", 0);
        plan.rehearsal().ifPresent(rehearsal -> {
            report.replay(
                    rehearsal, Optional.of(planned.topics()), plan.options().maxWritePause());
            planned.whyNotListed().ifPresent(reason -> output.say("  Rows are reinserted, because " + reason + "."));
            output.put("method", plan.lists() ? "list" : "reinsert");
            rehearsal
                    .reinsertion()
                    .ifPresent(effects ->
                            output.put("estimated_wal_bytes", effects.wal().bytes()));
            rehearsal.older().ifPresent(rows -> output.say("  " + rows.message()));
            plan.losses().forEach(loss -> output.say("  Possible loss (needs --accept-loss): " + loss + "."));
            output.put("order_proven", rehearsal.orders().stream().allMatch(InsertOrder::isProven));
            output.put("planned", rehearsal.events());
            output.put("duplicates", rehearsal.duplicates());
            output.put(
                    "older_than_slot", rehearsal.older().map(OlderRows::count).orElse(0L));
            output.put("removed", rehearsal.removed().delivered());
            output.put("possibly_removed", rehearsal.removed().uncertain());
            output.put("skipped", Skipped.counts(rehearsal.skipped()));
            output.put("not_replayed", rehearsal.account().skipped());
            output.put("reused_ids", rehearsal.account().reused().ranges());
            output.put("other_slots", rehearsal.otherSlots());
            output.put("possible_losses", plan.losses());
        });
        deleted(planned.deletedFromList());
    }

    void deleted(long rows) {
        if (rows > 0) {
            output.say(ListOutcome.describeGone(rows));
            output.put("rows_gone", rows);
        }
    }

    void rowFilters(List<MappedTable> tables) {
        for (MappedTable table : tables) {
            table.rowFilter()
                    .ifPresent(filter -> output.say("  Only the rows of " + table.name() + " WHERE " + filter.text()
                            + " are published. If that filter is a mistake, correct it first."));
        }
    }

    /** Prints why absent rows may or may not be lost, and returns the exit code. */
    int undecidedPlan(VerifyResult result) {
        long absent = result.tally().count(Kind.NOT_RETAINED);
        result.notes().forEach(note -> output.advise("  " + TerminalText.line(note)));
        output.say("Nothing was changed. Kafka shows no record of " + Words.count(absent, "row")
                + ". Pass --removed-records=replay to risk duplicates, or --removed-records=skip to risk their loss.");
        output.put("possibly_removed", absent);
        return output.finish("undecided", VerifyResult.Verdict.UNDECIDED.exitCode());
    }

    void checkpoint(Checkpoints used) {
        if (!used.isEmpty()) {
            output.say(used.note());
            output.put("checkpoint", used.time().toString());
        }
    }

    /** The audit closes a finding only when its event arrives, which one that could not be replayed never does. */
    void openFindings(AuditFacts audit) {
        if (audit.missing().count() + audit.unverified().count() > 0) {
            output.advise(
                    "The audit closes the findings of replayed events at its next round. Then run outboxctl audit list to see"
                            + " those that remain, and outboxctl audit accept to give them up.");
        }
    }

    /** Prints the result of the verification that follows a recovery, and returns the exit code. */
    int verified(
            RecoveryTarget target,
            Optional<SlotReplay.Result> replay,
            Optional<ListOutcome> list,
            long deleted,
            VerifyResult compared,
            VerifyReport findings) {
        list.ifPresent(outcome -> {
            output.say(outcome.summary());
            output.put("rows_gone", outcome.gone() + deleted);
        });
        VerifyResult counted = list.map(outcome -> outcome.addTo(compared)).orElse(compared);
        VerifyResult result = counted.withAtLeast(Kind.LOST, counted.tally().count(Kind.LOST) + deleted);
        boolean atLeastOnce = !target.scope().tables().pipeline().requiresExactlyOnce()
                || replay.filter(each ->
                                each.duplicates() > 0 || each.advancedTo().isEmpty())
                        .isPresent();
        findings.print(output.text(), result, atLeastOnce);
        long replayed = list.map(ListOutcome::delivered)
                .or(() -> replay.map(SlotReplay.Result::events))
                .orElse(0L);
        return finish(replayed, result.verdict(atLeastOnce), result.tally().count(Kind.LOST));
    }

    /** Reports a list that an interrupted command wrote, and that has lost rows. */
    int incomplete(ListOutcome list) {
        output.put("rows_gone", list.gone());
        return finish(list.delivered(), VerifyResult.Verdict.NOT_CLEAN, list.gone());
    }

    int undecided(long replayed) {
        return finish(replayed, VerifyResult.Verdict.UNDECIDED, 0);
    }

    /** One line of the service's log. */
    void update(String connector, SlotWatcher.Update update) {
        String time = Instant.now().truncatedTo(ChronoUnit.SECONDS).toString();
        String message = update.message().replaceAll("\\s*\\n\\s*", " ");
        if (output.isJson()) {
            output.put("time", time);
            output.put("connector", connector);
            output.put("message", message);
            output.finish(lowerCase(update.state()), 0);
        } else {
            output.advise(time + " " + connector + " " + update.state() + " " + message);
        }
    }

    private int finish(long replayed, VerifyResult.Verdict verdict, long lost) {
        output.put("replayed", replayed);
        output.put("verdict", verdict.text());
        output.put("lost", lost);
        return output.finish("recovered", verdict.exitCode());
    }

    private static String lowerCase(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT);
    }
}
