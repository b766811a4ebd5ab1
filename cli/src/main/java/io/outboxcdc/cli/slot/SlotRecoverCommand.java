package io.outboxcdc.cli.slot;

import io.outboxcdc.cli.arguments.ConnectorArgument;
import io.outboxcdc.cli.arguments.FullOption;
import io.outboxcdc.cli.arguments.PipelineCommand;
import io.outboxcdc.cli.arguments.TopicArguments;
import io.outboxcdc.cli.console.CommandFailure;
import io.outboxcdc.cli.console.Confirmation;
import io.outboxcdc.cli.console.Interruption;
import io.outboxcdc.cli.console.ReorderingOption;
import io.outboxcdc.cli.console.UsageError;
import io.outboxcdc.cli.report.VerifyReport;
import io.outboxcdc.delivery.ledger.Finding.Kind;
import io.outboxcdc.delivery.table.OutboxTables;
import io.outboxcdc.delivery.verify.AddressCheck;
import io.outboxcdc.delivery.verify.CannotVerifyException;
import io.outboxcdc.delivery.verify.VerifyOptions;
import io.outboxcdc.delivery.verify.VerifyResult;
import io.outboxcdc.operations.recovery.ListOutcome;
import io.outboxcdc.operations.recovery.RecoveryOptions;
import io.outboxcdc.operations.recovery.RecoveryPlan;
import io.outboxcdc.operations.recovery.RecoveryPlanner;
import io.outboxcdc.operations.recovery.RecoveryService;
import io.outboxcdc.operations.recovery.RecoveryTarget;
import io.outboxcdc.operations.recovery.Rehearsal;
import io.outboxcdc.operations.recovery.ResumedTask;
import io.outboxcdc.operations.recovery.SlotChange;
import io.outboxcdc.operations.recovery.SlotConnector;
import io.outboxcdc.operations.recovery.SlotRecovery;
import io.outboxcdc.operations.recovery.SlotReplay;
import io.outboxcdc.operations.recovery.SlotWatcher;
import io.outboxcdc.operations.recovery.UnattendedChoice;
import io.outboxcdc.operations.slot.RecoverySession;
import io.outboxcdc.pipeline.binding.Access;
import io.outboxcdc.pipeline.operation.ProgressLog;
import io.outboxcdc.pipeline.postgres.DatabaseAddress;
import io.outboxcdc.pipeline.postgres.MissingGrant;
import io.outboxcdc.pipeline.postgres.SqlErrors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.function.BiFunction;

/** Recovers a pipeline from a lost slot in one command. */
@Command(
        name = "recover",
        description = {
            "Recovers from a lost, missing or advanced slot, a restore or a failover: stops the connector, compares the outbox with Kafka,"
                    + " replays the missing events in order, resumes the connector and verifies. A slot that may hold events which the outbox lacks is kept if it is usable.",
            "Safe to interrupt and rerun. Needs REPLICATION and the privileges of the outbox's owner."
        },
        footer = {"Example:", "  outboxctl slot recover --connector billing --yes"},
        exitCodeListHeading = "Exit codes:%n",
        exitCodeList = {
            "0:recovered and clean, or nothing to do",
            "1:failed or refused",
            "2:invalid arguments",
            "3:recovered, but verify is not clean, or listed rows were deleted",
            "4:verify is undecided"
        })
final class SlotRecoverCommand extends PipelineCommand {
    @Parameters(arity = "0..1", paramLabel = "SLOT", description = "If given, it must be the connector's slot.")
    private @Nullable String slot;

    @Mixin
    private ConnectorArgument connector = new ConnectorArgument(Access.CHANGE);

    @Mixin
    private TopicArguments topics = new TopicArguments();

    @Mixin
    private ReorderingOption reordering = new ReorderingOption();

    @Mixin
    private Confirmation confirmation = new Confirmation();

    @Mixin
    private FullOption full = new FullOption();

    @Option(
            names = "--since",
            paramLabel = "TIME",
            description = "Replay only events written since this time (default: all that Kafka lacks).")
    private @Nullable Instant since;

    @Option(names = "--accept-loss", description = "Proceed even if some events may not be recoverable.")
    private boolean acceptLoss;

    @Option(
            names = "--wait",
            paramLabel = "DURATION",
            defaultValue = "60s",
            description = "How long to wait for delivery when verifying (default: ${DEFAULT-VALUE}).")
    private Duration wait = Duration.ZERO;

    @Option(
            names = "--removed-records",
            paramLabel = "ACTION",
            description =
                    "replay or skip the rows whose records may have been compacted, expired or hidden by ACLs (default: skip those"
                            + " that were provably delivered, and refuse if there are others).")
    private RecoveryOptions.@Nullable Removed removed;

    @Mixin
    private WritePauseOption writePause = new WritePauseOption();

    @Option(
            names = "--watch",
            description =
                    "Run as a service: recover the connector or its shards whenever that is lossless, and otherwise report why not.")
    private boolean watch;

    @Option(
            names = "--interval",
            paramLabel = "DURATION",
            defaultValue = "5s",
            description = "Time between the checks of --watch (default: ${DEFAULT-VALUE}).")
    private Duration interval = Duration.ZERO;

    @Spec
    private CommandSpec command = CommandSpec.create();

    private final Interruption interruption;

    SlotRecoverCommand(Interruption interruption) {
        this.interruption = interruption;
    }

    @Override
    public Integer call() throws InterruptedException {
        RecoveryOptions options = new RecoveryOptions(
                Optional.ofNullable(since),
                acceptLoss,
                Optional.ofNullable(removed),
                writePause.limit(),
                watch,
                full.isSet());
        checkWatchOptions();
        DatabaseAddress address = database.address();
        Properties client = kafka.client();
        if (watch) {
            return watch(
                    options,
                    (pipeline, name) ->
                            target(address, client, connector.slotReader(name, pipeline.demand(), pipeline.guard())));
        }
        RecoveryTarget target = target(address, client, connector.slotReader());
        try (Connection connection = RecoverySession.open(address, Duration.ZERO)) {
            AddressCheck.refuse(target.misdirection(connection));
            target.versions(connection).require();
            target.lock().acquire(connection);
            return recover(
                    connection, new RecoveryPlanner(connection, target, options, new ProgressLog(output.text())));
        } catch (SQLException | CannotVerifyException e) {
            String cause = e instanceof SQLException sql
                    ? SqlErrors.firstLine(sql) + MissingGrant.of(address, sql, false)
                    : e.getMessage();
            throw new CommandFailure("Cannot recover slot " + target.slot() + " in " + address + ": " + cause, e);
        }
    }

    private int recover(Connection connection, RecoveryPlanner planner) throws SQLException, InterruptedException {
        ResumedTask task = new ResumedTask(planner);
        boolean continuesList = task.hasUnfinishedList();
        RecoveryPlanner.Planned planned = planner.plan(false);
        RecoveryPlan plan = planned.plan();
        RecoveryReport report = new RecoveryReport(output);
        SlotChange.refuse(planner.target().slot(), plan.blockers());
        report.plan(planner.target(), planned, planner.undecided().isPresent());
        if (plan.action().replays() && planner.target().mayDeleteRows(connection)) {
            output.say("  Pause every job that deletes outbox rows until the recovery has finished.");
        }
        report.rowFilters(planner.tables());
        report.checkpoint(planner.checkpoints());
        if (plan.action() == RecoveryPlan.Action.NONE) {
            ListOutcome earlier = task.listOutcome(0);
            if (earlier.gone() > 0) {
                output.say("The previous recovery was incomplete. " + earlier.summary());
                if (continuesList) {
                    return report.incomplete(earlier);
                }
            }
            if (!confirmation.isDryRun()) {
                new SlotRecovery(planner, output::say).recordComparison();
            }
            return planner.undecided().map(report::undecidedPlan).orElseGet(() -> output.finish("nothing-to-do", 0));
        }
        if (planner.needsStopToDecide()) {
            output.say("  It is stopped first, to check that the slot holds the events that Kafka lacks.");
        }
        if (confirmation.isDryRun()) {
            return output.finishDryRun(0);
        }
        SlotChange.refuse(planner.target().slot(), plan.refusals());
        reordering.require(plan.rehearsal().flatMap(Rehearsal::disorder));
        confirmation.require();

        SlotRecovery recovery = new SlotRecovery(planner, output::say);
        if (planner.needsStopToDecide()) {
            recovery.stopToDecide();
            RecoveryPlan decided = planner.plan(false).plan();
            if (decided.action().replays() || !decided.blockers().isEmpty()) {
                output.say("Resuming is not enough. The connector stays stopped until the next plan is applied.");
                return recover(connection, planner);
            }
        }
        Optional<SlotReplay.Result> replay = recovery.apply(planned);
        report.deleted(recovery.deleted());
        plan.losses()
                .forEach(loss ->
                        output.say("warning: the verification does not cover this accepted loss: " + loss + "."));
        report.openFindings(planner.audit());
        long events = replay.map(SlotReplay.Result::events).orElse(0L);
        boolean lists = plan.lists() || (continuesList && replay.isEmpty());
        if (!task.awaitStart()) {
            output.advise(
                    task.undoneResume()
                            .orElse(
                                    "The task is not reading the slot yet, so delivery cannot be verified. Run outboxctl doctor."));
            return report.undecided(lists ? task.listOutcome(events).delivered() : events);
        }
        task.awaitList();
        output.say("Verifying.");
        VerifyReport findings = new VerifyReport();
        VerifyResult result = planner.verify(findings)
                .withAtLeast(Kind.NOT_RETAINED, plan.skippedUnproven())
                .withAtLeast(Kind.OUT_OF_ORDER, plan.late());
        if (!plan.action().replays()) {
            report.checkpoint(planner.checkpoints());
        }
        task.undoneResume().ifPresent(output::advise);
        Optional<ListOutcome> list = lists ? Optional.of(task.listOutcome(events)) : Optional.empty();
        return report.verified(planner.target(), replay, list, recovery.deleted(), result, findings);
    }

    private int watch(RecoveryOptions options, BiFunction<SlotConnector, String, RecoveryTarget> targets)
            throws InterruptedException {
        ProgressLog progress = new ProgressLog(output.text());
        RecoveryService service = new RecoveryService(
                new UnattendedChoice(
                        connector.target(Set.of(), Map.of()), connector.finder(ConnectorArgument.EVIDENCE_TIMEOUT)),
                targets,
                listener -> new SlotWatcher(options, interval, progress, listener),
                new RecoveryReport(output)::update);
        interruption.endsInOrder();
        try (service) {
            do {
                service.checkAll();
            } while (!interruption.await(interval));
        }
        return 0;
    }

    private void checkWatchOptions() {
        if (watch && (acceptLoss || since != null || removed == RecoveryOptions.Removed.SKIP)) {
            throw new UsageError(
                    "--watch never risks a loss. Remove --accept-loss, --since and --removed-records=skip.");
        }
        if (watch && reordering.isSet()) {
            throw new UsageError("--watch never risks the order. Remove " + ReorderingOption.NAME + ".");
        }
        if (watch && confirmation.isDryRun()) {
            throw new UsageError("--watch cannot be combined with --dry-run.");
        }
        if (!watch && command.commandLine().getParseResult().hasMatchedOption("--interval")) {
            throw new UsageError("--interval requires --watch.");
        }
        if (interval.compareTo(Duration.ofMillis(100)) < 0 || interval.compareTo(Duration.ofHours(1)) > 0) {
            throw new UsageError("--interval must be between 100ms and 1h.");
        }
    }

    private RecoveryTarget target(DatabaseAddress address, Properties client, SlotConnector reader) {
        OutboxTables tables = OutboxTables.of(Optional.of(RecoveryTarget.recoverable(reader)));
        List<String> slots = List.of(slot == null ? tables.slot() : slot);
        return new RecoveryTarget(
                reader,
                VerifyOptions.of(
                        address, tables, Optional.empty(), slots, client, topics.topics(tables.connector()), wait));
    }
}
