package io.outboxcdc.pipeline.check.finding;

import io.outboxcdc.pipeline.model.ExpectedSlot;
import io.outboxcdc.sql.internal.task.ShellCommand;

import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Adds the options that select a pipeline to the commands that a message suggests, so that they work as pasted. */
public record CommandHints(Map<String, List<String>> options) {

    private static final List<String> OF_LETTERS =
            List.of("--connector", "--connector-config", "--table", "--topics", "--dead-letter-topic");

    /** The selecting options that each command takes. */
    public static final Map<String, List<String>> ACCEPTED = Map.ofEntries(
            Map.entry("status", List.of("--connector", "--slot", "--table")),
            Map.entry("doctor", List.of("--connector", "--connector-config")),
            Map.entry(
                    "verify",
                    Stream.concat(OF_LETTERS.stream(), Stream.of("--slot")).toList()),
            Map.entry("deadletters list", OF_LETTERS),
            Map.entry("deadletters redrive", OF_LETTERS),
            Map.entry("holds list", List.of("--connector", "--connector-config", "--slot", "--table")),
            Map.entry("audit list", List.of("--connector", "--connector-config")),
            Map.entry("stop", List.of("--connector")),
            Map.entry("resume", List.of("--connector")),
            Map.entry("restart", List.of("--connector")),
            Map.entry("slot recover", List.of("--connector", "--topics", "--dead-letter-topic")),
            Map.entry("slot recreate", List.of("--connector", "--topics", "--dead-letter-topic")));

    private static final Pattern COMMAND =
            Pattern.compile("outboxctl (" + String.join("|", ACCEPTED.keySet()) + ")\\b(?! --connector| for its| is )");

    public static CommandHints ofConnector(String name) {
        return new CommandHints(Map.of("--connector", List.of(name)));
    }

    public static CommandHints of(ExpectedSlot slot) {
        return slot.connector()
                .map(connector -> ofConnector(connector.name()))
                .orElseGet(() ->
                        new CommandHints(Map.of("--slot", List.of(slot.slot()), "--table", List.of(slot.table()))));
    }

    /** The command that stops a connector and deletes its offset. */
    public static String deleteOffset(String connector) {
        return ShellCommand.outboxctl("stop", connector) + " --delete-offset";
    }

    /** An option as a shell takes it, with a leading space. */
    public static String option(String name, String value) {
        return " " + name + " " + ShellCommand.quoted(value);
    }

    /** Only for our own advice, since it would also change a command in a payload or a key. */
    public String complete(String message) {
        return COMMAND.matcher(message)
                .replaceAll(command -> Matcher.quoteReplacement(command.group() + arguments(command.group(1))));
    }

    private String arguments(String command) {
        return ACCEPTED.getOrDefault(command, List.of()).stream()
                .filter(name -> !isDefault(name))
                .flatMap(name -> options.getOrDefault(name, List.of()).stream().map(value -> option(name, value)))
                .collect(Collectors.joining());
    }

    private boolean isDefault(String name) {
        return name.matches("--(connector|slot|table)")
                && options.getOrDefault(name, List.of()).stream()
                        .allMatch(value -> value.matches("(public\\.)?outbox"));
    }
}
