package io.outboxcdc.evidence.rest;

import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;

/** Decides which classes run, and in which order. */
final class Plan {

    /** Assumed for a class that has never passed. */
    private static final Duration UNKNOWN = Duration.ofMinutes(5);

    private Plan() {}

    /** Omits failed classes, because a pass on a second attempt would hide their fault. Ties keep the order of the suites. */
    static List<TestClass> oldestFirst(List<TestClass> found, ResultFile results) {
        return found.stream()
                .filter(test -> test.selected() && !results.of(test).state().equals(Result.FAILED))
                .sorted(Comparator.comparing(test -> results.of(test).ranAt()))
                .toList();
    }

    static List<TestClass> named(List<TestClass> found, List<String> names) {
        return names.stream().flatMap(name -> named(found, name).stream()).toList();
    }

    private static List<TestClass> named(List<TestClass> found, String name) {
        List<TestClass> matches = found.stream()
                .filter(test -> test.selected() && test.isCalled(name))
                .toList();
        if (matches.isEmpty()) {
            throw new IllegalArgumentException(
                    "No class " + name + " has a test that CI omits. The record lists the classes that do.");
        }
        return matches;
    }

    static boolean fits(Result last, Instant now, Instant deadline) {
        return !now.plus(last.passedAt().equals("-") ? UNKNOWN : last.took()).isAfter(deadline);
    }
}
