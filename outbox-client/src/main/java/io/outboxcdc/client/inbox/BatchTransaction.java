package io.outboxcdc.client.inbox;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Future;

/** Removes stored messages and passes them to the handler, in one transaction. Thread-safe. */
final class BatchTransaction {
    private static final String SERIALIZATION_FAILURE = "40001";

    private final InboxContext context;
    private final MessageStore store;
    private final LaneLocks locks;
    private final DeadLetterSink deadLetterSink;
    private final boolean oneByOne;

    BatchTransaction(InboxContext context, DeadLetterSink deadLetterSink, boolean oneByOne) {
        this.context = context;
        this.store = context.store();
        this.locks = new LaneLocks(context.inbox());
        this.deadLetterSink = deadLetterSink;
        this.oneByOne = oneByOne;
    }

    /** Adds each message to {@code tried} before it is passed to the handler. */
    void run(FailureSearch search, List<StoredMessage> tried) throws SQLException, HandlerFailure {
        try (TransactionTraces traces = new TransactionTraces(context.handler());
                Transaction transaction = Transaction.begin(context.dataSource())) {
            List<StoredMessage> messages = acquire(transaction, search);
            if (messages.isEmpty()) {
                transaction.rollBack();
                search.lanes().missed();
                return;
            }
            List<StoredMessage> deadLetters = messages.stream()
                    .filter(stored -> context.retry().sendsDeadLetter(stored.attempts()))
                    .toList();
            if (!deadLetters.isEmpty()) {
                sendDeadLetters(transaction, deadLetters);
                return;
            }
            if (!oneByOne) {
                store.remove(messages).then(transaction.commitGuard()).run(transaction.connection());
            }
            Attempt attempt = new Attempt(context);
            Connection handlersView = transaction.forHandlers(traces);
            // Handlers run last, so that any later failure can be attributed to them.
            long begin = System.nanoTime();
            for (StoredMessage stored : messages) {
                tried.add(stored);
                attempt.run(transaction.connection(), handlersView, stored.message(), traces);
            }
            long nanos = System.nanoTime() - begin;
            attempt.commit(transaction, traces);
            search.lanes().ended(messages.size(), nanos);
        }
        context.counters().handled.add(tried.size());
    }

    private List<StoredMessage> acquire(Transaction transaction, FailureSearch search) throws SQLException {
        try {
            return oneByOne ? takeHead(transaction, search) : lockBatch(transaction.connection(), search);
        } catch (SQLException e) {
            // Above READ COMMITTED, this is how PostgreSQL reports that another instance was faster.
            if (SERIALIZATION_FAILURE.equals(e.getSQLState())) {
                return List.of();
            }
            throw e;
        }
    }

    /** Locks, reads and removes the message in one round trip. A narrowed search has touched it itself. */
    private List<StoredMessage> takeHead(Transaction transaction, FailureSearch search) throws SQLException {
        List<StoredMessage> taken = new ArrayList<>();
        locks.take(search.heads().get(0), search.isNarrowed(), taken)
                .then(transaction.commitGuard())
                .run(transaction.connection());
        return taken;
    }

    private List<StoredMessage> lockBatch(Connection connection, FailureSearch search) throws SQLException {
        List<UUID> locked = new ArrayList<>();
        locks.lock(search.heads(), locked).run(connection);
        return locked.isEmpty()
                ? List.of()
                : withoutBlocked(
                        store.first(connection, locked, Math.max(1, search.limit() / locked.size()), search.end()));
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
        List<StoredMessage> sent = new ArrayList<>();
        for (int i = 0; i < results.size(); i++) {
            try {
                results.get(i).get();
                sent.add(deadLetters.get(i));
            } catch (Exception e) {
                context.recordFailure(transaction.connection(), deadLetters.get(i), e);
            }
        }
        store.remove(sent).run(transaction.connection());
        transaction.commit();
        context.counters().deadLetters.add(sent.size());
    }
}
