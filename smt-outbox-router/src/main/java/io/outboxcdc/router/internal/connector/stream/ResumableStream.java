package io.outboxcdc.router.internal.connector.stream;

import io.debezium.connector.postgresql.connection.Lsn;
import io.debezium.connector.postgresql.connection.ReplicationStream;
import io.outboxcdc.router.internal.connector.DaemonThreads;
import io.outboxcdc.router.internal.connector.offset.QuietRange;
import org.jspecify.annotations.Nullable;

import java.sql.SQLException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/**
 * A replication stream whose connection another thread can close while the reader is blocked. The next read reconnects, and continues
 * with the next message, so Debezium keeps its queue and nothing is duplicated. If that fails, Debezium restarts at the stored offset.
 */
final class ResumableStream implements ReplicationStream {

    @FunctionalInterface
    interface Reconnection {
        /** Opens a stream that starts between the two positions. */
        OpenStream between(long startLsn, long receivedLsn) throws SQLException, InterruptedException;
    }

    private final Reconnection reconnection;
    private final Lsn start;
    private final ReadProgress progress;
    private volatile OpenStream current;
    private volatile @Nullable Lsn confirmed;
    private volatile boolean disconnected;

    /** Whether the reader is waiting for the server, as opposed to Debezium's queue. */
    private volatile boolean receiving;

    private long reads;

    /** Whether the last read told Debezium that nothing is pending. */
    private boolean idle;

    ResumableStream(OpenStream first, Reconnection reconnection) {
        this.reconnection = reconnection;
        current = first;
        start = first.stream().startLsn();
        progress = new ReadProgress(start.asLong());
    }

    QuietRange quiet() {
        return progress.quiet();
    }

    synchronized long reads() {
        return reads;
    }

    boolean isDisconnected() {
        return disconnected;
    }

    /** Closes the connection if the reader has not returned to it since {@link #reads} had this value. */
    synchronized boolean disconnectIfBlockedAt(long read) throws SQLException {
        if (disconnected || receiving || reads != read) {
            return false;
        }
        close();
        return true;
    }

    /** Closes a connection that the server has lost. That also ends a read that waits for the rest of a message. */
    synchronized void disconnect() throws SQLException {
        if (!disconnected) {
            close();
        }
    }

    /**
     * Debezium sends a heartbeat after a read that returns false, and sleeps after five of them in a row. Every second idle read
     * therefore waits for the socket and returns true, so that no change arrives during a sleep.
     */
    @Override
    public boolean readPending(ReplicationMessageProcessor processor) throws SQLException, InterruptedException {
        boolean first = beginRead() == 1;
        try {
            if (disconnected) {
                resume();
            }
            boolean waited = idle && current.input().await();
            boolean received = receive(processor);
            // Debezium confirms nothing before its first message, which a quiet slot never sends.
            idle = !received && !waited && !first;
            return !idle;
        } finally {
            receiving = false;
        }
    }

    private boolean receive(ReplicationMessageProcessor processor) throws SQLException, InterruptedException {
        OpenStream open = current;
        try {
            boolean received = open.stream().readPending(message -> {
                receiving = false;
                long transaction = message.isTransactionalMessage()
                        ? message.getTransactionId().orElse(0)
                        : 0;
                if (progress.isNew(message.getOperation(), lastReceivedLsn().asLong(), transaction)) {
                    processor.process(message);
                }
            });
            if (!received) {
                progress.idleAt(open.lastReceived());
            }
            return received;
        } catch (SQLException e) {
            if (disconnected && receiving) {
                // The message was not counted, so the next connection delivers it.
                return false;
            }
            throw e;
        }
    }

    private synchronized long beginRead() {
        receiving = true;
        return ++reads;
    }

    private void resume() throws SQLException, InterruptedException {
        current = reconnection.between(start.asLong(), progress.position());
        progress.reconnectedAt(current.stream().startLsn().asLong());
        startKeepAlive(Executors.newSingleThreadExecutor(new DaemonThreads("outbox-keep-alive")));
        disconnected = false;
        Lsn pending = confirmed;
        if (pending != null) {
            current.stream().flushLsn(pending);
        }
    }

    @Override
    public void read(ReplicationMessageProcessor processor) throws SQLException, InterruptedException {
        while (!readPending(processor)) {
            Thread.sleep(1);
        }
    }

    @Override
    public void flushLsn(Lsn lsn) throws SQLException {
        confirmed = lsn;
        OpenStream open = current;
        try {
            open.stream().flushLsn(lsn);
        } catch (SQLException e) {
            // The next connection confirms it.
            if (!disconnected && open.equals(current)) {
                throw e;
            }
        }
    }

    @Override
    public Lsn lastReceivedLsn() {
        return current.stream().lastReceivedLsn();
    }

    @Override
    public Lsn startLsn() {
        return start;
    }

    @Override
    public synchronized void startKeepAlive(ExecutorService service) {
        current.stream().startKeepAlive(service);
    }

    @Override
    public synchronized void stopKeepAlive() {
        current.stream().stopKeepAlive();
    }

    /** Closes only the connection, so a later read reconnects. */
    @Override
    public synchronized void close() throws SQLException {
        disconnected = true;
        current.abort();
    }
}
