package io.outboxcdc.cli;

import io.outboxcdc.cli.arguments.PipelineCommand;
import io.outboxcdc.cli.audit.AuditCommand;
import io.outboxcdc.cli.completion.CompletionCommand;
import io.outboxcdc.cli.connector.ControlCommand;
import io.outboxcdc.cli.connector.ListCommand;
import io.outboxcdc.cli.console.Interruption;
import io.outboxcdc.cli.console.Invocation;
import io.outboxcdc.cli.console.TerminalText;
import io.outboxcdc.cli.deadletters.DeadLettersCommand;
import io.outboxcdc.cli.deploy.DeployCommand;
import io.outboxcdc.cli.doctor.DoctorCommand;
import io.outboxcdc.cli.find.FindCommand;
import io.outboxcdc.cli.holds.HoldsCommand;
import io.outboxcdc.cli.inbox.InboxCommand;
import io.outboxcdc.cli.init.InitCommand;
import io.outboxcdc.cli.maintain.MaintainCommand;
import io.outboxcdc.cli.replay.ReplayCommand;
import io.outboxcdc.cli.schema.SchemaCommand;
import io.outboxcdc.cli.slot.SlotCommand;
import io.outboxcdc.cli.status.StatusCommand;
import io.outboxcdc.cli.tail.TailCommand;
import io.outboxcdc.cli.verify.VerifyCommand;
import io.outboxcdc.pipeline.kafka.KafkaClients;
import io.outboxcdc.service.BoundedHttp;
import io.outboxcdc.service.DriverLog;
import io.outboxcdc.service.ProcessText;
import io.outboxcdc.service.Values;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help;
import picocli.CommandLine.HelpCommand;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.IVersionProvider;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.UsageMessageSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.ScopeType;
import picocli.CommandLine.TypeConversionException;

import java.io.PrintWriter;
import java.nio.charset.Charset;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Entry point of the command line. */
@Command(
        name = "outboxctl",
        description = "Deploys, checks and repairs a PostgreSQL outbox pipeline with Debezium and Kafka.",
        mixinStandardHelpOptions = true,
        scope = ScopeType.INHERIT,
        versionProvider = Outboxctl.BuildVersion.class,
        synopsisSubcommandLabel = "COMMAND")
public final class Outboxctl {

    private static final List<Class<?>> COMMANDS = List.of(
            InitCommand.class,
            SchemaCommand.class,
            DeployCommand.class,
            DoctorCommand.class,
            StatusCommand.class,
            TailCommand.class,
            FindCommand.class,
            ReplayCommand.class,
            VerifyCommand.class,
            AuditCommand.class,
            MaintainCommand.class,
            SlotCommand.class,
            DeadLettersCommand.class,
            InboxCommand.class,
            HoldsCommand.class,
            ListCommand.class,
            ControlCommand.Pause.class,
            ControlCommand.Stop.class,
            ControlCommand.Resume.class,
            ControlCommand.Restart.class,
            CompletionCommand.class,
            HelpCommand.class);

    @Option(
            names = "--config",
            paramLabel = "FILE",
            scope = ScopeType.INHERIT,
            description = "Connection settings (default: OUTBOXCTL_CONFIG).")
    @Nullable
    Path config;

    private Outboxctl() {}

    /** Runs one command and exits with 0 on success, 1 on failure, or 2 for invalid arguments. */
    public static void main(String[] arguments) {
        DriverLog.withholdUrls();
        // No option has such a type, and their converters would load JDBC for the help.
        System.setProperty("picocli.converters.excludes", "java.sql.*");
        // The writers are built directly on the streams, so that checkError() reports a closed pipe.
        PrintWriter out = new PrintWriter(System.out, true, Charset.defaultCharset());
        PrintWriter err = new PrintWriter(System.err, true, Charset.defaultCharset());
        int exitCode =
                execute(commandLine(System.getenv(), Interruption.install(), neededBy(arguments)), out, err, arguments);
        BoundedHttp.release();
        System.exit(exitCode);
    }

    /**
     * Runs one command in the calling thread and returns its exit code. Installs no signal handler and never exits the JVM;
     * interrupt the thread to stop a command. Safe to call concurrently.
     *
     * @param environment used instead of the process environment
     */
    public static int run(Map<String, String> environment, PrintWriter out, PrintWriter err, String... arguments) {
        CommandLine command = commandLine(environment, new Interruption(), neededBy(arguments));
        return execute(command.setColorScheme(Help.defaultColorScheme(Help.Ansi.OFF)), out, err, arguments);
    }

    private static int execute(CommandLine command, PrintWriter out, PrintWriter err, String[] arguments) {
        try {
            return command.setOut(out).setErr(err).execute(arguments);
        } finally {
            out.flush();
            err.flush();
        }
    }

    /** The command tree, including the commands of each {@link CommandProvider}. */
    public static CommandLine commandLine(Map<String, String> environment, Interruption interruption) {
        return commandLine(environment, interruption, _ -> true);
    }

    /** Building every command with its options would take half of a run's startup, so the others have only their line of the help. */
    private static CommandLine commandLine(
            Map<String, String> environment, Interruption interruption, Predicate<Command> isNeeded) {
        CommandLine root = new CommandLine(new Outboxctl(), new Invocation(environment, interruption));
        List<Class<?>> types = new ArrayList<>(COMMANDS);
        CommandProvider.installed().forEach(provider -> types.addAll(provider.commands()));
        for (Class<?> type : types) {
            Command command = type.getAnnotation(Command.class);
            root.addSubcommand(isNeeded.test(command) ? type : summary(command));
        }
        root.getHelpSectionMap()
                .put(
                        UsageMessageSpec.SECTION_KEY_COMMAND_LIST_HEADING,
                        help -> help.commandSpec().parent() == null ? "" : help.commandListHeading());
        root.getHelpSectionMap().put(UsageMessageSpec.SECTION_KEY_COMMAND_LIST, CommandGroups::render);
        return root.setExecutionStrategy(parsed -> executeEscaped(parsed, environment))
                .registerConverter(Duration.class, converter(Outboxctl::duration))
                .registerConverter(Instant.class, converter(text -> Values.instant(text, Instant.now())))
                .setCaseInsensitiveEnumValuesAllowed(true)
                .setParameterExceptionHandler(ErrorReport::explain)
                .setExecutionExceptionHandler(new ErrorReport(interruption));
    }

    /** The commands that the arguments name. A completion script covers all, and picocli reads further arguments from an {@code @FILE}. */
    private static Predicate<Command> neededBy(String[] arguments) {
        List<String> words = List.of(arguments);
        if (words.contains("completion") || words.stream().anyMatch(word -> word.startsWith("@"))) {
            return _ -> true;
        }
        return command ->
                words.contains(command.name()) || Stream.of(command.aliases()).anyMatch(words::contains);
    }

    private static CommandSpec summary(Command command) {
        CommandSpec summary = CommandSpec.create().name(command.name()).aliases(command.aliases());
        summary.usageMessage().header(command.header()).description(command.description());
        return summary;
    }

    /**
     * Runs the command. Help keeps its colors. All other output can quote rows, records or servers, so its control characters are
     * escaped.
     */
    private static int executeEscaped(ParseResult parsed, Map<String, String> environment) {
        Integer help = CommandLine.executeHelpRequest(parsed);
        if (help != null) {
            return help;
        }
        ProcessText.requireIntact(parsed, environment);
        if (parsed.asCommandLineList().getLast().getCommand() instanceof PipelineCommand) {
            KafkaClients.preload();
        }
        CommandLine root = parsed.commandSpec().commandLine();
        root.setOut(TerminalText.escaping(root.getOut())).setErr(TerminalText.escaping(root.getErr()));
        return new CommandLine.RunLast().execute(parsed);
    }

    /** Parses a duration. A bare number means seconds. */
    private static Duration duration(String text) {
        return Values.duration(text.matches("\\d+") ? text + "s" : text);
    }

    /** picocli prints only this exception's message as it is. */
    private static <T> ITypeConverter<T> converter(Function<String, T> parser) {
        return text -> {
            try {
                return parser.apply(text);
            } catch (IllegalArgumentException e) {
                throw new TypeConversionException(e.getMessage());
            }
        };
    }

    /** Comes from the manifest, because picocli asks for it at every start. */
    static final class BuildVersion implements IVersionProvider {

        @Override
        public String[] getVersion() {
            return new String[] {"outboxctl " + Outboxctl.class.getPackage().getImplementationVersion()};
        }
    }

    /** Lists the commands in the help by task. */
    static final class CommandGroups {
        private static final List<Map.Entry<String, List<String>>> GROUPS = List.of(
                Map.entry("Try it", List.of("demo", "up", "consume")),
                Map.entry("Install", List.of("init", "schema", "deploy")),
                Map.entry("Check", List.of("list", "status", "doctor", "verify", "audit")),
                Map.entry("Control", List.of("pause", "stop", "resume", "restart", "maintain")),
                Map.entry("Follow events", List.of("find", "tail", "holds")),
                Map.entry("Repair", List.of("deadletters", "inbox", "replay", "slot")));

        private CommandGroups() {}

        static String render(Help help) {
            if (help.commandSpec().parent() != null) {
                return help.commandList();
            }
            Map<String, Help> rest = new LinkedHashMap<>(help.subcommands());
            StringBuilder text = new StringBuilder();
            for (Map.Entry<String, List<String>> group : GROUPS) {
                Map<String, Help> commands = new LinkedHashMap<>();
                for (String name : group.getValue()) {
                    // A key includes the command's aliases.
                    rest.keySet().stream()
                            .filter(key -> key.matches(name + "(,.*)?"))
                            .findFirst()
                            .ifPresent(key -> commands.put(key, rest.remove(key)));
                }
                text.append(section(help, group.getKey(), commands));
            }
            return text + section(help, "Other", rest);
        }

        private static String section(Help help, String heading, Map<String, Help> commands) {
            return commands.isEmpty() ? "" : help.createHeading("%n" + heading + ":%n") + help.commandList(commands);
        }
    }
}
