package io.outboxcdc.client.inbox;

import io.outboxcdc.client.internal.CheckedCommit;
import io.outboxcdc.sql.internal.task.Jdbc;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.concurrent.TimeUnit;
import javax.sql.DataSource;

/**
 * Borrows a connection for one transaction. Closing rolls back uncommitted work and restores the connection's settings.
 *
 * <p>The connection is aborted instead if a handler changed its role or made it read-only, because the pool would keep
 * returning a connection on which claims fail. It is also aborted after a failure before any handler ran: a transaction
 * pooler may have supplied a session that was changed in that way.
 */
final class Transaction implements AutoCloseable {

    /**
     * The default network timeout. It exceeds any expected statement, and bounds the wait for an unresponsive server.
     */
    private static final int NETWORK_TIMEOUT_MILLIS = (int) TimeUnit.MINUTES.toMillis(10);

    /**
     * Makes any COMMIT fail until the cursor is closed, wherever a handler's SQL contains it. COMMIT evaluates a {@code
     * WITH HOLD} cursor, and this one's cast fails with the quoted text in its error. It needs no table or privilege.
     */
    private static final String REFUSE_COMMIT = """
            DECLARE inbox_transaction CURSOR WITH HOLD FOR
            SELECT concat('A handler has committed the transaction with SQL. Only the inbox may commit.')::int""";

    private static final String ALLOW_COMMIT = "CLOSE inbox_transaction";

    /** Reads the session state that a handler could change so that later claims fail. */
    private static final String SESSION =
            "SELECT concat(current_user, ' ', current_setting('default_transaction_read_only'))";

    /** The SQLSTATE for a cursor that does not exist. */
    private static final String INVALID_CURSOR_NAME = "34000";

    private final Connection connection;
    private final boolean autoCommit;
    private final int networkTimeout;
    private String session = "";
    private Runnable beforeRelease = () -> {};
    private boolean guarded;
    private boolean withHandlers;
    private boolean sessionChanged;
    private boolean ended;

    private Transaction(Connection connection, boolean autoCommit, int networkTimeout) {
        this.connection = connection;
        this.autoCommit = autoCommit;
        this.networkTimeout = networkTimeout;
    }

    static Transaction begin(DataSource dataSource) throws SQLException {
        Connection connection = dataSource.getConnection();
        try {
            boolean autoCommit = connection.getAutoCommit();
            int networkTimeout = connection.getNetworkTimeout();
            if (networkTimeout == 0) {
                connection.setNetworkTimeout(Runnable::run, NETWORK_TIMEOUT_MILLIS);
            }
            connection.setAutoCommit(false);
            return new Transaction(connection, autoCommit, networkTimeout);
        } catch (SQLException | RuntimeException e) {
            connection.close();
            throw e;
        }
    }

    /** Runs one statement in a transaction of its own, and returns the number of rows that it changed. A timeout of 0 is none. */
    static int update(DataSource dataSource, String sql, int timeoutSeconds, Object... values) throws SQLException {
        try (Transaction transaction = begin(dataSource);
                PreparedStatement statement = transaction.connection.prepareStatement(sql)) {
            IndexPlans.forTransaction(transaction.connection);
            Jdbc.bind(statement, values);
            if (timeoutSeconds > 0) {
                statement.setQueryTimeout(timeoutSeconds);
            }
            int updated = statement.executeUpdate();
            transaction.commit();
            return updated;
        }
    }

    Connection connection() {
        return connection;
    }

    /** The statements that {@link #forHandlers()} needs. Running them with an earlier statement saves it a round trip. */
    RoundTrip commitGuard() {
        RoundTrip guard = new RoundTrip();
        if (watchesSession()) {
            guard.add(SESSION, List.of(), executed -> session = sessionOf(executed));
        }
        return guard.add(REFUSE_COMMIT, List.of(), executed -> guarded = true);
    }

    /** A framework's commit returns the connection to the pool, so it is too late to abort it. The next claim that fails does. */
    private boolean watchesSession() {
        return !(connection instanceof CheckedCommit);
    }

    /**
     * Returns the connection for handlers. Afterwards only {@link #commit()} can commit. An earlier commit would store
     * the claims of messages that were not handled yet, and so lose them.
     */
    Connection forHandlers() throws SQLException {
        if (!guarded) {
            commitGuard().run(connection);
        }
        withHandlers = true;
        return HandlersConnection.of(connection);
    }

    /**
     * As {@link #forHandlers()}, and leaves the handlers' traces before the connection is returned. A traced data source keeps a
     * scope open until then, and scopes that close out of order stay on the thread.
     */
    Connection forHandlers(TransactionTraces traces) throws SQLException {
        if (connection instanceof CheckedCommit managed) {
            managed.beforeRelease(traces::leaveCurrent);
        } else {
            beforeRelease = traces::leaveCurrent;
        }
        return forHandlers();
    }

    /**
     * Commits. If handlers ran, a statement first verifies that the transaction is intact. PostgreSQL silently turns
     * the COMMIT of a failed transaction into a rollback, so a handler that swallowed an SQL error would make its
     * message count as handled without any effect. A ROLLBACK in a handler's SQL would do the same to the earlier
     * messages of the batch.
     */
    void commit() throws SQLException {
        if (!guarded) {
            connection.commit();
        } else if (connection instanceof CheckedCommit managed) {
            managed.commit(this::allowCommit);
        } else {
            allowCommit(connection, CheckedCommit.commitsWithoutWriting(connection) ? CheckedCommit.THEN_COMMIT : "");
            connection.commit();
        }
        ended = true;
    }

    /** Ends a transaction that changed nothing, so that its connection is reused. */
    void rollBack() throws SQLException {
        connection.rollback();
        ended = true;
    }

    private void allowCommit(Connection target, String suffix) throws SQLException {
        String check = watchesSession() ? SESSION + "; " + ALLOW_COMMIT : ALLOW_COMMIT;
        try (PreparedStatement statement = target.prepareStatement(check + suffix)) {
            statement.execute();
            sessionChanged = watchesSession() && !sessionOf(statement).equals(session);
        } catch (SQLException e) {
            if (INVALID_CURSOR_NAME.equals(e.getSQLState())) {
                throw new SQLException(
                        "A handler has ended the transaction with SQL. Only the inbox may commit or roll back.", e);
            }
            throw e;
        }
    }

    private static String sessionOf(Statement executed) throws SQLException {
        try (ResultSet row = executed.getResultSet()) {
            row.next();
            return row.getString(1);
        }
    }

    @Override
    public void close() throws SQLException {
        beforeRelease.run();
        try (Connection closing = connection) {
            if (sessionChanged || (!ended && !withHandlers)) {
                closing.abort(Runnable::run);
                return;
            }
            if (!ended) {
                closing.rollback();
            }
            closing.setAutoCommit(autoCommit);
            if (networkTimeout == 0) {
                closing.setNetworkTimeout(Runnable::run, 0);
            }
        } catch (SQLException e) {
            // A cleanup error cannot change the outcome of a finished transaction. An unfinished one has stored
            // nothing.
            if (ended) {
                return;
            }
            throw e;
        }
    }
}
