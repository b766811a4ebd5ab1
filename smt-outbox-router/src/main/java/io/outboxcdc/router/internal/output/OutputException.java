package io.outboxcdc.router.internal.output;

import org.apache.kafka.connect.errors.ConnectException;

/** Fails the task. It has no cause, because the messages of converters and transforms quote rows. */
final class OutputException extends ConnectException {

    private static final long serialVersionUID = 1L;

    OutputException(String message) {
        super(message);
    }

    static OutputException misconfigured(String why) {
        return new OutputException(
                "OUTPUT_MISCONFIGURED: " + why + ". Correct its settings or credentials, then restart the task.");
    }
}
