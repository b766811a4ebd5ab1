package io.outboxcdc.monitor.config;

import io.outboxcdc.service.ConfigurationFile;
import io.outboxcdc.service.HttpUrl;
import io.outboxcdc.service.Values;

import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The entries of a file, read by option.
 *
 * @param known collects the keys that were asked for; any other key in the file is unknown
 * @param scope the names that replace an option's angle brackets, such as those of a database and its slot
 */
record Entries(ConfigurationFile file, Set<String> known, List<String> scope) {

    private static final Duration SHORTEST_INTERVAL = Duration.ofMillis(100);

    /** Matches the options of one database or cluster. */
    private static final Pattern SCOPED = Pattern.compile("(?:database|connect)\\.([^.]+)\\..+");

    Entries of(String name) {
        return new Entries(
                file, known, Stream.concat(scope.stream(), Stream.of(name)).toList());
    }

    /** The name of the database, slot, cluster or rule that these entries describe. */
    String name() {
        return scope.getLast();
    }

    String key(Option option) {
        return option.key(scope.toArray(String[]::new));
    }

    void problem(Option option, String what) {
        file.problem(key(option) + " " + what);
    }

    String text(Option option) {
        String key = key(option);
        known.add(key);
        if (file.has(key)) {
            return file.entries().getOrDefault(key, "").strip();
        }
        if (option.byDefault().isEmpty()) {
            problem(option, "is missing. " + option.meaning());
        }
        return option.byDefault().orElse("");
    }

    Optional<String> optional(Option option) {
        return Optional.of(text(option)).filter(text -> !text.isEmpty());
    }

    /** The entries of each name that the option lists. */
    List<Entries> each(Option option) {
        List<String> names = Values.names(text(option));
        for (String name : names) {
            if (!name.matches("[A-Za-z0-9_-]+") && !(option == Option.DATABASE_SLOTS && name.equals("*"))) {
                problem(option, "has the name '" + name + "'; use only letters, digits, underscores and hyphens");
            }
        }
        return names.stream().map(this::of).toList();
    }

    Duration duration(Option option) {
        return parsed(option, Values::duration).orElse(Duration.ofSeconds(1));
    }

    Duration interval(Option option) {
        Duration interval = duration(option);
        if (interval.compareTo(SHORTEST_INTERVAL) < 0) {
            problem(option, "must be at least 100ms");
        }
        return interval;
    }

    long size(Option option) {
        return parsed(option, Values::size).orElse(0L);
    }

    boolean isOn(Option option) {
        return parsed(option, Values::bool).orElse(false);
    }

    /** {@code login} says where to configure credentials, which the URL may not contain. */
    Optional<URI> httpUrl(Option option, String login) {
        try {
            return optional(option).map(text -> HttpUrl.parse(text, login));
        } catch (IllegalArgumentException e) {
            problem(option, String.valueOf(e.getMessage()));
            return Optional.empty();
        }
    }

    /** Empty if the option is not set, or is invalid, which is reported. */
    <T> Optional<T> parsed(Option option, Function<String, T> parse) {
        try {
            return optional(option).map(parse);
        } catch (IllegalArgumentException e) {
            file.problem(key(option) + ": " + e.getMessage());
            return Optional.empty();
        }
    }

    /** Call this after reading all options. */
    void refuseUnknown() {
        file.entries().keySet().stream().filter(key -> !known.contains(key)).forEach(key -> {
            Matcher scoped = SCOPED.matcher(key);
            Option list = key.startsWith("database.") ? Option.DATABASES : Option.CLUSTERS;
            if (scoped.matches() && !Values.names(text(list)).contains(scoped.group(1))) {
                file.problem(key + " refers to " + scoped.group(1) + ", which is not in " + list.key());
            } else {
                file.unknown(key, known);
            }
        });
    }
}
