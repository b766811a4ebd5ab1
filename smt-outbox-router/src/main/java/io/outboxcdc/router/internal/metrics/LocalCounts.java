package io.outboxcdc.router.internal.metrics;

import io.outboxcdc.router.internal.decode.DropRule;
import io.outboxcdc.router.internal.model.DeadLetterReason;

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

    public void published() {
        published.increment();
    }

    public void deadLetter(DeadLetterReason reason) {
        adder(deadLetters, reason).increment();
    }

    public void dropped(DropRule rule) {
        adder(dropped, rule).increment();
    }

    /** Counts the headers of one row that were omitted because their names are empty, reserved or already set. */
    public void headerCollisions(int headers) {
        headerCollisions.add(headers);
    }

    /** Counts a trace that was dropped because it violates W3C Trace Context. */
    public void invalidTrace() {
        invalidTraces.increment();
    }

    /** Counts a row whose timestamp was replaced because Kafka would reject it. */
    public void replacedTime() {
        replacedTimes.increment();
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
