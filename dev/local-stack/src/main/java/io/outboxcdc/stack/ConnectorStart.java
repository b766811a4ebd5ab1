package io.outboxcdc.stack;

import io.outboxcdc.admin.connect.Poll;

import java.time.Duration;
import java.util.Optional;

/** Starts a connector's task anew, and returns when that one delivers. */
public final class ConnectorStart {

    private final ConnectRest connect;
    private final String name;
    private final DeliverySign sign;

    /** For the connector {@code name}. */
    public ConnectorStart(ConnectRest connect, String name, DeliverySign sign) {
        this.connect = connect;
        this.name = name;
        this.sign = sign;
    }

    /**
     * Does what starts the task, such as a PUT or a restart, and waits until it delivers.
     *
     * @throws StackException if the connector or a task fails, with the root cause in its first line, or the time is over
     */
    public void by(Runnable cause, Duration atMost) {
        if (!isSeenBy(cause, atMost)) {
            throw new StackException(
                    "Connector %s is RUNNING but has delivered nothing for %d s. Check the worker's log."
                            .formatted(name, atMost.toSeconds()));
        }
    }

    /**
     * The same where the sign may be missing though the connector is sound, since there is nothing to deliver.
     *
     * @return whether it was seen to deliver
     * @throws StackException if the connector or a task fails, with the root cause in its first line, or does not run in time
     */
    public boolean isSeenBy(Runnable cause, Duration atMost) {
        Optional<String> before = sign.look();
        cause.run();
        connect.awaitRunning(name, atMost);
        return Poll.until(
                () -> {
                    connect.status(name).ifPresent(ConnectorStatus::throwIfFailed);
                    Optional<String> now = sign.look();
                    return now.isPresent() && !now.equals(before);
                },
                atMost);
    }
}
