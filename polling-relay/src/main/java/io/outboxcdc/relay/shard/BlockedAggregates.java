package io.outboxcdc.relay.shard;

import io.outboxcdc.relay.core.AggregateKey;
import io.outboxcdc.relay.core.EventRow;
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
 * overtake it, and their retries cannot fill a poll's batch.
 *
 * <p>If a topic accepts no event at all, one aggregate stands for its whole aggregate type, which polls then omit. Not thread-safe.
 */
final class BlockedAggregates {

    /** {@code seq} is that of the event that failed. */
    record Retry(AggregateKey aggregate, long seq, Instant due) {}

    private final Backoff backoff;
    private final Map<AggregateKey, Retry> retries = new HashMap<>();

    /** For each blocked aggregate type, the aggregate whose retry shows whether the topic is usable again. */
    private final Map<String, AggregateKey> types = new HashMap<>();

    private Instant pausedAt = Instant.EPOCH;
    private Instant pausedUntil = Instant.EPOCH;

    BlockedAggregates(Backoff backoff) {
        this.backoff = backoff;
    }

    /** Blocks the aggregates whose events a batch has failed or postponed. */
    void add(Batch batch, Instant now) {
        for (EventRow row : batch.failures().keySet()) {
            block(row.aggregate(), row.seq(), row.attempts() + 1, now);
        }
        batch.postponed().forEach(row -> postpone(row.aggregate(), row.seq(), now));
        batch.refusedTypes().forEach((type, aggregate) -> {
            AggregateKey former = types.put(type, aggregate);
            if (former != null && !former.equals(aggregate)) {
                retries.remove(former);
            }
        });
    }

    /** Blocks an aggregate whose first event has now failed this many times. */
    void block(AggregateKey aggregate, long seq, int failures, Instant now) {
        release(aggregate);
        retries.put(aggregate, new Retry(aggregate, seq, now.plus(backoff.delay(failures))));
    }

    /** Blocks an aggregate whose event was not sent. It may be healthy, so it precedes the retries, or keeps its place among them. */
    void postpone(AggregateKey aggregate, long seq, Instant now) {
        retries.putIfAbsent(aggregate, new Retry(aggregate, seq, now.minusMillis(backoff.maxMillis())));
    }

    void release(AggregateKey aggregate) {
        retries.remove(aggregate);
        types.remove(aggregate.type(), aggregate);
    }

    /** A view of all blocked aggregates, whether or not they are due. */
    Set<AggregateKey> all() {
        return Collections.unmodifiableSet(retries.keySet());
    }

    /** A view of the aggregate types that are blocked as a whole. */
    Set<String> types() {
        return Collections.unmodifiableSet(types.keySet());
    }

    /** Whether polls omit this aggregate. */
    boolean covers(AggregateKey aggregate) {
        return retries.containsKey(aggregate) || types.containsKey(aggregate.type());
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
