package io.outboxcdc.evidence.rest;

import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Decides which classes run, and in which order. */
final class Plan {

    /** Assumed for a class that has never passed. */
    private static final Duration UNKNOWN = Duration.ofMinutes(5);

    /** More stacks would starve each other on two cores. */
    private static final int STACKS = 2;

    /** Classes with a stack often wait for timers, which leaves CPU for one without. */
    private static final int CLASSES = 3;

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
                    "No class " + name + " has a test that CI omits. Check its spelling and its tag.");
        }
        return matches;
    }

    /** The first waiting class that may start beside the running ones. A class that runs alone waits until it is the first. */
    static Optional<TestClass> next(List<TestClass> waiting, List<TestClass> running) {
        if (waiting.isEmpty() || running.size() == CLASSES || running.stream().anyMatch(TestClass::runsAlone)) {
            return Optional.empty();
        }
        if (waiting.get(0).runsAlone()) {
            return running.isEmpty() ? Optional.of(waiting.get(0)) : Optional.empty();
        }
        List<TestClass> sharing =
                waiting.stream().filter(test -> !test.runsAlone()).toList();
        long stacks = running.stream().filter(TestClass::needsStack).count();
        return sharing.stream()
                .filter(test -> test.needsStack() && stacks < STACKS)
                .findFirst()
                .or(() -> sharing.stream().filter(test -> !test.needsStack()).findFirst());
    }

    static boolean fits(Result last, Instant now, Instant deadline) {
        return !now.plus(last.passedAt().equals("-") ? UNKNOWN : last.took()).isAfter(deadline);
    }
}
