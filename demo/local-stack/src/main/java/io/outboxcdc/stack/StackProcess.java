package io.outboxcdc.stack;

import java.nio.file.Path;

/**
 * One component of a running stack, with methods to inject faults. Each method returns once it has taken effect. Any
 * thread may call them, but calls on one component must not overlap.
 */
public interface StackProcess {

    /** The name shown to users, such as {@code Kafka Connect}. */
    String name();

    /** The id of the running process, or of the last one if the component is stopped. */
    long pid();

    /** The file for standard output and standard error. A restart appends to it. */
    Path log();

    /** Whether the process is alive. A frozen process is. */
    boolean isAlive();

    /** Sends SIGKILL to the process and then to its children. Does nothing if the component is not running. */
    void kill();

    /** Sends SIGSTOP to the process and its children. The component keeps its connections but stops responding. */
    void freeze();

    /** SIGCONT: undoes {@link #freeze()}. */
    void thaw();

    /**
     * Shuts the component down cleanly, and sends SIGKILL after a timeout. PostgreSQL uses its <em>fast</em> shutdown
     * mode. Does nothing if the component is not running.
     */
    void stop();

    /**
     * Restarts a stopped component with the same port and data, and waits until it is ready.
     *
     * @throws StackException if it is already running, or fails to start
     */
    void start();
}
