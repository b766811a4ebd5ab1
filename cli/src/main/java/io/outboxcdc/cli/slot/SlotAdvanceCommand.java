package io.outboxcdc.cli.slot;

import io.outboxcdc.cli.console.CommandFailure;
import io.outboxcdc.cli.console.UsageError;
import io.outboxcdc.operations.slot.SlotContext;
import io.outboxcdc.operations.slot.SlotOperation;
import io.outboxcdc.sql.internal.task.Lsn;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import java.util.List;
import java.util.concurrent.Callable;

/** Advances a slot, skipping what it has not delivered up to a position. */
@Command(
        name = "advance",
        description = {
            "Advances a slot so that the server can remove WAL.",
            "The default target is the connector's stored offset, which loses nothing. A later position skips events;"
                    + " their rows stay in the outbox for a replay.",
            "WAL is removed at the next checkpoint. A crash before then undoes the advance."
        })
final class SlotAdvanceCommand implements Callable<Integer> {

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
