package io.outboxcdc.client.inbox;

import org.apache.kafka.common.TopicPartition;

import java.sql.SQLException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * Hands out due lanes round-robin to the threads of one instance, which share each search. It sizes a batch by the duration of
 * the previous one. Thread-safe.
 */
final class LaneScheduler {
    private static final int MAX_LANES = 100;
    private static final int MIN_PAGE = 16;
    private static final int MAX_PAGE = 256;

    /** The target duration of one batch's handlers. A single handler can exceed it. */
    private static final long TARGET_BATCH_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    /** A query for due lanes counts as slow above this. It can take seconds when very many keys await a retry. */
    private static final long SLOW_QUERY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private static final int SLOW_QUERY_PAUSE_FACTOR = 4;

    /** Finds lanes that are due. */
    @FunctionalInterface
    interface Lanes {
        Page find(Query query) throws SQLException;
    }

    /** Asks for heads other than the {@code reserved} ones, given by their {@code seq}, and those of {@code suspended} partitions. */
    record Query(UUID after, int limit, Set<Long> reserved, Set<TopicPartition> suspended) {}

    /** The result of a query, and its duration without the wait for a connection. */
    record Page(List<LaneHead> heads, long nanos) {}

    private final Lanes lanes;
    private final int maxMessages;
    private final Predicate<TopicPartition> accepted;
    private final LongSupplier nanoTime;
    private final Queue<LaneHead> found = new ArrayDeque<>();
    private final Set<Long> reserved = ConcurrentHashMap.newKeySet();
    private final Set<TopicPartition> suspended = new HashSet<>();
    private final AtomicLong queries = new AtomicLong();

    /** Small while handlers are slow, which leaves lanes for the other workers. */
    private volatile int batchSize = 1;

    private volatile boolean contended;
    private int pageSize = MAX_PAGE;
    private boolean pageWasFull;
    private UUID lastLane = DueLanes.BEFORE_ALL;

    /** The earliest time of the next query. Pausing after a slow, empty one leaves time for other work. */
    private long nextQuery;

    LaneScheduler(Lanes lanes, int maxMessages, Predicate<TopicPartition> accepted, LongSupplier nanoTime) {
        this.lanes = lanes;
        this.maxMessages = maxMessages;
        this.accepted = accepted;
        this.nanoTime = nanoTime;
        this.nextQuery = nanoTime.getAsLong();
    }

    /** The maximum number of messages in the next batch. */
    int batchSize() {
        return batchSize;
    }

    /** Returns the heads for one batch, or none. No other thread gets their lanes before {@link #release}, even after a rollback. */
    List<LaneHead> reserve() throws SQLException {
        long queriesAtArrival = queries.get();
        synchronized (this) {
            List<LaneHead> heads = reserveFound();
            // A query that began while this thread waited has answered for it too.
            while (heads.isEmpty()
                    && (pageWasFull || queries.get() == queriesAtArrival)
                    && nanoTime.getAsLong() - nextQuery >= 0) {
                search();
                heads = reserveFound();
            }
            return heads;
        }
    }

    void release(List<LaneHead> heads) {
        heads.forEach(head -> reserved.remove(head.seq()));
    }

    /** Reports that another instance was faster. The next page is smaller and starts elsewhere, so that they do not keep colliding. */
    void recordContention() {
        contended = true;
    }

    /** Records a finished batch, which determines the size of the next one. */
    void recordDuration(int messages, long nanos) {
        long each = Math.max(1, nanos / messages);
        batchSize = (int) Math.max(1, Math.min(maxMessages, TARGET_BATCH_NANOS / each));
    }

    private List<LaneHead> reserveFound() {
        List<LaneHead> heads = new ArrayList<>();
        while (heads.size() < Math.min(MAX_LANES, batchSize) && !found.isEmpty()) {
            LaneHead head = found.remove();
            if (!accepted.test(head.partition())) {
                suspended.add(head.partition());
            } else if (reserved.add(head.seq())) {
                heads.add(head);
            }
        }
        return heads;
    }

    private void search() throws SQLException {
        queries.incrementAndGet();
        suspended.removeIf(accepted);
        pageSize = contended ? Math.max(MIN_PAGE, pageSize / 2) : Math.min(MAX_PAGE, pageSize * 2);
        UUID after = contended ? UUID.randomUUID() : lastLane;
        contended = false;
        pageWasFull = false;
        Page page = lanes.find(new Query(after, pageSize, Set.copyOf(reserved), Set.copyOf(suspended)));
        found.addAll(page.heads());
        pageWasFull = page.heads().size() == pageSize;
        lastLane = pageWasFull ? page.heads().get(pageSize - 1).lane() : DueLanes.BEFORE_ALL;
        if (found.isEmpty() && page.nanos() > SLOW_QUERY_NANOS) {
            nextQuery = nanoTime.getAsLong() + SLOW_QUERY_PAUSE_FACTOR * page.nanos();
        }
    }
}
