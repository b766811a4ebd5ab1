package io.outboxcdc.client.inbox;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.function.BooleanSupplier;
import javax.sql.DataSource;

/**
 * What the polling threads and the workers of one consumer share.
 *
 * @param isAborted whether the consumer is shutting down and must leave further messages to its successor
 */
record InboxContext(
        DataSource dataSource,
        QueueTransactions queue,
        Inbox inbox,
        RetryPolicy retry,
        MessageStore store,
        MessageHandler handler,
        Counters counters,
        BooleanSupplier isAborted) {

    /** Counts and logs a failed attempt that has been stored. {@code attempts} is the message's total, including this one. */
    void failed(InboxMessage message, int attempts, Throwable reason) {
        RetryPolicy policy = retry.forFailure(reason);
        counters.failures.increment();
        if (policy.parks(attempts)) {
            counters.parked.increment();
        }
        Failures.log(inbox.consumer(), message, attempts, reason, policy.consequence(attempts));
    }

    void recordFailure(Connection connection, StoredMessage stored, Throwable reason) throws SQLException {
        if (store.fail(connection, stored, reason)) {
            failed(stored.message(), stored.attempts() + 1, reason);
        }
    }
}
