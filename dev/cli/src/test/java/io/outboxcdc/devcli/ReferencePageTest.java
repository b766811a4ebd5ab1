package io.outboxcdc.devcli;

import io.outboxcdc.cli.Outboxctl;
import io.outboxcdc.cli.console.Interruption;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.UsageMessageSpec;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import static org.assertj.core.api.Assertions.assertThat;

/** What would break: a reference page that tells of options that are no longer there. */
class ReferencePageTest {

    private static final Path PAGE = Path.of("../../docs/reference/outboxctl.md");

    @Test
    void thePageSaysWhatTheCommandsSay() throws IOException {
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

                Exit codes: 0 success, 1 failure, 2 invalid arguments, 130 interrupted. A command that has more lists them. Errors go to stderr.

                Connection settings come from flags, then the environment, then the properties file of `--config`.
                `demo` and `up` take addresses only from flags.

                | Flag | Environment | File |
                | --- | --- | --- |
                | `--jdbc-url` | `JDBC_URL`, `PGUSER`, `PGPASSWORD`; without any URL, `PGHOST`, `PGPORT`, `PGDATABASE` | `jdbc.url`, `jdbc.user`, `jdbc.password` |
                | `--bootstrap-servers`, `--kafka-config` | `KAFKA_BOOTSTRAP_SERVERS` | `kafka.<client property>` |
                | `--connect-url`, `--connect-user` | `CONNECT_URL`, `CONNECT_USER`, `CONNECT_PASSWORD` | `connect.url`, `connect.user`, `connect.password` |

                Durations: `30s`, `90min`, `1h30m`, `PT1H`. Times: `2026-01-05T08:00:00Z`, `2026-01-05 08:00:00+00`,
                `2026-01-05` (midnight UTC), or an age such as `24h`.

                `up` prints shell assignments for `JDBC_URL` (with a password only for the embedded database),
                `KAFKA_BOOTSTRAP_SERVERS`, `CONNECT_URL`, `MONITOR_URL`, `POSTGRES_PID` (embedded only), `KAFKA_PID` and `CONNECT_PID`.
                `demo` without `--exit` prints `MONITOR_URL` to stderr after the first event. Both print alerts to stderr.
                """);
        List<CommandLine> commands = commands(root).toList();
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
                        "\n## Common flags\n\nA command takes those that its usage line names, and describes a flag itself where the meaning differs.\n\n```\n")
                .append(new Help(root.getCommandSpec(), Help.defaultColorScheme(Ansi.OFF))
                        .optionListExcludingGroups(flags))
                .append("```\n");
        commands.forEach(command -> section(
                page, command, flags.stream().map(ReferencePageTest::text).toList()));
        return page.toString();
    }

    private static void section(StringBuilder page, CommandLine command, List<List<String>> common) {
        List<OptionSpec> own = command.getCommandSpec().options().stream()
                .filter(option -> !option.hidden() && !common.contains(text(option)))
                .toList();
        command.getHelpSectionMap()
                .put(UsageMessageSpec.SECTION_KEY_OPTION_LIST, help -> help.optionListExcludingGroups(own));
        // Each subcommand has a section, which starts with the same description.
        command.getHelpSectionMap()
                .put(
                        UsageMessageSpec.SECTION_KEY_COMMAND_LIST,
                        help -> help.subcommands().keySet().stream()
                                .map(names -> "  " + names + "\n")
                                .collect(Collectors.joining()));
        page.append("\n## ")
                .append(command.getCommandSpec().qualifiedName())
                .append("\n\n```\n")
                .append(command.getUsageMessage(Ansi.OFF))
                .append("```\n");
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

    private static List<String> text(OptionSpec option) {
        return List.of(option.longestName(), String.join(" ", option.description()));
    }
}
