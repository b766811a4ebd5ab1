package io.outboxcdc.cli.connector;

import io.outboxcdc.cli.arguments.ConnectorArgument;
import io.outboxcdc.cli.arguments.DatabaseCommand;
import io.outboxcdc.cli.console.CommandFailure;
import io.outboxcdc.cli.console.Confirmation;
import io.outboxcdc.operations.deploy.ConnectorControl;
import io.outboxcdc.operations.deploy.FormerConnectors;
import io.outboxcdc.pipeline.Words;
import io.outboxcdc.pipeline.binding.Access;
import io.outboxcdc.pipeline.check.finding.CommandHints;
import io.outboxcdc.pipeline.check.finding.DestructiveStep;
import io.outboxcdc.pipeline.check.finding.Evidence;
import io.outboxcdc.pipeline.model.Pipeline;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import java.util.ArrayList;
import java.util.List;

/** The options and the report of the commands that change a connector's state. */
public abstract class ControlCommand extends DatabaseCommand {
    @Mixin
    private ConnectorArgument connect = new ConnectorArgument(Access.CHANGE);

    abstract ConnectorControl.Summary change(ConnectorControl control, String name);

    /** The connectors that a name stands for: the one that has it, or else all shards. */
    List<String> select(ConnectorControl control, String name, List<String> all) {
        return all.contains(name) ? List.of(name) : all;
    }

    boolean changesOffset() {
        return false;
    }

    /** Whether to change these connectors. It is asked once, before the first change. */
    boolean proceeds(List<String> names) {
        return true;
    }

    @Override
    public Integer call() {
        ConnectorControl control = new ConnectorControl(connect.client(), connect::reader, database.optional());
        String pipeline = connect.name();
        List<String> names = select(control, pipeline, control.connect().withShards(pipeline));
        if (names.isEmpty()) {
            throw new CommandFailure(
                    "There is no connector " + pipeline + " at " + connect.url() + ". Run outboxctl list.");
        }
        database.optional()
                .map(address -> new WorkerVeto(connect, address))
                .ifPresent(veto -> names.forEach(changesOffset() ? veto::beforeOffsetChange : veto::beforeStateChange));
        if (!proceeds(names)) {
            return output.finishDryRun(0);
        }
        List<ConnectorControl.Summary> results = new ArrayList<>();
        for (String name : names) {
            ConnectorControl.Summary result = change(control, name);
            results.add(result);
            output.say("Connector " + name + " is " + result.state() + "."
                    + (result.state().equals("RUNNING") ? "" : " " + consequence(result)));
            if (result.state().equals("DELETED") && !result.slot().isEmpty()) {
                new DestructiveStep(Evidence.connectorDeleted())
                        .dropSlot(result.slot(), false)
                        .lines()
                        .forEach(output::say);
                output.say("To remove the whole pipeline, follow docs/how-to/maintain.md#remove-a-pipeline instead.");
            }
        }
        output.put("connectors", results);
        return output.finish("done", 0);
    }

    /** What it means for the database that the connector does not read. */
    private static String consequence(ConnectorControl.Summary connector) {
        if (connector.slot().isEmpty()) {
            return "Events are lost if the server purges the binlog before a connector has read it.";
        }
        String retains =
                "While no connector reads it, slot " + connector.slot() + " retains all WAL that the server writes";
        Long retained = connector.retainedBytes();
        Long remaining = connector.remainingBytes();
        if (retained == null) {
            return retains + ", which can fill the disk or invalidate the slot.";
        }
        return retains + ", " + Words.bytes(retained) + " so far. "
                + (remaining == null
                        ? "max_slot_wal_keep_size sets no limit, so that can fill the disk."
                        : "After another " + Words.bytes(Math.max(0, remaining))
                                + ", the slot is lost and must be recovered.");
    }

    /** The {@code pause} command. */
    @Command(name = "pause", description = "Pauses the connector. Its slot retains WAL until it resumes.")
    public static final class Pause extends ControlCommand {
        @Override
        ConnectorControl.Summary change(ConnectorControl control, String name) {
            control.pause(name);
            control.connect()
                    .config(name)
                    .map(Pipeline::of)
                    .filter(pipeline -> !pipeline.usesOutboxConnector() && !pipeline.readsBinlog())
                    .ifPresent(pipeline -> output.say(
                            "warning: while Debezium's connector class is paused, a shutdown of PostgreSQL can hang and refuse all connections."
                                    + " Before you restart the database, run outboxctl stop"
                                    + CommandHints.option("--connector", name) + "."));
            return control.summary(name);
        }
    }

    /** The {@code stop} command. */
    @Command(
            name = "stop",
            description =
                    "Stops the connector and frees its slot, which retains WAL until the connector resumes. Asks before it deletes anything.")
    public static final class Stop extends ControlCommand {
        @Option(
                names = "--delete-offset",
                description = "Also delete its offset. It then resumes at the slot's position, which can duplicate"
                        + " events or hide a gap. Use it only where a runbook says so.")
        private boolean deleteOffset;

        @Option(
                names = "--delete-connector",
                description = "Also delete the connector. Its slot stays until you drop it.")
        private boolean deleteConnector;

        @Mixin
        private Confirmation confirmation = new Confirmation();

        /** While the number of shards changes, the pipeline's name means its former connectors. */
        @Override
        List<String> select(ConnectorControl control, String name, List<String> all) {
            if (!FormerConnectors.mayBeAmong(all)) {
                return all;
            }
            List<String> former = new FormerConnectors(control.connect(), control.database()).among(all);
            if (!former.isEmpty()) {
                output.say("The number of shards has changed, so this applies only to the former connectors.");
                return former;
            }
            if ((deleteOffset || deleteConnector) && !all.contains(name)) {
                throw new CommandFailure(
                        "Cannot tell which of " + String.join(", ", all)
                                + " are the former connectors. Check --jdbc-url, or name one with --connector. Nothing was changed.");
            }
            return super.select(control, name, all);
        }

        @Override
        boolean changesOffset() {
            return deleteOffset;
        }

        @Override
        boolean proceeds(List<String> names) {
            if (!deleteOffset && !deleteConnector && !confirmation.isDryRun()) {
                return true;
            }
            names.forEach(name ->
                    output.say("Connector " + name + " will be stopped" + (deleteConnector ? " and deleted." : ".")));
            if (deleteOffset) {
                output.say("The stored offset will be deleted, which can duplicate events or hide a gap.");
            }
            return confirmation.proceeds();
        }

        @Override
        ConnectorControl.Summary change(ConnectorControl control, String name) {
            control.stop(name);
            if (deleteOffset) {
                control.connect().deleteOffsets(name);
                output.say("Deleted the offset of connector " + name + ".");
            }
            ConnectorControl.Summary stopped = control.summary(name);
            return deleteConnector && control.connect().delete(name)
                    ? new ConnectorControl.Summary(
                            name, "DELETED", stopped.slot(), stopped.retainedBytes(), stopped.remainingBytes())
                    : stopped;
        }
    }

    /** The {@code resume} command. */
    @Command(name = "resume", description = "Resumes a paused or stopped connector, and waits until its task runs.")
    public static final class Resume extends ControlCommand {
        @Override
        ConnectorControl.Summary change(ConnectorControl control, String name) {
            control.resume(name);
            return control.summary(name);
        }
    }

    /** The {@code restart} command. */
    @Command(
            name = "restart",
            description = "Restarts a running or failed connector at its offset, and waits until its task runs.")
    public static final class Restart extends ControlCommand {
        @Override
        ConnectorControl.Summary change(ConnectorControl control, String name) {
            control.restart(name);
            return control.summary(name);
        }
    }
}
