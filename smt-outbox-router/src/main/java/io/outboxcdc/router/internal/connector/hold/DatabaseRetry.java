package io.outboxcdc.router.internal.connector.hold;

import io.outboxcdc.router.internal.connector.delivery.StreamErrors;
import io.outboxcdc.router.internal.connector.output.OutageWait;
import io.outboxcdc.sql.internal.task.SqlTransactions;
import io.outboxcdc.sql.internal.task.TaskCode;
import org.apache.kafka.connect.errors.ConnectException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;

/**
 * Repeats a database call that the current record cannot proceed without.
 *
 * @param worker empty where the task's stop cannot be observed, as under Debezium's own task; the retries then have a time limit
 */
public record DatabaseRetry(Optional<OutageWait> worker) {
    public static final DatabaseRetry LIMITED = new DatabaseRetry(Optional.empty());

    private static final Logger LOG = LoggerFactory.getLogger(DatabaseRetry.class);
    private static final Duration DELAY = Duration.ofSeconds(1);
    private static final Duration LIMIT = TaskCode.ROW_NOT_KEPT.failsAfter().orElseThrow();
    private static final int ATTEMPTS_PER_WARNING = 30;

    /** {@code purpose} completes the words "Cannot ...". */
    <T> T call(String purpose, HoldSession.Work<T> work) {
        long since = System.nanoTime();
        for (long attempt = 0; ; attempt++) {
            try {
                return work.run();
            } catch (SQLException e) {
                String problem = "Cannot " + purpose + ": " + StreamErrors.describe(e);
                if (attempt % ATTEMPTS_PER_WARNING == 0) {
                    LOG.warn("Delivery is waiting for PostgreSQL. {}", problem);
                }
                if (worker.isPresent() && isTransient(e)) {
                    since = System.nanoTime();
                }
                if (System.nanoTime() - since > LIMIT.toNanos()
                        || !worker.orElse(DatabaseRetry::sleep).tryPause(DELAY)) {
                    throw new ConnectException(
                            TaskCode.ROW_NOT_KEPT.message(problem + ". A restart resumes at this event."));
                }
            }
        }
    }

    void run(String purpose, SqlTransactions.Action<RuntimeException> action) {
        call(purpose, () -> {
            action.run();
            return true;
        });
    }

    /** Whether the error ends without a change of settings. */
    static boolean isTransient(SQLException error) {
        return StreamErrors.isOutage(error) && StreamErrors.obstacle(error).isEmpty();
    }

    private static boolean sleep(Duration delay) throws InterruptedException {
        Thread.sleep(delay.toMillis());
        return true;
    }
}
