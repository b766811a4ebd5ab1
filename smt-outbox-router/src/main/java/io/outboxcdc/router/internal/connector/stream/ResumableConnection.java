package io.outboxcdc.router.internal.connector.stream;

import io.debezium.connector.postgresql.connection.Lsn;
import io.debezium.connector.postgresql.connection.ReplicationConnection;
import io.debezium.connector.postgresql.connection.ReplicationStream;
import io.debezium.connector.postgresql.connection.WalPositionLocator;
import io.debezium.connector.postgresql.spi.SlotCreationResult;
import io.debezium.jdbc.JdbcConnection;
import io.outboxcdc.router.internal.connector.continuity.SlotAttachment;
import io.outboxcdc.router.internal.upstream.DebeziumField;
import io.outboxcdc.sql.internal.task.OffsetKey;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;

/** Debezium's replication connection, whose streams it makes {@linkplain ResumableStream resumable} and watches for stalls. */
public final class ResumableConnection implements ReplicationConnection {

    private static final Logger LOG = LoggerFactory.getLogger(ResumableConnection.class);

    private final ReplicationConnection debezium;
    private final SlotAttachment slot;
    private final LongSupplier acknowledged;
    private volatile Optional<StallWatch> watch = Optional.empty();

    /** {@code acknowledged} changes while Kafka takes records that make room in Debezium's queue. */
    public ResumableConnection(ReplicationConnection debezium, SlotAttachment slot, LongSupplier acknowledged) {
        this.debezium = debezium;
        this.slot = slot;
        this.acknowledged = acknowledged;
    }

    /** The entry that tells tools, in every offset, whether the task can follow keepalives. */
    public static Map<String, Object> offsetLabel() {
        try {
            DebeziumField.DRIVER_STREAM.in(Class.forName(DebeziumField.DRIVER_STREAM.owner()));
            return Map.of(OffsetKey.KEEPALIVES.key, true);
        } catch (ReflectiveOperationException e) {
            return Map.of(OffsetKey.KEEPALIVES.key, false);
        }
    }

    public JdbcConnection jdbc() {
        return (JdbcConnection) debezium;
    }

    @Override
    public ReplicationStream startStreaming(WalPositionLocator locator) throws SQLException, InterruptedException {
        return watched(() -> debezium.startStreaming(locator));
    }

    @Override
    public ReplicationStream startStreaming(Lsn offset, WalPositionLocator locator)
            throws SQLException, InterruptedException {
        return watched(() -> debezium.startStreaming(offset, locator));
    }

    private ReplicationStream watched(StreamStart start) throws SQLException, InterruptedException {
        ResumableStream stream = new ResumableStream(StreamStart.withoutReadTimeout(jdbc(), start), this::resume);
        slot.attached(stream::quiet);
        watch = Optional.of(new StallWatch(stream, slot, acknowledged));
        watch.get().start();
        return stream;
    }

    /**
     * Starts at the slot's position rather than the reader's. A driver that confirms keepalives by itself must see the unconfirmed
     * changes again, or it would confirm those that are still queued.
     */
    private OpenStream resume(long earliest, long latest) throws SQLException, InterruptedException {
        debezium.reconnect();
        Connection checked = jdbc().connection(false);
        Lsn from = Lsn.valueOf(Math.max(earliest, slot.resumePosition(checked, latest)));
        OpenStream stream =
                StreamStart.withoutReadTimeout(jdbc(), () -> debezium.startStreaming(from, new WalPositionLocator()));
        slot.requireResumed(checked, latest);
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
