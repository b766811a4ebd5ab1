package io.outboxcdc.router.internal.connector.stream;

import io.debezium.connector.postgresql.connection.ReplicationStream;
import io.debezium.jdbc.JdbcConnection;
import io.outboxcdc.router.internal.connector.DaemonThreads;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** One of Debezium's calls that start a replication stream. */
@FunctionalInterface
interface StreamStart {

    ReplicationStream start() throws SQLException, InterruptedException;

    /**
     * Starts a stream whose reads never time out. The driver would lower the socket timeout to the status interval, and older versions
     * ignore a timeout inside a message and parse the rest as new messages (pgjdbc issue 3340). The start itself keeps its time limit,
     * but that closes the connection.
     */
    @SuppressWarnings("FutureReturnValueIgnored") // shutdownNow cancels it
    static OpenStream withoutReadTimeout(JdbcConnection jdbc, StreamStart call)
            throws SQLException, InterruptedException {
        Connection first = jdbc.connection(false);
        int limitMillis = first.getNetworkTimeout();
        first.setNetworkTimeout(Runnable::run, 0);
        ScheduledExecutorService deadline =
                Executors.newSingleThreadScheduledExecutor(new DaemonThreads("outbox-stream-start"));
        ReplicationStream stream;
        try {
            if (limitMillis > 0) {
                deadline.schedule(
                        () -> {
                            first.abort(Runnable::run);
                            return true;
                        },
                        limitMillis,
                        TimeUnit.MILLISECONDS);
            }
            stream = call.start();
        } finally {
            deadline.shutdownNow();
        }
        // Debezium replaces a connection that fails during the start.
        Connection streaming = jdbc.connection(false);
        if (!streaming.equals(first)) {
            streaming.setNetworkTimeout(Runnable::run, 0);
        }
        return OpenStream.of(stream, streaming);
    }
}
