package io.outboxcdc.delivery.rule;

import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.sql.internal.task.Jdbc.RowMapper;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.List;

/**
 * The moments at which a server may have taken its sequences back.
 *
 * @param promotions those whose times this login can see
 * @param promoted whether the server has left its first timeline
 */
record HistoryBreaks(List<Instant> starts, List<Instant> promotions, boolean promoted) {
    static final HistoryBreaks NONE = new HistoryBreaks(List.of(), List.of(), false);

    /** A promotion writes a history file. */
    private static final String PROMOTIONS = "SELECT modification FROM pg_ls_waldir() WHERE name LIKE '%.history'";

    private static final String PROMOTED = """
            SELECT CASE WHEN pg_is_in_recovery() THEN (pg_control_checkpoint()).timeline_id > 1
                        ELSE NOT starts_with(pg_walfile_name(pg_current_wal_lsn()), '00000001') END""";

    /** Needs auto-commit mode. */
    static HistoryBreaks read(Connection connection) throws SQLException {
        RowMapper<Instant> time = row -> row.getObject(1, OffsetDateTime.class).toInstant();
        List<Instant> starts = Sql.list(connection, "SELECT pg_postmaster_start_time()", time);
        List<Instant> promotions = Sql.isTrue(connection, "has_function_privilege('pg_ls_waldir()', 'EXECUTE')")
                ? ifAllowed(connection, PROMOTIONS, time)
                : List.of();
        return new HistoryBreaks(
                starts,
                promotions,
                ifAllowed(connection, PROMOTED, row -> row.getBoolean(1)).contains(true));
    }

    boolean hasBreakBetween(Instant earlier, Instant later) {
        return anyBetween(starts, earlier, later) || anyBetween(promotions, earlier, later);
    }

    boolean mayHavePromotionBetween(Instant earlier, Instant later) {
        return promotions.isEmpty() ? promoted : anyBetween(promotions, earlier, later);
    }

    /** A file's time is rounded down to the second. */
    private static boolean anyBetween(List<Instant> times, Instant earlier, Instant later) {
        return earlier.isBefore(later)
                && times.stream().anyMatch(time -> earlier.isBefore(time.plusSeconds(1)) && !time.isAfter(later));
    }

    /** Managed services refuse functions, each with its own SQLSTATE. */
    private static <T> List<T> ifAllowed(Connection connection, String query, RowMapper<T> mapper) throws SQLException {
        try {
            return Sql.list(connection, query, mapper);
        } catch (SQLException e) {
            if (connection.isClosed()) {
                throw e;
            }
            return List.of();
        }
    }
}
