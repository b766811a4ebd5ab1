package io.outboxcdc.router.internal.connector.delivery;

import io.outboxcdc.sql.internal.task.TaskCode;
import org.apache.kafka.connect.errors.ConnectException;

/** Why the task cannot make progress. It has no cause, because tools show the innermost exception of a trace. */
final class DeliveryException extends ConnectException {

    private static final long serialVersionUID = 1L;

    DeliveryException(TaskCode code, String message) {
        super(code.message(message));
    }
}
