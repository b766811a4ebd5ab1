package io.outboxcdc.service;

import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;
import picocli.CommandLine.ParseResult;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The configuration file and the addresses that a command line selects.
 *
 * @param environment with each address flag stored in the variable that overrides the file
 */
record ConfigurationSource(Optional<Path> file, Map<String, String> environment) {

    /** The system property with which an image's launcher names the file to read if the arguments name none. */
    private static final String DEFAULT_FILE = "outbox.default.configuration";

    static void declare(CommandSpec command, List<Endpoint> endpoints) {
        command.addPositional(PositionalParamSpec.builder()
                .index("0")
                .arity("0..1")
                .required(false)
                .type(String.class)
                .paramLabel("CONFIGURATION-FILE")
                .description("A properties file.")
                .build());
        for (Endpoint endpoint : endpoints) {
            command.addOption(OptionSpec.builder(endpoint.flag())
                    .type(String.class)
                    .paramLabel("VALUE")
                    .description("Or %s; %s if the file sets none.".formatted(endpoint.ownVariable(), endpoint))
                    .build());
        }
    }

    /** Throws {@link IllegalArgumentException} with a message that quotes no URL. */
    static ConfigurationSource of(ParseResult parsed, Map<String, String> environment) {
        Map<String, String> merged = new HashMap<>(environment);
        for (Endpoint endpoint : Endpoint.values()) {
            if (parsed.hasMatchedOption(endpoint.flag())) {
                String value = parsed.matchedOptionValue(endpoint.flag(), "");
                // An unset shell variable must not select the file's address instead.
                if (value.isBlank()) {
                    throw new IllegalArgumentException(endpoint.flag() + " needs a value.");
                }
                merged.put(endpoint.ownVariable(), value);
            }
        }
        Optional<Path> file = selectFile(parsed);
        if (file.isEmpty() && Endpoint.JDBC_URL.value(merged).isEmpty()) {
            throw new IllegalArgumentException(
                    "Specify a configuration file, or a database with --jdbc-url or JDBC_URL.");
        }
        return new ConfigurationSource(file, merged);
    }

    ConfigurationFile read() throws ConfigurationException {
        return file.isPresent()
                ? ConfigurationFile.read(file.get(), environment)
                : ConfigurationFile.of("from flags and environment", Map.of(), environment);
    }

    private static Optional<Path> selectFile(ParseResult parsed) {
        String given = parsed.matchedPositionalValue(0, "");
        if (given.contains("://") || PostgresUrl.hasPassword(given)) {
            throw new IllegalArgumentException("A URL must follow an option such as --jdbc-url.");
        }
        if (!given.isEmpty()) {
            return Optional.of(Path.of(given));
        }
        // Only the flag excuses a missing default file. With a variable, a forgotten mount would go unnoticed.
        boolean required = !parsed.hasMatchedOption(Endpoint.JDBC_URL.flag());
        return Optional.of(System.getProperty(DEFAULT_FILE, ""))
                .filter(name -> !name.isEmpty())
                .map(Path::of)
                .filter(path -> required || !Files.notExists(path));
    }
}
