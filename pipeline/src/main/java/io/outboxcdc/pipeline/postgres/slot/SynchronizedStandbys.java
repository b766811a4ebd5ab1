package io.outboxcdc.pipeline.postgres.slot;

import io.outboxcdc.pipeline.Problem;
import io.outboxcdc.pipeline.postgres.DatabaseAddress;
import io.outboxcdc.pipeline.postgres.Sql;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;

/** A failover slot delivers only the WAL that the standbys in {@code synchronized_standby_slots} have received. */
public final class SynchronizedStandbys {

    /** A missing slot counts as a failover slot, because a recovery recreates it as one. */
    private static final String UNAVAILABLE = """
            SELECT name FROM regexp_split_to_table(lower(current_setting('synchronized_standby_slots', true)), '[[:space:],"]+') AS name
            WHERE name <> '' AND NOT EXISTS (SELECT FROM pg_replication_slots WHERE slot_name = name AND active)
                AND NOT EXISTS (SELECT FROM pg_replication_slots s WHERE slot_name = ? AND to_jsonb(s) ->> 'failover' = 'false')""";

    private static final String WAITING = """
            SELECT count(*) > 0 FROM pg_replication_slots JOIN pg_stat_activity ON pid = active_pid
            WHERE slot_name = ? AND wait_event = 'WaitForStandbyConfirmation'""";

    private SynchronizedStandbys() {}

    /** The inactive or missing standby slots that this slot waits for. */
    public static List<String> unavailable(Connection connection, String slot) throws SQLException {
        return Sql.texts(connection, UNAVAILABLE, slot);
    }

    /** Adds the cause and its fix to a finding that the slot does not deliver, if it waits for a standby. */
    public static Problem explain(Problem stall, DatabaseAddress database, String slot) {
        try (Connection connection = database.connect()) {
            List<String> down = unavailable(connection, slot);
            if (down.isEmpty() && !Sql.isTrue(connection, WAITING, slot)) {
                return stall;
            }
            String standby = down.isEmpty()
                    ? "a standby in synchronized_standby_slots that is not receiving WAL"
                    : String.join(", ", down) + " in synchronized_standby_slots, which no standby is reading";
            return new Problem(
                    stall.code(),
                    stall.level(),
                    stall.subject(),
                    "slot " + slot + " delivers nothing, because it waits for " + standby,
                    "Start or repair that standby, or remove it from the setting and reload.");
        } catch (SQLException e) {
            // The stall is the finding, whether or not its cause can be read.
            return stall;
        }
    }
}
