package io.outboxcdc.service;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The entries of a properties file, with {@code ${env:NAME}} replaced by the environment variable. Collects validation
 * errors so that they are reported together. Not thread-safe.
 */
public final class ConfigurationFile {

    private static final Pattern VARIABLE = Pattern.compile("\\$\\{env:([^}]*?)(?::([-+])([^}]*))?}");
    /** An empty address would silently turn these off, and nobody misses an alert until it is needed. */
    private static final Pattern RECEIVER = Pattern.compile("alert\\.\\w+\\.url");

    private static final String UNSET_VARIABLE = " names the environment variable ";

    private final String name;
    private final Map<String, String> entries = new TreeMap<>();
    private final Set<String> problems = new LinkedHashSet<>();

    private final Set<String> unresolved = new HashSet<>();
    private final Map<String, String> raw;
    private final Map<String, String> environment;

    private ConfigurationFile(String name, Map<String, String> raw, Map<String, String> environment) {
        this.name = name;
        this.raw = Map.copyOf(raw);
        this.environment = Map.copyOf(environment);
    }

    /**
     * Reads a file.
     *
     * @param environment where {@code ${env:NAME}} is looked up; an unset variable is recorded as an error
     * @throws ConfigurationException if the file is unreadable or malformed
     */
    public static ConfigurationFile read(Path file, Map<String, String> environment) throws ConfigurationException {
        PropertiesText found;
        try {
            found = PropertiesText.parse(TextFile.read(file));
        } catch (IOException | IllegalArgumentException e) {
            throw unreadable(file, "it cannot be read: " + e.getMessage());
        }
        ConfigurationFile read = of(file.toString(), found.entries(), environment);
        found.duplicateKeys()
                .forEach(key -> read.problems.add(Excerpt.of(key) + " is set more than once; keep one entry"));
        return read;
    }

    private static ConfigurationException unreadable(Path file, String why) {
        return new ConfigurationException("The configuration " + file, List.of(why));
    }

    /** Like {@link #read}, for entries that are already in memory. */
    public static ConfigurationFile of(String name, Map<String, String> raw, Map<String, String> environment) {
        ConfigurationFile file = new ConfigurationFile(name, raw, environment);
        raw.forEach((key, value) -> file.entries.put(key, file.resolve(key, value.strip(), environment)));
        return file;
    }

    interface Merge {
        Optional<String> of(String key, String first, String second);
    }

    /** The entries and the errors of both files. */
    ConfigurationFile plus(ConfigurationFile other, Merge merge) {
        Map<String, String> both = new HashMap<>(other.raw);
        both.putAll(raw);
        List<String> conflicts = new ArrayList<>();
        other.entries.forEach((key, second) -> {
            String first = entries.getOrDefault(key, second);
            if (!first.equals(second)) {
                merge.of(key, first, second).ifPresentOrElse(value -> both.put(key, value), () -> conflicts.add(key));
            }
        });
        ConfigurationFile sum = of(name + ", " + other.name, both, environment);
        sum.problems.addAll(problems);
        sum.problems.addAll(other.problems);
        conflicts.forEach(key -> sum.problems.add(Excerpt.of(key) + " has another value in " + other.name
                + "; give its database or cluster a label of its own, or keep one value"));
        return sum;
    }

    /** All entries, sorted by key. */
    public Map<String, String> entries() {
        return Collections.unmodifiableMap(entries);
    }

    public Map<String, String> environment() {
        return environment;
    }

    /** Whether an option has a value that is not blank. */
    public boolean has(String key) {
        return !entries.getOrDefault(key, "").isBlank();
    }

    /** Sets an option from another source, such as a flag. */
    public void set(String key, String value) {
        entries.put(key, value);
    }

    /** Replaces the file's entry, whose variables then need not be set. */
    public void override(String key, String value) {
        discard(key);
        set(key, value);
    }

    /** Discards the file's entry, so that the variables in it need not be set. */
    void discard(String key) {
        entries.remove(key);
        unresolved.remove(key);
        problems.removeIf(problem -> problem.startsWith(key + UNSET_VARIABLE));
    }

    /** Whether the option's value is written in the file as it is. */
    boolean isLiteral(String key) {
        return raw.getOrDefault(key, "").strip().equals(entries.get(key));
    }

    /** The entries whose keys start with a prefix, with the prefix removed. */
    public Map<String, String> under(String prefix) {
        Map<String, String> found = new HashMap<>();
        entries.forEach((key, value) -> {
            if (key.startsWith(prefix)) {
                found.put(key.substring(prefix.length()), value);
            }
        });
        return found;
    }

    /**
     * Records an error. The text should give the key, the value and the accepted form, but no secret. An error that begins with
     * the key of an entry whose variable is unset is dropped, because it only follows from that.
     */
    public void problem(String what) {
        if (unresolved.stream().noneMatch(key -> what.startsWith(key + " ") || what.startsWith(key + ":"))) {
            problems.add(what);
        }
    }

    /** Records an unknown option and suggests the closest known one. */
    public void unknown(String key, Collection<String> known) {
        problems.add(Excerpt.of(key) + " is not a known option"
                + NearestName.of(key, known)
                        .map(found -> "; did you mean " + found + "?")
                        .orElse(""));
    }

    /**
     * Completes validation. Call it after reading all options.
     *
     * @throws ConfigurationException with all recorded errors, if there are any
     */
    public void throwIfWrong() throws ConfigurationException {
        if (!problems.isEmpty()) {
            throw new ConfigurationException("The configuration " + name, List.copyOf(problems));
        }
    }

    private String resolve(String key, String value, Map<String, String> environment) {
        Matcher matcher = VARIABLE.matcher(value);
        StringBuilder resolved = new StringBuilder();
        while (matcher.find()) {
            String found = environment.get(matcher.group(1));
            if (matcher.group(2) != null) {
                // As in a shell, NAME:-text yields the text if the variable is empty, and NAME:+text if it is not.
                boolean empty = found == null || found.isEmpty();
                found = empty == matcher.group(2).equals("-") ? matcher.group(3) : found;
            } else if (found == null) {
                unresolved.add(key);
                problems.add(key + UNSET_VARIABLE + matcher.group(1) + ", which is not set");
            } else if (found.isBlank() && RECEIVER.matcher(key).matches()) {
                unresolved.add(key);
                problems.add(key + UNSET_VARIABLE + matcher.group(1)
                        + ", which is empty. If it is optional, write ${env:" + matcher.group(1) + ":-}");
            }
            matcher.appendReplacement(resolved, Matcher.quoteReplacement(found == null ? "" : found));
        }
        return matcher.appendTail(resolved).toString();
    }
}
