package io.outboxcdc.pipeline.postgres.catalog;

import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.pipeline.postgres.StandbyNames;
import io.outboxcdc.sql.internal.task.Jdbc.RowMapper;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;

/**
 * One server's role in physical replication, and the pipeline's slot on that server. Reading this needs no privileges.
 *
 * @param started the server's start time, which identifies a server that has several addresses
 * @param synchronous whether commits wait for a standby by default, and no connector or subscription can confirm them instead
 * @param holdsBack whether failover slots wait for a standby
 * @param synchronizes whether it copies its primary's failover slots
 * @param patroni whether Patroni is connected
 * @param standbys the application names of the connected standbys
 * @param unprotected the standbys for which this server does not retain the catalog rows that their logical slots would need
 * @param slot empty if the slot is missing, or is still a temporary copy, which a promotion would drop
 */
public record ClusterNode(
        int version,
        String started,
        boolean inRecovery,
        boolean synchronous,
        boolean holdsBack,
        boolean synchronizes,
        boolean patroni,
        List<String> standbys,
        List<String> unprotected,
        Optional<ReplicationSlot> slot) {

    /** Reads the server's replication state. Only logical WAL senders have a database. Neon's walproposer feeds its storage. */
    private static final String SQL = """
            WITH standby AS (
                SELECT r.application_name AS name, s.catalog_xmin
                FROM pg_stat_replication r JOIN pg_stat_activity a USING (pid) LEFT JOIN pg_replication_slots s ON s.active_pid = r.pid
                WHERE a.datid IS NULL AND r.application_name !~ '^(pg_basebackup|pg_receivewal|barman_|walproposer$)')
            SELECT pg_postmaster_start_time() AS started, pg_is_in_recovery() AS in_recovery,
                current_setting('synchronous_standby_names') AS standby_names,
                current_setting('synchronous_commit') NOT IN ('off', 'local') AS commits_wait,
                ARRAY(SELECT application_name FROM pg_stat_replication JOIN pg_replication_slots ON active_pid = pid
                    WHERE slot_type = 'logical') AS logical_clients,
                current_setting('synchronized_standby_slots', true) <> '' AS holds_back,
                current_setting('sync_replication_slots', true) = 'on' AS synchronizes,
                EXISTS (SELECT FROM pg_stat_activity WHERE application_name LIKE 'Patroni%') AS patroni,
                ARRAY(SELECT name FROM standby ORDER BY 1) AS standbys,
                ARRAY(SELECT name FROM standby WHERE catalog_xmin IS NULL ORDER BY 1) AS unprotected,
                (SELECT temporary FROM pg_replication_slots WHERE slot_name = ?) AS temporary
            """;

    public static ClusterNode read(Connection connection, String slot) throws SQLException {
        RowMapper<ClusterNode> node = row -> new ClusterNode(
                connection.getMetaData().getDatabaseMajorVersion(),
                row.getString("started"),
                row.getBoolean("in_recovery"),
                row.getBoolean("commits_wait")
                        && StandbyNames.parse(row.getString("standby_names"))
                                .requiresStandby(Sql.array(row, "logical_clients")),
                row.getBoolean("holds_back"),
                row.getBoolean("synchronizes"),
                row.getBoolean("patroni"),
                Sql.array(row, "standbys"),
                Sql.array(row, "unprotected"),
                row.getBoolean("temporary") ? Optional.empty() : new CatalogReader(connection).slot(slot));
        return Sql.list(connection, SQL, node, slot).get(0);
    }
}
