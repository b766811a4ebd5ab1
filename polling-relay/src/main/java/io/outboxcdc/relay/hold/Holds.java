package io.outboxcdc.relay.hold;

import io.outboxcdc.relay.core.AggregateKey;
import io.outboxcdc.relay.core.BatchNote;
import io.outboxcdc.relay.core.EventRow;
import io.outboxcdc.relay.core.Letter;
import io.outboxcdc.relay.database.Lease;
import io.outboxcdc.relay.database.ShardRows;
import io.outboxcdc.relay.database.Statements;
import io.outboxcdc.sql.internal.task.store.Home;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

import static io.outboxcdc.sql.internal.task.store.SupportingTable.HELD;

/**
 * A shard's queues in {@code outbox_held}. A queue contains a key's dead letters and their followers, the later events
 * that wait for them. While a key has a queue, all its rows pass through it. A waiting row is parked outside the polled
 * index, with {@code published_at = 'infinity'}.
 *
 * <p>A crash needs no cleanup. A follower's entry is deleted in the transaction that marks it as published, so an
 * unpublished follower is parked again at its old position. A dead letter's entry is stored before Kafka commits; if
 * that commit fails, the row is read again and treated as a redrive. Not thread-safe.
 */
public final class Holds {

    private static final int KEYS_PER_RELEASE = 500;

    /** Reads as many of these events as fit into a batch, in the given order. */
    public interface Reader {
        List<EventRow> read(List<String> ids) throws SQLException;
    }

    private final Statements sql;
    private final Lease lease;
    private final int shards;
    private final int limit;

    /** Digests of the keys that may have followers to release, longest waiting first. */
    private final Set<String> due = new LinkedHashSet<>();

    /** False only if the shard has no entries. Polls then run no statement of this class. */
    private boolean inUse;

    public Holds(Statements sql, Lease lease, int shards, int limit) {
        this.sql = sql;
        this.lease = lease;
        this.shards = shards;
        this.limit = limit;
    }

    /** Resumes the queues of the shard's previous owner. */
    public void resume() throws SQLException {
        // A bitmap scan would read a whole queue to find its first entries.
        sql.run("SET enable_bitmapscan = off");
        inUse = sql.exists(HoldSql.ANY_OF_SHARD, shards, lease.shard());
        if (inUse) {
            due.addAll(sql.run(HoldSql.KEYS_WITH_FOLLOWERS, shards, lease.shard()));
        }
    }

    /** Queues the rows whose key has a queue, and returns the others. */
    public List<EventRow> admit(List<EventRow> rows) throws SQLException {
        inUse = inUse && sql.exists(HoldSql.ANY);
        if (!inUse) {
            return rows;
        }
        // Read the operator's decisions after the rows, because a redrive under a new id commits its decision and its
        // row together.
        while (sql.exists(HoldSql.DECIDED, shards, lease.shard())) {
            due.addAll(sql.fenced(lease, () -> sql.run(HoldSql.DECIDE, shards, lease.shard())));
        }
        if (rows.isEmpty()) {
            return rows;
        }
        Set<String> free = Set.copyOf(sql.run(HoldSql.FREE, ids(rows), seqs(rows)));
        List<EventRow> held =
                rows.stream().filter(row -> !free.contains(row.id())).toList();
        if (!held.isEmpty()) {
            due.addAll(sql.fenced(lease, () -> sql.run(HoldSql.PARK, ids(held), seqs(held))));
        }
        return rows.stream().filter(row -> free.contains(row.id())).toList();
    }

    /** Whether {@link #release} may return more events. */
    public boolean isReleasing() {
        return !due.isEmpty();
    }

    /** Unparks the next followers, and returns them in order. A blocked aggregate becomes due again when its failed row is read. */
    public List<EventRow> release(Set<AggregateKey> blocked, int mostRows, Reader reader) throws SQLException {
        if (due.isEmpty()) {
            return List.of();
        }
        List<String> keys = due.stream().limit(KEYS_PER_RELEASE).toList();
        List<String> ready = sql.run(
                HoldSql.READY,
                array(keys),
                mostRows,
                AggregateKey.parts(blocked, AggregateKey::type),
                AggregateKey.parts(blocked, AggregateKey::id),
                mostRows,
                mostRows);
        if (ready.size() < mostRows) {
            keys.forEach(due::remove);
        }
        if (ready.isEmpty()) {
            return List.of();
        }
        for (String key : sql.run(HoldSql.KEYS, array(ready))) {
            due.remove(key);
            due.add(key);
        }
        return sql.fenced(lease, () -> {
            List<String> unparked = new ArrayList<>(sql.run(HoldSql.DROP_ORPHANS, array(ready)));
            List<EventRow> rows = reader.read(sql.run(HoldSql.IDS, array(ready)));
            rows.forEach(row -> unparked.add(row.id()));
            sql.run(HoldSql.UNPARK, array(unparked));
            return rows;
        });
    }

    /** Stores the holds of dead letters that are about to be published. Call it inside {@link Statements#fenced}. */
    public void hold(List<Letter> letters) throws SQLException {
        List<Letter> holding =
                letters.stream().filter(letter -> letter.holds().isPresent()).toList();
        List<EventRow> rows = holding.stream().map(Letter::row).toList();
        inUse = true;
        List<String> newKeys = sql.run(
                HoldSql.HOLD,
                ids(rows),
                seqs(rows),
                holding.stream().map(Letter::reason).toArray(String[]::new),
                holding.stream().map(Letter::lacksType).toArray(Boolean[]::new));
        if (!newKeys.isEmpty()) {
            // The limit applies to all shards together, so they check it one at a time.
            sql.run(
                    "SELECT pg_advisory_xact_lock(hashtext(?))",
                    Home.own(sql.table()).sql(HELD));
            if (sql.exists(HoldSql.OVER_LIMIT, limit)) {
                throw new HoldLimitException(rows.get(0).id(), limit);
            }
        }
    }

    /** Like {@link ShardRows#mark}, and removes the batch's followers from their queues. */
    public int mark(ShardRows rows, BatchNote note) throws SQLException {
        if (!inUse) {
            return rows.mark(note);
        }
        return sql.fenced(lease, () -> {
            List<String> ids = rows.unmarked(note);
            int marked = rows.mark(note);
            if (marked > 0) {
                sql.run(HoldSql.DROP_PUBLISHED, array(ids));
            }
            return marked;
        });
    }

    private static Object ids(List<EventRow> rows) {
        return rows.stream().map(EventRow::id).toArray(String[]::new);
    }

    private static Object seqs(List<EventRow> rows) {
        return rows.stream().mapToLong(EventRow::seq).toArray();
    }

    private static Object array(List<String> values) {
        return values.toArray(String[]::new);
    }
}
