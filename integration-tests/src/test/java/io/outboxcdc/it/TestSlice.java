package io.outboxcdc.it;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.BeforeTestExecutionCallback;
import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.junit.jupiter.api.extension.ExecutionCondition;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.platform.commons.annotation.Testable;
import org.junit.platform.commons.support.AnnotationSupport;
import org.junit.platform.commons.support.HierarchyTraversalMode;

import java.lang.management.ManagementFactory;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Limits the classes that {@code .ci/slice} has chosen to a few methods each, and starts none once the time is up and one has run. */
public final class TestSlice implements ExecutionCondition, BeforeTestExecutionCallback {

    private static final int METHODS_PER_CLASS = 4;
    private static final Duration LAST_CLASS_START = Duration.ofSeconds(50);
    private static final Duration LAST_TEST_START = Duration.ofSeconds(80);
    private static final Set<String> OTHER_TIERS = Set.of("ci", "smoke", "benchmark", "docker", "faults");

    private final AtomicBoolean ranOne = new AtomicBoolean();

    @Override
    public void beforeTestExecution(ExtensionContext context) {
        ranOne.set(true);
    }

    @Override
    public ConditionEvaluationResult evaluateExecutionCondition(ExtensionContext context) {
        Long seed = Long.getLong("it.slice.seed");
        if (seed == null || context.getTestClass().isEmpty()) {
            return ConditionEvaluationResult.enabled("No slice applies");
        }
        Optional<Method> method = context.getTestMethod();
        if (ranOne.get()
                && ManagementFactory.getRuntimeMXBean().getUptime()
                        > (method.isPresent() ? LAST_TEST_START : LAST_CLASS_START).toMillis()) {
            return ConditionEvaluationResult.disabled("The slice's time is up");
        }
        Class<?> type = context.getRequiredTestClass();
        List<String> chosen = methods(type, seed);
        if (method.isEmpty()) {
            System.out.println("Slice: -Pfull -Dit.test=" + type.getSimpleName() + "#" + String.join("+", chosen));
        }
        return method.isEmpty() || chosen.contains(method.get().getName())
                ? ConditionEvaluationResult.enabled("In this slice")
                : ConditionEvaluationResult.disabled("Not in this slice");
    }

    static List<String> methods(Class<?> type, long seed) {
        List<String> pool =
                AnnotationSupport.findAnnotatedMethods(type, Testable.class, HierarchyTraversalMode.TOP_DOWN).stream()
                        .filter(method ->
                                Stream.concat(tags(type), tags(method)).anyMatch("full"::equals))
                        .filter(method -> tags(method).noneMatch(OTHER_TIERS::contains))
                        .map(Method::getName)
                        .sorted()
                        .collect(Collectors.toCollection(ArrayList::new));
        // Ordered tests depend on their predecessors.
        if (AnnotationSupport.isAnnotated(type, TestMethodOrder.class)) {
            return pool;
        }
        Collections.shuffle(pool, new Random(seed));
        return pool.stream().limit(METHODS_PER_CLASS).toList();
    }

    private static Stream<String> tags(AnnotatedElement element) {
        return AnnotationSupport.findRepeatableAnnotations(element, Tag.class).stream()
                .map(Tag::value);
    }
}
