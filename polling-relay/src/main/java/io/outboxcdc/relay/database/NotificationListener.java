package io.outboxcdc.relay.database;

import io.outboxcdc.sql.TableName;
import org.postgresql.PGConnection;
import org.postgresql.PGNotification;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;

/** Listens for writers' notifications. The relay also polls, so a lost notification only adds latency. */
public final class NotificationListener implements Runnable, AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(NotificationListener.class);
    private static final int LISTEN_MS = 1_000;

    private final Database database;
    private final Duration pause;
    private final Runnable wake;
    private volatile boolean closed;

    /**
     * Creates a listener, which connects in {@link #run}.
     *
     * @param pause the delay before reconnecting
     * @param wake called for each batch of notifications
     */
    public NotificationListener(Database database, Duration pause, Runnable wake) {
        this.database = database;
        this.pause = pause;
        this.wake = wake;
    }

    @Override
    public void run() {
        while (!closed) {
            try (Connection connection = database.connect();
                    Statement statement = connection.createStatement()) {
                statement.execute("LISTEN " + TableName.quote(database.table().table()));
                // Events may have been written while the listener was disconnected.
                wake.run();
                listen(connection.unwrap(PGConnection.class));
            } catch (SQLException e) {
                LOG.warn("Cannot listen for notifications; falling back to polling: {}", e.getMessage());
                pause();
            }
        }
    }

    private void listen(PGConnection connection) throws SQLException {
        while (!closed) {
            PGNotification[] notifications = connection.getNotifications(LISTEN_MS);
            if (notifications != null && notifications.length > 0) {
                wake.run();
            }
        }
    }

    private void pause() {
        try {
            Thread.sleep(pause.toMillis());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            closed = true;
        }
    }

    /** Makes {@link #run} return within about a second. */
    @Override
    public void close() {
        closed = true;
    }
}
