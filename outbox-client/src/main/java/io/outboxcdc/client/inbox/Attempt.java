package io.outboxcdc.client.inbox;

import org.jspecify.annotations.Nullable;

import java.sql.Connection;
import java.sql.SQLException;

/**
 * Runs a handler, and distinguishes a failing message from a failing database. A lost connection is first attributed to
 * the message, because a real outage shows when the next transaction begins. Otherwise a message that always ends its
 * session, for example by hanging until {@code idle_in_transaction_session_timeout}, would block all others forever.
 */
final class Attempt {

    private static final int VALIDATION_SECONDS = 5;

    /** The SQLSTATE {@code disk_full}. On a full disk, the claim can succeed while the handler's writes fail. */
    private static final String DISK_FULL = "53100";

    /**
     * Part of every temporary file's path, so it identifies a query that filled the disk itself, in any server
     * language.
     */
    private static final String TEMPORARY_FILE = "pgsql_tmp";

    private final InboxContext context;
    private @Nullable InboxMessage interrupted;

    Attempt(InboxContext context) {
        this.context = context;
    }

    /**
     * Passes one message to the handler.
     *
     * @throws HandlerFailure if the message appears to be the cause
     * @throws SQLException if the database is the cause
     * @throws ShutdownException if the consumer is shutting down; the handler was not called
     */
    void run(Connection connection, Connection handlersView, InboxMessage message, TransactionTraces traces)
            throws HandlerFailure, SQLException {
        if (context.isAborted().getAsBoolean()) {
            throw new ShutdownException();
        }
        try {
            traces.begin(message);
            context.handler().handle(handlersView, message);
        } catch (StackOverflowError | OutOfMemoryError e) {
            // These errors are recoverable, because the handler's memory has been released. One oversized message must
            // not stop every consumer that reads it.
            traces.fail(e);
            throw classify(e, connection, false);
        } catch (VirtualMachineError e) {
            throw e;
        } catch (Throwable e) {
            if (Thread.interrupted() || e instanceof InterruptedException) {
                interrupted = message;
            }
            traces.fail(e);
            throw classify(e, connection, false);
        }
    }

    /**
     * The last message whose handler was interrupted, or null. The interrupt may be a shutdown request or the handler's
     * own timeout. It counts as a failed attempt, because the message could otherwise stop every consumer that reads
     * it.
     */
    @Nullable
    InboxMessage interrupted() {
        return interrupted;
    }

    /** Commits. Deferred constraint violations and serialization failures occur here, and count as handler failures. */
    void commit(Transaction transaction, TransactionTraces traces) throws HandlerFailure, SQLException {
        try {
            transaction.commit();
        } catch (SQLException e) {
            traces.fail(e);
            throw classify(e, transaction.connection(), true);
        }
    }

    private static HandlerFailure classify(Throwable failure, Connection connection, boolean atCommit)
            throws SQLException {
        if (Failures.causes(failure).anyMatch(Attempt::isFullDisk)) {
            throw new SQLException("The handler cannot write because the database disk is full.", DISK_FULL, failure);
        }
        return new HandlerFailure(failure, atCommit, isDisconnected(connection));
    }

    private static boolean isFullDisk(Throwable cause) {
        return cause instanceof SQLException sql
                && DISK_FULL.equals(sql.getSQLState())
                && !Failures.describe(sql).contains(TEMPORARY_FILE);
    }

    private static boolean isDisconnected(Connection connection) {
        try {
            return !connection.isValid(VALIDATION_SECONDS);
        } catch (SQLException e) {
            return true;
        }
    }
}
