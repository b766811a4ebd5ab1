package io.outboxcdc.devcli;

import io.outboxcdc.cli.Outboxctl;
import io.outboxcdc.cli.console.Interruption;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.UsageMessageSpec;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import static org.assertj.core.api.Assertions.assertThat;

/** Compares the reference page of {@code outboxctl} with the commands' help. */
class ReferencePageTest {

    private static final Path PAGE = Path.of("../../docs/reference/outboxctl.md");

    /** Nearly every command takes these, and they would hide the other common flags in its list. */
    private static final List<String> UBIQUITOUS = List.of(
            "--jdbc-url", "--bootstrap-servers", "--kafka-config", "--connect-url", "--connect-user", "--output");

    /** A shorter description is repeated, because a reference would save the reader nothing. */
    private static final int SHORTEST_REFERENCED = 60;

    @Test
    void thePageMatchesTheCommandsHelp() throws IOException {
        String expected = page();
        if (Boolean.getBoolean("docs.write")) {
            Files.writeString(PAGE, expected);
        }

        assertThat(PAGE)
                .as("regenerate it with: mvn test -pl dev/cli -am -Ddocs.write=true"
                        + " -Dtest=ReferencePageTest -Dsurefire.failIfNoSpecifiedTests=false")
                .content()
                .isEqualTo(expected);
    }

    private static String page() {
        CommandLine root = Outboxctl.commandLine(Map.of(), new Interruption());
        StringBuilder page = new StringBuilder("""
                # outboxctl

                Exit codes: 0 success, 1 failure, 2 invalid arguments, 130 interrupted. Each command lists only what it adds to these. Errors go to stderr.

                Every command takes `--help`, `--version` and `--config=FILE`. [Connection settings](configuration.md) gives the precedence of
                the sources below, and the formats of durations and times. A time can also be an age, such as `24h`.

                | Flag | Environment | File |
                | --- | --- | --- |
                | `--jdbc-url` | `JDBC_URL`, `PGUSER`, `PGPASSWORD`; without any URL, `PGHOST`, `PGPORT`, `PGDATABASE` | `jdbc.url`, `jdbc.user`, `jdbc.password` |
                | `--bootstrap-servers`, `--kafka-config` | `KAFKA_BOOTSTRAP_SERVERS` | `kafka.<client property>` |
                | `--connect-url`, `--connect-user` | `CONNECT_URL`, `CONNECT_USER`, `CONNECT_PASSWORD` | `connect.url`, `connect.user`, `connect.password` |
                | `--connector` | `OUTBOX_CONNECTOR` | `connector` |

                If no connector is named, a command uses `outbox` if a connector or slot has that name, and otherwise the database's only pipeline.
                `--slot` and `--table` turn that search off.

                `up` prints `JDBC_URL`, `KAFKA_BOOTSTRAP_SERVERS`, `CONNECT_URL`, `KAFKA_PID`, `CONNECT_PID`, `MONITOR_PAGE` and `MONITOR_URL`. For the embedded database, it adds the password and `POSTGRES_PID`.
                `demo` without `--exit` prints `MONITOR_URL` and `MONITOR_PAGE`, a link with the page's token, to stderr after the first event. Both print alerts to stderr.
                """);
        List<CommandLine> commands = commands(root).toList();
        commands.forEach(ReferencePageTest::omitWhatAllCommandsShare);
        Map<List<String>, List<OptionSpec>> uses = commands.stream()
                .flatMap(command -> command.getCommandSpec().options().stream())
                .collect(Collectors.groupingBy(ReferencePageTest::text, LinkedHashMap::new, Collectors.toList()));
        // A flag whose meaning differs between commands is common only in its most frequent meaning.
        Map<String, List<OptionSpec>> common = new TreeMap<>();
        uses.values().stream()
                .filter(same -> same.size() >= 3)
                .forEach(same -> common.merge(
                        same.get(0).longestName(),
                        same,
                        (first, second) -> second.size() > first.size() ? second : first));
        List<OptionSpec> flags =
                common.values().stream().map(same -> same.get(0)).toList();
        page.append(
                        "\n## Common flags\n\nA command describes a flag itself where the meaning differs. Its list of common flags omits `--output` and the flags that connect to PostgreSQL, Kafka and Connect; `--help` shows which of them apply, and examples.\n\n```\n")
                .append(new Help(root.getCommandSpec(), Help.defaultColorScheme(Ansi.OFF))
                        .optionListExcludingGroups(flags))
                .append("```\n");
        Map<List<String>, String> describedAt = new HashMap<>();
        for (CommandLine command : commands) {
            page.append(
                    section(command, flags.stream().map(ReferencePageTest::text).toList(), describedAt));
        }
        return page.toString();
    }

    private static void omitWhatAllCommandsShare(CommandLine command) {
        CommandSpec spec = command.getCommandSpec();
        Stream.of("--help", "--version", "--config")
                .map(spec::findOption)
                .filter(Objects::nonNull)
                .forEach(spec::remove);
        // The how-to pages have the examples.
        spec.usageMessage().footer(new String[0]);
        Map<String, String> exitCodes = new LinkedHashMap<>(spec.usageMessage().exitCodeList());
        exitCodes.values().removeAll(List.of("failed", "the command failed", "could not check", "invalid arguments"));
        if (exitCodes.size() == 1) {
            exitCodes.remove("0");
        }
        spec.usageMessage().exitCodeList(exitCodes);
        if (exitCodes.isEmpty()) {
            spec.usageMessage().exitCodeListHeading("");
        }
    }

    /** {@code describedAt} collects the first command that describes each flag, to which later commands refer. */
    private static String section(
            CommandLine command, List<List<String>> common, Map<List<String>, String> describedAt) {
        CommandSpec spec = command.getCommandSpec();
        String name = spec.qualifiedName();
        String heading = "\n## " + name + "\n\n";
        if (!command.getSubcommands().isEmpty() && spec.options().isEmpty()) {
            return heading + String.join(" ", spec.usageMessage().description()) + "\n"
                    + Stream.of(spec.aliases())
                            .map(alias -> "`" + alias + "` is an alias.\n")
                            .collect(Collectors.joining());
        }
        // The performance page shows how the benchmarks are run.
        if (name.startsWith("outboxctl bench ")) {
            return heading + String.join(" ", spec.usageMessage().description())
                    + " See `--help` and [performance](performance.md).\n";
        }
        UBIQUITOUS.stream()
                .map(spec::findOption)
                .filter(option -> option != null && common.contains(text(option)))
                .forEach(spec::remove);
        List<OptionSpec> options = spec.options().stream()
                .filter(option -> !option.hidden() && !common.contains(text(option)))
                .toList();
        Map<String, List<OptionSpec>> byCommand = options.stream()
                .collect(Collectors.groupingBy(
                        option -> describedAt.computeIfAbsent(text(option), text -> name),
                        TreeMap::new,
                        Collectors.toList()));
        byCommand
                .entrySet()
                .removeIf(group -> group.getKey().equals(name) || length(group.getValue()) < SHORTEST_REFERENCED);
        List<OptionSpec> own = new ArrayList<>(options);
        byCommand.values().forEach(own::removeAll);
        command.getHelpSectionMap()
                .put(UsageMessageSpec.SECTION_KEY_OPTION_LIST, help -> help.optionListExcludingGroups(own));
        String references = byCommand.entrySet().stream()
                .map(other -> "\nSee [`%s`](#%s) for %s.\n"
                        .formatted(other.getKey(), other.getKey().replace(' ', '-'), names(other.getValue())))
                .collect(Collectors.joining());
        command.getHelpSectionMap().put(UsageMessageSpec.SECTION_KEY_SYNOPSIS, ReferencePageTest::synopsis);
        String shared = names(spec.options().stream()
                .filter(option -> !option.hidden() && common.contains(text(option)))
                .toList());
        return heading + "```\n" + command.getUsageMessage(Ansi.OFF) + "```\n"
                + (shared.isEmpty() ? "" : "\nCommon flags: " + shared + ".\n") + references;
    }

    /** Shows only what the list of flags does not: which are required, and which depend on each other. */
    private static String synopsis(Help help) {
        CommandSpec spec = help.commandSpec();
        List<String> words = new ArrayList<>(List.of(spec.qualifiedName(), "[FLAGS]"));
        spec.options().stream()
                .filter(option -> option.required() && option.group() == null)
                .forEach(option -> words.add(option.longestName() + "=" + option.paramLabel()));
        spec.argGroups().forEach(group -> words.add("\n       " + group.synopsis()));
        spec.positionalParameters().stream()
                .filter(parameter -> parameter.group() == null)
                .forEach(parameter -> words.add(help.parameterLabelRenderer()
                        .renderParameterLabel(parameter, Ansi.OFF, List.of())
                        .toString()));
        return String.join(" ", words).replace(" \n", "\n") + "\n";
    }

    private static String names(List<OptionSpec> options) {
        return options.stream().map(option -> "`" + option.longestName() + "`").collect(Collectors.joining(", "));
    }

    /** An alias maps to the same command. */
    private static Stream<CommandLine> commands(CommandLine command) {
        return Stream.concat(
                Stream.of(command),
                command.getSubcommands().values().stream()
                        .distinct()
                        .filter(each -> !each.getCommandName().equals("help"))
                        .flatMap(ReferencePageTest::commands));
    }

    private static int length(List<OptionSpec> options) {
        return options.stream()
                .mapToInt(option -> String.join(" ", option.description()).length())
                .sum();
    }

    private static List<String> text(OptionSpec option) {
        return List.of(option.longestName(), String.join(" ", option.description()));
    }
}
