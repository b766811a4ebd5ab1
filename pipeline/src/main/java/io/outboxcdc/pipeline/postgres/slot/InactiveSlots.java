package io.outboxcdc.pipeline.postgres.slot;

import io.outboxcdc.pipeline.Problem;
import io.outboxcdc.pipeline.Reading;
import io.outboxcdc.pipeline.postgres.DatabaseAddress;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.pipeline.postgres.SqlErrors;
import io.outboxcdc.sql.internal.task.StalledReader;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.Collection;
import java.util.List;
import java.util.function.Predicate;

/** Finds the slots that retain WAL for nobody, so that commands can name them whatever became of their connectors. */
public final class InactiveSlots {

    /** A condition on a slot {@code s}: its task has disconnected until it can deliver again. */
    public static final String RELEASED = "(s.active_pid IS NULL AND (coalesce(s.database, ''), left("
            + Sql.literal(StalledReader.PREFIX) + " || s.slot_name, 63))"
            + " IN (SELECT datname, application_name FROM pg_stat_activity WHERE datname IS NOT NULL))";

    /** While a subscription copies a table, that slot is inactive, and the copying session has its name. */
    private static final String QUERY = """
        SELECT slot_name, pg_current_wal_lsn() - restart_lsn FROM pg_replication_slots s
        WHERE NOT active AND NOT temporary AND restart_lsn IS NOT NULL AND wal_status <> 'lost' AND NOT pg_is_in_recovery()
            AND NOT %s AND NOT (slot_name ~ '^pg_[0-9]+_sync_' AND EXISTS (SELECT FROM pg_stat_activity WHERE application_name = slot_name))
        ORDER BY 2 DESC, 1""".formatted(RELEASED);

    private InactiveSlots() {}

    /** The server's inactive slots except those named, largest first. */
    public static Reading<List<InactiveSlot>> read(DatabaseAddress database, Collection<String> except) {
        try (Connection connection = database.connect(DatabaseAddress.BRIEF)) {
            return Reading.known(
                    Sql.list(connection, QUERY, row -> new InactiveSlot(row.getString(1), row.getLong(2))).stream()
                            .filter(slot -> !except.contains(slot.name()))
                            .toList());
        } catch (SQLException e) {
            return Reading.unknown(SqlErrors.firstLine(e));
        }
    }

    /** Warnings about the slots that pass the filter; none if the database is unavailable, which the caller reports itself. */
    public static List<Problem> findings(
            DatabaseAddress database, Collection<String> except, Predicate<InactiveSlot> filter) {
        return read(database, except).value().orElse(List.of()).stream()
                .filter(filter)
                .map(InactiveSlot::finding)
                .toList();
    }
}
