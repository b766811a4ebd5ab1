package io.outboxcdc.cli;

import io.outboxcdc.service.DriverLog;
import io.outboxcdc.service.PostgresUrl;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.HelpCommand;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ScopeType;
import picocli.CommandLine.UnmatchedArgumentException;

import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Entry point of the command line. */
@Command(
        name = "outboxctl",
        description = "Runs and looks after an outbox pipeline: PostgreSQL, Debezium, Kafka.",
        mixinStandardHelpOptions = true,
        scope = ScopeType.INHERIT,
        versionProvider = BuildVersion.class,
        synopsisSubcommandLabel = "COMMAND",
        subcommands = {
            DemoCommand.class,
            UpCommand.class,
            DeployCommand.class,
            TailCommand.class,
            ConsumeCommand.class,
            VerifyCommand.class,
            BenchCommand.class,
            MaintainCommand.class,
            SlotCommand.class,
            HelpCommand.class
        })
public final class Outboxctl {

    /** Where the part of an argument begins that may hold a password. */
    private static final Pattern ADDRESS = Pattern.compile("(?i)://|password=");

    private Outboxctl() {}

    /**
     * Runs one command and ends the JVM: 0 when all went well, 1 when something failed, 2 when the arguments were
     * wrong.
     */
    public static void main(String[] arguments) {
        DriverLog.withholdUrls();
        Interruption interruption = Interruption.install();
        System.exit(commandLine(interruption).execute(arguments));
    }

    static CommandLine commandLine(Interruption interruption) {
        return new CommandLine(new Outboxctl(), new CommandFactory(interruption))
                .setCaseInsensitiveEnumValuesAllowed(true)
                .setParameterExceptionHandler(Outboxctl::explain)
                .setExecutionExceptionHandler(new ErrorReport(interruption));
    }

    /** The one line that matters, not the page of help that picocli would print below it. */
    private static int explain(ParameterException wrong, String[] arguments) {
        CommandLine command = wrong.getCommandLine();
        PrintWriter err = command.getErr();
        err.println(command.getCommandName() + ": " + withoutPasswords(wrong, arguments));
        UnmatchedArgumentException.printSuggestions(wrong, err);
        err.println("See: " + command.getCommandSpec().qualifiedName() + " --help");
        err.flush();
        return command.getCommandSpec().exitCodeOnInvalidInput();
    }

    /** picocli quotes an argument that it has no place for, which may be a URL behind a misspelt option. */
    private static String withoutPasswords(ParameterException wrong, String[] arguments) {
        List<String> quoted = new ArrayList<>(List.of(arguments));
        if (wrong instanceof UnmatchedArgumentException unmatched) {
            // Among these are those of an @file.
            quoted.addAll(unmatched.getUnmatched());
        }
        String told = String.valueOf(wrong.getMessage());
        for (String argument : quoted) {
            Matcher address = ADDRESS.matcher(argument);
            if (address.find() && (argument.contains("@") || PostgresUrl.hasPassword(argument))) {
                told = told.replace(argument.substring(address.start()), address.group() + "...");
            }
        }
        return told;
    }
}
