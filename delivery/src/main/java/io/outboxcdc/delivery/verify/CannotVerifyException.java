package io.outboxcdc.delivery.verify;

import io.outboxcdc.pipeline.operation.OperationException;

/** The outbox or Kafka cannot be read, so there is no verdict. */
public final class CannotVerifyException extends OperationException {

    CannotVerifyException(String message) {
        super(message);
    }

    public CannotVerifyException(String message, Throwable cause) {
        super(message, cause);
    }
}
