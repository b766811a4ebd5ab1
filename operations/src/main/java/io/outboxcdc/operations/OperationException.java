package io.outboxcdc.operations;

import io.outboxcdc.admin.internal.jdbc.DatabaseAddress;
import io.outboxcdc.admin.internal.jdbc.MissingGrant;
import io.outboxcdc.admin.internal.jdbc.SqlErrors;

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
