package io.outboxcdc.pipeline.model;

import org.apache.kafka.common.config.ConfigTransformer;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;

/** Connector settings, parsed as Connect and Debezium parse them: values are trimmed, and keywords ignore case. */
public record ConnectorSettings(Map<String, String> raw) {

    /** The trimmed value; empty when the setting is missing or blank. */
    public Optional<String> text(String key) {
        return Optional.ofNullable(raw.get(key)).map(String::trim).filter(value -> !value.isEmpty());
    }

    /** The value or its default; empty when a config provider supplies it, which only the worker can resolve. */
    public Optional<String> resolved(String key, String byDefault) {
        return isReference(key) ? Optional.empty() : Optional.of(text(key).orElse(byDefault));
    }

    /** Whether the value contains a reference such as {@code ${env:NAME}}. {@code ${routedByValue}} is none. */
    public boolean isReference(String key) {
        return text(key).filter(ConfigTransformer.DEFAULT_PATTERN.asPredicate()).isPresent();
    }

    /** An enumerated value, in lower case. */
    public String keyword(String key, String byDefault) {
        return text(key).orElse(byDefault).toLowerCase(Locale.ROOT);
    }

    public boolean flag(String key, boolean byDefault) {
        return switch (keyword(key, "")) {
            case "true" -> true;
            case "false" -> false;
            default -> byDefault;
        };
    }

    /** Empty when the setting is missing or not a whole number. */
    public Optional<Long> number(String key) {
        return text(key).filter(value -> value.matches("[-+]?\\d{1,18}")).map(Long::valueOf);
    }

    /** The entries of a comma-separated list. */
    public List<String> list(String key) {
        return Arrays.stream(text(key).orElse("").split(",", -1))
                .map(String::trim)
                .filter(entry -> !entry.isEmpty())
                .toList();
    }

    /** The simple name of a plugin class, which Connect accepts as an alias; empty text when not set. */
    public String plugin(String key) {
        String name = text(key).orElse("");
        return name.substring(name.lastIndexOf('.') + 1);
    }

    /** The settings that start with the prefix, without it. */
    public ConnectorSettings under(String prefix) {
        Map<String, String> nested = new TreeMap<>();
        raw.forEach((key, value) -> {
            if (key.startsWith(prefix)) {
                nested.put(key.substring(prefix.length()), value);
            }
        });
        return new ConnectorSettings(nested);
    }

    /**
     * Whether one of Debezium's lists of regular expressions matches the whole name, ignoring case. Empty when the list is
     * not set, is a reference, or is invalid (the worker reports that).
     */
    public Optional<Boolean> matches(String key, String name) {
        List<String> patterns = patterns(key);
        try {
            return patterns.isEmpty()
                    ? Optional.empty()
                    : Optional.of(patterns.stream()
                            .map(pattern -> Pattern.compile(pattern, Pattern.CASE_INSENSITIVE))
                            .anyMatch(pattern -> pattern.matcher(name).matches()));
        } catch (PatternSyntaxException e) {
            return Optional.empty();
        }
    }

    /** Which of {@code <kind>.include.list} and {@code <kind>.exclude.list} filters the name out. */
    public Optional<String> excludedBy(String kind, String name) {
        boolean include = text(kind + ".include.list").isPresent();
        String key = kind + (include ? ".include.list" : ".exclude.list");
        return matches(key, name).filter(listed -> listed != include).map(listed -> key);
    }

    List<String> patterns(String key) {
        return Arrays.stream(resolved(key, "").orElse("").split("(?<!\\\\),", -1))
                .map(pattern -> pattern.replace("\\,", ",").trim())
                .filter(pattern -> !pattern.isEmpty())
                .toList();
    }

    /** Omits the values, which may be secrets. */
    @Override
    public String toString() {
        return raw.keySet().toString();
    }
}
