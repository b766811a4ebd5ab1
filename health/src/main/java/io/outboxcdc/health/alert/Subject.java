package io.outboxcdc.health.alert;

import io.outboxcdc.health.alert.Condition.All;
import io.outboxcdc.health.alert.Condition.Any;
import io.outboxcdc.health.alert.Condition.Compare;
import io.outboxcdc.health.alert.Condition.InState;
import io.outboxcdc.health.metric.Measurement;
import io.outboxcdc.health.metric.Metric;

import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The slot, database, connector or cluster for which a rule is evaluated. */
public record Subject(Map<String, String> labels) {

    public static Set<Subject> of(AlertRule rule, MeasurementIndex measured) {
        List<String> names = rule.condition().of().labels();
        Metric first = rule.metrics().iterator().next();
        Set<Subject> subjects = new LinkedHashSet<>();
        for (Measurement measurement : measured.of(first)) {
            Map<String, String> labels = new LinkedHashMap<>();
            names.forEach(name -> labels.put(name, measurement.label(name)));
            subjects.add(new Subject(labels));
        }
        return subjects;
    }

    /** The metric's value here; empty if it is not measured. */
    public Optional<Double> value(Metric metric, MeasurementIndex measured) {
        return measured.of(metric, labels).stream().map(Measurement::value).findFirst();
    }

    /** Whether a condition holds here; what is not measured never holds, as in Prometheus. */
    public boolean meets(Condition condition, MeasurementIndex measured) {
        return switch (condition) {
            case Compare compare ->
                measured.of(compare.metric(), labels).stream()
                        .anyMatch(found -> compare.comparison().holds(found.value(), compare.bound()));
            case InState inState ->
                measured.of(Metric.STATE, labels).stream()
                        .anyMatch(found -> found.value() == 1
                                && found.label("state").equals(inState.state().name()));
            case Condition.Unless unless -> meets(unless.condition(), measured) && !meets(unless.exception(), measured);
            case All all -> all.parts().stream().allMatch(part -> meets(part, measured));
            case Any any -> any.parts().stream().anyMatch(part -> meets(part, measured));
        };
    }
}
