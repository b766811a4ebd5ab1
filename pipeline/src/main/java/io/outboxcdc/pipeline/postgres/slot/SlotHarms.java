package io.outboxcdc.pipeline.postgres.slot;

import io.outboxcdc.pipeline.Problem;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.pipeline.postgres.StandbyNames;
import io.outboxcdc.pipeline.postgres.catalog.ReplicationSlot;
import io.outboxcdc.pipeline.postgres.slot.SynchronousCommits.Sender;
import io.outboxcdc.sql.internal.task.Jdbc.RowMapper;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.stream.Stream;

/** What the slots of a whole server do to its commits and to VACUUM. Any login can read it, and {@code pg_monitor} sees all of it. */
public record SlotHarms(SynchronousCommits commits, List<VacuumHorizon> horizons) {

    public static final SlotHarms NONE = new SlotHarms(SynchronousCommits.NONE, List.of());

    /** A standby commits nothing. The wait is an upper bound, since it includes the statement that commits. */
    public static final String COMMITS = """
            SELECT CASE WHEN pg_is_in_recovery() THEN '' ELSE current_setting('synchronous_standby_names') END AS names,
                current_setting('synchronous_commit') NOT IN ('off', 'local') AS by_default,
                (SELECT extract(epoch FROM max(clock_timestamp() - query_start)) FROM pg_stat_activity
                    WHERE wait_event = 'SyncRep') AS longest_wait
            """;

    /** Without pg_monitor, the state is NULL. A client may connect to a database for a physical slot, or for no slot. */
    private static final String SENDERS = """
            SELECT r.application_name, coalesce(s.slot_name, '') AS slot, s.slot_type = 'logical' AS logical,
                coalesce(r.sync_state, '') AS sync_state, extract(epoch FROM r.flush_lag) AS flush_lag
            FROM pg_stat_replication r LEFT JOIN pg_replication_slots s ON s.active_pid = r.pid
            WHERE coalesce(r.state, 'streaming') = 'streaming' ORDER BY 2, 1
            """;

    public static SlotHarms read(Connection connection) throws SQLException {
        return new SlotHarms(
                Sql.list(connection, COMMITS, row -> commits(row, connection)).getFirst(),
                Sql.list(connection, ReplicationSlot.QUERY + "ORDER BY slot_name", VacuumHorizon::of).stream()
                        .flatMap(Optional::stream)
                        .toList());
    }

    /** Empty if the slot is missing or lost. */
    public Optional<VacuumHorizon> horizon(String slot) {
        return horizons.stream().filter(found -> found.slot().equals(slot)).findFirst();
    }

    /** The findings for a server that a connector reads, or is about to. */
    public List<Problem> findings() {
        return Stream.concat(
                        commits.finding().stream(),
                        horizons.stream().filter(VacuumHorizon::isOld).map(VacuumHorizon::finding))
                .toList();
    }

    /** Maps the row of {@link #COMMITS}. It reads the senders only if commits need any. */
    public static SynchronousCommits commits(ResultSet commits, Connection connection) throws SQLException {
        RowMapper<Sender> sender = row -> new Sender(
                row.getString("application_name"),
                row.getString("slot"),
                row.getBoolean("logical"),
                row.getString("sync_state"),
                row.getDouble("flush_lag"));
        StandbyNames names = StandbyNames.parse(commits.getString("names"));
        return new SynchronousCommits(
                names,
                commits.getBoolean("by_default"),
                commits.getString("longest_wait") == null
                        ? OptionalDouble.empty()
                        : OptionalDouble.of(commits.getDouble("longest_wait")),
                names.required() == 0 ? List.of() : Sql.list(connection, SENDERS, sender));
    }
}
