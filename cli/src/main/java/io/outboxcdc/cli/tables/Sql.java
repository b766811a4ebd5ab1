package io.outboxcdc.cli.tables;

import io.outboxcdc.admin.catalog.Queries;
import io.outboxcdc.admin.model.TableId;
import io.outboxcdc.cli.console.CommandFailure;
import io.outboxcdc.stack.PostgresAddress;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** JDBC calls with text parameters, and quoting for statements that take no parameters. */
public final class Sql {
    private Sql() {}

    /** Valid with either setting of {@code standard_conforming_strings}. */
    public static String literal(String text) {
        return "E'" + text.replace("\\", "\\\\").replace("'", "\\'") + "'";
    }

    /** The right-hand side of a comparison with a list, which may be empty. */
    public static String isAnyOf(List<String> values, String type) {
        return values.stream()
                .map(Sql::literal)
                .collect(Collectors.joining(", ", " = ANY (ARRAY[", "]::" + type + "[])"));
    }

    public static String timestamp(Instant time) {
        return "timestamptz '" + time + "'";
    }

    /** A bookkeeping table that the installation scripts create next to an outbox, such as {@code outbox_slot}. */
    public static TableId related(TableId outbox, String suffix) {
        return new TableId(outbox.schema(), outbox.name() + "_" + suffix);
    }

    /** Whether the table exists and has this column, which tells our bookkeeping from an unrelated table of the same name. */
    public static boolean exists(Connection connection, TableId table, String column) throws SQLException {
        return isTrue(
                connection,
                "SELECT true FROM pg_attribute JOIN pg_class c ON c.oid = attrelid JOIN pg_namespace n ON n.oid = relnamespace"
                        + " WHERE nspname = ? AND relname = ? AND attname = ?",
                table.schema(),
                table.name(),
                column);
    }

    /** Runs a statement and returns the number of rows that it changed. */
    public static long execute(Connection connection, String sql, String... values) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            for (int index = 0; index < values.length; index++) {
                statement.setString(index + 1, values[index]);
            }
            statement.execute();
            return statement.getLargeUpdateCount();
        }
    }

    /** The first column of each row, without NULLs. */
    public static List<String> texts(Connection connection, String sql, String... values) throws SQLException {
        return new Queries(connection)
                .list(sql, row -> Optional.ofNullable(row.getString(1)), (Object[]) values).stream()
                        .flatMap(Optional::stream)
                        .toList();
    }

    public static long number(Connection connection, String sql) throws SQLException {
        return Long.parseLong(texts(connection, sql).get(0));
    }

    public static boolean isTrue(Connection connection, String sql, String... values) throws SQLException {
        return texts(connection, "SELECT (" + sql + ")::text", values).contains("true");
    }

    public static boolean tracksCommitTimes(Connection connection) throws SQLException {
        return isTrue(connection, "SELECT current_setting('track_commit_timestamp')::boolean");
    }

    /** Keeps two runs of a command apart until the session ends. Waits briefly, because the session of a killed run can linger. */
    public static void lockSession(Connection connection, String command) throws SQLException, InterruptedException {
        long deadline = System.nanoTime() + Duration.ofSeconds(15).toNanos();
        while (!tryLockSession(connection, command)) {
            if (System.nanoTime() > deadline) {
                throw new CommandFailure("Another outboxctl " + command + " is running. Wait for it to finish.");
            }
            Thread.sleep(200);
        }
    }

    public static boolean tryLockSession(Connection connection, String command) throws SQLException {
        return isTrue(connection, "SELECT pg_try_advisory_lock(hashtextextended(?, 0))", "outboxctl " + command);
    }

    /** An error without its details, which can quote a row. */
    public static String firstLine(SQLException e) {
        return String.valueOf(e.getMessage()).lines().findFirst().orElse("");
    }

    /** The result of a query for names and counts. */
    public static Map<String, Long> counts(Connection connection, String sql) throws SQLException {
        Map<String, Long> counts = new TreeMap<>();
        new Queries(connection)
                .list(sql, row -> Map.entry(row.getString(1), row.getLong(2)))
                .forEach(count -> counts.put(count.getKey(), count.getValue()));
        return counts;
    }

    /** Reports only the first line of the server's error, because further lines and a batch's own message can quote a row. */
    public static CommandFailure failure(PostgresAddress address, SQLException e, String privilegeAdvice) {
        SQLException cause = e.getNextException() == null ? e : e.getNextException();
        return new CommandFailure(
                "Database " + address + ": "
                        + firstLine(cause)
                        + ("42501".equals(cause.getSQLState()) ? ". " + privilegeAdvice : ""),
                e);
    }
}
