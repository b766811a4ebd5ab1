package io.outboxcdc.pipeline.postgres.catalog;

import io.outboxcdc.pipeline.postgres.Sql;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;

/**
 * Runs queries on one connection and maps their rows.
 *
 * @deprecated use JDBC directly
 */
@Deprecated
public record Queries(Connection connection) {

    /** Maps the current row. */
    @FunctionalInterface
    public interface RowMapper<T> {
        T map(ResultSet row) throws SQLException;
    }

    public <T> List<T> list(String sql, RowMapper<T> mapper, Object... parameters) throws SQLException {
        return Sql.list(connection, sql, mapper::map, parameters);
    }

    public <T> Optional<T> first(String sql, RowMapper<T> mapper, Object... parameters) throws SQLException {
        return list(sql, mapper, parameters).stream().findFirst();
    }
}
