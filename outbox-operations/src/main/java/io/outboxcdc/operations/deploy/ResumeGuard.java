package io.outboxcdc.operations.deploy;

import io.outboxcdc.admin.connect.ConnectClient;
import io.outboxcdc.admin.connect.ConnectRestException;
import io.outboxcdc.operations.OperationException;

/**
 * While this is open, a connector that is stopped for a change is started also when something fails in between, or this
 * process is asked to end.
 */
final class ResumeGuard implements AutoCloseable {

    private final ConnectClient connect;
    private final String name;
    private final Thread atTheEnd;
    private boolean stopped;

    /** @param stopped whether it is stopped now */
    ResumeGuard(ConnectClient connect, String name, boolean stopped) {
        this.connect = connect;
        this.name = name;
        this.stopped = stopped;
        this.atTheEnd = new Thread(() -> connect.resume(name), "resume-connector");
        Runtime.getRuntime().addShutdownHook(atTheEnd);
    }

    /** Stops the connector. */
    void stop() {
        stopped = true;
        connect.stop(name);
    }

    /** Starts the connector. */
    void resume() {
        connect.resume(name);
        stopped = false;
    }

    /** @throws OperationException if the connector is stopped and cannot be started; says how to do it */
    @Override
    public void close() {
        try {
            Runtime.getRuntime().removeShutdownHook(atTheEnd);
        } catch (IllegalStateException e) {
            // The process is ending, and the connector is being started.
            return;
        }
        if (stopped) {
            try {
                resume();
            } catch (ConnectRestException e) {
                throw new OperationException(
                        "connector %s is stopped and delivers nothing until you start it: PUT /connectors/%s/resume. %s"
                                .formatted(name, name, e.getMessage()),
                        e);
            }
        }
    }
}
