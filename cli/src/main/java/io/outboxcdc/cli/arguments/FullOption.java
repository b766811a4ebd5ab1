package io.outboxcdc.cli.arguments;

import picocli.CommandLine.Option;

/** The {@code --full} option of the commands that can start from an audit checkpoint. */
public final class FullOption {

    @Option(names = "--full", description = "Ignore the audit's checkpoints, and compare the earlier events too.")
    private boolean full;

    public boolean isSet() {
        return full;
    }
}
