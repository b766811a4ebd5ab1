package io.outboxcdc.relay.shard;

import io.outboxcdc.relay.core.AggregateKey;
import io.outboxcdc.sql.internal.Backoff;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Aggregates that wait for the retry of a failed event. Polls omit them until that retry succeeds, so that their later events cannot
 * overtake it, and their retries cannot fill a poll's batch. Not thread-safe.
 */
final class BlockedAggregates {

    /** {@code seq} is that of the event that failed. */
    record Retry(AggregateKey aggregate, long seq, Instant due) {}

    private final Backoff backoff;
    private final Map<AggregateKey, Retry> retries = new HashMap<>();
    private Instant pausedAt = Instant.EPOCH;
    private Instant pausedUntil = Instant.EPOCH;

    BlockedAggregates(Backoff backoff) {
        this.backoff = backoff;
    }

    /** Blocks an aggregate whose first event has now failed this many times. */
    void block(AggregateKey aggregate, long seq, int failures, Instant now) {
        retries.put(aggregate, new Retry(aggregate, seq, now.plus(backoff.delay(failures))));
    }

    /** Blocks an aggregate whose event was not sent. It may be healthy, so it precedes the retries, or keeps its place among them. */
    void postpone(AggregateKey aggregate, long seq, Instant now) {
        retries.putIfAbsent(aggregate, new Retry(aggregate, seq, now.minusMillis(backoff.maxMillis())));
    }

    void release(AggregateKey aggregate) {
        retries.remove(aggregate);
    }

    /** A view of all blocked aggregates, whether or not they are due. */
    Set<AggregateKey> all() {
        return Collections.unmodifiableSet(retries.keySet());
    }

    /** Makes no retry due for this long. */
    void pauseRetries(Instant now, Duration pause) {
        pausedAt = now;
        pausedUntil = now.plus(pause);
    }

    /** The due retries, longest waiting first. A time beyond the maximum delay counts as due, because the clock was set back. */
    List<Retry> due(Instant now, int limit) {
        if (!now.isBefore(pausedAt) && now.isBefore(pausedUntil)) {
            return List.of();
        }
        Instant latest = now.plusMillis(backoff.maxMillis());
        List<Retry> due = new ArrayList<>(retries.values());
        due.removeIf(retry -> retry.due.isAfter(now) && !retry.due.isAfter(latest));
        // Only the first events of a refused batch are sent, so those that failed together take turns.
        Collections.shuffle(due);
        return due.stream()
                .sorted(Comparator.comparing(Retry::due))
                .limit(limit)
                .toList();
    }
}
