package io.outboxcdc.cli.console;

import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

import java.util.List;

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

    /** Prints the text form of a list, and how many items it omits. */
    public void print(CommandOutput output, List<String> lines, long total) {
        if (!output.isJson()) {
            lines.forEach(output::say);
        }
        if (total > lines.size()) {
            output.say("Not listed: " + (total - lines.size()) + " more (--limit).");
        }
    }
}
