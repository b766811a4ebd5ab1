package io.outboxcdc.client.inbox;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.concurrent.TimeUnit;
import javax.sql.DataSource;

/**
 * A connection for one transaction: rolled back unless committed, and given back as it came. It is ended instead when a handler
 * has left its session in a state in which claims fail (SET ROLE, read only), or when it fails before a handler has it: behind
 * a pooler of transactions another session may have been left so. A pool would hand it out for ever.
 */
final class Transaction implements AutoCloseable {

    /** Longer than any statement here should take; a server that is gone without a word is waited for no longer. */
    private static final int ANSWER_MILLIS = (int) TimeUnit.MINUTES.toMillis(10);

    /**
     * A cursor that is to outlive the transaction is read by COMMIT, and this one cannot be: so a COMMIT fails until it is
     * closed, in whatever SQL a handler hides it. It needs no table and no right. What is no number becomes the error's text.
     */
    private static final String REFUSE_COMMIT = """
            DECLARE inbox_transaction CURSOR WITH HOLD FOR
            SELECT concat('A handler has committed the transaction with SQL. Only the inbox may commit.')::int""";

    private static final String ALLOW_COMMIT = "CLOSE inbox_transaction";

    /** What a handler can leave behind that keeps the next claim from being made. */
    private static final String SESSION =
            "SELECT concat(current_user, ' ', current_setting('default_transaction_read_only')); ";

    /** The SQLSTATE for a cursor that is not there. */
    private static final String INVALID_CURSOR_NAME = "34000";

    private final Connection connection;
    private final boolean autoCommit;
    private final int networkTimeout;
    private String session = "";
    private boolean withHandlers;
    private boolean spoilt;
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
                connection.setNetworkTimeout(Runnable::run, ANSWER_MILLIS);
            }
            connection.setAutoCommit(false);
            return new Transaction(connection, autoCommit, networkTimeout);
        } catch (SQLException | RuntimeException e) {
            connection.close();
            throw e;
        }
    }

    Connection connection() {
        return connection;
    }

    /**
     * The connection for handlers. From here on only {@link #commit()} can commit: else the claims of messages would stay whose
     * handlers have not run yet, and those messages would be lost.
     */
    Connection forHandlers() throws SQLException {
        session = execute(REFUSE_COMMIT);
        withHandlers = true;
        return HandlersConnection.of(connection);
    }

    /**
     * After handlers a statement goes first. PostgreSQL answers the COMMIT of a transaction in which a statement has failed
     * with a rollback and no error: a handler that had swallowed that error would leave neither claim nor effect, and the
     * message would count as handled. So would those before one whose handler hides a ROLLBACK in its SQL.
     */
    void commit() throws SQLException {
        if (withHandlers) {
            allowCommit();
        }
        connection.commit();
        ended = true;
    }

    /** For one that has found nothing to do. */
    void rollBack() throws SQLException {
        connection.rollback();
        ended = true;
    }

    private void allowCommit() throws SQLException {
        try {
            spoilt = !execute(ALLOW_COMMIT).equals(session);
        } catch (SQLException e) {
            if (INVALID_CURSOR_NAME.equals(e.getSQLState())) {
                throw new SQLException(
                        "A handler has ended the transaction with SQL. Only the inbox may commit or roll back.", e);
            }
            throw e;
        }
    }

    /** Returns how the session is, by the same way to the server. */
    private String execute(String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(SESSION + sql);
            try (ResultSet row = statement.getResultSet()) {
                row.next();
                return row.getString(1);
            }
        }
    }

    @Override
    public void close() throws SQLException {
        try (Connection closing = connection) {
            if (spoilt || (!ended && !withHandlers)) {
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
            // Of a transaction that has ended nothing can be taken back, and of one that has not nothing is there.
            if (ended) {
                return;
            }
            throw e;
        }
    }
}
