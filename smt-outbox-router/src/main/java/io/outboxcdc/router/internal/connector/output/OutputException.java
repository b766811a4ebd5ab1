package io.outboxcdc.router.internal.connector.output;

import io.outboxcdc.sql.internal.task.TaskCode;
import org.apache.kafka.connect.errors.ConnectException;

/** Fails the task. It has no cause, because the messages of converters and transforms quote rows. */
final class OutputException extends ConnectException {

    private static final long serialVersionUID = 1L;

    OutputException(TaskCode code, String message) {
        super(code.message(message));
    }

    static OutputException misconfigured(String why) {
        return new OutputException(
                TaskCode.OUTPUT_MISCONFIGURED, why + ". Correct its settings or credentials, then restart the task.");
    }
}
