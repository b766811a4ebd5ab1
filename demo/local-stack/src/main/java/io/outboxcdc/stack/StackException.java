package io.outboxcdc.stack;

import org.jspecify.annotations.Nullable;

/**
 * A failed operation of the stack. The message is meant for the user, and contains no password. Its first line says
 * what failed, in which component, and what to do. Further lines quote the end of a log or a stack trace.
 */
public final class StackException extends RuntimeException {

    private final boolean portTaken;

    /** A failure without an underlying exception. */
    public StackException(String message) {
        this(message, null, false);
    }

    /** A failure with its cause. */
    public StackException(String message, @Nullable Throwable cause) {
        this(message, cause, false);
    }

    StackException(String message, @Nullable Throwable cause, boolean portTaken) {
        super(message, cause);
        this.portTaken = portTaken;
    }

    /** Whether another process took a chosen port before the component could bind it. */
    boolean portTaken() {
        return portTaken;
    }
}
