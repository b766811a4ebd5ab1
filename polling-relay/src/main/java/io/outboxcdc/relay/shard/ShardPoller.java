package io.outboxcdc.relay.shard;

import io.outboxcdc.relay.config.Configuration;
import io.outboxcdc.relay.core.AggregateKey;
import io.outboxcdc.relay.core.BatchNote;
import io.outboxcdc.relay.core.EventRow;
import io.outboxcdc.relay.database.BacklogReader;
import io.outboxcdc.relay.database.ShardRows;
import io.outboxcdc.relay.hold.Holds;
import io.outboxcdc.relay.shard.BlockedAggregates.Retry;

import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Chooses the events that a shard publishes next. New events, released followers and retries each get a batch of their own in every
 * poll, so that none of them can starve the others. Not thread-safe.
 */
final class ShardPoller {

    /** Publishes what it can of these events. It blocks a whole type only if {@code byType}. */
    interface Sink {
        Outcome publish(List<EventRow> events, boolean byType) throws SQLException;
    }

    /** The aggregates that a batch has blocked, and whether it had a dead letter that holds others. */
    record Outcome(Set<AggregateKey> blocked, boolean holds) {}

    /** Retries that fail again pause for this many times their duration, which leaves most of the time to other events. */
    private static final int PAUSE_FACTOR = 4;

    private final ShardRows rows;
    private final BacklogReader backlog;
    private final Holds holds;
    private final BlockedAggregates blocked;
    private final ReadAhead readAhead;
    private final Configuration.Batches limit;
    private final long fetchLimit;
    private final Sink sink;

    ShardPoller(
            ShardRows rows,
            BacklogReader backlog,
            Holds holds,
            BlockedAggregates blocked,
            Configuration.Batches limit,
            long fetchLimit,
            Sink sink) {
        this.rows = rows;
        this.backlog = backlog;
        this.holds = holds;
        this.blocked = blocked;
        this.readAhead = new ReadAhead(blocked, limit.mostRows());
        this.limit = limit;
        this.fetchLimit = fetchLimit;
        this.sink = sink;
    }

    /** Blocks the aggregates whose events failed under an earlier owner, so that new events need not wait until they fail again. */
    void resume() throws SQLException {
        Instant now = Instant.now();
        rows.failed().forEach((aggregate, seq) -> blocked.postpone(aggregate, seq, now));
    }

    /** Returns the number of events read, including those that could not be published. */
    int poll() throws SQLException {
        List<EventRow> next = backlog.read(
                blocked.all(),
                blocked.types(),
                seq -> rows.read(seq, blocked.all(), blocked.types(), readAhead.rows(), limit.mostBytes(), fetchLimit));
        List<EventRow> free = holds.admit(next);
        List<EventRow> released = holds.release(
                blocked.all(), limit.mostRows(), ids -> rows.readByIds(ids, limit.mostBytes(), fetchLimit));
        if (!released.isEmpty()) {
            backlog.reset();
        }
        // Followers are blocked one aggregate at a time, because only the retry of an aggregate resumes its queue.
        sink.publish(fitting(released), false);
        readAhead.publish(free, batch -> {
            backlog.sending(batch);
            return !sink.publish(batch, true).holds();
        });
        int retried = retry();
        return Math.max(next.size() + released.size() + retried, holds.isReleasing() ? 1 : 0);
    }

    /** Retries the first event of due aggregates. Their later events follow with the new ones, once it is published. */
    private int retry() throws SQLException {
        long begin = System.nanoTime();
        List<Retry> due = blocked.due(Instant.now(), limit.mostRows());
        if (due.isEmpty()) {
            return 0;
        }
        List<EventRow> first = fitting(firstEvents(due));
        Set<AggregateKey> failed = sink.publish(holds.admit(first), true).blocked();
        Set<AggregateKey> resumed =
                first.stream().map(EventRow::aggregate).collect(Collectors.toCollection(HashSet::new));
        resumed.removeAll(failed);
        resumed.forEach(blocked::release);
        if (!failed.isEmpty()) {
            Duration wasted = Duration.ofNanos(System.nanoTime() - begin)
                    .multipliedBy(failed.size())
                    .dividedBy(first.size());
            blocked.pauseRetries(Instant.now(), wasted.multipliedBy(PAUSE_FACTOR));
        }
        return due.size();
    }

    /** The failed event need not be the first any more: an operator can delete it, or replay an earlier one. */
    private List<EventRow> firstEvents(List<Retry> due) throws SQLException {
        Map<AggregateKey, Long> first = rows.firstOf(
                due.stream().map(Retry::aggregate).collect(Collectors.toSet()),
                due.stream().mapToLong(Retry::seq).max().orElseThrow());
        List<Long> seqs = new ArrayList<>();
        for (Retry retry : due) {
            Long seq = first.get(retry.aggregate());
            if (seq == null) {
                blocked.release(retry.aggregate());
            } else {
                seqs.add(seq);
            }
        }
        return rows.readBySeqs(seqs, limit.mostBytes(), fetchLimit);
    }

    private static List<EventRow> fitting(List<EventRow> events) {
        return events.subList(0, BatchNote.fitting(events));
    }
}
