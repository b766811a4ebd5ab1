package io.outboxcdc.cli;

import com.sun.net.httpserver.HttpServer;
import io.outboxcdc.cli.console.Interruption;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

import java.io.BufferedWriter;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

class OutboxctlTest {
    @Test
    void completionCoversNestedCommandsAndTheirOptions() {
        StringWriter script = new StringWriter();
        PrintWriter out = new PrintWriter(new BufferedWriter(script));

        assertThat(Outboxctl.run(Map.of(), out, out, "completion")).isZero();

        assertThat(script.toString())
                .contains("_picocli_outboxctl_slot_drop", "--accept-loss", "complete -F _complete_outboxctl");
    }

    @Test
    void aCommandThatChangesDataDoesNotGuessTheConnectorsConfiguration() throws IOException {
        HttpServer noConnectors = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        noConnectors.createContext("/", exchange -> {
            // A 404 without Connect's message means that the worker is starting, and is retried for a minute.
            exchange.sendResponseHeaders(404, 0);
            exchange.getResponseBody().write("{\"message\": \"Connector outbox not found\"}".getBytes(UTF_8));
            exchange.close();
        });
        noConnectors.start();
        String address = "127.0.0.1:" + noConnectors.getAddress().getPort();
        Map<String, String> environment = Map.of(
                "CONNECT_URL",
                address,
                "KAFKA_BOOTSTRAP_SERVERS",
                address,
                "JDBC_URL",
                "postgres://shop@" + address + "/shop");
        StringWriter text = new StringWriter();
        try (PrintWriter out = new PrintWriter(text)) {
            assertThat(Outboxctl.run(environment, out, out, "deadletters", "redrive", "--all", "--yes"))
                    .isEqualTo(1);
        } finally {
            noConnectors.stop(0);
        }

        assertThat(text.toString()).contains("--connector-config").doesNotContain("warning");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "--accept-loss",
                "--since=1h",
                "--removed-records=skip",
                "--dry-run",
                "--interval=0s",
                "--max-write-pause=0s"
            })
    void theServiceRejectsUnsafeOptions(String option) {
        StringWriter errors = new StringWriter();
        PrintWriter console = new PrintWriter(errors);

        assertThat(Outboxctl.run(Map.of(), console, console, "slot", "recover", "--watch", option))
                .isEqualTo(2);
        assertThat(errors.toString().lines().findFirst().orElseThrow()).contains(option.replaceAll("=.*", ""));
    }

    @ParameterizedTest
    @ValueSource(strings = {"holds", "holds A-17", "audit", "inbox", "deadletters"})
    void aGroupWithoutItsCommandNamesTheCommands(String line) {
        StringWriter errors = new StringWriter();
        PrintWriter console = new PrintWriter(errors);
        String[] arguments = line.split(" ", -1);

        assertThat(Outboxctl.run(Map.of(), console, console, arguments)).isEqualTo(2);
        assertThat(errors.toString()).containsOnlyOnce("outboxctl " + arguments[0] + " list");
    }

    @Test
    void everyCommandThatReportsTakesOutputJson() {
        assertThat(leaves(Outboxctl.commandLine(Map.of(), new Interruption())))
                .filteredOn(command -> command.getCommandSpec().findOption("--output") == null)
                .map(CommandLine::getCommandName)
                .containsOnly("init", "sql", "completion", "help");
    }

    @Test
    void theHelpPutsEveryCommandUnderATask() {
        String help = Outboxctl.commandLine(Map.of(), new Interruption()).getUsageMessage(CommandLine.Help.Ansi.OFF);

        assertThat(help).containsSubsequence("Install:", "init", "Control:", "pause", "Repair:", "slot");
        assertThat(help.substring(help.indexOf("Other:"))
                        .lines()
                        .filter(line -> line.matches("  \\w.*"))
                        .map(line -> line.strip().split(" ", 2)[0]))
                .containsExactly("completion", "help");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"--help", "help", "help slot", "dead-letters list -h", "--config=x status -h", "statsu", "@FILE"
            })
    void aRunPrintsTheSameAsTheWholeCommandTree(String line, @TempDir Path folder) throws IOException {
        Path file = Files.writeString(folder.resolve("arguments"), "doctor --help");
        String[] arguments = line.replace("FILE", file.toString()).split(" ", -1);
        StringWriter expected = new StringWriter();
        PrintWriter whole = new PrintWriter(expected);
        int exitCode = Outboxctl.commandLine(Map.of(), new Interruption())
                .setColorScheme(CommandLine.Help.defaultColorScheme(CommandLine.Help.Ansi.OFF))
                .setOut(whole)
                .setErr(whole)
                .execute(arguments);
        StringWriter text = new StringWriter();
        PrintWriter console = new PrintWriter(text);

        assertThat(Outboxctl.run(Map.of(), console, console, arguments)).isEqualTo(exitCode);
        assertThat(text).hasToString(expected.toString());
    }

    @Test
    void theHelpOfAGroupNamesEachCommandThatChangesSomething() {
        CommandLine root = Outboxctl.commandLine(Map.of(), new Interruption());

        for (String group : List.of("slot", "deadletters", "audit")) {
            CommandLine command = Objects.requireNonNull(root.getSubcommands().get(group));
            assertThat(command.getSubcommands().keySet())
                    .filteredOn(name -> !name.equals("show"))
                    .allSatisfy(name -> assertThat(
                                    command.getCommandSpec().usageMessage().description()[0])
                            .containsIgnoringCase(name));
        }
    }

    private static Stream<CommandLine> leaves(CommandLine command) {
        return command.getSubcommands().isEmpty()
                ? Stream.of(command)
                : command.getSubcommands().values().stream().flatMap(OutboxctlTest::leaves);
    }
}
