package io.outboxcdc.sql.internal.task;

import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The values that lose events, whatever else is configured. The tools report them, and {@code OutboxConnector} refuses them. */
public enum UnsafeSetting {
    TOLERATED_ERRORS("errors.tolerance", "all", "none", "rows that fail are dropped and confirmed"),
    SKIPPED_CHANGES(
            "event.processing.failure.handling.mode",
            "(?!fail$).+",
            "fail",
            "a change that cannot be decoded is skipped"),
    SKIPPED_INSERTS("skipped.operations", "(.*,)?\\s*c\\s*(,.*)?", "u,d,t", "every new row of the outbox is dropped"),
    DROPPED_SLOT("slot.drop.on.stop", "true", "false", "events written during a stop are lost"),
    DRIVER_CONFIRMS("lsn.flush.mode", "connector_and_driver", "connector", "the slot can pass what Kafka has"),
    IGNORED_MISMATCH(
            "offset.mismatch.strategy",
            "(?!no_validation$).+",
            "no_validation",
            "events are silently skipped when offset and slot disagree");

    /** The connector option that lists the keys whose risk the user accepts. */
    public static final String ACCEPTED = "accept.unsafe.settings";

    public final String key;
    private final String unsafe;
    private final String safe;
    private final String effect;

    UnsafeSetting(String key, String unsafe, String safe, String effect) {
        this.key = key;
        this.unsafe = unsafe;
        this.safe = safe;
        this.effect = effect;
    }

    /** Accepted or not. A reference to a config provider is left to the worker, which resolves it. */
    public static List<UnsafeSetting> in(Map<String, String> settings) {
        return Stream.of(values())
                .filter(each -> each.value(settings).matches(each.unsafe)
                        && !each.value(settings).contains("${"))
                .toList();
    }

    public static Set<String> acceptedIn(Map<String, String> settings) {
        Set<String> listed = Stream.of(
                        Objects.toString(settings.get(ACCEPTED), "").split(",", -1))
                .map(String::strip)
                .collect(Collectors.toSet());
        return Stream.of(values())
                .map(each -> each.key)
                .filter(listed::contains)
                .collect(Collectors.toSet());
    }

    /** A copy of the settings that also accepts those of the given keys that it has with an unsafe value. */
    public static Map<String, String> accepting(Map<String, String> settings, Set<String> keys) {
        Set<String> accepted = new TreeSet<>(acceptedIn(settings));
        Map<String, String> all = new HashMap<>(settings);
        if (accepted.addAll(in(settings).stream()
                .map(each -> each.key)
                .filter(keys::contains)
                .toList())) {
            all.put(ACCEPTED, String.join(",", accepted));
        }
        return all;
    }

    public String problem(Map<String, String> settings) {
        return key + "=" + value(settings) + ": " + effect;
    }

    public String fix() {
        return "Set it to " + safe + ".";
    }

    private String value(Map<String, String> settings) {
        return Objects.toString(settings.get(key), "").strip().toLowerCase(Locale.ROOT);
    }
}
