package io.outboxcdc.cli.slot;

import io.outboxcdc.operations.slot.SlotOperation;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

import java.util.concurrent.Callable;

/** Removes a slot. */
@Command(
        name = "drop",
        description = {
            "Drops a slot and releases its WAL. Its undelivered events are skipped.",
            "Keeps the connector's stored offset, so that a restarted connector fails instead of silently creating a new slot."
        })
final class SlotDropCommand implements Callable<Integer> {

    @Mixin
    private SlotArguments arguments = new SlotArguments();

    @Override
    public Integer call() throws InterruptedException {
        return arguments.run(context -> new SlotOperation.Drop());
    }
}
