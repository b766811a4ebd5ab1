package io.outboxcdc.service;

import picocli.CommandLine;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.UnmatchedArgumentException;

import java.io.IOException;
import java.io.PrintWriter;
import java.sql.SQLException;
import java.util.Map;
import java.util.concurrent.CountDownLatch;

/** Runs a {@link Program} from its arguments. Exits with code 2 for invalid arguments, and with 1 if startup fails. */
public final class Launcher {

    private Launcher() {}

    public static void launch(Program program, String[] arguments) {
        DriverLog.withholdUrls();
        System.exit(commandLine(program, System.getenv()).execute(arguments));
    }

    public static CommandLine commandLine(Program program, Map<String, String> environment) {
        CommandSpec spec = CommandSpec.forAnnotatedObject(program).mixinStandardHelpOptions(true);
        spec.version(spec.name() + " " + Launcher.class.getPackage().getImplementationVersion());
        spec.usageMessage()
                .width(120)
                .abbreviateSynopsis(true)
                .optionListHeading("These options override the file, or replace it:%n");
        ConfigurationSource.declare(spec, program);
        return new CommandLine(spec)
                .setExpandAtFiles(false)
                .setOverwrittenOptionsAllowed(true)
                .setPosixClusteredShortOptionsAllowed(false)
                .setUnmatchedOptionsAllowedAsOptionParameters(false)
                .setParameterExceptionHandler(Launcher::explain)
                .setExecutionStrategy(parsed ->
                        CommandLine.printHelpIfRequested(parsed) ? ExitCode.OK : run(program, parsed, environment));
    }

    /** Prints the greeting of a started program, and blocks until the JVM is stopped, which calls {@code end}. */
    @SuppressWarnings("SystemOut") // the log may be off
    public static int serve(String greeting, Runnable end) throws InterruptedException {
        Runtime.getRuntime().addShutdownHook(new Thread(end, "shutdown"));
        System.out.println(greeting);
        new CountDownLatch(1).await();
        return ExitCode.OK;
    }

    private static int run(Program program, ParseResult parsed, Map<String, String> environment) {
        CommandLine command = parsed.commandSpec().commandLine();
        ProcessText.requireIntact(parsed, environment);
        ConfigurationSource source;
        try {
            source = ConfigurationSource.of(parsed, environment);
            program.validateFlags();
        } catch (IllegalArgumentException e) {
            throw new ParameterException(command, e.getMessage());
        }
        try {
            return program.run(source.read(program));
        } catch (ConfigurationException | IOException | SQLException e) {
            command.getErr().println(e.getMessage());
        } catch (InterruptedException | RuntimeException | Error e) {
            // Threads that have already started would otherwise keep an idle JVM alive, and hide the failure.
            e.printStackTrace(command.getErr());
        }
        command.getErr().flush();
        return ExitCode.SOFTWARE;
    }

    private static int explain(ParameterException wrong, String[] arguments) {
        String name = wrong.getCommandLine().getCommandName();
        PrintWriter err = wrong.getCommandLine().getErr();
        err.println(name + ": " + ArgumentErrors.withoutPasswords(wrong, arguments));
        UnmatchedArgumentException.printSuggestions(wrong, err);
        err.println("See: " + name + " --help");
        return ExitCode.USAGE;
    }
}
