package io.outboxcdc.cli.deadletters;

import io.outboxcdc.cli.arguments.FullOption;
import io.outboxcdc.cli.console.Confirmation;
import io.outboxcdc.cli.report.DeliveryReport;
import io.outboxcdc.operations.redrive.Corrections;
import io.outboxcdc.operations.redrive.Followers;
import io.outboxcdc.operations.redrive.LetterSource;
import io.outboxcdc.operations.redrive.Redrive;
import io.outboxcdc.operations.redrive.RedriveOptions;
import io.outboxcdc.operations.redrive.RedriveOutcome;
import io.outboxcdc.operations.redrive.RedrivePlan;
import io.outboxcdc.operations.redrive.StagedLetters;
import io.outboxcdc.operations.replay.Arrivals;
import io.outboxcdc.operations.replay.OtherSlots;
import io.outboxcdc.pipeline.binding.Access;
import io.outboxcdc.pipeline.model.Shard;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** Sends dead-lettered events through the pipeline again. */
@Command(
        name = "redrive",
        description = {
            "Reinserts the rows of dead letters into the outbox, in order and with their original ids.",
            "No letter is redriven twice: if interrupted, rerun the same command. Needs the privileges of the outbox's owner."
        },
        footer = {
            "Example:",
            "  outboxctl deadletters redrive --reason TYPE_NOT_ALLOWED \\",
            "      --set aggregate_type=order --yes"
        },
        exitCodeList = {
            "0:redriven, or nothing to do",
            "1:failed",
            "2:invalid arguments",
            "3:some selected letters cannot be redriven, or were rejected again; with --all or --reason, also if an event after them was rejected"
        })
final class RedriveCommand extends LetterCommand {

    @Mixin
    private LetterSelection selection = new LetterSelection();

    @Mixin
    private FullOption full = new FullOption();

    @Option(
            names = "--set",
            paramLabel = "COLUMN=VALUE",
            description = "Correct a column in every selected row; repeatable. The value is plain text, not SQL.")
    private Map<String, String> values = new LinkedHashMap<>();

    @Option(names = "--set-null", paramLabel = "COLUMN", description = "Set a column to NULL; repeatable.")
    private List<String> nulls = new ArrayList<>();

    @Mixin
    private Confirmation confirmation = new Confirmation();

    @Option(
            names = "--out-of-order",
            description = "Also redrive events that would arrive out of order within their aggregate.")
    private boolean outOfOrder;

    @Option(
            names = "--rebuild",
            description =
                    "Rebuild deleted rows from their letters. Check first that no other database shares the dead-letter topic.")
    private boolean rebuild;

    @Option(
            names = "--slot",
            paramLabel = "SLOT",
            description = "Replication slot (default: the connector's, or outbox).")
    private @Nullable String slot;

    @Option(
            names = "--wait",
            paramLabel = "DURATION",
            defaultValue = "30s",
            description = "How long to wait for delivery (default: ${DEFAULT-VALUE}).")
    private Duration wait = Duration.ZERO;

    /** The reasons for which a held event gets the same correction when it is rejected in its turn. */
    private Set<String> retypedReasons = Set.of();

    RedriveCommand() {
        super(Access.CHANGE);
    }

    @Override
    void validate() {
        selection.validate(true);
    }

    @Override
    int run(LetterSource source) throws SQLException, InterruptedException {
        Redrive redrive = new Redrive(source, options());
        List.of("planned", "redriven", "already_delivered").forEach(count -> output.put(count, 0));
        output.put("blocked", Map.of());
        StagedLetters.Selected selected = redrive.select(selection::matches);
        if (report(source, selected) == 0) {
            return output.finish("nothing-to-do", 0);
        }
        if (selection.isOpenEnded() && options().corrections().changeOnlyType(source)) {
            retypedReasons = selected.reasons().keySet();
        }
        try (Arrivals arrivals = arrivals(source)) {
            return redrive(source, redrive, arrivals);
        }
    }

    private int redrive(LetterSource source, Redrive redrive, Arrivals arrivals)
            throws SQLException, InterruptedException {
        List<String> slots =
                List.of(slot == null ? Shard.of(source.outbox().slot()).base() : slot);
        RedrivePlan plan = redrive.plan(slots, full.isSet(), output::say);
        long planned = plan.count(RedriveOutcome.REDRIVE);
        long delivered = plan.count(RedriveOutcome.DELIVERED);
        output.put("planned", planned);
        output.put("already_delivered", delivered);
        output.say("Events to redrive: " + planned);
        if (delivered > 0) {
            output.say("Already in their topic, and only to be marked as resolved: " + delivered);
        }
        boolean blocked = reportBlocked(plan);
        DeliveryReport report = new DeliveryReport(output);
        if (planned > 0) {
            Optional<List<String>> compacted = arrivals.watch(Redrive.TYPES);
            if (outOfOrder) {
                report.compaction(compacted);
            }
            report.otherSlots(OtherSlots.read(source.connection(), source.tables(), slots), false);
        }
        Followers followers = Followers.of(source);
        if (!retypedReasons.isEmpty() && followers.count() > 0) {
            output.say("Held after them: " + followers.count()
                    + ". Those that are rejected for the same reason get the same type.");
        }
        if (confirmation.isDryRun()) {
            return output.finishDryRun(blocked ? 3 : 0);
        }
        boolean rejected = false;
        if (planned + delivered > 0) {
            confirmation.require();
            arrivals.start();
            long redriven = redrive.apply(plan, output::say);
            output.put("redriven", redriven);
            if (redriven > 0) {
                rejected = report.arrived(redriven, arrivals.awaitAll(Redrive.IDS, record -> true, slots, wait));
            }
            if (redriven < planned) {
                blocked = reportBlocked(redrive.outcomes());
            }
            if (selection.isOpenEnded() && !blocked && !rejected) {
                rejected = !releaseFollowers(source, followers, slots, redriven);
            }
        }
        return blocked || rejected ? output.finish("incomplete", 3) : output.finish("redriven", 0);
    }

    /** Waits for the held events, and corrects their types in turn. Returns whether none of them remains a dead letter. */
    private boolean releaseFollowers(LetterSource source, Followers followers, List<String> slots, long before)
            throws SQLException, InterruptedException {
        long redriven = before;
        Followers.Remaining remaining = followers.await(wait);
        while (remaining.letters() > 0 && !retypedReasons.isEmpty()) {
            Redrive next = new Redrive(source, options());
            long selected = followers.selectRejected(
                    () -> next.select(letter -> retypedReasons.contains(letter.reason())), wait);
            if (selected == 0) {
                break;
            }
            RedrivePlan plan = next.plan(slots, full.isSet(), _ -> {});
            try (Arrivals arrivals = arrivals(source)) {
                arrivals.watch(Redrive.TYPES);
                arrivals.start();
                long applied = next.apply(plan, _ -> {});
                redriven += applied;
                output.put("redriven", redriven);
                output.say("Redriven with held events: " + redriven);
                Optional<Arrivals.Counts> counts = arrivals.awaitAll(Redrive.IDS, _ -> true, slots, wait);
                if (reportBlocked(next.outcomes())
                        || counts.filter(seen -> seen.delivered() == applied).isEmpty()) {
                    new DeliveryReport(output).arrived(applied, counts);
                    return false;
                }
            }
            remaining = followers.await(wait);
        }
        reportStillHeld(remaining);
        return remaining.letters() == 0;
    }

    private RedriveOptions options() {
        return new RedriveOptions(new Corrections(values, nulls), rebuild, outOfOrder);
    }

    private boolean reportBlocked(RedrivePlan plan) {
        Map<String, Long> blocked = new TreeMap<>();
        for (RedrivePlan.Group group : plan.blocked()) {
            blocked.put(group.outcome().name(), group.events());
            output.say("[%s] Cannot redrive %s, starting with %s. %s"
                    .formatted(
                            group.outcome(),
                            group.events(),
                            String.join(", ", group.examples()),
                            group.outcome().advice));
        }
        output.put("blocked", blocked);
        return !blocked.isEmpty();
    }
}
