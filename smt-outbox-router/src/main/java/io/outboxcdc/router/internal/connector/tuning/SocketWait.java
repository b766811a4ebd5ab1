package io.outboxcdc.router.internal.connector.tuning;

import io.debezium.jdbc.JdbcConnection;
import io.debezium.util.DelayStrategy;
import io.outboxcdc.router.internal.upstream.DebeziumField;
import org.jspecify.annotations.Nullable;
import org.postgresql.core.BaseConnection;
import org.postgresql.core.PGStream;
import org.postgresql.core.VisibleBufferedInputStream;

import java.io.IOException;
import java.lang.reflect.Field;
import java.net.Socket;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.concurrent.TimeUnit;

/**
 * Makes Debezium's reader wait for its socket where it would sleep, so that it wakes with the next change and rarely otherwise. It
 * consumes nothing, and does not hold the driver's lock, which confirmations need. For the reader's thread, the only one that reads.
 */
final class SocketWait implements DelayStrategy {

    /** Between waits, the reader sends heartbeats and notices a stop. */
    private static final int MAX_WAIT_MILLIS = 200;

    private record Input(Connection connection, PGStream stream, VisibleBufferedInputStream buffer, Field nextProbe) {

        /**
         * Delays the driver's checks for input. Debezium polls five times between waits, and each check would be a socket read
         * that times out.
         */
        void postponeProbes() throws IllegalAccessException {
            stream.setMinStreamAvailableCheckDelay(MAX_WAIT_MILLIS);
            nextProbe.setLong(stream, TimeUnit.NANOSECONDS.toMillis(System.nanoTime()) + MAX_WAIT_MILLIS);
        }
    }

    private final JdbcConnection replication;
    private final DelayStrategy sleep;
    private @Nullable Input input;
    private boolean unsupported;

    private SocketWait(JdbcConnection replication, DelayStrategy sleep) {
        this.replication = replication;
        this.sleep = sleep;
    }

    static void install(Object streamingSource, JdbcConnection replication) throws ReflectiveOperationException {
        SocketWait wait = new SocketWait(replication, (DelayStrategy) DebeziumField.IDLE_PAUSE.of(streamingSource));
        DebeziumField.IDLE_PAUSE.set(streamingSource, wait);
    }

    @Override
    public boolean sleepWhen(boolean idle) {
        return idle && (awaitInput() || sleep.sleepWhen(true));
    }

    /**
     * Waits for input on the replication socket, and returns false if that is not possible. I/O errors are ignored, because the
     * driver reports a broken connection at its next read or write.
     */
    private boolean awaitInput() {
        try {
            Input current = unsupported ? null : currentInput();
            // A GSS context is not safe for a concurrent read and write.
            if (current == null
                    || current.stream.isGssEncrypted()
                    || !await(current.stream.getSocket(), current.buffer)) {
                return false;
            }
            current.postponeProbes();
            return true;
        } catch (IOException | SQLException e) {
            return false;
        } catch (ReflectiveOperationException | RuntimeException | LinkageError e) {
            unsupported = true;
            StreamTuning.warn("reader", e);
            return false;
        }
    }

    /** Waits for input or a timeout. Returns false at the end of the stream, where a read returns at once. */
    static boolean await(Socket socket, VisibleBufferedInputStream buffer) throws IOException {
        int timeout = socket.getSoTimeout();
        long start = System.nanoTime();
        socket.setSoTimeout(MAX_WAIT_MILLIS);
        try {
            // The driver leaves the server's CommandComplete unread, so that is no reason to wake.
            return buffer.ensureBytes(1, false)
                    ? buffer.peek() != 'C'
                    : TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start) > MAX_WAIT_MILLIS / 2;
        } finally {
            socket.setSoTimeout(timeout);
        }
    }

    private @Nullable Input currentInput() throws SQLException, ReflectiveOperationException {
        if (input == null || input.connection.isClosed()) {
            // Check isConnected first, because asking for a closed connection would open another.
            synchronized (replication) {
                input = replication.isConnected() ? inputOf(replication.connection(false)) : null;
            }
        }
        return input;
    }

    private static Input inputOf(Connection connection) throws SQLException, ReflectiveOperationException {
        PGStream stream = (PGStream) DebeziumField.PG_STREAM.of(
                connection.unwrap(BaseConnection.class).getQueryExecutor());
        return new Input(
                connection,
                stream,
                (VisibleBufferedInputStream) DebeziumField.PG_INPUT.of(stream),
                DebeziumField.PG_NEXT_PROBE.in(stream.getClass()));
    }
}
