package io.outboxcdc.client.internal;

import java.sql.Connection;
import java.sql.SQLException;

/**
 * A connection whose commit first runs the application's callbacks. The transaction is checked once, after the callbacks, which
 * detects SQL errors that either a callback or the handler swallowed.
 */
public interface CheckedCommit {

    /** Throws if the transaction must not commit. */
    interface Check {

        /** Runs the check, followed in the same round trip by {@code suffix}, which is empty or {@link #THEN_COMMIT}. */
        void run(Connection connection, String suffix) throws SQLException;
    }

    /** The server skips this if the check fails. Otherwise, the driver's {@code commit()} then has nothing to send. */
    String THEN_COMMIT = "; COMMIT";

    /** Runs the callbacks and the check, and then commits. */
    void commit(Check check) throws SQLException;

    /** Runs a step after the transaction's last callback. The commit or rollback itself then returns the connection to the pool. */
    void beforeRelease(Runnable step);

    /** Whether {@link #THEN_COMMIT} is safe. The {@code commit()} of an unknown wrapper may still write. */
    static boolean commitsWithoutWriting(Connection connection) throws SQLException {
        Connection inner = connection.getClass().getName().startsWith("com.zaxxer.hikari.")
                ? connection.unwrap(Connection.class)
                : connection;
        return inner.getClass().getName().equals("org.postgresql.jdbc.PgConnection");
    }
}
