package io.outboxcdc.spring;

import io.outboxcdc.client.internal.DatabaseError;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.springframework.core.NestedExceptionUtils;

import java.sql.SQLException;

/** A periodic task that survives failures, and logs a lasting one only once. */
final class InboxTask implements Runnable {

    interface Work {
        void run() throws SQLException;
    }

    private static final Log LOG = LogFactory.getLog(InboxTask.class);

    private final String failureText;
    private final Work work;
    private boolean failing;

    InboxTask(String failureText, Work work) {
        this.failureText = failureText;
        this.work = work;
    }

    @Override
    public void run() {
        try {
            work.run();
            failing = false;
        } catch (SQLException | RuntimeException | Error e) {
            // An executor silently cancels a periodic task that throws.
            if (!failing) {
                LOG.warn(failureText + " " + describe(e));
            }
            failing = true;
        }
    }

    /** Leaves out the statement of a batch and the server's detail lines, which quote payloads. */
    static String describe(Throwable failure) {
        if (DatabaseError.of(failure) == DatabaseError.POOL_EXHAUSTED) {
            return DatabaseError.POOL_EXHAUSTED.description() + ".";
        }
        Throwable cause = NestedExceptionUtils.getMostSpecificCause(failure);
        boolean undefinedTable = cause instanceof SQLException sql && "42P01".equals(sql.getSQLState());
        return cause.toString().lines().findFirst().orElse("")
                + (undefinedTable ? ". Create the inbox, for example with outbox.sql.init=inbox." : "");
    }
}
