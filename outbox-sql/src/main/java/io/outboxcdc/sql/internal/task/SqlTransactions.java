package io.outboxcdc.sql.internal.task;

import java.sql.Connection;
import java.sql.SQLException;

/**
 * Begins and ends transactions for the plugin, the relay and the tools. A failed rollback never hides the error that caused it.
 *
 * <p>{@link #call}, {@link #run} and {@link #rolledBack} include a transaction that is already open, and return in auto-commit mode.
 * Their work sets an isolation level with {@code SET TRANSACTION} and other settings with {@code SET LOCAL}, so that a pooled session
 * keeps neither.
 */
public final class SqlTransactions {

    /** Statements with a result. {@code E} is one more checked exception, if they have any. */
    @FunctionalInterface
    public interface Work<T, E extends Exception> {
        T run() throws SQLException, E;
    }

    /** Statements without a result. */
    @FunctionalInterface
    public interface Action<E extends Exception> {
        void run() throws SQLException, E;
    }

    private interface Cleanup extends AutoCloseable {
        @Override
        void close() throws SQLException;
    }

    private SqlTransactions() {}

    /** Commits the work, or rolls it back if it fails. */
    public static <T, E extends Exception> T call(Connection connection, Work<T, E> work) throws SQLException, E {
        return rolledBack(connection, () -> {
            T result = work.run();
            connection.commit();
            return result;
        });
    }

    /** Like {@link #call}, without a result. */
    public static <E extends Exception> void run(Connection connection, Action<E> action) throws SQLException, E {
        call(connection, () -> {
            action.run();
            return true;
        });
    }

    /** Runs a read or a trial, and rolls back whatever the work has not committed itself. */
    public static <T, E extends Exception> T rolledBack(Connection connection, Work<T, E> work) throws SQLException, E {
        begin(connection);
        try (Cleanup cleanup = () -> end(connection)) {
            return work.run();
        }
    }

    /** Runs statements that need a transaction, as a streamed query does. An open one stays open. */
    public static <E extends Exception> void join(Connection connection, Action<E> action) throws SQLException, E {
        if (connection.getAutoCommit()) {
            run(connection, action);
        } else {
            action.run();
        }
    }

    /** Runs statements that need auto-commit mode on a borrowed connection, and restores its mode. */
    public static <E extends Exception> void inAutoCommit(Connection connection, Action<E> action)
            throws SQLException, E {
        boolean borrowedMode = connection.getAutoCommit();
        commitAndEnd(connection);
        try (Cleanup cleanup = () -> restore(connection, borrowedMode)) {
            action.run();
        }
    }

    /** Leaves auto-commit mode, for transactions that span several calls. Each commit or rollback then begins the next one. */
    public static void begin(Connection connection) throws SQLException {
        connection.setAutoCommit(false);
    }

    /** Commits an open transaction, and returns to auto-commit mode. */
    public static void commitAndEnd(Connection connection) throws SQLException {
        connection.setAutoCommit(true);
    }

    /** Rolls back what was not committed, and returns to auto-commit mode. A lost connection is left alone. */
    public static void end(Connection connection) throws SQLException {
        if (!connection.isClosed() && !connection.getAutoCommit()) {
            connection.rollback();
            connection.setAutoCommit(true);
        }
    }

    private static void restore(Connection connection, boolean autoCommit) throws SQLException {
        if (!connection.isClosed()) {
            connection.setAutoCommit(autoCommit);
        }
    }
}
