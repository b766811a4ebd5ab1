package io.outboxcdc.cli.find;

import io.outboxcdc.admin.model.Shard;
import io.outboxcdc.cli.arguments.DatabaseArgument;
import io.outboxcdc.cli.arguments.FullOption;
import io.outboxcdc.cli.arguments.KafkaArguments;
import io.outboxcdc.cli.arguments.OutboxArguments;
import io.outboxcdc.cli.arguments.TopicArguments;
import io.outboxcdc.cli.console.CommandOutput;
import io.outboxcdc.operations.ProgressLog;
import io.outboxcdc.operations.table.OutboxTables;
import io.outboxcdc.operations.topic.RecordView;
import io.outboxcdc.operations.verify.EventTrace;
import io.outboxcdc.operations.verify.Verification;
import io.outboxcdc.operations.verify.VerifyOptions;
import io.outboxcdc.operations.verify.VerifyResult;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;

/** Tells what happened to one event. */
@Command(
        name = "find",
        description = {
            "Finds an event by id: delivered, dead-lettered, held, pending, lost or unknown.",
            "Reads the outbox and scans the topics to their current end. Needs the privileges of verify. Shows no payload."
        },
        footer = {"Example:", "  outboxctl find 0193a5c2-7b1e-7c3a-9f10-5d2b8e4a6c01"},
        exitCodeListHeading = "Exit codes:%n",
        exitCodeList = {
            "0:delivered",
            "1:could not check",
            "2:invalid arguments",
            "3:lost, dead-lettered, discarded or filtered",
            "4:held, pending or unknown"
        })
public final class FindCommand implements Callable<Integer> {
    @Parameters(paramLabel = "ID", description = "The event id, as in the id header.")
    private String id = "";

    @Mixin
    private DatabaseArgument database = new DatabaseArgument();

    @Mixin
    private KafkaArguments kafka = new KafkaArguments();

    @Mixin
    private OutboxArguments pipeline = new OutboxArguments();

    @Mixin
    private TopicArguments topics = new TopicArguments();

    @Mixin
    private CommandOutput output = new CommandOutput();

    @Mixin
    private FullOption full = new FullOption();

    @Option(
            names = "--grace",
            paramLabel = "DURATION",
            defaultValue = "10s",
            description =
                    "How long to wait for the slot, which tells a lost event from a pending one (default: ${DEFAULT-VALUE}).")
    private Duration grace = Duration.ZERO;

    @Spec
    private CommandSpec command = CommandSpec.create();

    @Override
    public Integer call() throws InterruptedException {
        EventTrace trace = new EventTrace();
        VerifyResult result = search(trace);
        EventTrace.Status status = trace.status(result.slots());
        output.put("id", id);
        output.put("rows", result.tally().committed());
        output.put("records", trace.records());
        output.put("notes", result.notes());
        if (!output.isJson()) {
            output.say(("Event " + id + " is " + status.text() + ". " + trace.explain(status)).strip());
            for (RecordView record : trace.records()) {
                output.say("  topic %s, partition %s, offset %s, at %s"
                        .formatted(record.topic(), record.partition(), record.offset(), record.timestamp()));
                record.headers().forEach((name, value) -> output.say("    " + name + ": " + value));
            }
            result.notes().forEach(note -> output.say("note: " + note));
        }
        return output.finish(status.text(), status.exitCode);
    }

    private VerifyResult search(EventTrace trace) throws InterruptedException {
        OutboxTables outbox = pipeline.read();
        VerifyOptions options = VerifyOptions.of(
                database.address(),
                outbox,
                Optional.of(id),
                pipeline.slots(outbox).stream()
                        .map(slot -> Shard.of(slot).base())
                        .toList(),
                kafka.client(),
                topics.topics(outbox.connector()),
                grace);
        return new Verification(options, new ProgressLog(command.commandLine().getErr()), trace, full.isSet()).run();
    }
}
