package io.outboxcdc.monitor.config;

import io.outboxcdc.service.ConfigurationFile;

import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The labels of the databases for which the user has named something that the monitor would otherwise find.
 *
 * @param slots those that list their slots
 * @param connectors those that name a slot's connector
 */
public record NamedInFile(Set<String> slots, Set<String> connectors) {

    /** Call it before {@link ConfigurationReader#read}, which adds the default slot and connector to the file. */
    public static NamedInFile of(ConfigurationFile file) {
        return new NamedInFile(
                databases(
                        file,
                        entry -> Option.DATABASE_SLOTS.matches(entry.getKey())
                                && !entry.getValue().strip().equals("*")),
                databases(file, entry -> Option.SLOT_CONNECTOR.matches(entry.getKey())));
    }

    private static Set<String> databases(ConfigurationFile file, Predicate<Map.Entry<String, String>> having) {
        return file.entries().entrySet().stream()
                .filter(having)
                .map(entry -> entry.getKey().split("\\.", -1)[1])
                .collect(Collectors.toSet());
    }
}
