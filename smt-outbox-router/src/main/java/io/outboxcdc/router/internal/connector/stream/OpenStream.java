package io.outboxcdc.router.internal.connector.stream;

import io.debezium.connector.postgresql.connection.ReplicationStream;
import io.debezium.jdbc.JdbcConnection;
import io.outboxcdc.router.internal.connector.DaemonThreads;
import io.outboxcdc.router.internal.upstream.DebeziumField;
import org.postgresql.replication.PGReplicationStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Debezium's stream over one connection.
 *
 * @param driver the stream below it, which alone knows the keepalives; empty if this Debezium version hides it elsewhere
 */
record OpenStream(
        ReplicationStream stream, Connection connection, SocketWait input, Optional<PGReplicationStream> driver) {

    private static final Logger LOG = LoggerFactory.getLogger(OpenStream.class);

    /** One of Debezium's calls that start a replication stream. */
    @FunctionalInterface
    interface Start {
        ReplicationStream start() throws SQLException, InterruptedException;
    }

    /**
     * Starts a stream whose reads never time out. The driver would lower the socket timeout to the status interval, and older versions
     * ignore a timeout inside a message and parse the rest as new messages (pgjdbc issue 3340). The start itself keeps its time limit,
     * but that closes the connection.
     */
    @SuppressWarnings("FutureReturnValueIgnored") // shutdownNow cancels it
    static OpenStream withoutReadTimeout(JdbcConnection jdbc, Start call) throws SQLException, InterruptedException {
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
        return of(stream, streaming);
    }

    private static OpenStream of(ReplicationStream stream, Connection connection) {
        SocketWait input = SocketWait.on(connection);
        try {
            return new OpenStream(stream, connection, input, Optional.of((PGReplicationStream)
                    DebeziumField.DRIVER_STREAM.of(stream)));
        } catch (ReflectiveOperationException | RuntimeException e) {
            LOG.warn(
                    "Cannot read keepalives in this Debezium version ({}). Set heartbeat.action.query, or a quiet slot retains WAL.",
                    e.toString());
            return new OpenStream(stream, connection, input, Optional.empty());
        }
    }

    /** The position of the last message or keepalive; 0 if unknown. */
    long lastReceived() {
        return driver.isPresent() ? driver.get().getLastReceiveLSN().asLong() : 0;
    }

    /** Closes the socket at once. An orderly close needs the WAL sender, which is blocked on its output. */
    void abort() throws SQLException {
        stream.stopKeepAlive();
        connection.abort(Runnable::run);
    }
}
