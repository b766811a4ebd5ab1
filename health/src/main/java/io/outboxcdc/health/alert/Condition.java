package io.outboxcdc.health.alert;

import io.outboxcdc.health.metric.Metric;
import io.outboxcdc.health.state.SlotState;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** An expression over metrics, which {@link Subject} evaluates. */
public sealed interface Condition {

    enum Comparison {
        ABOVE(">"),
        BELOW("<"),
        IS("=="),
        AT_LEAST(">=");

        private final String sign;

        Comparison(String sign) {
            this.sign = sign;
        }

        public String sign() {
            return sign;
        }

        boolean holds(double value, double bound) {
            return switch (this) {
                case ABOVE -> value > bound;
                case BELOW -> value < bound;
                case IS -> value == bound;
                case AT_LEAST -> value >= bound;
            };
        }
    }

    record Compare(Metric metric, Comparison comparison, double bound) implements Condition {}

    record InState(SlotState state) implements Condition {}

    record All(List<Condition> parts) implements Condition {}

    record Any(List<Condition> parts) implements Condition {}

    record Unless(Condition condition, Condition exception) implements Condition {}

    static Condition above(Metric metric, double bound) {
        return new Compare(metric, Comparison.ABOVE, bound);
    }

    static Condition atLeast(Metric metric, double bound) {
        return new Compare(metric, Comparison.AT_LEAST, bound);
    }

    static Condition below(Metric metric, double bound) {
        return new Compare(metric, Comparison.BELOW, bound);
    }

    static Condition is(Metric metric, double value) {
        return new Compare(metric, Comparison.IS, value);
    }

    static Condition state(SlotState state) {
        return new InState(state);
    }

    default Condition and(Condition other) {
        return new All(List.of(this, other));
    }

    default Condition or(Condition other) {
        return new Any(List.of(this, other));
    }

    default Condition unless(Condition exception) {
        return new Unless(this, exception);
    }

    default Set<Metric> metrics() {
        Set<Metric> found = new LinkedHashSet<>();
        switch (this) {
            case Compare compare -> found.add(compare.metric());
            case InState _ -> found.add(Metric.STATE);
            case All(List<Condition> parts) -> parts.forEach(part -> found.addAll(part.metrics()));
            case Any(List<Condition> parts) -> parts.forEach(part -> found.addAll(part.metrics()));
            case Unless(Condition condition, Condition exception) -> {
                found.addAll(condition.metrics());
                found.addAll(exception.metrics());
            }
        }
        return found;
    }

    /** The scope of its first metric. */
    default Metric.Of of() {
        Metric.Of first = metrics().iterator().next().of();
        return first == Metric.Of.SLOT_STATE ? Metric.Of.SLOT : first;
    }
}
