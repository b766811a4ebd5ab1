package io.outboxcdc.operations.deploy;

import io.outboxcdc.pipeline.connect.ConfigCheck;
import io.outboxcdc.pipeline.model.ConnectorSettings;
import io.outboxcdc.service.NearestName;
import org.apache.commons.text.similarity.LevenshteinDistance;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.postgresql.PGProperty;

import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The settings under one prefix, all of which go to a converter, transform, predicate or client.
 *
 * @param plugin the class that receives them, as the configuration names it; empty for a client
 * @param declared the names that it declares, without the prefix
 */
record SettingGroup(String prefix, String plugin, List<String> declared) {

    private static final String DRIVER = "database.";
    private static final String PRODUCER = "producer.override.";
    private static final List<String> FIXED = List.of(
            "key.converter.",
            "value.converter.",
            "header.converter.",
            DRIVER,
            PRODUCER,
            "consumer.override.",
            "admin.override.");

    /** A name that differs more can be a setting of its own, such as one that a converter passes to its delegate. */
    private static final LevenshteinDistance TYPING_ERROR = new LevenshteinDistance(2);

    /** Empty for a setting of the connector itself, or of a transform that is not listed. */
    static Optional<SettingGroup> of(String name, Map<String, String> settings, ConfigCheck check) {
        Stream<String> aliases = check.knownKeys().stream()
                .filter(key -> key.matches("(transforms|predicates)\\..+\\.type"))
                .map(key -> key.substring(0, key.length() - "type".length()));
        return Stream.concat(FIXED.stream(), aliases)
                .filter(name::startsWith)
                // An option's name can end in ".type" too.
                .min(Comparator.comparingInt(String::length))
                .map(prefix -> new SettingGroup(
                        prefix,
                        new ConnectorSettings(settings)
                                .text(classSetting(prefix))
                                .orElse(""),
                        declared(prefix, check.knownKeys())));
    }

    boolean isRouter() {
        return plugin.matches("(.*\\.)?OutboxRouter");
    }

    /** Whether the plugin is ours, Debezium's or Kafka's, none of which reads a name that is so near to a declared one. */
    boolean hasKnownPlugin() {
        return plugin.matches("(io\\.outboxcdc|io\\.debezium|org\\.apache\\.kafka)\\..*|Outbox\\w*");
    }

    /** Whether any undeclared name deserves a warning. Converters and Kafka's clients routinely pass settings on. */
    boolean usuallyDeclaresAll() {
        return hasKnownPlugin() && !prefix.endsWith(".converter.");
    }

    /** The declared setting from which this one differs by a typing error. */
    Optional<String> misspeltAs(String name) {
        return nearest(name).filter(nearest -> TYPING_ERROR.apply(name, nearest) > 0);
    }

    /** Compares without the prefix, which would make any two names look alike. */
    Optional<String> nearest(String name) {
        return NearestName.of(name.substring(prefix.length()), declared).map(prefix::concat);
    }

    private static String classSetting(String prefix) {
        if (prefix.equals(DRIVER)) {
            return "connector.class";
        }
        return prefix.endsWith(".converter.") ? prefix.substring(0, prefix.length() - 1) : prefix + "type";
    }

    private static List<String> declared(String prefix, Set<String> known) {
        Stream<String> ofClient = switch (prefix) {
            case DRIVER -> Arrays.stream(PGProperty.values()).map(PGProperty::getName);
            case PRODUCER -> ProducerConfig.configNames().stream();
            default -> Stream.empty();
        };
        return Stream.concat(
                        ofClient,
                        known.stream().filter(key -> key.startsWith(prefix)).map(key -> key.substring(prefix.length())))
                .toList();
    }
}
