package io.outboxcdc.router.internal.connector.stream;

import io.debezium.connector.postgresql.connection.Lsn;
import io.debezium.connector.postgresql.connection.ReplicationConnection;
import io.debezium.connector.postgresql.connection.ReplicationStream;
import io.debezium.connector.postgresql.connection.WalPositionLocator;
import io.debezium.connector.postgresql.spi.SlotCreationResult;
import io.debezium.jdbc.JdbcConnection;
import io.outboxcdc.router.internal.connector.continuity.SlotAttachment;
import io.outboxcdc.sql.internal.task.Jdbc;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * Wraps Debezium's replication connection. A {@link StallWatch} can disconnect each of its streams, which then reconnects at its
 * next read. The task's thread creates the slot, Debezium's reader thread starts and reads the streams, and either may close this.
 */
public final class ResumableConnection implements ReplicationConnection {

    private static final Logger LOG = LoggerFactory.getLogger(ResumableConnection.class);

    private final ReplicationConnection debezium;
    private final SlotAttachment slot;
    private final LongSupplier acknowledged;

    /** The current stream's watch. Before Debezium starts another stream, it calls {@link #reconnect}, which stops this one. */
    private volatile Optional<StallWatch> watch = Optional.empty();

    /** {@code acknowledged} counts Kafka's answers to streamed records, which make room in Debezium's queue. */
    public ResumableConnection(ReplicationConnection debezium, SlotAttachment slot, LongSupplier acknowledged) {
        this.debezium = debezium;
        this.slot = slot;
        this.acknowledged = acknowledged;
    }

    private JdbcConnection jdbc() {
        return (JdbcConnection) debezium;
    }

    @Override
    public ReplicationStream startStreaming(WalPositionLocator locator) throws SQLException, InterruptedException {
        return startWatched(() -> debezium.startStreaming(locator));
    }

    @Override
    public ReplicationStream startStreaming(Lsn offset, WalPositionLocator locator)
            throws SQLException, InterruptedException {
        return startWatched(() -> debezium.startStreaming(offset, locator));
    }

    private ReplicationStream startWatched(OpenStream.Start start) throws SQLException, InterruptedException {
        ResumableStream stream = new ResumableStream(OpenStream.withoutReadTimeout(jdbc(), start), this::resume);
        slot.attached(stream::quiet);
        watch = Optional.of(new StallWatch(stream, slot, acknowledged));
        watch.get().start();
        return stream;
    }

    /**
     * Reconnects for a read of the current stream, which keeps its watch. It resumes at the slot's position, but not before the stream's
     * start, and fails if the slot has passed what was received. Resuming at {@code receivedLsn} would let a driver that confirms
     * keepalives by itself confirm changes that are still queued.
     */
    private OpenStream resume(long startLsn, long receivedLsn) throws SQLException, InterruptedException {
        debezium.reconnect();
        Connection connection = jdbc().connection(false);
        Lsn from = Lsn.valueOf(Math.max(startLsn, slot.resumePosition(connection, receivedLsn)));
        OpenStream stream =
                OpenStream.withoutReadTimeout(jdbc(), () -> debezium.startStreaming(from, new WalPositionLocator()));
        slot.requireResumed(connection, receivedLsn);
        LOG.info("Reconnected to slot {} at {}", slot.name(), from.asString());
        return stream;
    }

    /** Lifts the socket timeout, because the creation waits for all running transactions. Debezium has its own limit for that. */
    @Override
    public Optional<SlotCreationResult> createReplicationSlot() throws SQLException {
        Connection connection = jdbc().connection(false);
        int timeout = connection.getNetworkTimeout();
        connection.setNetworkTimeout(Runnable::run, 0);
        Optional<SlotCreationResult> created = debezium.createReplicationSlot();
        connection.setNetworkTimeout(Runnable::run, timeout);
        try {
            slot.created(created.map(SlotCreationResult::snapshotName));
        } catch (SQLException | RuntimeException e) {
            // The next start would take the slot for the operator's.
            Jdbc.execute(connection, "SELECT pg_drop_replication_slot(?)", slot.name());
            throw e;
        }
        return created;
    }

    @Override
    public void initConnection() throws SQLException, InterruptedException {
        debezium.initConnection();
    }

    @Override
    public boolean isConnected() throws SQLException {
        return debezium.isConnected();
    }

    @Override
    public void reconnect() throws SQLException {
        watch.ifPresent(StallWatch::stop);
        debezium.reconnect();
    }

    @Override
    public void close() throws SQLException {
        watch.ifPresent(StallWatch::stop);
        jdbc().close();
    }
}
