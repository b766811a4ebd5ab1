package io.outboxcdc.service;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The command line of the monitor and the relay.
 *
 * @param environment with each flag stored in the variable that overrides the file
 */
record ProgramArguments(Optional<Path> file, Map<String, String> environment) {

    /** Throws {@link IllegalArgumentException} with a message that quotes no value. */
    static ProgramArguments parse(List<String> arguments, List<Endpoint> endpoints, Map<String, String> environment) {
        Map<String, String> merged = new HashMap<>(environment);
        List<Path> files = new ArrayList<>();
        for (Iterator<String> rest = arguments.iterator(); rest.hasNext(); ) {
            String argument = rest.next();
            if (!argument.startsWith("-")) {
                if (argument.contains("://") || PostgresUrl.hasPassword(argument)) {
                    throw new IllegalArgumentException("A URL must follow an option such as --jdbc-url.");
                }
                files.add(Path.of(argument));
                continue;
            }
            String[] flag = argument.split("[=\\s]", 2);
            Endpoint endpoint = endpoints.stream()
                    .filter(known -> known.flag().equals(flag[0]))
                    .findFirst()
                    .orElseThrow(() -> new IllegalArgumentException("Unknown option " + flag[0] + "."));
            String value = flag.length > 1 ? flag[1] : rest.hasNext() ? rest.next() : "";
            if (value.isBlank() || value.startsWith("--")) {
                throw new IllegalArgumentException(flag[0] + " needs a value.");
            }
            merged.put(endpoint.ownVariable(), value);
        }
        if (files.size() > 1
                || (files.isEmpty() && Endpoint.JDBC_URL.value(merged).isEmpty())) {
            throw new IllegalArgumentException(
                    "Specify one configuration file, or a database with --jdbc-url or JDBC_URL.");
        }
        return new ProgramArguments(files.stream().findFirst(), merged);
    }

    static String usage(String program, List<Endpoint> endpoints) {
        return "usage: " + program + " CONFIGURATION-FILE\nThese options override the file, or replace it:\n"
                + endpoints.stream()
                        .map(endpoint -> "  %-27s or %s; %s if the file sets none"
                                .formatted(endpoint.flag() + " VALUE", endpoint.ownVariable(), endpoint))
                        .collect(Collectors.joining("\n"));
    }

    ConfigurationFile configuration() throws ConfigurationException {
        return file.isPresent()
                ? ConfigurationFile.read(file.get(), environment)
                : ConfigurationFile.of("from flags and environment", Map.of(), environment);
    }
}
