package io.outboxcdc.router.internal.metrics;

import io.outboxcdc.router.internal.smt.decode.DropRule;
import io.outboxcdc.router.internal.smt.model.DeadLetterReason;
import io.outboxcdc.router.internal.smt.route.Verdict;

import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.LongAdder;

/** The router's counters since its task started. Thread-safe, and cheap enough to update for each record. */
public final class LocalCounts {

    public final LongAdder published = new LongAdder();
    private final Map<DeadLetterReason, LongAdder> deadLetters = adders(DeadLetterReason.class);
    private final Map<DropRule, LongAdder> dropped = adders(DropRule.class);
    public final LongAdder headerCollisions = new LongAdder();
    public final LongAdder invalidTraces = new LongAdder();
    public final LongAdder replacedTimes = new LongAdder();

    public void published(Verdict.Publish event) {
        published.increment();
        if (event.droppedHeaders() > 0) {
            headerCollisions.add(event.droppedHeaders());
        }
        if (event.invalidTrace()) {
            invalidTraces.increment();
        }
        if (event.replacedTime()) {
            replacedTimes.increment();
        }
    }

    public void deadLetter(DeadLetterReason reason) {
        adder(deadLetters, reason).increment();
    }

    public void dropped(DropRule rule) {
        adder(dropped, rule).increment();
    }

    public long countOf(DeadLetterReason reason) {
        return adder(deadLetters, reason).sum();
    }

    public long countOf(DropRule rule) {
        return adder(dropped, rule).sum();
    }

    private static <E extends Enum<E>> Map<E, LongAdder> adders(Class<E> keys) {
        Map<E, LongAdder> adders = new EnumMap<>(keys);
        for (E key : keys.getEnumConstants()) {
            adders.put(key, new LongAdder());
        }
        return adders;
    }

    private static <E extends Enum<E>> LongAdder adder(Map<E, LongAdder> adders, E key) {
        return Objects.requireNonNull(adders.get(key));
    }
}
