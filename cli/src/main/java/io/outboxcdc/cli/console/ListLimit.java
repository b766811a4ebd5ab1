package io.outboxcdc.cli.console;

import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The {@code --limit} option of a command that lists items. */
public final class ListLimit {

    private static final int MAX = 10_000;

    @Spec(Spec.Target.MIXEE)
    private CommandSpec command = CommandSpec.create();

    private int limit;

    @Option(
            names = "--limit",
            paramLabel = "N",
            defaultValue = "50",
            description = "How many to list, up to " + MAX + " (default: ${DEFAULT-VALUE}). Counts cover all.")
    void set(int value) {
        if (value < 0 || value > MAX) {
            throw new ParameterException(
                    command.commandLine(), "--limit is " + value + "; it must be from 0 to " + MAX + ".");
        }
        limit = value;
    }

    public int value() {
        return limit;
    }

    /** Says how many of {@code total} items a list omits. */
    public void sayOmitted(CommandOutput output, int listed, long total) {
        if (total > listed) {
            output.say("Not listed: " + (total - listed) + " more (--limit).");
        }
    }
}
