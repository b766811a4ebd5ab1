package io.outboxcdc.cli.slot;

import io.outboxcdc.cli.arguments.KafkaArguments;
import io.outboxcdc.cli.arguments.TimeText;
import io.outboxcdc.cli.arguments.TopicArguments;
import io.outboxcdc.cli.console.UsageError;
import io.outboxcdc.cli.verify.Arrivals;
import io.outboxcdc.cli.verify.VerifyProgress;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.Callable;

/** Makes a slot anew. */
@Command(
        name = "recreate",
        description = {
            "Makes a slot anew at the end of the WAL, in place of one that is lost or gone, and notes in outbox_slot that it owes"
                    + " events: until they were sent again, upkeep removes nothing.",
            "Waits for all transactions that have written and are still open; the former slot stays until they have ended."
        })
final class SlotRecreateCommand implements Callable<Integer> {

    @Mixin
    private SlotArguments arguments = new SlotArguments();

    @Option(
            names = "--send-again-since",
            paramLabel = "TIME",
            description =
                    "Send the events again that were written since then, in their order: 2026-11-30T12:00:00Z, or 2h"
                            + " for two hours ago. Take the last one that is surely in Kafka, with a margin that is"
                            + " longer than your longest transaction; with --bootstrap-servers those that Kafka has are left out,"
                            + " and without it consumers drop them by their id. Writers wait"
                            + " meanwhile. The slot is registered then too.")
    private @Nullable String sendAgainSince;

    @Mixin
    private KafkaArguments kafka = new KafkaArguments();

    @Mixin
    private TopicArguments topics = new TopicArguments();

    @Spec
    private CommandSpec command = CommandSpec.create();

    @Override
    public Integer call() throws InterruptedException {
        Deed deed = new Deed.Recreate(Optional.ofNullable(sendAgainSince).map(this::time));
        return arguments.run(situation -> deed, arrivals());
    }

    private Optional<Arrivals> arrivals() {
        if (!kafka.areGiven()) {
            return Optional.empty();
        }
        if (sendAgainSince == null) {
            throw UsageError.of(
                    command, "Kafka is asked only for what need not be sent again. Give --send-again-since too.");
        }
        return Optional.of(new Arrivals(
                kafka.client(),
                topics.topics(),
                new VerifyProgress(command.commandLine().getErr())));
    }

    private Instant time(String text) {
        Instant now = Instant.now();
        try {
            Instant since = TimeText.instant(text, now);
            if (since.isAfter(now)) {
                throw new IllegalArgumentException("'" + text + "' is yet to come; it is " + now + ".");
            }
            return since;
        } catch (IllegalArgumentException e) {
            throw UsageError.of(command, "--send-again-since: " + e.getMessage());
        }
    }
}
