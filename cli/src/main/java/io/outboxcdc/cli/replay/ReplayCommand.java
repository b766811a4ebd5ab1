package io.outboxcdc.cli.replay;

import io.outboxcdc.admin.internal.jdbc.DatabaseAddress;
import io.outboxcdc.admin.internal.jdbc.SqlErrors;
import io.outboxcdc.cli.arguments.DatabaseArgument;
import io.outboxcdc.cli.arguments.OutboxArguments;
import io.outboxcdc.cli.console.CommandFailure;
import io.outboxcdc.cli.console.CommandOutput;
import io.outboxcdc.cli.console.Confirmation;
import io.outboxcdc.cli.console.UsageError;
import io.outboxcdc.operations.replay.Replay;
import io.outboxcdc.operations.replay.ReplayMarker;
import io.outboxcdc.operations.replay.ReplayPlan;
import io.outboxcdc.operations.table.OutboxTables;
import io.outboxcdc.operations.topic.HeaderText;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.concurrent.Callable;

/** Publishes selected events a second time. */
@Command(
        name = "replay",
        description = {
            "Replays events from the outbox through the running connector, in order, with their original ids and the header "
                    + HeaderText.REPLAY + ".",
            "Deletes and reinserts their rows in short transactions, so it needs the privileges of the outbox's owner. New events can"
                    + " arrive between replayed ones. If interrupted, rerun the same command to continue."
        },
        footer = {"Example:", "  outboxctl replay --aggregate-type order --since 2h --rate 200 --yes"},
        exitCodeListHeading = "Exit codes:%n",
        exitCodeList = {
            "0:replayed, or nothing to do",
            "1:failed",
            "2:invalid arguments",
            "3:some events were rejected, or changed during the replay"
        })
public final class ReplayCommand implements Callable<Integer> {

    @Mixin
    private SelectionArguments selection = new SelectionArguments();

    @Mixin
    private DatabaseArgument database = new DatabaseArgument();

    @Mixin
    private OutboxArguments pipeline = new OutboxArguments();

    @Mixin
    private Confirmation confirmation = new Confirmation();

    @Mixin
    private CommandOutput output = new CommandOutput();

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

    @Spec
    private CommandSpec command = CommandSpec.create();

    @Override
    public Integer call() throws InterruptedException {
        selection.validate();
        if (rate < 1) {
            throw UsageError.of(command, "--rate is " + rate + "; it must be at least 1.");
        }
        ReplayMarker marker = new ReplayMarker(name == null ? selection.fingerprint() : name);
        DatabaseAddress address = database.address();
        OutboxTables outbox = pipeline.read();
        try (Connection connection = address.connect()) {
            Replay replay = new Replay(connection, outbox.selected(connection), marker);
            ReplayPlan plan = replay.plan(selection.selection(), rate, pipeline.slots(outbox));
            long planned = plan.events();
            output.put("name", marker.name());
            output.put("planned", planned);
            output.put("replayed", 0);
            if (planned == 0) {
                output.say("Nothing to replay: no row matches, or all were already replayed as " + marker.name()
                        + ". To repeat a replay, pass a new --name.");
                return output.finish("nothing-to-do", 0);
            }
            output.say("%s events to replay with header %s: %s, at up to %s per second."
                    .formatted(planned, HeaderText.REPLAY, marker.name(), rate));
            if (confirmation.isDryRun()) {
                output.say("Dry run: nothing was changed.");
                return output.finish("dry-run", 0);
            }
            confirmation.require();
            return report(replay.apply(plan, output::say), planned);
        } catch (SQLException e) {
            throw new CommandFailure("Replay failed in " + address + ": " + SqlErrors.firstLine(e), e);
        }
    }

    private int report(long replayed, long planned) {
        output.put("replayed", replayed);
        if (replayed < planned) {
            output.say("The other events were rejected, or their rows were updated or deleted during the replay.");
            return output.finish("incomplete", 3);
        }
        return output.finish("replayed", 0);
    }
}
