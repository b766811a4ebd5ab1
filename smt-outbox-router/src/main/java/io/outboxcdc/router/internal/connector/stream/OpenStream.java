package io.outboxcdc.router.internal.connector.stream;

import io.debezium.connector.postgresql.connection.ReplicationStream;
import io.outboxcdc.router.internal.upstream.DebeziumField;
import org.postgresql.replication.PGReplicationStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;

/**
 * Debezium's stream over one connection.
 *
 * @param driver the stream below it, which alone knows the keepalives; empty if this Debezium version hides it elsewhere
 */
record OpenStream(
        ReplicationStream stream, Connection connection, SocketWait input, Optional<PGReplicationStream> driver) {

    private static final Logger LOG = LoggerFactory.getLogger(OpenStream.class);

    static OpenStream of(ReplicationStream stream, Connection connection) {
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
