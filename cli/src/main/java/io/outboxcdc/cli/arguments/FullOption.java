package io.outboxcdc.cli.arguments;

import picocli.CommandLine.Option;

/** For the commands that can start from a checkpoint of the audit. */
public final class FullOption {

    @Option(names = "--full", description = "Ignore the audit's checkpoints, and compare the earlier events too.")
    private boolean full;

    public boolean isSet() {
        return full;
    }
}
