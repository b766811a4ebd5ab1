package io.outboxcdc.bench;

import io.outboxcdc.cli.Outboxctl;
import io.outboxcdc.cli.console.Interruption;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** Entry point of the benchmarks. */
@Command(
        name = "bench",
        description = "Benchmarks the pipeline against stock Debezium.",
        mixinStandardHelpOptions = true,
        scope = CommandLine.ScopeType.INHERIT,
        synopsisSubcommandLabel = "COMMAND",
        subcommands = {BenchPipelineCommand.class, BenchRouterCommand.class})
public final class Bench {
    private Bench() {}

    public static void main(String[] arguments) {
        System.exit(commandLine(Interruption.install()).execute(arguments));
    }

    /** Reports errors as {@code outboxctl} does. */
    static CommandLine commandLine(Interruption interruption) {
        CommandLine outboxctl = Outboxctl.commandLine(System.getenv(), interruption);
        return new CommandLine(new Bench(), outboxctl.getFactory())
                .setCaseInsensitiveEnumValuesAllowed(true)
                .setExecutionExceptionHandler(outboxctl.getExecutionExceptionHandler());
    }
}
