package io.outboxcdc.client.inbox;

import org.jspecify.annotations.Nullable;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;

/**
 * Claims and handles the messages of one poll in one transaction. If a handler throws, it rolls back and uses one
 * transaction per message, so that only the failing message and later ones with its key are stored for a retry.
 *
 * <p>It claims before it checks which keys have stored messages. The claim waits for any other group member that is
 * still storing the same message, so the check then sees that message.
 */
final class Intake {

    /**
     * The most messages whose claim and lane lookup share a round trip. The driver reads only after it has sent everything, so
     * with more, the lookup's parameters and the claim's result could fill both socket buffers and deadlock.
     */
    private static final int MAX_PIPELINED_MESSAGES = 500;

    private final InboxContext context;
    private final Claims claims;
    private final MessageStore store;
    private final Attempt attempt;
    private final boolean storeFirst;
    private final Counters counters;

    /** The failure of a batch that is still being retried message by message. It is kept across a database outage. */
    private @Nullable HandlerFailure batchFailure;

    private @Nullable UnstoredFailure unstored;

    /** The message during which {@link #takeOne} last lost its connection. */
    private @Nullable Claim disconnected;

    /**
     * A handler failure that an outage kept from being stored. The handler is not rerun, since it may have caused the
     * outage.
     */
    private record UnstoredFailure(Claim claim, HandlerFailure failure) {

        boolean isOf(InboxMessage message) {
            return Claim.of(message).equals(claim);
        }
    }

    Intake(InboxContext context, Claims claims, boolean storeFirst) {
        this.context = context;
        this.claims = claims;
        this.store = context.store();
        this.attempt = new Attempt(context);
        this.storeFirst = storeFirst;
        this.counters = context.counters();
    }

    /**
     * Handles each message, stores it, or skips it as a duplicate, and commits. Stops after a message whose handler was
     * interrupted.
     *
     * @return whether any message was stored
     * @throws SQLException if the database is unavailable; call again with the same messages
     * @throws ShutdownException if the consumer is shutting down; some messages remain unclaimed
     */
    boolean take(List<InboxMessage> messages) throws SQLException {
        try {
            return takeStorable(messages);
        } catch (SQLException e) {
            if (!StorableIds.isUntranslatable(e)) {
                throw e;
            }
            return takeStorable(StorableIds.in(context.dataSource(), messages));
        }
    }

    /** As {@link #take}, but a failing handler is not run again to find out which message failed. */
    void takeOne(InboxMessage message) throws SQLException {
        try {
            takeReconnecting(message);
        } catch (SQLException e) {
            if (!StorableIds.isUntranslatable(e)) {
                throw e;
            }
            takeReconnecting(
                    StorableIds.in(context.dataSource(), List.of(message)).get(0));
        }
    }

    /**
     * Retries a message that lost its connection. The first lost connection counts as an outage. The second counts as an attempt,
     * since the message may cause it.
     */
    private void takeReconnecting(InboxMessage message) throws SQLException {
        if ((disconnected == null || !disconnected.equals(Claim.of(message)))
                && (unstored == null || !unstored.isOf(message))) {
            try {
                takeBatch(List.of(message));
                return;
            } catch (HandlerFailure failure) {
                if (!failure.isDisconnected() || wasInterrupted()) {
                    storeFailed(message, failure);
                    return;
                }
                disconnected = Claim.of(message);
                counters.databaseTroubles.increment();
            }
        }
        takeAlone(message);
    }

    private boolean takeStorable(List<InboxMessage> messages) throws SQLException {
        if (batchFailure != null) {
            return takeOneByOne(messages, batchFailure);
        }
        try {
            return takeBatch(messages);
        } catch (HandlerFailure failure) {
            batchFailure = failure;
            if (failure.isDisconnected()) {
                counters.databaseTroubles.increment();
            }
            return takeOneByOne(messages, failure);
        }
    }

    /**
     * Stops at a message whose handler was interrupted, and stores it. A rerun could hang with no further interrupt.
     */
    private boolean takeOneByOne(List<InboxMessage> messages, HandlerFailure failure) throws SQLException {
        InboxMessage interrupted = attempt.interrupted();
        boolean stored = false;
        for (InboxMessage message : messages) {
            if (message.equals(interrupted)) {
                storeFailed(message, failure);
                return true;
            }
            stored |= takeAlone(message);
            if (!Objects.equals(attempt.interrupted(), interrupted)) {
                return stored;
            }
        }
        batchFailure = null;
        return stored;
    }

    /**
     * Whether a handler was interrupted, which may be a request to stop this thread. Later messages may be unclaimed.
     */
    boolean wasInterrupted() {
        return attempt.interrupted() != null;
    }

    private boolean takeAlone(InboxMessage message) throws SQLException {
        UnstoredFailure before = unstored;
        if (before != null && before.isOf(message)) {
            storeFailed(message, before.failure());
            return true;
        }
        try {
            return takeBatch(List.of(message));
        } catch (HandlerFailure failure) {
            storeFailed(message, failure);
            return true;
        }
    }

    private void storeFailed(InboxMessage message, HandlerFailure failure) throws SQLException {
        unstored = new UnstoredFailure(Claim.of(message), failure);
        boolean claimed;
        try (Transaction transaction = Transaction.begin(context.dataSource())) {
            claimed = !claim(transaction.connection(), List.of(message), new RoundTrip())
                    .isEmpty();
            if (claimed) {
                store.storeFailed(transaction.connection(), message, failure.reason());
            }
            transaction.commit();
        }
        claims.committed(List.of(message));
        unstored = null;
        if (!claimed) {
            // The commit succeeded after all, or another consumer took the message.
            counters.repeats.increment();
            return;
        }
        counters.stored.increment();
        context.failed(message, 1, failure.reason());
    }

    private boolean takeBatch(List<InboxMessage> messages) throws SQLException, HandlerFailure {
        List<InboxMessage> toStore = new ArrayList<>();
        int handled;
        int fresh;
        try (TransactionTraces traces = new TransactionTraces(context.handler());
                Transaction transaction =
                        storeFirst ? context.queue().begin() : Transaction.begin(context.dataSource())) {
            Connection connection = transaction.connection();
            Set<UUID> held = new HashSet<>();
            List<InboxMessage> claimed = storeFirst
                    ? claim(connection, messages, new RoundTrip())
                    : claimForHandlers(transaction, messages, held);
            fresh = claimed.size();
            List<InboxMessage> toHandle = new ArrayList<>();
            for (InboxMessage message : claimed) {
                boolean waits = storeFirst || (!held.isEmpty() && held.contains(message.lane()));
                (waits ? toStore : toHandle).add(message);
            }
            if (!toStore.isEmpty()) {
                store.store(connection, toStore);
            }
            // Handlers run last, so that any later failure can be attributed to them.
            if (toHandle.isEmpty()) {
                transaction.commit();
            } else {
                Connection handlersView = transaction.forHandlers(traces);
                for (InboxMessage message : toHandle) {
                    attempt.run(connection, handlersView, message, traces);
                }
                attempt.commit(transaction, traces);
            }
            handled = toHandle.size();
        }
        claims.committed(messages);
        counters.handled.add(handled);
        counters.stored.add(toStore.size());
        counters.repeats.add(messages.size() - fresh);
        return !toStore.isEmpty();
    }

    private List<InboxMessage> claimForHandlers(Transaction transaction, List<InboxMessage> messages, Set<UUID> held)
            throws SQLException {
        RoundTrip preparation = store.findHeldLanes(messages, held).then(transaction.commitGuard());
        if (messages.size() <= MAX_PIPELINED_MESSAGES) {
            return claim(transaction.connection(), messages, preparation);
        }
        List<InboxMessage> claimed = claim(transaction.connection(), messages, new RoundTrip());
        preparation.run(transaction.connection());
        return claimed;
    }

    private List<InboxMessage> claim(Connection connection, List<InboxMessage> messages, RoundTrip following)
            throws SQLException {
        Set<Claim> claimed = claims.claim(connection, messages, following);
        // Removing the claim keeps only the first of several messages that share it.
        return messages.stream()
                .filter(message -> claimed.remove(Claim.of(message)))
                .toList();
    }
}
