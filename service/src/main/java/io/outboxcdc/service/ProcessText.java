package io.outboxcdc.service;

import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Java replaces the bytes of arguments and variables that its locale cannot decode, which would silently change a password. */
public final class ProcessText {

    private static final char REPLACEMENT = '\uFFFD';
    private static final Pattern OUR_VARIABLES =
            Pattern.compile("(PG|JDBC_|OUTBOX|CONNECT_|KAFKA_).*|.*(PASSWORD|SECRET|TOKEN).*");

    private ProcessText() {}

    /** Throws {@link ParameterException}, without quoting the text, if any was damaged. */
    public static void requireIntact(ParseResult parsed, Map<String, String> environment) {
        List<String> arguments = parsed.originalArgs();
        Stream<String> ofArguments = IntStream.range(0, arguments.size())
                .filter(index -> arguments.get(index).indexOf(REPLACEMENT) >= 0)
                .mapToObj(index -> "argument " + (index + 1));
        Stream<String> ofVariables = environment.entrySet().stream()
                .filter(variable -> variable.getValue().indexOf(REPLACEMENT) >= 0)
                .map(Map.Entry::getKey)
                .filter(OUR_VARIABLES.asMatchPredicate());
        Optional<String> damaged = Stream.concat(ofArguments, ofVariables).findFirst();
        if (damaged.isPresent()) {
            throw new ParameterException(
                    parsed.commandSpec().commandLine(),
                    damaged.get() + " is not valid text in this locale. Use UTF-8, and export LC_ALL=C.UTF-8.");
        }
    }
}
