package io.outboxcdc.cli.slot;

import io.outboxcdc.cli.arguments.KafkaArguments;
import io.outboxcdc.cli.arguments.TopicArguments;
import io.outboxcdc.cli.console.ReorderingOption;
import io.outboxcdc.cli.console.UsageError;
import io.outboxcdc.delivery.table.OutboxTables;
import io.outboxcdc.operations.recovery.selection.RecoveryKafka;
import io.outboxcdc.operations.slot.SlotOperation;
import io.outboxcdc.pipeline.operation.ProgressLog;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

import java.time.Instant;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.stream.Stream;

/** Recreates a slot. */
@Command(
        name = "recreate",
        description = {
            "Recreates a slot at the end of the WAL. Retention deletes nothing until the skipped events are replayed.",
            "Waits for open write transactions first; the old slot stays until they end."
        })
final class SlotRecreateCommand implements Callable<Integer> {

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
