package io.outboxcdc.stack.sql;

import io.outboxcdc.sql.SqlScriptException;

/**
 * A {@link SqlScriptException} as {@link OutboxSql} throws it.
 *
 * @deprecated use {@link SqlScriptException}
 */
@Deprecated
public final class OutboxSqlException extends SqlScriptException {
    private static final long serialVersionUID = 1L;

    OutboxSqlException(SqlScriptException failure) {
        super(
                failure.getMessage(),
                failure.script().orElse(""),
                failure.sqlState().orElse(""),
                failure.getCause());
    }
}
