package io.outboxcdc.cli.slot;

import io.outboxcdc.cli.arguments.KafkaArguments;
import io.outboxcdc.cli.arguments.TopicArguments;
import io.outboxcdc.cli.console.CommandFailure;
import io.outboxcdc.cli.console.ReorderingOption;
import io.outboxcdc.cli.console.UsageError;
import io.outboxcdc.delivery.table.OutboxTables;
import io.outboxcdc.operations.recovery.selection.RecoveryKafka;
import io.outboxcdc.operations.slot.SlotContext;
import io.outboxcdc.operations.slot.SlotOperation;
import io.outboxcdc.pipeline.operation.ProgressLog;
import io.outboxcdc.sql.internal.task.Lsn;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.stream.Stream;

/** Groups the slot commands. */
@Command(
        name = "slot",
        description = {
            "Recovers a lost replication slot and replays its missing events. Also advances, drops or recreates a slot.",
            "advance, drop and recreate need a stopped connector, and are dry runs until --confirm repeats the slot's name."
        },
        synopsisSubcommandLabel = "COMMAND",
        subcommands = {
            SlotRecoverCommand.class,
            SlotCommand.SlotAdvanceCommand.class,
            SlotCommand.SlotDropCommand.class,
            SlotCommand.SlotRecreateCommand.class
        })
public final class SlotCommand {

    /** Advances a slot, skipping what it has not delivered up to a position. */
    @Command(
            name = "advance",
            description = {
                "Advances a slot so that the server can remove WAL.",
                "The default target is the connector's stored offset, which loses nothing. A later position skips events;"
                        + " their rows stay in the outbox for a replay.",
                "WAL is removed at the next checkpoint. A crash before then undoes the advance."
            })
    static final class SlotAdvanceCommand implements Callable<Integer> {

        private static final String END = "end";

        @Mixin
        private SlotArguments arguments = new SlotArguments();

        @Option(
                names = "--to",
                paramLabel = "LSN",
                description = "The position, such as 0/19F3A10, or end for the WAL's end.")
        private @Nullable String to;

        @Override
        public Integer call() throws InterruptedException {
            return arguments.run(this::operation);
        }

        private SlotOperation operation(SlotContext context) {
            if (END.equals(to)) {
                return new SlotOperation.Advance(context.server().end());
            }
            if (to != null) {
                if (!to.matches("[0-9A-Fa-f]{1,7}/[0-9A-Fa-f]{1,8}")) {
                    throw new UsageError("--to is '" + to + "'; give a position such as 0/19F3A10, or end.");
                }
                return new SlotOperation.Advance(Lsn.parse(to));
            }
            return new SlotOperation.Advance(
                    context.delivered()
                            .orElseThrow(
                                    () -> new CommandFailure(
                                            "Kafka Connect has stored no offset for this slot, so no position is known to be safe. Pass one: --to LSN")));
        }

        /** The options that repeat this operation. */
        static List<String> options(SlotOperation operation) {
            return operation instanceof SlotOperation.Advance advance
                    ? List.of("--to", advance.to().toString())
                    : List.of();
        }
    }

    /** Removes a slot. */
    @Command(
            name = "drop",
            description = {
                "Drops a slot and releases its WAL. Its undelivered events are skipped.",
                "Keeps the connector's stored offset, so that a restarted connector fails instead of silently creating a new slot."
            })
    static final class SlotDropCommand implements Callable<Integer> {

        @Mixin
        private SlotArguments arguments = new SlotArguments();

        @Override
        public Integer call() throws InterruptedException {
            return arguments.run(context -> new SlotOperation.Drop());
        }
    }

    /** Recreates a slot. */
    @Command(
            name = "recreate",
            description = {
                "Recreates a slot at the end of the WAL. Retention deletes nothing until the skipped events are replayed.",
                "Waits for open write transactions first; the old slot stays until they end."
            })
    static final class SlotRecreateCommand implements Callable<Integer> {

        @Mixin
        private SlotArguments arguments = new SlotArguments();

        @Option(
                names = "--replay-since",
                paramLabel = "TIME",
                description =
                        "Replay the events written since this time, in order: 2026-11-30T12:00:00Z, or 2h for two hours ago. Use the time"
                                + " of the last delivered event minus your longest transaction. With --bootstrap-servers, events that Kafka"
                                + " already has are skipped.")
        private @Nullable Instant replaySince;

        @Mixin
        private KafkaArguments kafka = new KafkaArguments();

        @Mixin
        private TopicArguments topics = new TopicArguments();

        @Mixin
        private ReorderingOption reordering = new ReorderingOption();

        @Mixin
        private WritePauseOption writePause = new WritePauseOption();

        @Spec
        private CommandSpec command = CommandSpec.create();

        @Override
        public Integer call() throws InterruptedException {
            Instant now = Instant.now();
            if (replaySince != null && replaySince.isAfter(now)) {
                throw new UsageError("--replay-since: " + replaySince + " is in the future; it is now " + now + ".");
            }
            SlotOperation operation = new SlotOperation.Recreate(Optional.ofNullable(replaySince));
            return arguments.run(context -> operation, kafkaIfGiven(), writePause.limit(), reordering);
        }

        private Optional<Function<OutboxTables, RecoveryKafka>> kafkaIfGiven() {
            if (replaySince == null
                    && Stream.of("--bootstrap-servers", "--kafka-config")
                            .anyMatch(command.commandLine().getParseResult()::hasMatchedOption)) {
                throw new UsageError("The Kafka options apply only with --replay-since.");
            }
            if (replaySince == null || !kafka.areGiven()) {
                return Optional.empty();
            }
            Properties client = kafka.client();
            ProgressLog progress = new ProgressLog(command.commandLine().getErr());
            return Optional.of(tables -> new RecoveryKafka(client, topics.topics(tables.connector()), progress));
        }
    }
}
