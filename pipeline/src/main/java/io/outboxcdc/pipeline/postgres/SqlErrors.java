package io.outboxcdc.pipeline.postgres;

import org.postgresql.util.PSQLException;
import org.postgresql.util.ServerErrorMessage;

import java.sql.SQLException;
import java.util.Objects;

/** Classifies and describes PostgreSQL's errors. */
public final class SqlErrors {

    private SqlErrors() {}

    /** An error without its details. They can quote a row, as can the message of a batch. Adds the fix for row security. */
    public static String firstLine(SQLException e) {
        return String.valueOf(Objects.requireNonNullElse(e.getNextException(), e)
                                .getMessage())
                        .lines()
                        .findFirst()
                        .orElse("")
                + (isRowSecurity(e)
                        ? ". Use a role with BYPASSRLS, or the table's owner after NO FORCE ROW LEVEL SECURITY"
                        : "");
    }

    /** Whether a GRANT would help. Row-level security has the same SQLSTATE. */
    public static boolean lacksPrivilege(SQLException e) {
        return "42501".equals(e.getSQLState()) && !isRowSecurity(e);
    }

    /** The error under {@code row_security=off}. The routine's name identifies it in any server language. */
    private static boolean isRowSecurity(SQLException e) {
        ServerErrorMessage error = e instanceof PSQLException server ? server.getServerErrorMessage() : null;
        return error != null && "check_enable_rls".equals(error.getRoutine());
    }

    static boolean isRefusedLogin(SQLException e) {
        return String.valueOf(e.getSQLState()).startsWith("28");
    }
}
