package io.outboxcdc.service;

import io.outboxcdc.service.internal.Flag;
import io.outboxcdc.service.internal.FlagValues;

import java.io.IOException;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.function.Function;
import java.util.stream.Stream;

/** Starts the monitor or the relay from its arguments and runs it until the JVM is stopped. */
public final class Program {

    private Program() {}

    /**
     * A started program.
     *
     * @param greeting printed after startup; includes the program's URL
     * @param end      called at JVM shutdown
     */
    public record Running(String greeting, Runnable end) {}

    /** Starts a program from its configuration. */
    @FunctionalInterface
    public interface Start {

        /** The message of a checked exception is printed without a stack trace, so it must state the cause and the fix. */
        Running from(ConfigurationFile configuration) throws ConfigurationException, IOException, SQLException;
    }

    /** Validates a configuration without contacting a server. */
    @FunctionalInterface
    public interface Check {
        void of(ConfigurationFile configuration) throws ConfigurationException, IOException;
    }

    /** Like the other {@code run}, for a program without {@code --check}. */
    public static void run(String program, String[] arguments, List<Endpoint> endpoints, Start start)
            throws InterruptedException {
        run(program, arguments, endpoints, Optional.empty(), start);
    }

    /** Like the other {@code run}, for a program without options of its own. */
    public static void run(
            String program, String[] arguments, List<Endpoint> endpoints, Optional<Check> check, Start start)
            throws InterruptedException {
        run(program, "", arguments, endpoints, check, start);
    }

    /**
     * Runs the program. Exits with code 2 for invalid arguments, and with 1 if startup fails.
     *
     * @param program the name of the installed command
     * @param ownUsage follows the options in the help
     */
    public static void run(
            String program,
            String ownUsage,
            String[] arguments,
            List<Endpoint> endpoints,
            Optional<Check> check,
            Start start)
            throws InterruptedException {
        List<Flag> flags = check.isPresent() ? List.of(Flag.CHECK) : List.of();
        runWithFlags(program, ownUsage, arguments, endpoints, flags, given -> check.orElseThrow(), given -> start);
    }

    /** Like {@code run}, for a program with flags of its own. It takes internal types, so it can change in any release. */
    @SuppressWarnings("SystemOut") // before there is a log
    public static void runWithFlags(
            String program,
            String footer,
            String[] arguments,
            List<Endpoint> endpoints,
            List<Flag> flags,
            Function<FlagValues, Check> check,
            Function<FlagValues, Start> start)
            throws InterruptedException {
        DriverLog.withholdUrls();
        String usage = ProgramArguments.usage(program, endpoints, flags) + footer;
        if (Stream.of(arguments).anyMatch(Set.of("--help", "-h")::contains)) {
            System.out.println(usage);
            return;
        }
        if (Stream.of(arguments).anyMatch(Set.of("--version", "-V")::contains)) {
            System.out.println(program + " " + Program.class.getPackage().getImplementationVersion());
            return;
        }
        ProgramArguments parsed;
        try {
            parsed = ProgramArguments.parse(List.of(arguments), endpoints, flags, System.getenv());
        } catch (IllegalArgumentException e) {
            System.err.println(usage + "\n" + e.getMessage());
            System.exit(Flag.USAGE_EXIT_CODE);
            return;
        }
        try {
            if (parsed.flags().has(Flag.CHECK)) {
                check.apply(parsed.flags()).of(parsed.configuration());
                System.out.println("The configuration is valid.");
                return;
            }
            Running running = start.apply(parsed.flags()).from(parsed.configuration());
            Runtime.getRuntime().addShutdownHook(new Thread(running.end, "shutdown"));
            System.out.println(running.greeting);
            new CountDownLatch(1).await();
        } catch (ConfigurationException | IOException | SQLException e) {
            System.err.println(e.getMessage());
            System.exit(1);
        } catch (RuntimeException | Error e) {
            // Threads that have already started would otherwise keep an idle JVM alive, and hide the failure.
            e.printStackTrace();
            System.exit(1);
        }
    }
}
