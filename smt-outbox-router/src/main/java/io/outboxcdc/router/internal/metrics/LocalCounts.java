package io.outboxcdc.router.internal.metrics;

import io.outboxcdc.router.internal.smt.decode.DropRule;
import io.outboxcdc.router.internal.smt.model.DeadLetterReason;
import io.outboxcdc.router.internal.smt.route.Verdict;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;

/** The router's counters since its task started. Thread-safe, and cheap enough to update for each record. */
public final class LocalCounts {

    public final LongAdder published = new LongAdder();
    public final LongAdder headerCollisions = new LongAdder();
    public final LongAdder invalidTraces = new LongAdder();
    public final LongAdder replacedTimes = new LongAdder();
    private final Map<Enum<?>, LongAdder> byCause = new ConcurrentHashMap<>();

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
        adder(reason).increment();
    }

    public void dropped(DropRule rule) {
        adder(rule).increment();
    }

    /** The count for a {@link DeadLetterReason} or a {@link DropRule}. */
    public long countOf(Enum<?> cause) {
        return adder(cause).sum();
    }

    private LongAdder adder(Enum<?> cause) {
        return byCause.computeIfAbsent(cause, unused -> new LongAdder());
    }
}
