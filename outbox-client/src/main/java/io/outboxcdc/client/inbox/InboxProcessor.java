package io.outboxcdc.client.inbox;

import io.outboxcdc.client.internal.Admission;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;

/**
 * Handles the messages stored in {@code inbox_message}, each key's queue (lane) in {@code seq} order. One transaction
 * can cover several lanes, and a lane has one processor at a time across all instances. Thread-safe.
 */
final class InboxProcessor {

    /** While new messages keep the workers busy, a query that found no retries is repeated only after this time. */
    private static final long RETRY_QUERY_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private static final int MAX_MESSAGES = 500;

    private final InboxContext context;
    private final Admission admission;
    private final BatchTransaction batches;

    private final LaneScheduler newLanes;
    private final LaneScheduler failedLanes;

    /** The failure searches that a database outage interrupted, to be resumed in a later round. */
    private final Queue<FailureSearch> searches = new ConcurrentLinkedQueue<>();

    private volatile long nextRetryQuery = System.nanoTime();

    private InboxProcessor(InboxContext context, DeadLetterSink deadLetterSink, int maxMessages, Admission admission) {
        this.context = context;
        this.admission = admission;
        this.batches = new BatchTransaction(context, new LaneLocks(context.inbox()), deadLetterSink, maxMessages == 1);
        DueLanes due = new DueLanes(context, maxMessages == 1);
        this.newLanes = new LaneScheduler(due::findNew, maxMessages, admission::accepts, System::nanoTime);
        this.failedLanes = new LaneScheduler(due::findFailed, maxMessages, admission::accepts, System::nanoTime);
    }

    static InboxProcessor batching(InboxContext context, DeadLetterSink deadLetterSink) {
        return new InboxProcessor(context, deadLetterSink, MAX_MESSAGES, Admission.ALWAYS);
    }

    /** Uses a transaction per message, for handlers with transaction-scoped state, such as a JPA persistence context. */
    static InboxProcessor oneByOne(InboxContext context) {
        return new InboxProcessor(
                context, DeadLetterSink.NONE, 1, context.handler() instanceof Admission own ? own : Admission.ALWAYS);
    }

    /**
     * Handles one batch of new messages and one of retries. The batches are separate, so that a few slowly failing
     * handlers cannot starve the other keys.
     *
     * @return whether any message was due
     * @throws SQLException if the database is unavailable
     */
    boolean round() throws SQLException {
        FailureSearch suspended = searches.poll();
        if (suspended != null) {
            runBatch(suspended);
            return true;
        }
        boolean worked = runNext(newLanes);
        if (worked && System.nanoTime() - nextRetryQuery < 0) {
            return true;
        }
        nextRetryQuery = System.nanoTime() + RETRY_QUERY_PAUSE_NANOS;
        if (!runNext(failedLanes)) {
            return worked;
        }
        nextRetryQuery = System.nanoTime();
        return true;
    }

    private boolean runNext(LaneScheduler lanes) throws SQLException {
        List<LaneHead> heads = lanes.reserve();
        if (!heads.isEmpty()) {
            runBatch(new FailureSearch(lanes, heads));
        }
        return !heads.isEmpty();
    }

    /**
     * Runs a batch. After a handler failure, it rolls back and retries a shorter batch, until that succeeds or one
     * message is identified as the cause. An outage suspends the search instead of restarting it, because the message
     * itself may cause the outage each time.
     */
    private void runBatch(FailureSearch search) throws SQLException {
        Optional<Runnable> admitted = Optional.empty();
        boolean suspended = false;
        try {
            admitted = admission.admit(search.heads().get(0).partition());
            if (admitted.isPresent()) {
                narrowDown(search);
            }
            if (search.culprit() != null) {
                recordCulprit(search.culprit());
            }
        } catch (SQLException e) {
            suspended = search.isNarrowed();
            throw e;
        } finally {
            if (suspended) {
                searches.add(search);
            } else {
                search.scheduler().release(search.heads());
            }
            admitted.ifPresent(Runnable::run);
        }
    }

    private void narrowDown(FailureSearch search) throws SQLException {
        while (search.culprit() == null) {
            List<StoredMessage> tried = new ArrayList<>();
            try {
                batches.run(search, tried);
                return;
            } catch (HandlerFailure failure) {
                search.narrow(tried, failure);
                if (failure.isDisconnected()) {
                    context.counters().databaseTroubles.increment();
                }
            }
        }
    }

    private void recordCulprit(FailureSearch.Culprit culprit) throws SQLException {
        try (Transaction transaction = context.queue().begin()) {
            context.recordFailure(transaction.connection(), culprit.message(), culprit.reason());
            transaction.commit();
        }
    }
}
