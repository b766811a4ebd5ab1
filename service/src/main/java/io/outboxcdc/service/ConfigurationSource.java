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
import java.util.stream.Stream;

/**
 * The configuration files and the addresses that a command line selects.
 *
 * @param environment with each address flag stored in the variable that overrides the file
 */
record ConfigurationSource(List<Path> files, Map<String, String> environment) {

    /** The system property with which an image's launcher names the file to read if the arguments name none. */
    private static final String DEFAULT_FILE = "outbox.default.configuration";

    static void declare(CommandSpec command, Program program) {
        boolean several = program.takesSeveralFiles();
        command.addPositional(PositionalParamSpec.builder()
                .index(several ? "0..*" : "0")
                .arity(several ? "0..*" : "0..1")
                .required(false)
                .type(String[].class)
                .paramLabel("CONFIGURATION-FILE")
                .description(several ? "A properties file, or one for each service." : "A properties file.")
                .build());
        for (Endpoint endpoint : program.endpoints()) {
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
        List<Path> files = selectFiles(parsed);
        if (files.isEmpty() && Endpoint.JDBC_URL.value(merged).isEmpty()) {
            throw new IllegalArgumentException(
                    "Specify a configuration file, or a database with --jdbc-url or JDBC_URL.");
        }
        return new ConfigurationSource(files, merged);
    }

    ConfigurationFile read(Program program) throws ConfigurationException {
        if (files.isEmpty()) {
            return ConfigurationFile.of("from flags and environment", Map.of(), environment);
        }
        ConfigurationFile all = ConfigurationFile.read(files.getFirst(), environment);
        for (Path file : files.subList(1, files.size())) {
            all = all.plus(ConfigurationFile.read(file, environment), program::merge);
        }
        return all;
    }

    private static List<Path> selectFiles(ParseResult parsed) {
        List<String> given = List.of(parsed.matchedPositionalValue(0, new String[0]));
        if (given.stream().anyMatch(name -> name.contains("://") || PostgresUrl.hasPassword(name))) {
            throw new IllegalArgumentException("A URL must follow an option such as --jdbc-url.");
        }
        if (!String.join("", given).isEmpty()) {
            return given.stream().map(Path::of).distinct().toList();
        }
        // Only the flag excuses a missing default file. With a variable, a forgotten mount would go unnoticed.
        boolean required = !parsed.hasMatchedOption(Endpoint.JDBC_URL.flag());
        return Stream.of(System.getProperty(DEFAULT_FILE, ""))
                .filter(name -> !name.isEmpty())
                .map(Path::of)
                .filter(path -> required || !Files.notExists(path))
                .toList();
    }
}
