package io.outboxcdc.spring;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;

import java.util.Map;
import java.util.function.Function;
import java.util.function.ToLongFunction;

/** Registers the meters of one consumer group. */
final class InboxMetrics {

    private static final Map<String, ToLongFunction<InboxGroups.Group>> COUNTERS = Map.of(
            "handled", group -> group.receiver().counts().handled(),
            "duplicates", group -> group.receiver().counts().repeats(),
            "failures", group -> group.receiver().counts().failures(),
            "database.errors", group -> group.receiver().counts().databaseTroubles(),
            "skipped", group -> group.dispatcher().skipped.sum(),
            "filtered", group -> group.dispatcher().filtered.sum());

    private static final Map<String, Function<StoredMessages.Counts, Long>> GAUGES =
            Map.of("waiting", StoredMessages.Counts::waiting, "parked", StoredMessages.Counts::parked);

    private InboxMetrics() {}

    static void register(MeterRegistry registry, InboxGroups.Group group) {
        COUNTERS.forEach((name, count) -> FunctionCounter.builder(
                        "outbox.inbox." + name, group, each -> (double) count.applyAsLong(each))
                .tag("consumer", group.name())
                .register(registry));
        GAUGES.forEach((name, count) -> Gauge.builder(
                        "outbox.inbox." + name,
                        () -> group.stored().counts().map(count).orElse(null))
                .tag("consumer", group.name())
                .register(registry));
    }
}
