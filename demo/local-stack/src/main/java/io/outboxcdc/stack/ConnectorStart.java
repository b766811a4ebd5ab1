package io.outboxcdc.stack;

import io.outboxcdc.pipeline.Poll;

import java.time.Duration;
import java.util.Optional;

/** Starts or restarts a connector's task, and waits until the new task delivers. */
public final class ConnectorStart {

    private final ConnectRest connect;
    private final String name;
    private final DeliverySign sign;

    /** Uses {@code sign} to detect that the connector {@code name} delivers. */
    public ConnectorStart(ConnectRest connect, String name, DeliverySign sign) {
        this.connect = connect;
        this.name = name;
        this.sign = sign;
    }

    /**
     * Runs an action that starts the task, such as a deployment or a restart, and waits until the task delivers.
     *
     * @throws StackException on timeout, or if the connector or a task fails; the first line then names the root cause
     */
    public void by(Runnable startTask, Duration atMost) {
        if (!isSeenBy(startTask, atMost)) {
            throw new StackException(
                    "Connector %s is RUNNING but has delivered nothing for %d s. Check the worker's log."
                            .formatted(name, atMost.toSeconds()));
        }
    }

    /**
     * Runs the action and waits, as {@link #by} does; it is not a query. It tolerates a running connector that shows no
     * progress, because that may have nothing to deliver.
     *
     * @return whether delivery was observed
     * @throws StackException if the connector is not running in time, or if it or a task fails; the first line then
     *     names the root cause
     */
    public boolean isSeenBy(Runnable startTask, Duration atMost) {
        Optional<String> before = sign.look();
        startTask.run();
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
