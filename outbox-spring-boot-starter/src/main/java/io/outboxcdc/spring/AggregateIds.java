package io.outboxcdc.spring;

import org.springframework.core.KotlinDetector;
import org.springframework.util.Assert;
import org.springframework.util.ReflectionUtils;

import java.util.Optional;

/** The string form of an aggregate id, which is the record key and names the lock. Every way of publishing must agree on it. */
final class AggregateIds {

    private AggregateIds() {}

    /** @param subject starts the message of a refusal, and names the id */
    static String text(Object id, String subject) {
        String text = id.toString();
        // Object.toString would give the events of one aggregate different keys.
        Assert.isTrue(
                !text.startsWith(id.getClass().getName() + "@"),
                () -> subject + " has no string form. Implement toString, or use one of its properties.");
        // Kotlin unwraps a value class in some places, such as a field, and not in others. Choosing either form here
        // would change
        // the keys of applications that have published with the other.
        Assert.isTrue(
                unwrapped(id).map(text::equals).orElse(true),
                () -> subject + " is the Kotlin value class " + id.getClass().getName()
                        + ", whose toString() differs from its value, so an aggregate could get two keys."
                        + " Use the value, as @AggregateEvent does. To keep the keys of earlier events, pass toString() explicitly.");
        return text;
    }

    private static Optional<String> unwrapped(Object id) {
        if (!KotlinDetector.isKotlinType(id.getClass())) {
            return Optional.empty();
        }
        return Optional.ofNullable(ReflectionUtils.findMethod(id.getClass(), "unbox-impl"))
                .map(unbox -> {
                    ReflectionUtils.makeAccessible(unbox);
                    return String.valueOf(ReflectionUtils.invokeMethod(unbox, id));
                });
    }
}
