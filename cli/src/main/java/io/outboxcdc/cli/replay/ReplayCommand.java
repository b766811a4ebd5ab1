package io.outboxcdc.cli.replay;

import io.outboxcdc.cli.arguments.OutboxArguments;
import io.outboxcdc.cli.arguments.PipelineCommand;
import io.outboxcdc.cli.console.CommandFailure;
import io.outboxcdc.cli.console.Confirmation;
import io.outboxcdc.cli.console.ReorderingOption;
import io.outboxcdc.cli.console.UsageError;
import io.outboxcdc.cli.report.DeliveryReport;
import io.outboxcdc.delivery.table.OutboxTables;
import io.outboxcdc.delivery.topic.EventTopics;
import io.outboxcdc.delivery.topic.HeaderText;
import io.outboxcdc.operations.recovery.ReplayOrder;
import io.outboxcdc.operations.replay.Arrivals;
import io.outboxcdc.operations.replay.InsertOrder;
import io.outboxcdc.operations.replay.OtherSlots;
import io.outboxcdc.operations.replay.Replay;
import io.outboxcdc.operations.replay.ReplayMarker;
import io.outboxcdc.operations.replay.ReplayPlan;
import io.outboxcdc.operations.replay.ReplaySelection;
import io.outboxcdc.operations.replay.Skipped;
import io.outboxcdc.pipeline.Words;
import io.outboxcdc.pipeline.binding.Access;
import io.outboxcdc.pipeline.postgres.DatabaseAddress;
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
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.UUID;

import static java.nio.charset.StandardCharsets.UTF_8;

/** Publishes selected events a second time. */
@Command(
        name = "replay",
        description = {
            "Replays events from the outbox through the running connector or relay, in order, with their original ids and the header "
                    + HeaderText.REPLAY + ". In a topic that may be compacted, each aggregate's later events follow.",
            "Deletes and reinserts their rows in short transactions, so it needs the privileges of the outbox's owner. New events can"
                    + " arrive between replayed ones. If interrupted, rerun the same command to continue."
        },
        footer = {"Example:", "  outboxctl replay --aggregate-type order --since 2h --rate 200 --yes"},
        exitCodeListHeading = "Exit codes:%n",
        exitCodeList = {
            "0:replayed, or nothing to do",
            "1:failed",
            "2:invalid arguments",
            "3:some events were rejected, belong to a held aggregate, or changed during the replay"
        })
public final class ReplayCommand extends PipelineCommand {

    @Mixin
    private SelectionArguments selection = new SelectionArguments();

    @Mixin
    private OutboxArguments pipeline = new OutboxArguments(Access.CHANGE);

    @Mixin
    private ReorderingOption reordering = new ReorderingOption();

    @Mixin
    private Confirmation confirmation = new Confirmation();

    @Option(
            names = "--rate",
            paramLabel = "N",
            defaultValue = "1000",
            description = "Maximum events per second (default: ${DEFAULT-VALUE}).")
    private int rate;

    @Option(
            names = "--name",
            paramLabel = "NAME",
            description =
                    "Value of the header (default: derived from the selection). Events last replayed under this name are skipped.")
    private @Nullable String name;

    @Option(
            names = "--wait",
            paramLabel = "DURATION",
            defaultValue = "30s",
            description = "How long to wait for a hold that is ending, and for delivery (default: ${DEFAULT-VALUE}).")
    private Duration wait = Duration.ZERO;

    @Override
    public Integer call() throws InterruptedException {
        selection.validate();
        if (rate < 1) {
            throw new UsageError("--rate is " + rate + "; it must be at least 1.");
        }
        ReplayMarker marker = new ReplayMarker(name == null ? selection.fingerprint() : name);
        DatabaseAddress address = database.address();
        OutboxTables outbox = pipeline.read();
        Optional<Properties> client = kafka.optional();
        kafka.requireOwn(address, outbox, pipeline.slots(outbox));
        EventTopics topics =
                client.flatMap(given -> outbox.connector()).map(EventTopics::of).orElseGet(EventTopics::shipped);
        try (Connection connection = address.connectWithOwnSession();
                Arrivals arrivals = new Arrivals(connection, outbox, topics, client, output::say)) {
            pipeline.requireUpgraded(connection, outbox);
            return run(new Replay(connection, outbox, outbox.selected(connection), marker), arrivals);
        } catch (SQLException e) {
            throw new CommandFailure("Replay failed in " + address + ": " + SqlErrors.firstLine(e), e);
        }
    }

    private int run(Replay replay, Arrivals arrivals) throws SQLException, InterruptedException {
        List<String> slots = pipeline.slots(replay.outbox());
        ReplayPlan plan = replay.plan(selection.selection(), rate, slots, arrivals, wait, output::say);
        long planned = plan.events();
        output.put("name", replay.marker().name());
        output.put("planned", planned);
        output.put("replayed", 0);
        output.put("skipped", Skipped.counts(plan.skipped()));
        plan.skipped().forEach(group -> output.advise(group.message()));
        if (planned == 0) {
            output.say(plan.skipped().isEmpty() ? "Nothing to replay: no row matches." : "Nothing to replay.");
            return finish("nothing-to-do", plan);
        }
        output.say("%s to replay with header %s: %s, at up to %s per second."
                .formatted(
                        Words.count(planned, "event"),
                        HeaderText.REPLAY,
                        replay.marker().name(),
                        rate));
        DeliveryReport report = new DeliveryReport(output);
        plan.compacted().ifPresent(topics -> output.put("compacted_topics", topics));
        if (plan.later() > 0) {
            output.say("That includes " + Words.count(plan.later(), "later event")
                    + " of the same aggregates, so that the newest stays last in a compacted topic."
                    + (plan.compacted().isEmpty() ? " With access to Kafka, this applies only to such topics." : ""));
        }
        report.otherSlots(OtherSlots.read(replay.connection(), replay.tables(), slots), true);
        Optional<String> disorder =
                InsertOrder.doubt(new ReplayOrder(replay.connection(), replay.outbox()).asStated(plan.orders()));
        if (confirmation.isDryRun()) {
            disorder.ifPresent(doubt -> output.say("warning: " + doubt));
            return output.finishDryRun(0);
        }
        reordering.require(disorder);
        confirmation.require();
        arrivals.start();
        long replayed = replay.apply(plan, output::say);
        boolean caughtUp = replay.catchUp(plan, slots, output::say);
        long reinserted = replay.reinserted();
        output.put("replayed", reinserted);
        boolean rejected =
                report.arrived(reinserted, arrivals.awaitAll(Replay.IDS, replay.marker()::isOn, slots, wait));
        if (!caughtUp) {
            output.say(
                    "An aggregate has new events that could not be replayed. Until its next one, a compacted topic can have an older last value.");
        }
        if (replayed < planned) {
            output.say("The other events were rejected, or their rows were updated or deleted during the replay.");
            return output.finish("incomplete", 3);
        }
        return rejected || !caughtUp ? output.finish("incomplete", 3) : finish("replayed", plan);
    }

    private int finish(String status, ReplayPlan plan) {
        return plan.skipped().stream().anyMatch(Skipped::needsRerun)
                ? output.finish("incomplete", 3)
                : output.finish(status, 0);
    }

    /** Which events to replay. An event must match every option, and any value of a repeated option. */
    static final class SelectionArguments {
        @Parameters(paramLabel = "ID", description = "Event ids.")
        private List<String> ids = new ArrayList<>();

        @Option(
                names = "--aggregate-type",
                paramLabel = "TYPE",
                description = "Events of this aggregate type; repeatable.")
        private List<String> types = new ArrayList<>();

        @Option(names = "--aggregate-id", paramLabel = "KEY", description = "Events of this aggregate; repeatable.")
        private List<String> keys = new ArrayList<>();

        @Option(
                names = "--since",
                paramLabel = "TIME",
                description = "Events created since this time: 2026-11-30T12:00:00Z, or 2h for two hours ago.")
        private @Nullable Instant since;

        @Option(names = "--until", paramLabel = "TIME", description = "Events created before this time.")
        private @Nullable Instant until;

        @Spec(Spec.Target.MIXEE)
        private CommandSpec command = CommandSpec.create();

        void validate() {
            if (ids.isEmpty() && types.isEmpty() && keys.isEmpty() && since == null && until == null) {
                throw new UsageError("select events by id, --aggregate-type, --aggregate-id, --since or --until.");
            }
            if (since != null && until != null && !since.isBefore(until)) {
                throw new UsageError("--since must be earlier than --until.");
            }
        }

        /** Identifies the selection. It is the same for each run with the same arguments, including relative times. */
        String fingerprint() {
            List<List<String>> arguments = List.of(
                    ids,
                    types,
                    keys,
                    command.findOption("--since").originalStringValues(),
                    command.findOption("--until").originalStringValues());
            return UUID.nameUUIDFromBytes(arguments.toString().getBytes(UTF_8))
                    .toString()
                    .substring(0, 8);
        }

        ReplaySelection selection() {
            return new ReplaySelection(ids, types, keys, since, until);
        }
    }
}
