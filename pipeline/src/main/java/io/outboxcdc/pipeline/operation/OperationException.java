package io.outboxcdc.pipeline.operation;

import io.outboxcdc.pipeline.postgres.DatabaseAddress;
import io.outboxcdc.pipeline.postgres.MissingGrant;
import io.outboxcdc.pipeline.postgres.SqlErrors;

import java.sql.SQLException;

/** An expected failure. The message says what failed and what to do, and holds no secret or payload. */
public class OperationException extends RuntimeException {

    public OperationException(String message) {
        super(message);
    }

    public OperationException(String message, Throwable cause) {
        super(message, cause);
    }

    public OperationException(DatabaseAddress address, SQLException cause, String privilegeAdvice) {
        this(
                "Database " + address + ": " + SqlErrors.firstLine(cause)
                        + (SqlErrors.lacksPrivilege(cause)
                                ? ". " + privilegeAdvice + MissingGrant.of(address, cause, false)
                                : ""),
                cause);
    }
}
