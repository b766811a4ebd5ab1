package io.outboxcdc.router.internal.connector.continuity;

import io.debezium.config.Configuration;
import io.debezium.connector.postgresql.PostgresConnectorConfig;
import io.debezium.jdbc.JdbcConnection;
import io.debezium.pipeline.ChangeEventSourceCoordinator;
import io.outboxcdc.router.internal.upstream.DebeziumField;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.net.SocketTimeoutException;
import java.sql.SQLException;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Lets PostgreSQL shut down while Connect does not poll the task, as during a pause or a Kafka outage. A shutdown waits until every
 * replication client has confirmed all WAL or has disconnected. Debezium's reader does neither while it is blocked on its full queue,
 * and its keepalives prevent {@code wal_sender_timeout}. The server meanwhile refuses all connections. Thread-safe.
 */
public final class ShutdownWatch {
    private static final Logger LOG = LoggerFactory.getLogger(ShutdownWatch.class);
    private static final long INTERVAL_SECONDS = 2;
    private static final String CANNOT_CONNECT_NOW = "57P03";

    private final StreamSettings settings;
    private final ChangeEventSourceCoordinator<?, ?> coordinator;
    private final AtomicBoolean polled = new AtomicBoolean(true);
    private final CountDownLatch stopped = new CountDownLatch(1);

    /** Open only while the task is not polled. It belongs to the watching thread. */
    private @Nullable Session session;

    private ShutdownWatch(StreamSettings settings, ChangeEventSourceCoordinator<?, ?> coordinator) {
        this.settings = settings;
        this.coordinator = coordinator;
    }

    /** Watches one stream, until {@link #stop}. */
    public static ShutdownWatch start(Configuration config, ChangeEventSourceCoordinator<?, ?> coordinator) {
        ShutdownWatch watch =
                new ShutdownWatch(StreamSettings.of(config, new PostgresConnectorConfig(config)), coordinator);
        Thread thread = new Thread(watch::run, "outbox-shutdown-watch-" + watch.settings.slot());
        thread.setDaemon(true);
        thread.start();
        return watch;
    }

    /** Call it at each poll of Debezium's queue. A task that is polled notices a shutdown by itself. */
    public void polled() {
        polled.set(true);
    }

    public void stop() {
        stopped.countDown();
    }

    private void run() {
        try {
            while (!stopped.await(INTERVAL_SECONDS, TimeUnit.SECONDS)) {
                if (polled.getAndSet(false)) {
                    closeSession();
                    continue;
                }
                Optional<SQLException> shutdown = probe();
                if (shutdown.isPresent() && disconnect(shutdown.get())) {
                    return;
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ReflectiveOperationException | SQLException | RuntimeException | LinkageError e) {
            LOG.warn(
                    "Slot {} can delay a shutdown of PostgreSQL while its task is paused or stalled. Stop the connector first.",
                    settings.slot(),
                    e);
        } finally {
            closeSession();
        }
    }

    /** Returns the error that shows a shutdown. A proxy hides the server's refusal, so a lost session that cannot be reopened counts too. */
    private Optional<SQLException> probe() {
        boolean lost = false;
        if (session != null) {
            try {
                session.one("SELECT 1", row -> true);
                return Optional.empty();
            } catch (SQLException e) {
                // A slow server is no reason to end the stream.
                lost = !(e.getCause() instanceof SocketTimeoutException);
                closeSession();
            }
        }
        try {
            session = Session.impatient(settings);
            return Optional.empty();
        } catch (SQLException e) {
            return lost || CANNOT_CONNECT_NOW.equals(e.getSQLState()) ? Optional.of(e) : Optional.empty();
        }
    }

    /** Drops the replication connection, and makes the next poll restart at the stored offset. False if there is no stream yet. */
    private boolean disconnect(SQLException cause) throws ReflectiveOperationException, SQLException {
        Object source =
                DebeziumField.STREAMING_SOURCE.in(coordinator.getClass()).get(coordinator);
        if (source == null) {
            return false;
        }
        LOG.info("Disconnecting from slot {}, because PostgreSQL is shutting down or unavailable.", settings.slot());
        coordinator.getErrorHandler().setProducerThrowable(cause);
        JdbcConnection replication = (JdbcConnection) DebeziumField.REPLICATION_CONNECTION.of(source);
        // Check isConnected first, because asking for a closed connection would open another.
        synchronized (replication) {
            if (replication.isConnected()) {
                replication.connection(false).abort(Runnable::run);
            }
        }
        return true;
    }

    private void closeSession() {
        try {
            if (session != null) {
                session.close();
            }
        } catch (SQLException e) {
            LOG.debug("Cannot close the session that watches for a shutdown.", e);
        }
        session = null;
    }
}
