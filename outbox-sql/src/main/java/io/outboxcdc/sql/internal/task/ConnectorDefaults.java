package io.outboxcdc.sql.internal.task;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The defaults of {@code OutboxConnector}: those that are safer than Debezium's, and those of its {@link OutboxName}. Its validation, its tasks and the tools all apply them. */
public final class ConnectorDefaults {

    private static final Map<String, String> FIXED = Map.of(
            "publication.autocreate.mode", "disabled",
            "event.converting.failure.handling.mode", "fail");

    public static final String PREFIXES = "message.prefix.include.list";

    private static final String EXCLUDED_PREFIXES = "message.prefix.exclude.list";

    /** The messages that the tools and heartbeat queries emit to mark a position in the WAL. */
    private static final String OWN_MESSAGES = "heartbeat,outbox-operator";

    /** Matches no prefix. */
    public static final String NO_MESSAGES = "(?!)";

    private ConnectorDefaults() {}

    /** A copy of the settings, with a default for each one that is missing or blank. */
    public static Map<String, String> addTo(Map<String, String> settings) {
        Map<String, String> all = new HashMap<>(settings);
        OutboxName.in(settings).ifPresent(name -> ofName(name, settings).forEach(all::putIfAbsent));
        FIXED.forEach((key, value) -> {
            if (text(settings, key).isEmpty()) {
                all.put(key, value);
            }
        });
        boolean filtered = !text(settings, PREFIXES).isEmpty()
                || !text(settings, EXCLUDED_PREFIXES).isEmpty();
        // That transform of Debezium takes messages with any prefix for events, which a default must not drop.
        boolean decodes = ofTransforms(settings, "type").stream()
                .anyMatch(type -> type.endsWith("DecodeLogicalDecodingMessageContent"));
        if (filtered || decodes) {
            return all;
        }
        if (isStockCompatible(settings) && OutboxName.in(settings).isEmpty()) {
            all.put(EXCLUDED_PREFIXES, OWN_MESSAGES);
        } else {
            String named = ofTransforms(settings, "message.prefix").stream()
                    .map(ConnectorDefaults::pattern)
                    .collect(Collectors.joining(","));
            all.put(PREFIXES, named.isEmpty() ? NO_MESSAGES : named);
        }
        return all;
    }

    /** Whether the connector must keep publishing whatever it did with Debezium's classes. */
    public static boolean isStockCompatible(Map<String, String> settings) {
        return ofTransforms(settings, "stock.compatible").stream().anyMatch("true"::equalsIgnoreCase);
    }

    private static Map<String, String> ofName(OutboxName name, Map<String, String> settings) {
        Map<String, String> defaults = name.connectorDefaults();
        // Debezium refuses both lists together.
        if (!text(settings, "table.exclude.list").isEmpty()) {
            defaults.remove("table.include.list");
        }
        transforms(settings)
                .filter(prefix -> text(settings, prefix + "type").endsWith("OutboxRouter"))
                .forEach(prefix -> name.routerDefaults().forEach((key, value) -> defaults.put(prefix + key, value)));
        return defaults;
    }

    private static Stream<String> transforms(Map<String, String> settings) {
        return Stream.of(text(settings, "transforms").split(",", -1)).map(alias -> "transforms." + alias.strip() + ".");
    }

    /** A reference to a config provider, which only the tools see, stays one. */
    private static String pattern(String prefix) {
        return prefix.contains("${") ? prefix : prefix.replaceAll("[\\p{Punct}&&[^_-]]", "\\\\$0");
    }

    private static List<String> ofTransforms(Map<String, String> settings, String option) {
        return transforms(settings)
                .map(prefix -> text(settings, prefix + option))
                .filter(value -> !value.isEmpty())
                .toList();
    }

    private static String text(Map<String, String> settings, String key) {
        return Objects.toString(settings.get(key), "").strip();
    }
}
