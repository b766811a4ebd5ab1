package io.outboxcdc.operations.deploy;

import io.outboxcdc.pipeline.check.finding.CommandHints;
import io.outboxcdc.pipeline.connect.ConnectClient;
import io.outboxcdc.pipeline.connect.ConnectRestException;
import io.outboxcdc.pipeline.operation.OperationException;

/** Resumes a connector that was stopped for a change, even if the change fails or the process is terminated. */
final class ResumeGuard implements AutoCloseable {

    private final ConnectClient connect;
    private final String name;
    private final Thread shutdownHook;
    private boolean stopped;

    ResumeGuard(ConnectClient connect, String name, boolean stopped) {
        this.connect = connect;
        this.name = name;
        this.stopped = stopped;
        this.shutdownHook = new Thread(() -> connect.resume(name), "resume-connector");
        Runtime.getRuntime().addShutdownHook(shutdownHook);
    }

    void stop() {
        stopped = true;
        connect.stop(name);
    }

    void resume() {
        connect.resume(name);
        stopped = false;
    }

    /** @throws OperationException if the connector is stopped and cannot be started; says how to do it */
    @Override
    public void close() {
        try {
            Runtime.getRuntime().removeShutdownHook(shutdownHook);
        } catch (IllegalStateException e) {
            // The JVM is shutting down, and the hook resumes the connector.
            return;
        }
        if (stopped) {
            try {
                resume();
            } catch (ConnectRestException e) {
                throw new OperationException(
                        "connector %s is stopped and delivers nothing until you start it: outboxctl resume%s. %s"
                                .formatted(name, CommandHints.option("--connector", name), e.getMessage()),
                        e);
            }
        }
    }
}
