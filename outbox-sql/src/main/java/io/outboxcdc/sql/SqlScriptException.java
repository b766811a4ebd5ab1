package io.outboxcdc.sql;

import org.jspecify.annotations.Nullable;

import java.util.Optional;

/** A script could not be read or applied. The message names the script and line, and includes the server's error. */
public class SqlScriptException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final String script;
    private final String sqlState;

    protected SqlScriptException(@Nullable String message, String script, String sqlState, @Nullable Throwable cause) {
        super(message, cause);
        this.script = script;
        this.sqlState = sqlState;
    }

    /** The file name of the script that failed; empty when no script was reached. */
    public Optional<String> script() {
        return script.isEmpty() ? Optional.empty() : Optional.of(script);
    }

    /** The server's SQLSTATE; empty when the error did not come from the server. */
    public Optional<String> sqlState() {
        return sqlState.isEmpty() ? Optional.empty() : Optional.of(sqlState);
    }
}
