package io.outboxcdc.demo;

import io.outboxcdc.cli.Outboxctl;
import io.outboxcdc.cli.console.Interruption;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import static org.assertj.core.api.Assertions.assertThat;

/** Compares the reference page of {@code outboxctl} with the commands' help. */
class ReferencePageTest {

    private static final Path PAGE = Path.of("../docs/reference/outboxctl.md");
    private static final String MARKER = "<!-- The rest is generated from the commands' help. -->\n";

    private static final String EXIT_CODES = """

            ### Exit codes

            A command exits with 0 for success, 1 for a failure, 2 for invalid arguments, and 130 if it is interrupted. Some also report a result:

            """;

    /** The page describes these flags and exit codes once for all commands. */
    private static final List<String> SHARED_FLAGS = List.of(
            "--help",
            "--version",
            "--config",
            "--output",
            "--connector",
            "--jdbc-url",
            "--bootstrap-servers",
            "--kafka-config",
            "--connect-url",
            "--connect-user");

    private static final List<String> SHARED_EXIT_CODES = List.of("0", "1", "2", "130");

    @Test
    void thePageMatchesTheCommandsHelp() throws IOException {
        String page = Files.readString(PAGE);
        assertThat(page).contains(MARKER);
        List<CommandSpec> commands = subcommands(Outboxctl.commandLine(Map.of(), new Interruption()))
                .filter(command -> command.subcommands().isEmpty())
                .toList();
        String expected = page.substring(0, page.indexOf(MARKER))
                + MARKER
                + "\n### Arguments\n\n"
                + commands.stream().map(ReferencePageTest::arguments).collect(Collectors.joining())
                + EXIT_CODES
                + commands.stream().map(ReferencePageTest::exitCodes).collect(Collectors.joining());
        if (Boolean.getBoolean("docs.write")) {
            Files.writeString(PAGE, expected);
        }

        assertThat(PAGE)
                .as("regenerate it with: mvn test -pl demo -am -Ddocs.write=true"
                        + " -Dtest=ReferencePageTest -Dsurefire.failIfNoSpecifiedTests=false")
                .content()
                .isEqualTo(expected);
    }

    private static String item(CommandSpec command, String text) {
        String name = command.qualifiedName().substring("outboxctl ".length());
        return text.isEmpty() ? "" : "- **%s**: %s\n".formatted(name, text);
    }

    private static String arguments(CommandSpec command) {
        Stream<String> flags = command.options().stream()
                .filter(option -> !option.hidden() && !SHARED_FLAGS.contains(option.longestName()))
                .map(ReferencePageTest::flag);
        String arguments = Stream.concat(
                        command.positionalParameters().stream().map(PositionalParamSpec::paramLabel), flags)
                .map(argument -> "`" + argument + "`")
                .collect(Collectors.joining(", "));
        return item(command, arguments);
    }

    private static String flag(OptionSpec option) {
        // The first name is the current one. Later ones are aliases.
        String name = Stream.of(option.names())
                .filter(each -> each.startsWith("--"))
                .findFirst()
                .orElseThrow();
        return option.arity().min() == 0 ? name : name + "=" + option.paramLabel();
    }

    private static String exitCodes(CommandSpec command) {
        String codes = command.usageMessage().exitCodeList().entrySet().stream()
                .filter(code -> !SHARED_EXIT_CODES.contains(code.getKey().strip()))
                .map(code -> "`%s` %s.".formatted(code.getKey().strip(), code.getValue()))
                .collect(Collectors.joining(" "));
        return item(command, codes);
    }

    /** An alias maps to the same command. */
    private static Stream<CommandSpec> subcommands(CommandLine parent) {
        return parent.getSubcommands().values().stream()
                .distinct()
                .filter(command -> !command.getCommandName().equals("help"))
                .flatMap(command -> Stream.concat(Stream.of(command.getCommandSpec()), subcommands(command)));
    }
}
