package io.outboxcdc.cli.console;

/** A foreseen failure. The message says what failed, on which object, what was found and what to do. */
public final class CommandFailure extends RuntimeException {

    public CommandFailure(String message) {
        super(message);
    }

    public CommandFailure(String message, Throwable cause) {
        super(message, cause);
    }
}
