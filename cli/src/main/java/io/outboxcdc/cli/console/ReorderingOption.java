package io.outboxcdc.cli.console;

import picocli.CommandLine.Option;

import java.util.Optional;

/** The {@code --accept-reordering} option of the commands that replay events. */
public final class ReorderingOption {
    public static final String NAME = "--accept-reordering";

    @Option(names = NAME, description = "Proceed even if an aggregate's events may be replayed out of commit order.")
    private boolean accepted;

    public boolean isSet() {
        return accepted;
    }

    /** Fails the command if the order is in doubt, unless the operator has accepted that. */
    public void require(Optional<String> doubt) {
        if (doubt.isPresent() && !accepted) {
            throw new CommandFailure(TerminalText.line(doubt.get()) + " Nothing was replayed. To proceed, pass " + NAME
                    + ". See docs/how-to/recover-and-fail-over.md#order.");
        }
    }
}
