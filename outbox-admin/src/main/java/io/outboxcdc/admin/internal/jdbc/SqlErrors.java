package io.outboxcdc.admin.internal.jdbc;

import java.sql.SQLException;
import java.util.Objects;

/** Classifies and describes PostgreSQL's errors. */
public final class SqlErrors {

    private SqlErrors() {}

    /** An error without its details. They can quote a row, as can the message of a batch. */
    public static String firstLine(SQLException e) {
        return String.valueOf(
                        Objects.requireNonNullElse(e.getNextException(), e).getMessage())
                .lines()
                .findFirst()
                .orElse("");
    }

    public static boolean lacksPrivilege(SQLException e) {
        return "42501".equals(e.getSQLState());
    }

    static boolean isRefusedLogin(SQLException e) {
        return String.valueOf(e.getSQLState()).startsWith("28");
    }
}
