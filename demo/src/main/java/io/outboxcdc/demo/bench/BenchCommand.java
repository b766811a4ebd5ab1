package io.outboxcdc.demo.bench;

import picocli.CommandLine.Command;

/** Groups the benchmarks. */
@Command(
        name = "bench",
        description = "Benchmarks the pipeline against stock Debezium.",
        synopsisSubcommandLabel = "COMMAND",
        subcommands = {BenchPipelineCommand.class, BenchRouterCommand.class})
public final class BenchCommand {}
