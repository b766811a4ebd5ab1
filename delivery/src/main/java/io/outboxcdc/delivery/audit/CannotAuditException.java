package io.outboxcdc.delivery.audit;

import io.outboxcdc.pipeline.operation.OperationException;

/** The pipeline or its installation rules out an audit, so a retry does not help. */
final class CannotAuditException extends OperationException {

    CannotAuditException(String message) {
        super(message);
    }
}
