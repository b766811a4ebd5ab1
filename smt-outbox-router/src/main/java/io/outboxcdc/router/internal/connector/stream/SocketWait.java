package io.outboxcdc.router.internal.connector.stream;

import io.outboxcdc.router.internal.upstream.DebeziumField;
import org.jspecify.annotations.Nullable;
import org.postgresql.core.BaseConnection;
import org.postgresql.core.PGStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.net.SocketTimeoutException;
import java.sql.Connection;
import java.sql.SQLException;

/**
 * Waits for input on a replication connection, so that the reader wakes with the next change and rarely otherwise. It consumes
 * nothing. The driver's own blocking read would hold its lock, which confirmations need. For the reader's thread.
 *
 * @param socket null if waiting is not possible
 */
record SocketWait(@Nullable PGStream socket) {

    private static final Logger LOG = LoggerFactory.getLogger(SocketWait.class);

    /** Between waits, the reader sends heartbeats and notices a stop. */
    private static final int MAX_WAIT_MILLIS = 200;

    /** The driver leaves this message unread until the stream is closed. */
    private static final int COMMAND_COMPLETE = 'C';

    static SocketWait on(Connection connection) {
        try {
            PGStream socket = (PGStream) DebeziumField.PG_STREAM.of(
                    connection.unwrap(BaseConnection.class).getQueryExecutor());
            // A GSS context is not safe for a concurrent read and write.
            return new SocketWait(socket.isGssEncrypted() ? null : socket);
        } catch (ReflectiveOperationException | SQLException | RuntimeException | LinkageError e) {
            LOG.warn("Cannot tune this Debezium version's reader ({}). The task is slower as a result.", e.toString());
            return new SocketWait(null);
        }
    }

    /** Waits for input or a timeout. Returns false if it cannot wait, as at the end of the stream. */
    boolean await() {
        if (socket == null) {
            return false;
        }
        boolean waited;
        try {
            waited = peek(socket);
        } catch (IOException e) {
            // The driver reports a broken connection at its next read or write.
            waited = false;
        }
        // Unless delayed, the driver looks for input with a read that blocks for a millisecond.
        socket.setMinStreamAvailableCheckDelay(waited ? Integer.MAX_VALUE : 0);
        return waited;
    }

    private static boolean peek(PGStream socket) throws IOException {
        socket.setNetworkTimeout(MAX_WAIT_MILLIS);
        try {
            return socket.peekChar() != COMMAND_COMPLETE;
        } catch (SocketTimeoutException e) {
            return true;
        } finally {
            // No read of a message may time out: see OpenStream.
            socket.setNetworkTimeout(0);
        }
    }
}
