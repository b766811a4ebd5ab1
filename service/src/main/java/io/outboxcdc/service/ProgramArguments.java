package io.outboxcdc.service;

import io.outboxcdc.service.internal.Excerpt;
import io.outboxcdc.service.internal.Flag;
import io.outboxcdc.service.internal.FlagValues;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The command line of the monitor and the relay.
 *
 * @param environment with each address flag stored in the variable that overrides the file
 */
record ProgramArguments(Optional<Path> file, Map<String, String> environment, FlagValues flags) {

    /** The system property with which an image's launcher names the file to read if the arguments name none. */
    private static final String DEFAULT_FILE = "outbox.default.configuration";

    /** Throws {@link IllegalArgumentException} with a message that quotes no URL. */
    static ProgramArguments parse(
            List<String> arguments, List<Endpoint> endpoints, List<Flag> flags, Map<String, String> environment) {
        Map<String, Flag> known = all(endpoints, flags).collect(Collectors.toMap(Flag::name, flag -> flag));
        Map<String, String> values = new HashMap<>();
        List<Path> files = new ArrayList<>();
        for (Iterator<String> rest = arguments.iterator(); rest.hasNext(); ) {
            String argument = rest.next();
            if (argument.startsWith("-")) {
                String[] parts = argument.split("[=\\s]", 2);
                values.put(parts[0], valueOf(find(parts[0], known), parts, rest));
            } else if (argument.contains("://") || PostgresUrl.hasPassword(argument)) {
                throw new IllegalArgumentException("A URL must follow an option such as --jdbc-url.");
            } else if (!argument.isEmpty()) {
                files.add(Path.of(argument));
            }
        }
        Map<String, String> merged = new HashMap<>(environment);
        for (Endpoint endpoint : endpoints) {
            Optional.ofNullable(values.get(endpoint.flag()))
                    .ifPresent(value -> merged.put(endpoint.ownVariable(), value));
        }
        return new ProgramArguments(select(files, values, merged), merged, new FlagValues(values));
    }

    static String usage(String program, List<Endpoint> endpoints, List<Flag> flags) {
        return "usage: " + program + " CONFIGURATION-FILE\nThese options override the file, or replace it:\n"
                + all(endpoints, flags).map(Flag::usage).collect(Collectors.joining("\n"));
    }

    ConfigurationFile configuration() throws ConfigurationException {
        return file.isPresent()
                ? ConfigurationFile.read(file.get(), environment)
                : ConfigurationFile.of("from flags and environment", Map.of(), environment);
    }

    private static Stream<Flag> all(List<Endpoint> endpoints, List<Flag> flags) {
        return Stream.concat(endpoints.stream().map(ProgramArguments::flagOf), flags.stream());
    }

    private static Flag flagOf(Endpoint endpoint) {
        String description = "or %s; %s if the file sets none".formatted(endpoint.ownVariable(), endpoint);
        return new Flag(endpoint.flag(), "VALUE", description, value -> {});
    }

    private static Flag find(String name, Map<String, Flag> known) {
        return Optional.ofNullable(known.get(name))
                .orElseThrow(() -> new IllegalArgumentException("Unknown option " + Excerpt.of(name) + "."
                        + NearestName.of(name, known.keySet())
                                .map(nearest -> " Did you mean " + nearest + "?")
                                .orElse("")));
    }

    private static String valueOf(Flag flag, String[] parts, Iterator<String> rest) {
        if (flag.label().isEmpty()) {
            if (parts.length > 1) {
                throw new IllegalArgumentException(flag.name() + " takes no value.");
            }
            return "";
        }
        String value = parts.length > 1 ? parts[1] : rest.hasNext() ? rest.next() : "";
        if (value.isBlank() || value.startsWith("--")) {
            throw new IllegalArgumentException(flag.name() + " needs a value.");
        }
        try {
            flag.validator().accept(value);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(flag.name() + ": " + e.getMessage(), e);
        }
        return value;
    }

    private static Optional<Path> select(
            List<Path> files, Map<String, String> values, Map<String, String> environment) {
        // Only the flag excuses a missing default file. With a variable, a forgotten mount would go unnoticed.
        boolean required = !values.containsKey(Endpoint.JDBC_URL.flag());
        Optional<Path> byDefault = Optional.of(System.getProperty(DEFAULT_FILE, ""))
                .filter(name -> !name.isEmpty())
                .map(Path::of)
                .filter(path -> required || !Files.notExists(path));
        Optional<Path> file = files.stream().findFirst().or(() -> byDefault);
        if (files.size() > 1
                || (file.isEmpty() && Endpoint.JDBC_URL.value(environment).isEmpty())) {
            throw new IllegalArgumentException(
                    "Specify one configuration file, or a database with --jdbc-url or JDBC_URL.");
        }
        return file;
    }
}
