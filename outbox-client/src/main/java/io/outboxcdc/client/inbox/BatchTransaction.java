package io.outboxcdc.client.inbox;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Future;

/**
 * Deletes a batch of stored messages and passes them to the handler, in one transaction. The messages come from lanes: a lane is the
 * queue of one topic and key, and its head is its first message. If some have used up their attempts, the transaction only sends those
 * as dead letters, and leaves the others for a later run. Thread-safe, as each worker passes its own arguments.
 *
 * @param oneByOne whether a batch is a single message. {@link InboxReceiver#of} refuses a dead-letter topic in this mode
 */
record BatchTransaction(InboxContext context, LaneLocks locks, DeadLetterSink deadLetterSink, boolean oneByOne) {
    private static final String SERIALIZATION_FAILURE = "40001";

    /**
     * @param search names the batch's lanes and size, also on the first try. After a failure the caller narrows it, and calls again
     * @param tried receives each message before the handler does, so that the caller can attribute a failure
     */
    void run(FailureSearch search, List<StoredMessage> tried) throws SQLException, HandlerFailure {
        try (TransactionTraces traces = new TransactionTraces(context.handler());
                Transaction transaction = Transaction.begin(context.dataSource())) {
            List<StoredMessage> messages = acquire(transaction, search);
            if (messages.isEmpty()) {
                transaction.rollBack();
                search.scheduler().recordContention();
                return;
            }
            // A single message was deleted as it was read. A batch is only locked so far, as it may hold dead letters.
            if (!oneByOne) {
                List<StoredMessage> deadLetters = messages.stream()
                        .filter(stored -> context.retry().sendsDeadLetter(stored.attempts()))
                        .toList();
                if (!deadLetters.isEmpty()) {
                    sendDeadLetters(transaction, deadLetters);
                    return;
                }
                context.store().remove(messages).then(transaction.commitGuard()).run(transaction.connection());
            }
            // In both modes the messages are now deleted, and the commit guard keeps a handler's SQL from committing.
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
            search.scheduler().recordDuration(messages.size(), nanos);
        }
        context.counters().handled.add(tried.size());
    }

    private List<StoredMessage> acquire(Transaction transaction, FailureSearch search) throws SQLException {
        try {
            return oneByOne ? deleteHead(transaction, search) : lockBatch(transaction.connection(), search);
        } catch (SQLException e) {
            // Above READ COMMITTED, this is how PostgreSQL reports that another instance was faster.
            if (SERIALIZATION_FAILURE.equals(e.getSQLState())) {
                return List.of();
            }
            throw e;
        }
    }

    /** Locks, reads and deletes the single message, and guards the commit, in one round trip. */
    private List<StoredMessage> deleteHead(Transaction transaction, FailureSearch search) throws SQLException {
        List<StoredMessage> taken = new ArrayList<>();
        // A failed attempt is first rolled back, and then recorded. Skip a message whose last lock was rolled back, as
        // another instance may be between those steps. A narrowed search is a retry after this worker's own rollback.
        boolean evenAfterRollback = search.isNarrowed();
        locks.take(search.heads().get(0), evenAfterRollback, taken)
                .then(transaction.commitGuard())
                .run(transaction.connection());
        return taken;
    }

    private List<StoredMessage> lockBatch(Connection connection, FailureSearch search) throws SQLException {
        List<UUID> locked = new ArrayList<>();
        locks.lock(search.heads(), locked).run(connection);
        if (locked.isEmpty()) {
            return List.of();
        }
        int perLane = Math.max(1, search.limit() / locked.size());
        return withoutBlocked(context.store().first(connection, locked, perLane, search.endSeq()));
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

    /** Runs in a transaction without handlers, because their failure, even at commit, would duplicate the dead letters. */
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
        context.store().remove(sent).run(transaction.connection());
        for (StoredMessage letter : sent) {
            context.inbox().release(transaction.connection(), letter.message());
        }
        transaction.commit();
        context.counters().deadLetters.add(sent.size());
    }
}
