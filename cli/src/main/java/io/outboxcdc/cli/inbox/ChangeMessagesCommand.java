package io.outboxcdc.cli.inbox;

import io.outboxcdc.cli.console.Confirmation;
import io.outboxcdc.cli.console.UsageError;
import io.outboxcdc.operations.inbox.FailedMessages;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import java.sql.SQLException;

/** Releases parked messages. Only those that were counted are changed, not those that fail meanwhile. */
@Command(exitCodeList = {"0:done, or nothing to do", "1:failed", "2:invalid arguments"})
abstract class ChangeMessagesCommand extends MessageCommand {

    private final String result;
    private final FailedMessages.Action action;

    @Mixin
    private Confirmation confirmation = new Confirmation();

    @Option(names = "--all", description = "All parked messages, or all of --consumer.")
    private boolean all;

    @Command(
            name = "retry",
            description = "Schedules parked messages for an immediate retry and resets their attempt count.",
            footer = {"Example:", "  outboxctl inbox retry --consumer billing --all --yes"})
    static final class Retry extends ChangeMessagesCommand {
        Retry() {
            super("retried", FailedMessages.Action.RETRY);
        }
    }

    @Command(
            name = "discard",
            description =
                    "Deletes parked messages unprocessed, so that later messages with their keys proceed. A redelivery is ignored as a duplicate.",
            footer = {"Example:", "  outboxctl inbox discard --consumer billing evt-17 --yes"})
    static final class Discard extends ChangeMessagesCommand {
        Discard() {
            super("discarded", FailedMessages.Action.DISCARD);
        }
    }

    ChangeMessagesCommand(String result, FailedMessages.Action action) {
        this.result = result;
        this.action = action;
    }

    @Override
    public Integer call() {
        if (all != ids.isEmpty()) {
            throw new UsageError("select messages either by id or with --all.");
        }
        return super.call();
    }

    @Override
    int run(FailedMessages messages) throws SQLException {
        FailedMessages.Counts plan = messages.plan();
        long total = summarize(plan);
        output.put(result, 0);
        if (total == 0) {
            return output.finish("nothing-to-do", 0);
        }
        if (!confirmation.proceeds()) {
            return output.finishDryRun(0);
        }
        long changed = messages.apply(plan, action, done -> output.say(done + " of " + total + " " + result + "."));
        output.put(result, changed);
        return output.finish(result, 0);
    }
}
