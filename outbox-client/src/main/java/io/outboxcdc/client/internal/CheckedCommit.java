package io.outboxcdc.client.internal;

import java.sql.SQLException;
import java.sql.Statement;

/**
 * A connection whose commit first runs the application's callbacks. The transaction is checked once, after the callbacks, which
 * detects SQL errors that either a callback or the handler swallowed.
 */
public interface CheckedCommit {

    /** Throws if the transaction must not commit. */
    interface Check {
        void run(Statement statement) throws SQLException;
    }

    /** Runs the callbacks and the check, and then commits. */
    void commit(Check check) throws SQLException;
}
