package io.outboxcdc.client.upkeep;

import io.outboxcdc.sql.internal.Backoff;

import java.sql.SQLException;

/** Retries a transaction after a lock timeout. Short waits keep other sessions from queueing behind its lock request. */
final class LockRetry {

    /** PostgreSQL's {@code lock_not_available}: {@code lock_timeout} has expired, or another maintenance run is active. */
    static final String LOCK_NOT_AVAILABLE = "55P03";

    private static final int ATTEMPTS = 10;
    private static final Backoff BACKOFF = new Backoff(100, 650);

    /** One transaction, which leaves no lock behind when it fails. */
    interface Attempt<T> {
        T run() throws SQLException;
    }

    private LockRetry() {}

    /** Backs off between attempts, so that the writers that queued behind the lock request can proceed. */
    static <T> T untilItHasTheLock(Attempt<T> attempt) throws SQLException, InterruptedException {
        for (int made = 1; ; made++) {
            try {
                return attempt.run();
            } catch (SQLException e) {
                if (!isLockFailure(e) || made == ATTEMPTS) {
                    throw e;
                }
            }
            Thread.sleep(BACKOFF.delayMillis(made));
        }
    }

    static boolean isLockFailure(SQLException failure) {
        return LOCK_NOT_AVAILABLE.equals(failure.getSQLState());
    }
}
