package io.outboxcdc.client.inbox;

import org.jspecify.annotations.Nullable;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import javax.sql.DataSource;

/**
 * Takes in what one poll brought: one claim for all of it, the effects, one commit. When a handler throws, all is rolled
 * back and each message taken by itself, so that only the bad one, and what comes behind it in its lane, has to wait.
 *
 * <p>Claim before look: a message that another consumer of the group is still storing is waited for by the claim, so the
 * look at the lanes, a later statement, sees it.
 */
final class Intake {

    private final DataSource dataSource;
    private final Inbox inbox;
    private final Claims claims;
    private final MessageStore store;
    private final Attempt attempt;
    private final boolean storeFirst;
    private final Counters counters;

    /** Of a poll whose messages have not all been taken alone since: the database may have gone away with one of them. */
    private @Nullable HandlerFailure oneOfMany;

    private @Nullable Unnoted unnoted;

    /** The id of the message during which {@link #takeOne} last lost its connection. */
    private @Nullable String disconnected;

    /** The failure of a message with which the database went away: run again, it could bring the server down each time. */
    private record Unnoted(String messageId, HandlerFailure failure) {

        boolean isOf(InboxMessage message) {
            return message.id().equals(messageId);
        }
    }

    Intake(
            DataSource dataSource,
            Inbox inbox,
            Claims claims,
            MessageStore store,
            MessageHandler handler,
            boolean storeFirst,
            Counters counters,
            BooleanSupplier isBrokenOff) {
        this.dataSource = dataSource;
        this.inbox = inbox;
        this.claims = claims;
        this.store = store;
        this.attempt = new Attempt(handler, isBrokenOff);
        this.storeFirst = storeFirst;
        this.counters = counters;
    }

    /**
     * Takes responsibility for messages: afterwards each is handled, stored or known for a repeat, and that is committed. When a
     * handler was interrupted, only for those up to that one.
     *
     * @return whether some were stored
     * @throws SQLException when the database does not serve; then do it again, with the same messages
     * @throws BrokenOffException when it was broken off; then some are not taken
     */
    boolean take(List<InboxMessage> messages) throws SQLException {
        try {
            return takeStorable(messages);
        } catch (SQLException e) {
            if (!StorableIds.isUntranslatable(e)) {
                throw e;
            }
            return takeStorable(StorableIds.in(dataSource, messages));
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
            takeReconnecting(StorableIds.in(dataSource, List.of(message)).get(0));
        }
    }

    /** The first lost connection counts as an outage. The second counts as an attempt, since the message may cause it. */
    private void takeReconnecting(InboxMessage message) throws SQLException {
        if (!message.id().equals(disconnected) && (unnoted == null || !unnoted.isOf(message))) {
            try {
                takeTogether(List.of(message));
                return;
            } catch (HandlerFailure failure) {
                if (!failure.isSessionOver() || wasInterrupted()) {
                    storeFailed(message, failure);
                    return;
                }
                disconnected = message.id();
                counters.databaseTroubles.increment();
            }
        }
        takeAlone(message);
    }

    private boolean takeStorable(List<InboxMessage> messages) throws SQLException {
        if (oneOfMany != null) {
            return takeOneByOne(messages, oneOfMany);
        }
        try {
            return takeTogether(messages);
        } catch (HandlerFailure oneOfThem) {
            oneOfMany = oneOfThem;
            if (oneOfThem.isSessionOver()) {
                counters.databaseTroubles.increment();
            }
            return takeOneByOne(messages, oneOfThem);
        }
    }

    /** Up to the message whose handler was interrupted, if one was: run again, it could hang again, and nobody would interrupt it. */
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
        oneOfMany = null;
        return stored;
    }

    /**
     * Whether a handler was interrupted, and with it perhaps this thread, by somebody who wants it to end. Then the last messages
     * may not have been taken.
     */
    boolean wasInterrupted() {
        return attempt.interrupted() != null;
    }

    private boolean takeAlone(InboxMessage message) throws SQLException {
        Unnoted before = unnoted;
        if (before != null && before.isOf(message)) {
            storeFailed(message, before.failure());
            return true;
        }
        try {
            return takeTogether(List.of(message));
        } catch (HandlerFailure failure) {
            storeFailed(message, failure);
            return true;
        }
    }

    private void storeFailed(InboxMessage message, HandlerFailure failure) throws SQLException {
        unnoted = new Unnoted(message.id(), failure);
        boolean claimed;
        try (Transaction transaction = Transaction.begin(dataSource)) {
            claimed = !claim(transaction.connection(), List.of(message)).isEmpty();
            if (claimed) {
                store.storeFailed(transaction.connection(), message, failure.reason());
            }
            transaction.commit();
        }
        claims.committed(List.of(message));
        unnoted = null;
        if (!claimed) {
            // The commit succeeded after all, or another consumer took the message.
            counters.repeats.increment();
            return;
        }
        RetryPolicy policy = store.retry().forFailure(failure.reason());
        counters.stored.increment();
        counters.failed(policy, 1);
        Failures.log(inbox.consumer(), message, 1, failure.reason(), policy.consequence(1));
    }

    private boolean takeTogether(List<InboxMessage> messages) throws SQLException, HandlerFailure {
        List<InboxMessage> toStore = new ArrayList<>();
        int handled;
        int fresh;
        try (Transaction transaction = Transaction.begin(dataSource)) {
            Connection connection = transaction.connection();
            List<InboxMessage> claimed = claim(connection, messages);
            fresh = claimed.size();
            Set<UUID> held = storeFirst || claimed.isEmpty()
                    ? Set.of()
                    : store.heldLanes(
                            connection,
                            claimed.stream().map(InboxMessage::lane).distinct().toList());
            List<InboxMessage> toHandle = new ArrayList<>();
            claimed.forEach(message -> (storeFirst || held.contains(message.lane()) ? toStore : toHandle).add(message));
            if (!toStore.isEmpty()) {
                store.store(connection, toStore);
            }
            // Last, so that whatever fails from here on is a handler's doing.
            if (toHandle.isEmpty()) {
                transaction.commit();
            } else {
                Connection handlersView = transaction.forHandlers();
                for (InboxMessage message : toHandle) {
                    attempt.run(connection, handlersView, message);
                }
                attempt.commit(transaction);
            }
            handled = toHandle.size();
        }
        claims.committed(messages);
        counters.handled.add(handled);
        counters.stored.add(toStore.size());
        counters.repeats.add(messages.size() - fresh);
        return !toStore.isEmpty();
    }

    private List<InboxMessage> claim(Connection connection, List<InboxMessage> messages) throws SQLException {
        Set<String> claimed = claims.claim(connection, messages);
        // Removing lets the first of two messages with one id through, and only that.
        return messages.stream().filter(message -> claimed.remove(message.id())).toList();
    }
}
