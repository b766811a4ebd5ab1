package io.outboxcdc.router.internal.connector.delivery;

import io.outboxcdc.sql.internal.task.TaskCode;
import org.apache.kafka.connect.errors.ConnectException;

/** Why the task cannot make progress. It has no cause, because tools show the innermost exception of a trace. */
final class DeliveryException extends ConnectException {

    private static final long serialVersionUID = 1L;

    DeliveryException(TaskCode code, String message) {
        super(code.message(message));
    }

    /** The error that fails the task after a failed send. It is never retriable, or Connect would send the record again. */
    static ConnectException ofFailedSend(Throwable error) {
        return error instanceof DeliveryException explained
                ? explained
                : new ConnectException("Cannot send a record to Kafka: " + error, error);
    }
}
