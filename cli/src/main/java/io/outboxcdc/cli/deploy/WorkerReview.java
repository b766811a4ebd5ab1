package io.outboxcdc.cli.deploy;

import io.outboxcdc.admin.check.Finding;
import io.outboxcdc.service.NearestName;
import io.outboxcdc.stack.ConfigCheck;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/** What a worker's answer to a configuration tells: its errors, and the names that it does not know. */
final class WorkerReview {

    /**
     * Names that no plugin declares and that have an effect all the same: Connect's own for topics, and what Debezium hands
     * on to the driver.
     */
    private static final List<String> PASSED_ON = List.of("topic.creation.", "driver.");

    /** Debezium's lists of names that prefix settings of their own. */
    private static final List<String> PREFIX_LISTS = List.of("converters", "post.processors");

    private static final String TYPE = ".type";

    private WorkerReview() {}

    static List<Finding> problems(Map<String, String> settings, ConfigCheck check) {
        List<Finding> problems = new ArrayList<>();
        check.problems()
                .forEach((setting, errors) -> errors.forEach(error -> problems.add(Finding.error(
                        setting,
                        "setting " + setting,
                        "the worker refuses " + setting + ": " + error,
                        remedy(setting, error)))));
        for (String setting : unknown(settings, check)) {
            problems.add(Finding.error(
                    setting,
                    "setting " + setting,
                    "nobody knows a setting " + setting + ": Kafka Connect ignores it in silence",
                    NearestName.of(setting, check.knownKeys())
                            .map(nearest -> "Did you mean " + nearest + "?")
                            .orElse("Remove it.")));
        }
        return problems;
    }

    /**
     * The settings with misspelt names put right where nothing else has the right one. Else the default would be looked at in
     * place of what somebody wants, such as another slot.
     *
     * @param accepted names that are meant as they are, and have no effect
     */
    static Map<String, String> asMeant(Map<String, String> settings, ConfigCheck check, Set<String> accepted) {
        Map<String, String> meant = new TreeMap<>(settings);
        for (String setting : unknown(settings, check)) {
            if (accepted.contains(setting)) {
                continue;
            }
            String value = settings.get(setting);
            NearestName.of(setting, check.knownKeys()).ifPresent(nearest -> meant.putIfAbsent(nearest, value));
        }
        return meant;
    }

    private static List<String> unknown(Map<String, String> settings, ConfigCheck check) {
        Set<String> passedOn = passedOn(settings, check);
        return settings.keySet().stream()
                .filter(setting -> !check.knownKeys().contains(setting))
                .filter(setting -> passedOn.stream().noneMatch(setting::startsWith))
                .toList();
    }

    /** The connector blames the host's name for every connection that fails. */
    private static String remedy(String setting, String error) {
        return error.contains("authentication failed")
                ? "Correct database.user or database.password, or what the worker puts in their place."
                : "Correct " + setting + ".";
    }

    private static Set<String> passedOn(Map<String, String> settings, ConfigCheck check) {
        Set<String> prefixes = new HashSet<>(PASSED_ON);
        PREFIX_LISTS.stream()
                .flatMap(list -> Arrays.stream(settings.getOrDefault(list, "").split(",", -1)))
                .map(String::strip)
                .filter(name -> !name.isEmpty())
                .forEach(name -> prefixes.add(name + "."));
        // Of a class that is not there nobody can know the settings.
        check.problems().keySet().stream()
                .flatMap(setting -> setting.endsWith(TYPE)
                        ? Stream.of(setting.substring(0, setting.length() - TYPE.length()))
                        : setting.endsWith("converter") ? Stream.of(setting) : Stream.empty())
                .forEach(name -> prefixes.add(name + "."));
        return prefixes;
    }
}
