package io.outboxcdc.monitor.config;

import io.outboxcdc.service.ConfigurationFile;
import io.outboxcdc.service.Values;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/** The entries of a file, read by option. */
final class Entries {

    private final ConfigurationFile file;

    Entries(ConfigurationFile file) {
        this.file = file;
    }

    void problem(String what) {
        file.problem(what);
    }

    void unknown(String key, Set<String> known) {
        file.unknown(key, known);
    }

    Map<String, String> all() {
        return file.entries();
    }

    Map<String, String> under(String prefix) {
        return file.under(prefix);
    }

    String text(Option option, String... names) {
        String key = option.key(names);
        Optional<String> value = Optional.ofNullable(all().get(key)).filter(text -> !text.isBlank());
        if (value.isPresent()) {
            return value.get().strip();
        }
        if (option.byDefault().isEmpty()) {
            problem(key + " is missing. " + option.meaning());
        }
        return option.byDefault().orElse("");
    }

    Optional<String> optional(Option option, String... names) {
        return Optional.of(text(option, names)).filter(text -> !text.isEmpty());
    }

    List<String> names(Option option, String... names) {
        List<String> found = Values.names(text(option, names));
        for (String name : found) {
            if (!name.matches("[A-Za-z0-9_-]+")) {
                problem(option.key(names) + " has the name '" + name
                        + "'; use only letters, digits, underscores and hyphens");
            }
        }
        return found;
    }

    Duration duration(Option option, String... names) {
        return optionalDuration(option, names).orElse(Duration.ofSeconds(1));
    }

    Optional<Duration> optionalDuration(Option option, String... names) {
        return parsed(option, Values::duration, names);
    }

    long size(Option option, String... names) {
        return optionalSize(option, names).orElse(0L);
    }

    Optional<Long> optionalSize(Option option, String... names) {
        return parsed(option, Values::size, names);
    }

    boolean isOn(Option option, String... names) {
        return parsed(option, Values::bool, names).orElse(false);
    }

    int port(Option option) {
        return parsed(option, Values::port).orElse(0);
    }

    private <T> Optional<T> parsed(Option option, Function<String, T> parse, String... names) {
        try {
            return optional(option, names).map(parse);
        } catch (IllegalArgumentException e) {
            problem(option.key(names) + ": " + e.getMessage());
            return Optional.empty();
        }
    }
}
