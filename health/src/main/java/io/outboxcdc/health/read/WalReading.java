package io.outboxcdc.health.read;

import io.outboxcdc.health.read.Capabilities.Source;
import io.outboxcdc.health.state.ServerFacts.Holder;
import io.outboxcdc.health.state.ServerFacts.Wal;
import io.outboxcdc.health.state.SlotFacts;
import io.outboxcdc.health.state.WalCleanup;
import io.outboxcdc.pipeline.postgres.catalog.ServerSettings;
import io.outboxcdc.sql.internal.task.Lsn;

import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The WAL on disk, and what holds it. The modification times of its files give each holder's age in a single sample. */
record WalReading(Wal wal, List<Holder> processes, Map<String, Double> slotAges) {

    /** A WAL file's name is its timeline, then its segment number in two halves. */
    private static final String SQL = """
            WITH segment AS (SELECT pg_size_bytes(current_setting('wal_segment_size')) AS bytes),
            files AS MATERIALIZED (
                SELECT ('x' || substr(name, 9, 8))::bit(32)::bigint * (4294967296 / bytes) + ('x' || right(name, 8))::bit(32)::bigint AS number,
                    sum(size) AS size, extract(epoch FROM now() - max(modification))::float8 AS age
                FROM %s f, segment WHERE name ~ '^[0-9A-F]{24}$' GROUP BY 1),
            slots AS (
                SELECT coalesce(array_agg(slot_name::text), '{}') AS slot_names, coalesce(array_agg(age), '{}') AS slot_ages
                FROM pg_replication_slots, segment, files WHERE number = div(restart_lsn - '0/0', bytes)),
            archive AS (
                SELECT count(*) AS ready, extract(epoch FROM now() - min(modification)) AS ready_age FROM %s f WHERE name LIKE '%%.ready'),
            written AS (
                SELECT CASE WHEN pg_is_in_recovery() THEN greatest(pg_last_wal_receive_lsn(), pg_last_wal_replay_lsn())
                    ELSE %s END AS head)
            SELECT slots.*, archive.*, %s AS archiver_failing,
                coalesce((SELECT sum(size) FROM files), (SELECT greatest(max(head - restart_lsn), 0) FROM pg_replication_slots)) AS bytes,
                concat(current_setting('archive_command'), current_setting('archive_library', true)) = '' AS command_missing,
                head - c.redo_lsn AS checkpoint_bytes,
                coalesce((SELECT age FROM files, segment WHERE number = div(c.redo_lsn - '0/0', bytes)),
                    extract(epoch FROM now() - c.checkpoint_time)) AS checkpoint_age,
                extract(epoch FROM 3 * current_setting('checkpoint_timeout')::interval
                    + current_setting('recovery_min_apply_delay')::interval) AS checkpoint_longest,
                %s AS checkpoint_blocked, pg_is_in_recovery() AS standby,
                EXISTS (SELECT FROM pg_stat_activity WHERE wait_event = 'RecoveryPause') AS replay_paused
            FROM slots, archive, written, %s c
            """;

    private static final String NO_FILES = "(SELECT NULL::text AS name, 0 AS size, now() AS modification)";

    /** A query for one row. */
    static String sql(Capabilities server) {
        return SQL.formatted(
                server.sql(Source.WAL_FILES, "pg_ls_waldir()", NO_FILES),
                server.sql(Source.ARCHIVE_FILES, "pg_ls_archive_statusdir()", NO_FILES),
                server.position("pg_current_wal_lsn()"),
                server.sql(
                        Source.ARCHIVER,
                        "(SELECT last_failed_time > coalesce(last_archived_time, '-infinity') FROM pg_stat_archiver)",
                        "false"),
                ServerSql.CHECKPOINT_BLOCKED,
                server.sql(
                        Source.CONTROL_FILE,
                        "pg_control_checkpoint()",
                        "(SELECT NULL::pg_lsn AS redo_lsn, now() AS checkpoint_time)"));
    }

    static WalReading of(ResultSet row, DatabaseTarget target, ServerSettings settings) throws SQLException {
        return new WalReading(wal(row, target), processes(row, settings), slotAges(row));
    }

    /** All holders, largest first. */
    List<Holder> holders(List<SlotFacts> slots, Lsn head) {
        return Stream.concat(
                        slots.stream().map(slot -> Holder.of(slot, head, slotAges.getOrDefault(slot.name(), 0.0))),
                        processes.stream())
                .sorted(Comparator.comparingLong(Holder::retainedBytes).reversed())
                .toList();
    }

    private static Wal wal(ResultSet row, DatabaseTarget target) throws SQLException {
        long bytes = row.getLong("bytes");
        WalVolume volume = WalVolume.of(target, bytes);
        WalCleanup cleanup = new WalCleanup(
                row.getBoolean("checkpoint_blocked"),
                row.getBoolean("replay_paused"),
                row.getBoolean("command_missing"));
        return new Wal(
                bytes,
                row.getLong("ready"),
                row.getBoolean("archiver_failing"),
                volume.free(),
                volume.total(),
                cleanup);
    }

    private static List<Holder> processes(ResultSet row, ServerSettings settings) throws SQLException {
        Holder archiver = new Holder(
                "",
                Holder.Kind.ARCHIVER,
                !row.getBoolean("archiver_failing"),
                row.getLong("ready") * settings.walSegmentBytes(),
                0,
                row.getDouble("ready_age"));
        Holder checkpoint = new Holder(
                "", Holder.Kind.CHECKPOINT, true, row.getLong("checkpoint_bytes"), 0, row.getDouble("checkpoint_age"));
        boolean late = WalCleanup.isCheckpointLate(
                checkpoint, row.getDouble("checkpoint_longest"), settings.maxWalBytes(), row.getBoolean("standby"));
        return late ? List.of(archiver, checkpoint) : List.of(archiver);
    }

    private static Map<String, Double> slotAges(ResultSet row) throws SQLException {
        String[] names = (String[]) row.getArray("slot_names").getArray();
        Double[] ages = (Double[]) row.getArray("slot_ages").getArray();
        Map<String, Double> byName = new HashMap<>();
        for (int i = 0; i < names.length; i++) {
            byName.put(names[i], ages[i]);
        }
        return byName;
    }
}
