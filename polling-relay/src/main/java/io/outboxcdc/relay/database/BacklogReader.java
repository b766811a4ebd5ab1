package io.outboxcdc.relay.database;

import io.outboxcdc.relay.core.AggregateKey;
import io.outboxcdc.relay.core.EventRow;

import java.sql.SQLException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.LongSupplier;

/**
 * Reads a shard's next events without scanning a large blocked backlog at every poll.
 *
 * <p>A read shows that all rows before its first result are blocked. Later reads start after those rows, as far as they are
 * {@linkplain SettledSeq settled}, until something is unblocked. Only an UPDATE, such as a replay, can put a publishable row among them,
 * so a full read is repeated at intervals. Not thread-safe.
 */
public final class BacklogReader {

    /** Full reads take about a hundredth of a shard's time. */
    private static final int INTERVAL_FACTOR = 100;

    private static final long MAX_INTERVAL_NANOS = Duration.ofMinutes(1).toNanos();

    /** A quicker read is not worth the queries that it takes to avoid it. */
    private static final long SLOW_READ_NANOS = Duration.ofMillis(5).toNanos();

    /** Reads the events after a {@code seq}, except the blocked ones. */
    public interface Query {
        List<EventRow> after(long seq) throws SQLException;
    }

    private final ShardRows rows;
    private final SettledSeq settled;
    private final LongSupplier nanoTime;

    /** The unpublished rows up to this seq belong to {@link #skippedAggregates} or {@link #skippedTypes}. */
    private long skipped = ShardRows.START;

    private Set<AggregateKey> skippedAggregates = Set.of();
    private Set<String> skippedTypes = Set.of();
    private long nextFullRead;
    private long highestSent = ShardRows.START;

    /** Until then, the shard's previous owner may have sent higher numbers than {@link #highestSent}. */
    private boolean sawNewEvents;

    public BacklogReader(Statements sql, ShardRows rows, LongSupplier nanoTime) {
        this.rows = rows;
        this.settled = new SettledSeq(sql);
        this.nanoTime = nanoTime;
        this.nextFullRead = nanoTime.getAsLong();
    }

    /** Returns the next events, in order. The query must omit exactly these aggregates and types. */
    public List<EventRow> read(Set<AggregateKey> blocked, Set<String> blockedTypes, Query query) throws SQLException {
        if (blocked.isEmpty() && blockedTypes.isEmpty()) {
            reset();
            return query.after(ShardRows.START);
        }
        boolean stillBlocked = blocked.containsAll(skippedAggregates) && blockedTypes.containsAll(skippedTypes);
        if (!stillBlocked || nanoTime.getAsLong() - nextFullRead >= 0) {
            reset();
        }
        long limit = settled.check();
        List<EventRow> events = skipped == ShardRows.START ? readAll(query) : readRest(query);
        skipped = events.isEmpty() ? limit : Math.min(limit, events.get(0).seq() - 1);
        skippedAggregates = new HashSet<>(blocked);
        skippedTypes = Set.copyOf(blockedTypes);
        return events;
    }

    /** Notes the events that are about to be published. */
    public void sending(List<EventRow> events) {
        events.forEach(event -> highestSent = Math.max(highestSent, event.seq()));
    }

    /** Makes the next read a full one. Call it after making earlier rows publishable. */
    public void reset() {
        skipped = ShardRows.START;
    }

    /** An event that is not newer than all those sent may be the end of a replay, whose beginning is among the skipped rows. */
    private List<EventRow> readRest(Query query) throws SQLException {
        List<EventRow> events = query.after(skipped);
        boolean allNew = events.isEmpty() || (sawNewEvents && events.get(0).seq() > highestSent);
        sawNewEvents |= !events.isEmpty();
        return allNew ? events : readAll(query);
    }

    private List<EventRow> readAll(Query query) throws SQLException {
        long begin = nanoTime.getAsLong();
        List<EventRow> events = query.after(ShardRows.START);
        long took = nanoTime.getAsLong() - begin;
        nextFullRead = begin;
        if (took >= SLOW_READ_NANOS) {
            nextFullRead += Math.min(took * INTERVAL_FACTOR, MAX_INTERVAL_NANOS);
            settled.propose(rows.newest());
        }
        return events;
    }
}
