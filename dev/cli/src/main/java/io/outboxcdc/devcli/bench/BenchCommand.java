package io.outboxcdc.devcli.bench;

import picocli.CommandLine.Command;

/** The measurements, one subcommand each. */
@Command(
        name = "bench",
        description = "Benchmarks the pipeline against stock Debezium.",
        synopsisSubcommandLabel = "COMMAND",
        subcommands = {BenchPipelineCommand.class, BenchRouterCommand.class})
public final class BenchCommand {}
