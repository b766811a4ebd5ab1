package io.outboxcdc.router.internal.connector.continuity;

import org.apache.kafka.connect.errors.RetriableException;

import java.sql.SQLException;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Makes connection failures during a task's start retriable. Debezium opens several connections to start, and retries only if the
 * first fails. During a failover any of them can.
 */
public final class StartErrors {

    /** The SQLSTATEs of a lost connection, a shutdown, or no free connection. */
    private static final Pattern DISCONNECTED = Pattern.compile("0800[0136]|57P0[123]|53300");

    /** A login refused by NOLOGIN or pg_hba.conf. Once the task has connected, that means maintenance rather than a wrong setting. */
    private static final String LOCKED_OUT = "28000";

    private static final int MAX_CAUSES = 20;

    private StartErrors() {}

    public static RuntimeException retriableIfDisconnected(RuntimeException error, boolean reconnecting) {
        boolean disconnected = Stream.<Throwable>iterate(error, Objects::nonNull, Throwable::getCause)
                .limit(MAX_CAUSES)
                .anyMatch(cause -> cause instanceof SQLException sql
                        && (isDisconnected(sql) || (reconnecting && LOCKED_OUT.equals(sql.getSQLState()))));
        return disconnected && !(error instanceof RetriableException)
                ? new RetriableException("The database became unavailable while the task started.", error)
                : error;
    }

    private static boolean isDisconnected(SQLException error) {
        return DISCONNECTED.matcher(String.valueOf(error.getSQLState())).matches()
                || String.valueOf(error.getMessage()).contains("not currently accepting connections");
    }
}
