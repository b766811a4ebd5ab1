package io.outboxcdc.health.verdict;

import java.util.Comparator;
import java.util.stream.Stream;

/** The condition of a stage or a pipeline, from best to worst. */
public enum Health {
    NOT_MONITORED,
    HEALTHY,
    UNKNOWN,
    DEGRADED,
    FAILING;

    public static Health worst(Stream<Health> parts) {
        return parts.max(Comparator.naturalOrder()).orElse(UNKNOWN);
    }
}
