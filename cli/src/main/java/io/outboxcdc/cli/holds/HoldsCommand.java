package io.outboxcdc.cli.holds;

import picocli.CommandLine.Command;

/** The commands for held aggregates. */
@Command(
        name = "holds",
        description = "Lists the aggregates whose events wait for a dead letter, and installs their tables.",
        subcommands = {ListHoldsCommand.class, InstallHoldsCommand.class})
public final class HoldsCommand {}
