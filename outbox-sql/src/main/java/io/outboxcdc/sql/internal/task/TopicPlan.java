package io.outboxcdc.sql.internal.task;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;

/**
 * The settings of a new topic. Both maps take Kafka's topic settings, {@link #PARTITIONS} and {@link #REPLICAS}.
 *
 * @param chosen what the user set
 * @param defaults what the topic gets besides, as far as the cluster allows it
 */
public record TopicPlan(String name, Map<String, String> chosen, Map<String, String> defaults) {

    public static final String PARTITIONS = "partitions";
    public static final String REPLICAS = "replication.factor";

    /** The fewest replicas on a cluster with that many brokers, unless the user chose a number. */
    public static final int DURABLE_REPLICAS = 3;

    /** Under these settings, Kafka deletes no record. */
    public static final Map<String, String> KEEP_FOREVER =
            Map.of("cleanup.policy", "delete", "retention.ms", "-1", "retention.bytes", "-1");

    private static final String PREFIX = "topic.creation.";

    public static final String DEFAULT_GROUP = PREFIX + "default.";

    /** What a topic carries. */
    public enum Kind {
        EVENTS,
        DEAD_LETTERS,
        HEARTBEATS;

        /** One partition keeps dead letters in order. Only recent heartbeats matter. */
        private Map<String, String> defaults() {
            Map<String, String> defaults = new HashMap<>(
                    switch (this) {
                        case EVENTS -> Map.of();
                        case DEAD_LETTERS -> KEEP_FOREVER;
                        case HEARTBEATS -> Map.of("retention.ms", "3600000");
                    });
            if (this != EVENTS) {
                defaults.put(PARTITIONS, "1");
            }
            return defaults;
        }
    }

    /**
     * Reads a connector's {@code topic.creation.*} settings as Connect does: the first matching group applies, and inherits only the
     * two counts from the default group. The default group is meant for events, so the defaults of the other kinds prevail over it.
     */
    public static TopicPlan of(Map<String, String> connector, String name, Kind kind) {
        Map<String, String> defaults = kind.defaults();
        Map<String, String> chosen = group(connector, DEFAULT_GROUP);
        chosen.keySet().removeAll(defaults.keySet());
        String prefix = prefix(connector, name);
        if (!prefix.equals(DEFAULT_GROUP)) {
            chosen.keySet().retainAll(List.of(PARTITIONS, REPLICAS));
            chosen.putAll(group(connector, prefix));
        }
        chosen.keySet().removeAll(List.of("include", "exclude"));
        defaults.keySet().removeAll(chosen.keySet());
        // Connect requires both counts beside any other setting, and takes -1 for "no choice".
        chosen.remove(PARTITIONS, "-1");
        chosen.remove(REPLICAS, "-1");
        return new TopicPlan(name, Map.copyOf(chosen), Map.copyOf(defaults));
    }

    /** What the keys of the group that applies to this topic begin with. */
    public static String prefix(Map<String, String> connector, String name) {
        return list(connector.get(PREFIX + "groups")).stream()
                .map(group -> PREFIX + group + ".")
                .filter(prefix -> !prefix.equals(DEFAULT_GROUP))
                .filter(prefix -> matches(connector.get(prefix + "include"), name)
                        && !matches(connector.get(prefix + "exclude"), name))
                .findFirst()
                .orElse(DEFAULT_GROUP);
    }

    private static Map<String, String> group(Map<String, String> connector, String prefix) {
        Map<String, String> settings = new HashMap<>();
        connector.forEach((key, value) -> {
            if (key.startsWith(prefix) && value != null) {
                settings.put(key.substring(prefix.length()), value.strip());
            }
        });
        return settings;
    }

    private static boolean matches(@Nullable String patterns, String name) {
        try {
            return Pattern.matches(String.join("|", list(patterns)), name);
        } catch (PatternSyntaxException e) {
            return false; // the worker refuses such a connector
        }
    }

    private static List<String> list(@Nullable String value) {
        return Arrays.asList(Objects.toString(value, "").strip().split("\\s*,\\s*", -1));
    }
}
