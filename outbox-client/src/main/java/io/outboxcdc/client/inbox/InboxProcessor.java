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
import java.util.function.BooleanSupplier;
import javax.sql.DataSource;

/**
 * Works on the messages that wait in {@code inbox_message}: those of a lane by rising seq, those of several lanes together
 * in one transaction. A lane is worked on by one processor at a time, in whatever process. Thread-safe.
 */
final class InboxProcessor {

    private final DataSource dataSource;
    private final String consumer;
    private final MessageStore store;
    private final RetryPolicy retry;
    private final MessageHandler handler;
    private final BooleanSupplier isBrokenOff;
    private final Outlet outlet;
    private final Counters counters;
    private final LaneScheduler newLanes;
    private final LaneScheduler failedLanes;

    /** Those during which the database went away. */
    private final Queue<Search> searches = new ConcurrentLinkedQueue<>();

    InboxProcessor(
            DataSource dataSource,
            String consumer,
            MessageStore store,
            RetryPolicy retry,
            MessageHandler handler,
            Outlet outlet,
            Counters counters,
            BooleanSupplier isBrokenOff) {
        this.dataSource = dataSource;
        this.consumer = consumer;
        this.store = store;
        this.retry = retry;
        this.handler = handler;
        this.isBrokenOff = isBrokenOff;
        this.outlet = outlet;
        this.counters = counters;
        DueLanes due = new DueLanes(consumer, retry, store.table());
        this.newLanes = new LaneScheduler(due::lockNew);
        this.failedLanes = new LaneScheduler((connection, after, most) -> due.lockFailed(connection, most));
    }

    /** For handlers with transaction-scoped state, such as a JPA persistence context. Call it before the first round. */
    void limitToOneMessagePerTransaction() {
        newLanes.limitTo(1);
        failedLanes.limitTo(1);
    }

    /**
     * Works on what is due. Lanes that have failed have turns apart, else a few whose handlers fail slowly would take the time of
     * all others.
     *
     * @return whether there was anything
     * @throws SQLException when the database does not serve
     */
    boolean round() throws SQLException {
        Search cutShort = searches.poll();
        if (cutShort != null) {
            return end(cutShort);
        }
        boolean worked = end(new Search(newLanes));
        return end(new Search(failedLanes)) || worked;
    }

    /**
     * When a handler throws, all is rolled back; then what came before that message is done. It is blamed when nothing else can
     * be. The database may go away with it: begun anew each time, the search would never come to its end.
     */
    private boolean end(Search search) throws SQLException {
        try {
            while (search.blamed() == null) {
                List<StoredMessage> tried = new ArrayList<>();
                try {
                    return workTogether(search, tried) || search.isNarrowed();
                } catch (HandlerFailure failure) {
                    search.narrow(tried, failure);
                    if (failure.isSessionOver()) {
                        counters.databaseTroubles.increment();
                    }
                }
            }
            noteBlamed(search.blamed());
            return true;
        } catch (SQLException e) {
            if (search.isNarrowed()) {
                searches.add(search);
            }
            throw e;
        }
    }

    private void noteBlamed(Search.Blamed blamed) throws SQLException {
        try (Transaction transaction = Transaction.begin(dataSource)) {
            note(transaction.connection(), blamed.message(), blamed.reason());
            transaction.commit();
        }
    }

    private void note(Connection connection, StoredMessage stored, Throwable reason) throws SQLException {
        int attempts = stored.attempts() + 1;
        if (store.fail(connection, stored, reason)) {
            RetryPolicy policy = retry.forFailure(reason);
            counters.failed(policy, attempts);
            Failures.log(consumer, stored.message(), attempts, reason, policy.consequence(attempts));
        }
    }

    /** @param tried is given the messages in the order in which they are worked on */
    private boolean workTogether(Search search, List<StoredMessage> tried) throws SQLException, HandlerFailure {
        LaneScheduler lanes = search.lanes();
        LaneScheduler.Turn turn = search.turn();
        Attempt attempt = new Attempt(handler, isBrokenOff);
        try (Transaction transaction = Transaction.begin(dataSource)) {
            Connection connection = transaction.connection();
            List<UUID> locked = lanes.lock(connection, turn);
            List<StoredMessage> messages = locked.isEmpty()
                    ? List.of()
                    : withoutBlocked(
                            store.first(connection, locked, Math.max(1, turn.most() / locked.size()), search.end()));
            if (messages.isEmpty()) {
                transaction.rollBack();
                return false;
            }
            List<StoredMessage> letters = messages.stream()
                    .filter(stored -> retry.gives(stored.attempts()))
                    .toList();
            if (!letters.isEmpty()) {
                giveUp(transaction, letters);
                return true;
            }
            store.remove(connection, messages.stream().map(StoredMessage::seq).toList());
            Connection handlersView = transaction.forHandlers();
            // Last, so that whatever fails from here on is a handler's doing.
            long begin = System.nanoTime();
            for (StoredMessage stored : messages) {
                tried.add(stored);
                attempt.run(connection, handlersView, stored.message());
            }
            long nanos = System.nanoTime() - begin;
            attempt.commit(transaction);
            lanes.ended(locked.get(locked.size() - 1), messages.size(), nanos);
        }
        counters.handled.add(tried.size());
        return true;
    }

    /** A message that is not due holds back those behind it. */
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

    /** In a transaction without handlers: one that failed, be it at the commit, would have the letters sent again. */
    private void giveUp(Transaction transaction, List<StoredMessage> letters) throws SQLException {
        List<Future<?>> sendings = new ArrayList<>();
        for (StoredMessage letter : letters) {
            Future<?> sending = outlet.send(letter.message(), letter.attempts());
            sendings.add(sending);
            if (sending.isDone()) {
                // Most likely refused, after a while; the next one would hold up the others as long.
                break;
            }
        }
        List<Long> sent = new ArrayList<>();
        for (int i = 0; i < sendings.size(); i++) {
            try {
                sendings.get(i).get();
                sent.add(letters.get(i).seq());
            } catch (Exception e) {
                note(transaction.connection(), letters.get(i), e);
            }
        }
        store.remove(transaction.connection(), sent);
        transaction.commit();
        counters.deadLetters.add(sent.size());
    }
}
