package io.outboxcdc.cli.find;

import io.outboxcdc.cli.arguments.DatabaseArgument;
import io.outboxcdc.cli.arguments.FullOption;
import io.outboxcdc.cli.arguments.OutboxArguments;
import io.outboxcdc.cli.arguments.PipelineCommand;
import io.outboxcdc.cli.arguments.TopicArguments;
import io.outboxcdc.delivery.table.OutboxTables;
import io.outboxcdc.delivery.topic.RecordView;
import io.outboxcdc.delivery.verify.ConsumerProgress;
import io.outboxcdc.delivery.verify.EventLookup;
import io.outboxcdc.delivery.verify.EventTrace;
import io.outboxcdc.delivery.verify.VerifyOptions;
import io.outboxcdc.pipeline.binding.Access;
import io.outboxcdc.pipeline.model.Shard;
import io.outboxcdc.pipeline.operation.ProgressLog;
import io.outboxcdc.pipeline.postgres.DatabaseAddress;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Tells what happened to one event. */
@Command(
        name = "find",
        description = {
            "Finds an event by id: delivered, dead-lettered, held, pending, lost or unknown. Shows its row, its records, and whether each consumer group has passed or parked it.",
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
public final class FindCommand extends PipelineCommand {
    @Parameters(paramLabel = "ID", description = "The event id, as in the id header.")
    private String id = "";

    @Mixin
    private OutboxArguments pipeline = new OutboxArguments(Access.READ);

    @Mixin
    private TopicArguments topics = new TopicArguments();

    @Mixin
    private FullOption full = new FullOption();

    @Option(
            names = "--grace",
            paramLabel = "DURATION",
            defaultValue = "10s",
            description =
                    "How long to wait for the slot, which tells a lost event from a pending one (default: ${DEFAULT-VALUE}).")
    private Duration grace = Duration.ZERO;

    @Option(
            names = "--group",
            paramLabel = "GROUP",
            description = "Consumer group to check; repeatable (default: all visible ones that read the topic).")
    private List<String> groups = new ArrayList<>();

    @Option(
            names = "--inbox-url",
            paramLabel = "URL",
            description =
                    "A consumer's database, to see whether its inbox has parked the event; repeatable. --jdbc-url is always checked.")
    private List<String> inboxUrls = new ArrayList<>();

    @Spec
    private CommandSpec command = CommandSpec.create();

    @Override
    public Integer call() throws InterruptedException {
        EventLookup.Result result = lookup().run(new ProgressLog(output.err()), full.isSet());
        EventTrace.Status status = result.status();
        output.put("id", id);
        output.put("rows", result.rowCount());
        output.put("outbox", result.rows());
        output.put("records", result.records());
        output.put("groups", result.groups());
        output.put("notes", result.notes());
        if (!output.isJson()) {
            output.say(("Event " + id + " is " + status.text() + ". " + output.complete(result.explanation())).strip());
            result.rows()
                    .forEach(row -> output.say("  row in %s: aggregate %s %s%s"
                            .formatted(
                                    row.table(),
                                    row.type(),
                                    row.key(),
                                    row.created().isEmpty() ? "" : ", created at " + row.created())));
            for (RecordView record : result.records()) {
                output.say("  topic %s, partition %s, offset %s, at %s"
                        .formatted(record.topic(), record.partition(), record.offset(), record.timestamp()));
                record.headers().forEach((name, value) -> output.say("    " + name + ": " + value));
            }
            result.groups().forEach(group -> output.say("  group " + group.group() + ": " + group.state()));
            result.notes().forEach(note -> output.advise("note: " + note));
        }
        return output.finish(status.text(), status.exitCode);
    }

    private EventLookup lookup() {
        List<DatabaseAddress> inboxes = new ArrayList<>(List.of(database.address()));
        inboxUrls.forEach(url -> inboxes.add(DatabaseArgument.address(command, "--inbox-url", url)));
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
        kafka.requireOwn(options.database(), outbox, options.slots());
        return new EventLookup(options, new ConsumerProgress(groups, inboxes));
    }
}
