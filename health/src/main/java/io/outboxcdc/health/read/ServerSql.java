package io.outboxcdc.health.read;

import io.outboxcdc.health.read.Capabilities.Source;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.pipeline.postgres.catalog.ReplicationSlot;
import io.outboxcdc.pipeline.postgres.slot.InactiveSlots;
import io.outboxcdc.sql.TableName;
import io.outboxcdc.sql.internal.task.store.Home;

import static io.outboxcdc.sql.internal.task.store.SupportingTable.RELAY;

/**
 * The monitor's SQL, for PostgreSQL 14 to 18. A role with {@code pg_monitor} may run all of them; none takes a lock that a
 * writer could wait for.
 */
final class ServerSql {

    static final int MIN_VERSION = 14;

    /** An end of the WAL, by the function that a primary has for it. On a standby, it is the replay position. */
    private static final String END = "CASE WHEN pg_is_in_recovery() THEN pg_last_wal_replay_lsn() ELSE %s END";

    /**
     * Begins a write transaction. A commit must not wait for a standby, because an unavailable standby may be the fault being
     * recorded.
     */
    static final String BEGIN_TO_WRITE = "SET TRANSACTION READ WRITE; SET LOCAL synchronous_commit = local";

    static final String KEEP_EVENTS = "SELECT %s(?::name, ?::pg_lsn, ?::pg_lsn)";

    /**
     * The position and time at which a timeline began; no row if they are no longer known. The timeline history file has the exact
     * position, but pg_monitor may not read it. The control file gives an upper bound: the end of the timeline's first record until the
     * first checkpoint, and then the start of the latest checkpoint.
     */
    static final String PROMOTION = """
            SELECT p.position::text, extract(epoch FROM clock_timestamp() - p.time) AS seconds_ago
            FROM (SELECT least(
                    (SELECT min_recovery_end_lsn FROM pg_control_recovery() WHERE min_recovery_end_timeline = t.id),
                    (SELECT redo_lsn FROM pg_control_checkpoint() WHERE timeline_id = t.id)) AS position,
                (SELECT max(modification) FROM pg_ls_waldir() WHERE name LIKE '%.history') AS time
                FROM (SELECT ?::int AS id) t) p
            WHERE p.position IS NOT NULL AND p.time IS NOT NULL
            """;

    static final String CHECKPOINT_BLOCKED =
            "EXISTS (SELECT FROM pg_stat_activity WHERE backend_type = 'checkpointer' AND wait_event = 'ReplicationSlotDrop')";

    /** Checks again that the process blocks the checkpointer, because the sample is some seconds old. */
    static final String END_BLOCKED_SENDER = """
            SELECT pg_terminate_backend(a.pid) FROM pg_replication_slots s JOIN pg_stat_activity a ON a.pid = s.active_pid
            WHERE s.slot_name = ? AND a.pid = ? AND a.backend_type = 'walsender' AND a.wait_event = 'ClientWrite' AND
            """ + CHECKPOINT_BLOCKED;

    /** Whether {@link #WRITERS} has any row. */
    static final String HAS_WRITERS =
            "EXISTS (SELECT FROM pg_stat_activity WHERE backend_xid IS NOT NULL) OR EXISTS (SELECT FROM pg_prepared_xacts)";

    /** Reads only known keywords of a statement, because its text can contain personal data and secrets. */
    static final String WRITERS = """
            SELECT false AS prepared, pid::text AS id, backend_xid::text AS xid, age(backend_xid) AS xid_age,
                   extract(epoch FROM clock_timestamp() - xact_start) AS seconds,
                   concat_ws(', ', 'user ' || usename, 'database ' || datname, 'application ' || nullif(application_name, '')) AS owner,
                   CASE WHEN state LIKE 'idle%' THEN extract(epoch FROM clock_timestamp() - state_change) END AS idle,
                   upper(substring(query FROM $re$(?ix)^(?:\\s|/\\*[^*]*\\*/|--[^\\n]*\\n)*
                     ((?:create|alter|drop|refresh)(?:[ ](?:unique|index|table|materialized|view))*|select|insert|update|delete|merge|with
                      |copy|call|do|begin|lock|truncate|vacuum|autovacuum|analyze|cluster|reindex)\\M$re$)) AS statement
            FROM pg_stat_activity WHERE backend_xid IS NOT NULL AND pid <> pg_backend_pid()
            UNION ALL
            SELECT true, gid, transaction::text, age(transaction), seconds, concat('user ', owner, ', database ', database), seconds, NULL
            FROM pg_prepared_xacts, LATERAL (SELECT extract(epoch FROM clock_timestamp() - prepared) AS seconds) since
            ORDER BY xid_age DESC LIMIT 5
            """;

    /** A table by schema and name; to_regclass would fail without USAGE of its schema. */
    private static final String TABLE = """
            (SELECT w.oid FROM (SELECT parse_ident(?) AS name) t JOIN pg_class w ON w.relname = t.name[2]
                AND w.relnamespace = (SELECT oid FROM pg_namespace WHERE nspname = t.name[1]))
            """;

    /** Reads the outbox's size. Row counts are estimates. Waits briefly for a locked table. */
    static final String OUTBOX = """
            WITH tables AS (
                SELECT c.oid, c.relname, c.relkind, pg_get_expr(c.relpartbound, c.oid) AS bounds
                FROM pg_class c WHERE c.oid = ANY (ARRAY(SELECT relid::oid FROM pg_partition_tree($table)))
                UNION
                SELECT c.oid, c.relname, c.relkind, NULL FROM pg_class c WHERE c.oid = $table)
            SELECT t.relname AS name, t.bounds, pg_stat_get_live_tuples(t.oid) AS rows,
                CASE WHEN t.relkind = 'p' THEN 0 ELSE coalesce(pg_total_relation_size(t.oid), 0) END AS bytes
            FROM tables t
            ORDER BY t.bounds NULLS FIRST, t.relname
            """.replace("$table", TABLE);

    /**
     * The seconds until inserts find no partition. Returns no row unless the partition key is one timestamptz range and there is
     * no DEFAULT partition.
     */
    static final String PARTITIONS_AHEAD = """
            WITH root AS MATERIALIZED (
                SELECT p.partrelid FROM pg_partitioned_table p
                JOIN pg_attribute a ON a.attrelid = p.partrelid AND a.attnum = p.partattrs[0]
                WHERE p.partrelid = $table AND p.partstrat = 'r' AND p.partnatts = 1 AND p.partdefid = 0
                    AND a.atttypid = 'timestamptz'::regtype),
            bounds AS MATERIALIZED (
                SELECT pg_get_expr(c.relpartbound, c.oid) AS bound
                FROM root JOIN pg_inherits i ON i.inhparent = root.partrelid AND NOT i.inhdetachpending
                JOIN pg_class c ON c.oid = i.inhrelid),
            parts AS MATERIALIZED (
                SELECT coalesce(substring(bound FROM $re$FROM \\('([^']+)'$re$)::timestamptz, '-infinity') AS lower,
                    coalesce(substring(bound FROM $re$TO \\('([^']+)'$re$)::timestamptz, 'infinity') AS upper
                FROM bounds),
            covered AS (
                SELECT min(p.upper) AS until FROM parts p
                WHERE p.upper > now() AND NOT EXISTS (SELECT FROM parts q WHERE q.lower <= p.upper AND q.upper > p.upper))
            SELECT CASE
                WHEN NOT EXISTS (SELECT FROM parts WHERE lower <= now() AND upper > now()) THEN 0
                WHEN until = 'infinity' THEN 'Infinity'::float8
                ELSE extract(epoch FROM until - now()) END AS ahead
            FROM root CROSS JOIN covered
            """.replace("$table", TABLE);

    /** The counters of a table and its partitions. Unlike pg_partition_tree, this takes no lock. */
    static final String WRITES = """
            WITH RECURSIVE tree (oid) AS (SELECT $table UNION SELECT inhrelid FROM pg_inherits JOIN tree ON inhparent = tree.oid)
            SELECT sum(pg_stat_get_tuples_inserted(oid)), sum(pg_stat_get_live_tuples(oid) + pg_stat_get_tuples_deleted(oid)) FROM tree
            """.replace("$table", TABLE);

    static final String MAKE_AHEAD = "SELECT extract(epoch FROM make_ahead) FROM %s";

    /**
     * Emits a heartbeat message. It is transactional, because the commit flushes the message, and the walsender reads only
     * flushed WAL. The commit waits for no standby, which could be the idle connector itself.
     */
    static final String HEARTBEAT =
            "SELECT set_config('synchronous_commit', 'local', true), pg_logical_emit_message(true, 'heartbeat', '')";

    /** On a standby, the slots that would survive a promotion. */
    static final String READY_COPIES = """
            SELECT slot_name FROM pg_replication_slots s, to_jsonb(s) j
            WHERE pg_is_in_recovery() AND NOT temporary AND wal_status <> 'lost' AND j ->> 'invalidation_reason' IS NULL
                AND coalesce(j ->> 'synced', current_setting('hot_standby_feedback'))::boolean
            """;

    private ServerSql() {}

    static String head(Capabilities server) {
        return "SELECT " + END.formatted(server.position("pg_current_wal_lsn()")) + "::text";
    }

    static String server(Capabilities server) {
        String checkpointed = server.sql(Source.CONTROL_FILE, "(SELECT timeline_id FROM pg_control_checkpoint())", "1");
        return """
                SELECT h.in_recovery, h.head::text AS head, h.flushed::text AS flushed, pg_postmaster_start_time() AS started,
                    %s AS system_identifier, %s::text AS checkpoint, CASE WHEN h.in_recovery THEN %s ELSE %s END AS timeline,
                    coalesce(current_setting('synchronized_standby_slots', true), '') AS standby_slots, clock_timestamp() AS time
                FROM (SELECT pg_is_in_recovery() AS in_recovery, %s AS head, %s AS flushed) h
                """.formatted(
                server.sql(Source.IDENTIFIER, "(SELECT system_identifier::text FROM pg_control_system())", "''"),
                server.sql(Source.CONTROL_FILE, "(SELECT checkpoint_lsn FROM pg_control_checkpoint())", "h.flushed"),
                checkpointed,
                server.sql(Source.TIMELINE, "('x' || left(pg_walfile_name(h.head), 8))::bit(32)::int", checkpointed),
                END.formatted(server.position("pg_current_wal_lsn()")),
                END.formatted(server.position("pg_current_wal_flush_lsn()")));
    }

    /** All slots. Spill files are listed only for those in the parameter, because a concurrent drop fails the listing. */
    static String slots(Capabilities server) {
        // A crash resets the slot's counters and ends this connection, so the connection's start time can stand in for
        // the reset time.
        String session = "(SELECT backend_start AS stats_reset FROM pg_stat_activity WHERE pid = pg_backend_pid())";
        String noCounters = "(SELECT NULL::name AS slot_name, 0 AS spill_bytes, 0 AS total_txns, now() AS stats_reset)";
        return """
                SELECT s.*, coalesce(host(r.client_addr), 'this machine') AS address,
                    r.reply_time::text AS replied, r.sent_lsn::text AS sent,
                    CASE WHEN pg_is_in_recovery() THEN 0
                        ELSE coalesce(greatest(pg_wal_lsn_diff(pg_current_wal_flush_lsn(), r.sent_lsn), 0), 0) END
                        AS unsent,
                    a.wait_event, d.spill_bytes, d.total_txns,
                    extract(epoch FROM now() - r.backend_start) AS connected, extract(epoch FROM r.flush_lag) AS flush_lag,
                    concat(extract(epoch FROM w.stats_reset), ' ', extract(epoch FROM d.stats_reset)) AS counted_since,
                    CASE WHEN s.synced IS NOT TRUE AND s.restart_lsn IS NOT NULL
                        THEN extract(epoch FROM now() - s.inactive_since::timestamptz) END AS inactive,
                    %s AS released,
                    %s AS spilled_on_disk
                FROM (%s) s
                LEFT JOIN pg_stat_replication r ON r.pid = s.active_pid
                LEFT JOIN pg_stat_activity a ON a.pid = s.active_pid
                LEFT JOIN %s d ON d.slot_name = s.slot_name
                CROSS JOIN %s w
                CROSS JOIN (SELECT ?::text[] AS names) e ORDER BY s.slot_name
                """.formatted(
                        InactiveSlots.RELEASED,
                        server.has(Source.SPILL_FILES)
                                ? "CASE WHEN s.plugin <> '' AND s.slot_name = ANY (e.names) THEN (SELECT coalesce(sum(size), 0)"
                                        + " FROM pg_ls_replslotdir(s.slot_name) WHERE name LIKE 'xid-%') END"
                                : "NULL::bigint",
                        ReplicationSlot.QUERY,
                        server.sql(Source.SLOT_STATISTICS, "pg_stat_replication_slots", noCounters),
                        server.sql(Source.WAL_STATISTICS, "pg_stat_wal", session));
    }

    /** Reads the oldest rows of each shard by the relay's index, which needs the shard count as a literal, and estimates the rest. */
    static String relay(TableName outbox, Home home, int shards) {
        return """
                SELECT greatest(sum(w.rows), CASE WHEN max(w.rows) = 1000 THEN
                        (SELECT reltuples FROM pg_class WHERE oid = to_regclass(%2$s)) END)::bigint
                        AS waiting,
                    coalesce(extract(epoch FROM clock_timestamp() - min(w.oldest)), 0) AS oldest,
                    coalesce(max(w.attempts), 0) AS attempts,
                    (SELECT count(*) FROM %3$s WHERE alive_until > clock_timestamp()) AS instances
                FROM generate_series(0, %1$d - 1) AS s (shard) CROSS JOIN LATERAL (
                    SELECT count(*) AS rows, min(created_at) AS oldest, max(attempts) AS attempts FROM (
                        SELECT created_at, attempts FROM %4$s
                        WHERE %5$s(aggregate_id, %1$d) = s.shard AND published_at IS NULL
                        ORDER BY seq LIMIT 1000) AS first) AS w
                """.formatted(
                        shards,
                        Sql.literal(outbox.related("unpublished").sql()),
                        home.sql(RELAY),
                        outbox.sql(),
                        home.sql("shard_of"));
    }
}
