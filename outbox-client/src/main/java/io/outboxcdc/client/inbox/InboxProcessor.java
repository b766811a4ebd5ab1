package io.outboxcdc.client.inbox;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * Handles the messages stored in {@code inbox_message}, each key's queue (lane) in {@code seq} order. One transaction
 * can cover several lanes, and a lane has one processor at a time across all instances. Thread-safe.
 */
final class InboxProcessor {

    /** While new messages keep the workers busy, a query that found no retries is repeated only after this time. */
    private static final long RETRY_QUERY_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final InboxContext context;
    private final MessageStore store;
    private final DeadLetterSink deadLetterSink;

    private final LaneScheduler newLanes;
    private final LaneScheduler failedLanes;

    /** The failure searches that a database outage interrupted, to be resumed in a later round. */
    private final Queue<FailureSearch> searches = new ConcurrentLinkedQueue<>();

    private volatile long nextRetryQuery = System.nanoTime();

    InboxProcessor(InboxContext context, DeadLetterSink deadLetterSink) {
        this.context = context;
        this.store = context.store();
        this.deadLetterSink = deadLetterSink;
        DueLanes due = new DueLanes(context.inbox(), context.retry());
        this.newLanes = new LaneScheduler(due::lockNew);
        this.failedLanes = new LaneScheduler((connection, after, limit) -> due.lockFailed(connection, limit));
    }

    /** For handlers with transaction-scoped state, such as a JPA persistence context. Call it before the first round. */
    void limitToOneMessagePerTransaction() {
        newLanes.limitTo(1);
        failedLanes.limitTo(1);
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
            return runBatch(suspended);
        }
        boolean worked = runBatch(new FailureSearch(newLanes));
        if (worked && System.nanoTime() - nextRetryQuery < 0) {
            return true;
        }
        nextRetryQuery = System.nanoTime() + RETRY_QUERY_PAUSE_NANOS;
        if (!runBatch(new FailureSearch(failedLanes))) {
            return worked;
        }
        nextRetryQuery = System.nanoTime();
        return true;
    }

    /**
     * Runs a batch. After a handler failure, it rolls back and retries a shorter batch, until that succeeds or one
     * message is identified as the cause. An outage suspends the search instead of restarting it, because the message
     * itself may cause the outage each time.
     */
    private boolean runBatch(FailureSearch search) throws SQLException {
        try {
            while (search.culprit() == null) {
                List<StoredMessage> tried = new ArrayList<>();
                try {
                    return handleBatch(search, tried) || search.isNarrowed();
                } catch (HandlerFailure failure) {
                    search.narrow(tried, failure);
                    if (failure.isDisconnected()) {
                        context.counters().databaseTroubles.increment();
                    }
                }
            }
            recordCulprit(search.culprit());
            return true;
        } catch (SQLException e) {
            if (search.isNarrowed()) {
                searches.add(search);
            }
            throw e;
        }
    }

    private void recordCulprit(FailureSearch.Culprit culprit) throws SQLException {
        try (Transaction transaction = Transaction.begin(context.dataSource())) {
            recordFailure(transaction.connection(), culprit.message(), culprit.reason());
            transaction.commit();
        }
    }

    private void recordFailure(Connection connection, StoredMessage stored, Throwable reason) throws SQLException {
        if (store.fail(connection, stored, reason)) {
            context.failed(stored.message(), stored.attempts() + 1, reason);
        }
    }

    /** @param tried receives each message before it is passed to the handler */
    private boolean handleBatch(FailureSearch search, List<StoredMessage> tried) throws SQLException, HandlerFailure {
        LaneScheduler lanes = search.lanes();
        LaneScheduler.BatchBounds bounds = search.bounds();
        Attempt attempt = new Attempt(context);
        try (Transaction transaction = Transaction.begin(context.dataSource())) {
            Connection connection = transaction.connection();
            List<UUID> locked = lanes.lock(connection, bounds);
            List<StoredMessage> messages = locked.isEmpty()
                    ? List.of()
                    : withoutBlocked(
                            store.first(connection, locked, Math.max(1, bounds.limit() / locked.size()), search.end()));
            if (messages.isEmpty()) {
                transaction.rollBack();
                return false;
            }
            List<StoredMessage> deadLetters = messages.stream()
                    .filter(stored -> context.retry().sendsDeadLetter(stored.attempts()))
                    .toList();
            if (!deadLetters.isEmpty()) {
                sendDeadLetters(transaction, deadLetters);
                return true;
            }
            store.remove(messages.stream().map(StoredMessage::seq).toList())
                    .then(transaction.commitGuard())
                    .run(connection);
            Connection handlersView = transaction.forHandlers();
            // Handlers run last, so that any later failure can be attributed to them.
            long begin = System.nanoTime();
            for (StoredMessage stored : messages) {
                tried.add(stored);
                attempt.run(connection, handlersView, stored.message());
            }
            long nanos = System.nanoTime() - begin;
            attempt.commit(transaction);
            lanes.ended(messages.size(), nanos);
        }
        context.counters().handled.add(tried.size());
        return true;
    }

    /** Omits messages that are not due, and all later messages of their lanes. */
    private static List<StoredMessage> withoutBlocked(List<StoredMessage> read) {
        Set<UUID> blocked = new HashSet<>();
        List<StoredMessage> free = new ArrayList<>(read.size());
        for (StoredMessage stored : read) {
            if (!stored.due()) {
                blocked.add(stored.lane());
            }
            if (!blocked.contains(stored.lane())) {
                free.add(stored);
            }
        }
        return free;
    }

    /**
     * Runs in a transaction without handlers, because their failure, even at commit, would duplicate the dead letters.
     */
    private void sendDeadLetters(Transaction transaction, List<StoredMessage> deadLetters) throws SQLException {
        List<Future<?>> results = new ArrayList<>();
        for (StoredMessage letter : deadLetters) {
            Future<?> result = deadLetterSink.send(letter.message(), letter.attempts());
            results.add(result);
            if (result.isDone()) {
                // The send probably blocked and then failed. Each further one would block the worker just as long.
                break;
            }
        }
        List<Long> sent = new ArrayList<>();
        for (int i = 0; i < results.size(); i++) {
            try {
                results.get(i).get();
                sent.add(deadLetters.get(i).seq());
            } catch (Exception e) {
                recordFailure(transaction.connection(), deadLetters.get(i), e);
            }
        }
        store.remove(sent).run(transaction.connection());
        transaction.commit();
        context.counters().deadLetters.add(sent.size());
    }
}
