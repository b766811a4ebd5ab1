package io.outboxcdc.cli.holds;

import picocli.CommandLine.Command;

/** The commands for held aggregates. */
@Command(
        name = "holds",
        description = "Shows the aggregates whose events wait for a dead letter.",
        subcommands = ListHoldsCommand.class)
public final class HoldsCommand {}
