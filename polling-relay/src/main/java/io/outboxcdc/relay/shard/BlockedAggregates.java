package io.outboxcdc.relay.shard;

import io.outboxcdc.relay.core.AggregateKey;
import io.outboxcdc.sql.internal.Backoff;

import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/** Aggregates that wait for the retry of a failed event, so that later events cannot overtake it. Not thread-safe. */
final class BlockedAggregates {

    private final Backoff backoff;
    private final Map<AggregateKey, Instant> nextTry = new HashMap<>();

    BlockedAggregates(Backoff backoff) {
        this.backoff = backoff;
    }

    /** Blocks an aggregate whose first event has now failed this many times. */
    void block(AggregateKey aggregate, int failures, Instant now) {
        nextTry.put(aggregate, now.plus(backoff.delay(failures)));
    }

    /** The blocked aggregates. A retry time beyond the maximum delay counts as due, because the clock was set back. */
    Set<AggregateKey> at(Instant now) {
        Instant latest = now.plusMillis(backoff.maxMillis());
        nextTry.values().removeIf(time -> !time.isAfter(now) || time.isAfter(latest));
        return Set.copyOf(nextTry.keySet());
    }
}
