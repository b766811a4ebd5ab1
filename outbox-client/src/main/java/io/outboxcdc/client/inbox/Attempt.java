package io.outboxcdc.client.inbox;

import io.outboxcdc.client.internal.MessageTrace;
import org.jspecify.annotations.Nullable;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.function.BooleanSupplier;

/**
 * Runs a handler, and tells a message that is bad from a database that cannot take it. Whether a database is away shows when
 * the next transaction begins, so a session that ended is blamed on the message at first: else one that costs its session each
 * time (a hang until {@code idle_in_transaction_session_timeout}) would stop all others for ever.
 */
final class Attempt {

    private static final int VALIDATION_SECONDS = 5;

    /** A full disk lets a claim through and refuses the effect (postgresql.org/docs, appendix A). */
    private static final String DISK_FULL = "53100";

    /** In the path of each file that a query makes for itself, and so in the error, in any language. */
    private static final String TEMPORARY_FILE = "pgsql_tmp";

    private final MessageHandler handler;
    private final BooleanSupplier isBrokenOff;
    private @Nullable InboxMessage interrupted;

    /** @param isBrokenOff whether messages are to be left to the next consumer from now on */
    Attempt(MessageHandler handler, BooleanSupplier isBrokenOff) {
        this.handler = handler;
        this.isBrokenOff = isBrokenOff;
    }

    /**
     * @throws HandlerFailure when it is the message's fault, as far as one can see
     * @throws SQLException when it is the database's
     * @throws BrokenOffException before the handler has it
     */
    @SuppressWarnings("try") // The trace is only closed.
    void run(Connection connection, Connection handlersView, InboxMessage message) throws HandlerFailure, SQLException {
        if (isBrokenOff.getAsBoolean()) {
            throw new BrokenOffException();
        }
        try (MessageTrace ignored = handler instanceof MessageTrace.EnteredByHandler
                ? MessageTrace.NONE
                : MessageTrace.enter(message::header)) {
            handler.handle(handlersView, message);
        } catch (StackOverflowError | OutOfMemoryError e) {
            // What the call held is free again: one message that is too large must not end each consumer that meets it.
            throw judged(e, connection, false);
        } catch (VirtualMachineError e) {
            throw e;
        } catch (Throwable e) {
            if (Thread.interrupted() || e instanceof InterruptedException) {
                interrupted = message;
            }
            throw judged(e, connection, false);
        }
    }

    /**
     * The last message whose handler was interrupted, if one was. Somebody may want this thread to end, or the handler has a time limit of its own: so
     * it counts as a failure, else the message would end each consumer that meets it.
     */
    @Nullable
    InboxMessage interrupted() {
        return interrupted;
    }

    /** What can only be checked at the end (deferred constraints, serialization) shows here. */
    void commit(Transaction transaction) throws HandlerFailure, SQLException {
        try {
            transaction.commit();
        } catch (SQLException e) {
            throw judged(e, transaction.connection(), true);
        }
    }

    private static HandlerFailure judged(Throwable failure, Connection connection, boolean atCommit)
            throws SQLException {
        if (Failures.causes(failure).anyMatch(Attempt::isFullDisk)) {
            throw new SQLException("The handler cannot write because the database disk is full.", DISK_FULL, failure);
        }
        return new HandlerFailure(failure, atCommit, isOver(connection));
    }

    private static boolean isFullDisk(Throwable cause) {
        return cause instanceof SQLException sql
                && DISK_FULL.equals(sql.getSQLState())
                && !Failures.words(sql).contains(TEMPORARY_FILE);
    }

    private static boolean isOver(Connection connection) {
        try {
            return !connection.isValid(VALIDATION_SECONDS);
        } catch (SQLException e) {
            return true;
        }
    }
}
