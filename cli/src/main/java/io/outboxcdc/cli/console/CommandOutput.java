package io.outboxcdc.cli.console;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.outboxcdc.pipeline.check.finding.CommandHints;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/** The {@code --output} option of a command whose result is lines of text or one JSON object. */
public final class CommandOutput {
    enum Format {
        TEXT,
        JSON
    }

    private final Map<String, Object> result = new LinkedHashMap<>();
    private final Map<String, List<Object>> arrays = new HashMap<>();

    @Spec(Spec.Target.MIXEE)
    private CommandSpec command = CommandSpec.create();

    @Option(names = "--output", paramLabel = "FORMAT", description = "text (default) or json.")
    private Format format = Format.TEXT;

    public boolean isJson() {
        return format == Format.JSON;
    }

    /** Where text goes: standard error if standard output is reserved for JSON. */
    public PrintWriter text() {
        return isJson() ? err() : out();
    }

    public PrintWriter out() {
        return command.commandLine().getOut();
    }

    public PrintWriter err() {
        return command.commandLine().getErr();
    }

    public void say(String line) {
        text().println(TerminalText.line(line));
        text().flush();
    }

    /** Prints our own advice, with the options that make its commands select this pipeline. Not for a user's data. */
    public void advise(String line) {
        say(complete(line));
    }

    /** Completes the commands that a message suggests. */
    public String complete(String message) {
        return hints(command).complete(message);
    }

    /** Passes the options of a running command on to the commands that it suggests. */
    static CommandHints hints(CommandSpec running) {
        Map<String, List<String>> given = new HashMap<>();
        running.options().forEach(option -> given.put(option.longestName(), option.originalStringValues()));
        return new CommandHints(given);
    }

    /** Sets a member of the JSON result. */
    public void put(String name, Object value) {
        result.put(name, value);
    }

    /** Sets a member of the JSON result, or else prints the same facts as these lines. */
    public void show(String name, Object value, Stream<String> lines) {
        put(name, value);
        if (!isJson()) {
            lines.forEach(this::say);
        }
    }

    /** Appends to an array of the JSON result. */
    public void add(String name, Object element) {
        put(name, arrays.computeIfAbsent(name, first -> new ArrayList<>()));
        Objects.requireNonNull(arrays.get(name)).add(element);
    }

    /** Prints the JSON result, if that was requested, and returns the exit code. */
    public int finish(String status, int exitCode) {
        if (isJson()) {
            put("status", status);
            JsonNode json = new ObjectMapper().valueToTree(result);
            out().println(json);
        }
        return exitCode;
    }

    /** Ends a command after its plan. */
    public int finishDryRun(int exitCode) {
        say("Dry run: nothing was changed.");
        return finish("dry-run", exitCode);
    }
}
