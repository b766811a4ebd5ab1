package io.outboxcdc.cli.inbox;

import io.outboxcdc.cli.console.ListLimit;
import io.outboxcdc.operations.inbox.FailedMessages;
import io.outboxcdc.operations.inbox.FailedMessages.Message;
import io.outboxcdc.operations.inbox.StoredError;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import java.sql.SQLException;
import java.util.List;

/** Counts parked messages by consumer and lists the oldest. */
@Command(
        name = "list",
        description =
                "Lists parked messages, oldest first, with the handler's error and the number of later messages that each blocks.",
        footer = {"Example:", "  outboxctl inbox list --consumer billing"},
        exitCodeList = {"0:none is parked", "1:could not check", "2:invalid arguments", "3:some are parked"})
final class ListMessagesCommand extends MessageCommand {

    @Mixin
    private ListLimit limit = new ListLimit();

    @Option(
            names = "--errors",
            description =
                    "Show exception messages, which can quote a payload. By default, each cause has only its class and top frame, or all frames if you pass ids.")
    private boolean errors;

    @Override
    int run(FailedMessages messages) throws SQLException {
        long total = summarize(messages.count());
        List<Message> listed = messages.list(limit.value(), errors);
        output.put("messages", listed);
        if (!output.isJson()) {
            listed.forEach(this::print);
        }
        limit.print(output, List.of(), total - listed.size());
        return total == 0 ? output.finish("clean", 0) : output.finish("unresolved", 3);
    }

    private void print(Message message) {
        output.say(message.line());
        List<String> trace = errors || !ids.isEmpty() ? message.trace() : StoredError.abridge(message.trace());
        trace.forEach(line -> output.say("  " + line));
    }
}
