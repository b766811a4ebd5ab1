package io.outboxcdc.cli.console;

import picocli.CommandLine.Option;

import java.io.Console;

/** The {@code --dry-run} and {@code --yes} options of a command that changes data. */
public final class Confirmation {
    @Option(names = "--dry-run", description = "Show what would be done, and change nothing.")
    private boolean dryRun;

    @Option(
            names = {"-y", "--yes"},
            description = "Do not ask for confirmation. Required without a terminal.")
    private boolean yes;

    public boolean isDryRun() {
        return dryRun;
    }

    /** False for a dry run, and otherwise like {@link #require}. */
    public boolean proceeds() {
        if (!dryRun) {
            require();
        }
        return !dryRun;
    }

    /** Returns if the operator agrees to the plan that was just printed, and fails the command otherwise. */
    @SuppressWarnings("SystemConsoleNull") // Java 25 returns null without a terminal, unlike Java 22 to 24.
    public void require() {
        if (yes) {
            return;
        }
        Console terminal = System.console();
        if (terminal == null) {
            throw new UsageError("nothing was changed. Pass --yes to proceed, or --dry-run.");
        }
        if (!String.valueOf(terminal.readLine("Proceed? [y/N] ")).strip().matches("(?i)y|yes")) {
            throw new CommandFailure("Cancelled. Nothing was changed.");
        }
    }
}
