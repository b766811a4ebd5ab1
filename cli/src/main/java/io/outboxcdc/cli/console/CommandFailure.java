package io.outboxcdc.cli.console;

import io.outboxcdc.pipeline.operation.OperationException;

/** An expected failure of a command itself, such as a cancelled prompt or an unwritable file. */
public final class CommandFailure extends OperationException {

    public CommandFailure(String message) {
        super(message);
    }

    public CommandFailure(String message, Throwable cause) {
        super(message, cause);
    }
}
