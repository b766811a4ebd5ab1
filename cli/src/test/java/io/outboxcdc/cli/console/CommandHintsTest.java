package io.outboxcdc.cli.console;

import io.outboxcdc.cli.Outboxctl;
import io.outboxcdc.pipeline.check.finding.CommandHints;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.Map;

import static org.assertj.core.api.Assertions.assertThat;

class CommandHintsTest {

    private final CommandLine root = Outboxctl.commandLine(Map.of(), new Interruption());

    @Test
    void eachCommandHasTheOptionsThatAreAddedToIt() {
        CommandHints.ACCEPTED.forEach((name, options) ->
                assertThat(command(name).getCommandSpec().optionsMap().keySet()).containsAll(options));
    }

    @Test
    void aSuggestionGetsTheSelectingOptionsAndNoSecret() {
        root.parseArgs(
                "find", "7", "--connector=billing", "--table=\"O'Neil $1\"", "--jdbc-url=postgresql://u:secret@db");

        assertThat(CommandOutput.hints(command("find").getCommandSpec())
                        .complete("outboxctl slot recover, outboxctl verify."))
                .isEqualTo(
                        "outboxctl slot recover --connector billing, outboxctl verify --connector billing --table '\"O'\\''Neil $1\"'.");
    }

    @Test
    void onlyAdviceIsCompletedAndNeverAUsersText() {
        StringWriter printed = new StringWriter();
        root.setOut(new PrintWriter(printed));
        root.parseArgs("deadletters", "show", "7", "--connector=billing");
        CommandOutput output =
                (CommandOutput) command("deadletters show").getMixins().get("output");

        output.say("payload: run outboxctl status");
        output.advise("Run outboxctl status.");

        assertThat(printed.toString().lines())
                .containsExactly("payload: run outboxctl status", "Run outboxctl status --connector billing.");
    }

    @Test
    void defaultsAndCompleteCommandsAreLeftAlone() {
        assertThat(CommandHints.ofConnector("outbox").complete("outboxctl doctor"))
                .isEqualTo("outboxctl doctor");
        assertThat(CommandHints.ofConnector("a").complete("outboxctl doctor --connector b"))
                .isEqualTo("outboxctl doctor --connector b");
    }

    private CommandLine command(String name) {
        CommandLine command = root;
        for (String word : name.split(" ", -1)) {
            command = command.getSubcommands().get(word);
        }
        return command;
    }
}
